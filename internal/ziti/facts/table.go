// Package facts records which commits introduced and fixed the known bugs of OpenZiti and its clients, and
// generates what the rest of Gyre uses from that: gyre/model/facts, the versions named in the docs, and the list
// of releases.
//
// facts.table is maintained by hand. upstream.table says which versions contain the commits; the update command
// reads that from clones of the upstream repositories. Tests check that everything generated matches the two
// tables.
package facts

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

//go:embed facts.table
var factsTable string

// Row is a line of facts.table.
type Row struct {
	ID, In, Issue     string
	Introduced, Fixed []string // commits; nil: none
	Partly            []Part
	Code              []string // where the behaviour is, each as FILE:FUNCTION
	Evidence, Notes   string
	Always            bool // the first version that was read has it
	Unknown           bool // nobody has looked which commits introduced or fixed it
}

// Part is a commit that fixed a part of a bug.
type Part struct{ What, Commit string }

// evidence are the kinds of evidence, the best first.
var evidence = []string{"commit", "text", "said", "model", "reported"}

// Rows returns the table.
func Rows() ([]Row, error) { return parseRows(factsTable) }

// parseRows parses facts.table: one bug per line, in nine columns separated by |. It rejects duplicate ids,
// unknown programs and unknown kinds of evidence.
func parseRows(text string) ([]Row, error) {
	const columns = 9
	var rows []Row
	seen := map[string]bool{}
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		f := strings.Split(line+" ", "|")
		for i := range f {
			f[i] = strings.TrimSpace(f[i])
		}
		if len(f) != columns {
			return nil, fmt.Errorf("facts.table, line %d: %d columns, want %d", number, len(f), columns)
		}
		r := Row{ID: f[0], In: f[1], Issue: f[2], Code: words(f[6]), Evidence: f[7], Notes: f[8]}
		r.Introduced, r.Fixed = words(f[3]), words(f[4])
		// Columns 3 and 4 list the introducing and the fixing commits. "?" means not known, and a leading "-" that the
		// bug was always there.
		r.Unknown = f[3] == "?" || f[4] == "?"
		r.Always = strings.HasPrefix(f[3], "-")
		for _, part := range words(f[5]) {
			what, commit, ok := strings.Cut(part, "=")
			if !ok {
				return nil, fmt.Errorf("facts.table, line %d: %q is not WHERE=COMMIT", number, part)
			}
			r.Partly = append(r.Partly, Part{strings.ReplaceAll(what, "_", " "), commit})
		}
		switch {
		case seen[r.ID]:
			return nil, fmt.Errorf("facts.table, line %d: there is another %s", number, r.ID)
		case repositoryOf(r.In) == "":
			return nil, fmt.Errorf("facts.table, line %d: unknown program %q", number, r.In)
		case !slices.Contains(evidence, r.Evidence):
			return nil, fmt.Errorf("facts.table, line %d: %q is no evidence (have %s)", number, r.Evidence,
				strings.Join(evidence, ", "))
		case len(r.Code) == 0 && r.Evidence != "reported":
			return nil, fmt.Errorf("facts.table, line %d: name the function that %s is about", number, r.ID)
		}
		for _, place := range r.Code {
			if file, name, _ := strings.Cut(place, ":"); file == "" || name == "" {
				return nil, fmt.Errorf("facts.table, line %d: %q is not FILE:FUNCTION", number, place)
			}
		}
		seen[r.ID] = true
		rows = append(rows, r)
	}
	return rows, nil
}

// words returns the words of a cell, without the marks for "none" and "not known".
func words(cell string) []string {
	return strings.Fields(strings.Trim(cell, "-?"))
}

// Commits returns the commits of the row.
func (r *Row) Commits() []string {
	list := slices.Concat(r.Introduced, r.Fixed)
	for _, p := range r.Partly {
		list = append(list, p.Commit)
	}
	return list
}

// Repositories returns the names of the repositories in github.com/openziti that are read.
func Repositories() []string {
	return []string{"ziti", "edge", "sdk-golang", "ziti-sdk-c", "ziti-tunnel-sdk-c", "ziti-sdk-jvm", "ziti-sdk-py", "zrok"}
}

// repositoryOf returns the name of the repository that a program is developed in, or an empty string for an
// unknown program.
func repositoryOf(program string) string {
	switch program {
	case "ziti-tunnel", "model":
		return "ziti"
	case "ziti-edge-tunnel":
		return "ziti-tunnel-sdk-c"
	}
	if slices.Contains(Repositories(), program) {
		return program
	}
	return ""
}

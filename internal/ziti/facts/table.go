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

	"gyre/internal/cli"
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
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		cells := strings.Split(line+" ", "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		if len(cells) != columns {
			return nil, fmt.Errorf("facts.table, line %d: %s, want %d", lineNumber, cli.Plural(len(cells), "column"), columns)
		}

		r := Row{ID: cells[0], In: cells[1], Issue: cells[2], Code: words(cells[6]), Evidence: cells[7], Notes: cells[8]}
		// These cells list commits. "?" means not known, and a leading "-" that the bug was always there.
		introduced, fixed, partlyFixed := cells[3], cells[4], cells[5]
		r.Introduced, r.Fixed = words(introduced), words(fixed)
		r.Unknown = introduced == "?" || fixed == "?"
		r.Always = strings.HasPrefix(introduced, "-")
		for _, part := range words(partlyFixed) {
			what, commit, ok := strings.Cut(part, "=")
			if !ok {
				return nil, fmt.Errorf("facts.table, line %d: %q is not WHERE=COMMIT", lineNumber, part)
			}
			r.Partly = append(r.Partly, Part{strings.ReplaceAll(what, "_", " "), commit})
		}

		switch {
		case seen[r.ID]:
			return nil, fmt.Errorf("facts.table, line %d: there is another %s", lineNumber, r.ID)
		case repositoryOf(r.In) == "":
			return nil, fmt.Errorf("facts.table, line %d: unknown program %q", lineNumber, r.In)
		case !slices.Contains(evidence, r.Evidence):
			return nil, fmt.Errorf("facts.table, line %d: %q is no evidence (have %s)", lineNumber, r.Evidence,
				strings.Join(evidence, ", "))
		case len(r.Code) == 0 && r.Evidence != "reported":
			return nil, fmt.Errorf("facts.table, line %d: name the function that %s is about", lineNumber, r.ID)
		}
		for _, place := range r.Code {
			if file, name, _ := strings.Cut(place, ":"); file == "" || name == "" {
				return nil, fmt.Errorf("facts.table, line %d: %q is not FILE:FUNCTION", lineNumber, place)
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

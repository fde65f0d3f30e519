package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/mutation"
)

// A set is a file of mutants. An empty line ends its opening comment and each mutant:
//
//	mutant NAME
//	# The mistake, in a sentence.
//	caught-by campaign rapid
//	file PATH
//	 a line that stays
//	-a line that goes
//	+a line that comes
//
// A mutant has one or more edits, each of which begins with a file line. In an edit, an empty line that stays is
// written as "=", because editors remove trailing spaces. In place of caught-by, the line "harmless" marks a mutant
// that no check may catch.
type set struct {
	path    string
	comment string
	mutants []*mutant
}

// A mutant is a deliberate mistake in the source.
type mutant struct {
	name     string
	mistake  []string // lines of text
	caughtBy []string // names of the checks that are recorded to catch it
	harmless bool     // it is no mistake, so a check that catches it raises a false alarm
	edits    []edit
}

// An edit replaces whole lines, which must occur exactly once in their file.
type edit struct {
	file  string // relative to the root of the repository
	lines []string
}

func readSet(path string) (*set, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	blocks := strings.Split(strings.TrimSuffix(string(data), "\n"), "\n\n")
	s := &set{path: path, comment: blocks[0]}
	if !strings.HasPrefix(s.comment, "#") || len(blocks) == 1 {
		return nil, fmt.Errorf("%s: want a comment, an empty line and at least one mutant", path)
	}
	for _, block := range blocks[1:] {
		m, err := parseMutant(block)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if slices.ContainsFunc(s.mutants, func(other *mutant) bool { return other.name == m.name }) {
			return nil, fmt.Errorf("%s: two mutants are called %s", path, m.name)
		}
		s.mutants = append(s.mutants, m)
	}
	return s, nil
}

func parseMutant(block string) (*mutant, error) {
	lines := strings.Split(block, "\n")
	name, ok := strings.CutPrefix(lines[0], "mutant ")
	if !ok {
		return nil, fmt.Errorf("%q: want mutant NAME after an empty line", lines[0])
	}
	m := &mutant{name: name}
	for _, line := range lines[1:] {
		keyword, rest, _ := strings.Cut(line, " ")
		switch {
		case keyword == "#":
			m.mistake = append(m.mistake, rest)
		case line == "harmless":
			m.harmless = true
		case keyword == "caught-by":
			m.caughtBy = strings.Fields(rest)
		case keyword == "file" && filepath.IsLocal(rest):
			m.edits = append(m.edits, edit{file: rest})
		case len(m.edits) > 0 && (line == "=" || strings.IndexAny(line, " -+") == 0):
			last := &m.edits[len(m.edits)-1]
			last.lines = append(last.lines, line)
		default:
			return nil, fmt.Errorf("%s: %q is no comment, caught-by, file of the repository or line of an edit", name, line)
		}
	}
	for _, by := range m.caughtBy {
		if _, ok := checks[by]; !ok {
			return nil, fmt.Errorf("%s: there is no check %q", name, by)
		}
	}
	if len(m.mistake) == 0 || len(m.edits) == 0 {
		return nil, fmt.Errorf("%s: want a comment that states the mistake, and an edit", name)
	}
	return m, nil
}

// String returns the text of the set's file.
func (s *set) String() string {
	lines := []string{s.comment}
	for _, m := range s.mutants {
		lines = append(lines, "", "mutant "+m.name, "# "+strings.Join(m.mistake, "\n# "))
		if m.harmless {
			lines = append(lines, "harmless")
		}
		if len(m.caughtBy) > 0 {
			lines = append(lines, "caught-by "+strings.Join(m.caughtBy, " "))
		}
		for _, e := range m.edits {
			lines = append(append(lines, "file "+e.file), e.lines...)
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// record notes whether a check catches the mutant.
func (m *mutant) record(check string, caught bool) {
	m.caughtBy = slices.DeleteFunc(m.caughtBy, func(by string) bool { return by == check })
	if caught && !m.harmless {
		m.caughtBy = append(m.caughtBy, check)
		slices.Sort(m.caughtBy)
	}
}

// A change is the text of a file without and with a mutant.
type change struct{ before, after string }

// changes returns what the mutant makes of the files below root, by their relative paths.
func (m *mutant) changes(root string) (map[string]change, error) {
	changes := map[string]change{}
	for _, e := range m.edits {
		c, ok := changes[e.file]
		if !ok {
			data, err := os.ReadFile(filepath.Join(root, e.file))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", m.name, err)
			}
			c = change{string(data), string(data)}
		}
		from, to := e.without('+'), e.without('-')
		if from == to {
			return nil, fmt.Errorf("%s: its edit of %s changes nothing", m.name, e.file)
		}
		if n := strings.Count(c.after, from); n != 1 {
			return nil, fmt.Errorf("%s: %s has its lines %d times, want once: write the same mistake into the new code",
				m.name, e.file, n)
		}
		c.after = strings.Replace(c.after, from, to, 1)
		changes[e.file] = c
	}
	return changes, nil
}

// switched returns the edits that put the mutant into a schema, or nil if it cannot be switched at run time.
func (m *mutant) switched(root string) (all []mutation.Edit, err error) {
	changes, err := m.changes(root)
	for name, c := range changes {
		before, beforeErr := mutation.Parse(name, c.before)
		after, afterErr := mutation.Parse(name, c.after)
		if err := errors.Join(beforeErr, afterErr); err != nil {
			return nil, err
		}
		edits := mutation.SwitchBodies(before, after)
		if edits == nil {
			return nil, nil
		}
		all = append(all, edits...)
	}
	return all, err
}

// without returns the lines of the edit that do not have the given mark. A newline precedes and follows each, so that
// they match only whole lines.
func (e *edit) without(mark byte) string {
	text := "\n"
	for _, line := range e.lines {
		if line[0] != mark {
			text += line[1:] + "\n"
		}
	}
	return text
}

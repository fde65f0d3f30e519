package facts

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// twoFunctions returns a file with the functions dial and hangUp, each of which makes the given calls.
func twoFunctions(dial, hangUp string) string {
	body := func(calls string) (text string) {
		for name := range strings.FieldsSeq(calls) {
			text += "\tif err := " + name + "(); err != nil {\n\t\treturn err\n\t}\n"
		}
		return text
	}
	return "func dial() error {\n" + body(dial) + "}\n\nfunc hangUp() error {\n" + body(hangUp) + "}\n"
}

// In each case the main line has a commit with the title "Redial", and the older line has the commit under test.
func TestUnlistedCommitsAreFoundByContentAndIssue(t *testing.T) {
	longtest.BeforeMerge(t, "it runs git hundreds of times")
	const (
		fixed  = "a | ziti | ziti#12 | - | MAIN | - | ctrl.go:dial ctrl.go:hangUp | commit |\n"
		open   = "a | ziti | ziti#12 | - | - | - | ctrl.go:dial ctrl.go:hangUp | text |\n"
		caused = "a | ziti | none | MAIN | - | - | ctrl.go:dial ctrl.go:hangUp | commit |\n"
		add    = `a: OLD (v1.0.1) is a backport of MAIN: add it to the column "fixed"`
		part   = `a: OLD (v1.0.1) has only a part of MAIN: it lacks %s. Read it, and add it to the column "fixed" or to a line "not"`
		named  = "a: %s names ziti#12, and may fix it"
	)
	before, whole := twoFunctions("open", "shut"), twoFunctions("open learn queue retry", "shut forget notify")
	other := twoFunctions("open count measure trace", "shut")
	for _, c := range []struct {
		name, table, subject, content string
		want                          []string
	}{
		{"another title", fixed, "Misc", whole, []string{add}},
		{"other layout and comments", fixed, "Misc", "// Old.\n" + strings.ReplaceAll(whole, " := ", "  :=  "), []string{add}},
		{"squashed with other changes", fixed, "Misc",
			twoFunctions("a b c d e f g h i j k open learn queue retry", "shut forget notify"), []string{add}},
		{"one function of two", fixed, "Redial", twoFunctions("open learn queue retry", "shut"),
			[]string{fmt.Sprintf(part, "the change of ctrl.go:hangUp")}},
		{"a line less", fixed, "Redial", twoFunctions("open learn retry", "shut forget notify"),
			[]string{fmt.Sprintf(part, "1 of the 3 changed lines of ctrl.go:dial")}},
		{"only the title", fixed, "Redial. Fixes #13", other, []string{"a: OLD (v1.0.1) has only the title of MAIN"}},
		{"another change", fixed, "Count dials", other, nil},
		{"listed", strings.Replace(fixed, "MAIN", "MAIN OLD", 1), "Misc", whole, nil},
		{"dismissed", fixed + "not | a | OLD | it was reverted\n", "Misc", whole, nil},
		{"written anew", fixed, "Dial again. Fixes #12", other, []string{fmt.Sprintf(named, "OLD (v1.0.1)")}},
		{"a longer number", fixed, "Dial again. Fixes #123", other, nil},
		{"another repository", fixed, "Dial again. Fixes openziti/edge#12", other, nil},
		{"the issue, in other code", fixed, "Test #12", before + "func test() {\n}\n", nil},
		{"the first fix and its backport", open, "Misc. Fixes #13", whole,
			[]string{fmt.Sprintf(named, "MAIN (v1.1.0)"), add}},
		{"a backport that brings the bug", caused, "Misc", whole, []string{strings.Replace(add, "fixed", "introduced", 1)}},
	} {
		clone, hashes := makeClone(t, "ziti", []testCommit{
			{0, "2026-01-01", "Begin", "v1.0.0", "router/ctrl.go", before},
			{1, "2026-02-01", c.subject, "v1.0.1", "router/ctrl.go", c.content},
			{1, "2026-02-02", "Never released. Fixes #12", "", "router/ctrl.go", whole},
			{1, "2026-02-03", "Redial. Fixes #12", "v1.1.0", "router/ctrl.go", whole},
		})
		withHashes := strings.NewReplacer("OLD", hashes[2], "MAIN", hashes[4])
		got := strings.Join(unlistedIn(t, clone, withHashes.Replace(c.table), nil), "\n")
		if want := withHashes.Replace(strings.Join(c.want, "\n")); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, want)
		}
	}
}

func TestNewChangesAreNotedOnlyInVersionsWithTheBug(t *testing.T) {
	clone, hashes := makeClone(t, "ziti", []testCommit{
		{0, "2026-01-01", "Begin", "", "router/ctrl.go", twoFunctions("a", "")},
		{1, "2026-01-02", "Was read", "v1.0.0", "router/ctrl.go", twoFunctions("b", "")},
		{2, "2026-02-01", "Rewrite", "v1.0.1", "router/ctrl.go", twoFunctions("c", "")},
		{3, "2026-02-02", "Elsewhere", "v1.0.2", "router/ctrl.go", twoFunctions("c", "d")},
		{4, "2026-02-03", "Fix", "v1.0.3", "router/ctrl.go", twoFunctions("e", "d")},
		{5, "2026-02-04", "After the fix", "v1.0.4", "router/ctrl.go", twoFunctions("f", "d")},
	})
	table := "a | ziti | none | - | " + hashes[5] + " | - | ctrl.go:dial | commit |"
	want := []string{"a: " + hashes[3] + ` (v1.0.1) is new, and changes its code: "Rewrite"`}
	if got := unlistedIn(t, clone, table, &Repository{Tags: []string{"v1.0.0"}}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// unlistedIn returns the notes about the commits of a clone that a table lacks.
func unlistedIn(t *testing.T, c Clone, table string, before *Repository) []string {
	t.Helper()
	rows, err := parseRows(table)
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Read(commitsOf(rows, c.Name))
	if err != nil {
		t.Fatal(err)
	}
	notes, err := c.findUnlisted(rows, r, before)
	if err != nil {
		t.Fatal(err)
	}
	return notes
}

package blame

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
)

// commitEach commits the pairs of an old and a new text of program in turn, each with its new text as the subject. The
// first commit gets the tag green.
func commitEach(t *testing.T, edits ...string) {
	t.Helper()
	enterRepository(t)
	git(t, "tag", "green")
	text := program()
	for edit := range slices.Chunk(edits, 2) {
		text = strings.Replace(text, edit[0], edit[1], 1)
		files{"p.go": text}.write(t)
		git(t, "commit", "--all", "--message", strings.TrimSpace(edit[1]))
	}
}

// comments returns n edits, each of which moves all functions down by a line.
func comments(n int) (edits []string) {
	for i := range n {
		edits = append(edits, "// imports", fmt.Sprintf("// harmless %d\n// imports", i))
	}
	return edits
}

func blamesSinceGreen(t *testing.T, cases ...*fake) (all []*finding.Blame) {
	t.Helper()
	findings := slices.Repeat([]finding.Finding{{Fails: true}}, len(cases))
	experiment([]string{"HEAD", "green"}, cases...).Run(t.Context(), findings)
	for _, f := range findings {
		all = append(all, f.Blame)
	}
	return all
}

func TestGuiltyCommitIsFoundAtAnyDepthWithFewBuilds(t *testing.T) {
	for depth, mostBuilds := range map[int]int{0: 6, 1: 7, 13: 12, 29: 12} {
		t.Run(fmt.Sprint(depth), func(t *testing.T) {
			commitEach(t, slices.Concat(comments(29-depth), []string{"a3", "bug"}, comments(depth))...)
			first, second := &fake{replay: failsWith("bug")}, &fake{replay: failsWith("bug")}
			for _, b := range blamesSinceGreen(t, first, second) {
				check.Equal(t, b.String(), b.Key()+" "+b.Subject, fmt.Sprintf("p.go:%d in f3 bug", 20+29))
				check.Equal(t, "the commit is named", strings.Contains(b.String(), b.Commit[:8]), true)
			}
			if len(first.built) > mostBuilds || len(second.built) > 2 {
				t.Errorf("the findings take %d and %d builds", len(first.built), len(second.built))
			}
		})
	}
}

func TestHistoriesThatMisleadABisection(t *testing.T) {
	bug, broken, repaired := []string{"a3", "bug"}, []string{`"a8"`, "undefined"}, []string{"undefined", `"repaired"`}
	for name, c := range map[string]struct {
		edits []string
		*fake
		want string // the function of the hunk and the subject of its commit, or else a part of the result
	}{
		"the guilty commit does not build": {
			slices.Concat(comments(2), broken, bug, comments(2), repaired, comments(1)),
			&fake{replay: failsWith("bug")}, "f3 bug"},
		"a later commit edits the next line": {
			slices.Concat(bug, []string{"bug\")\n\tprint()", "bug\")\n\tprint(1)"}, comments(2)),
			&fake{replay: failsWith("bug")}, "f3 bug"},
		"only one hunk of the commit is guilty": {
			slices.Concat([]string{"a3\")\n\tprint()\n\tprint(\"b3", "other\")\n\tprint()\n\tprint(\"bug"}, comments(2)),
			&fake{replay: failsWith("bug")}, "p.go:24 in f3"},
		"a later commit shifts the schedule": {
			slices.Concat(comments(2), bug, comments(3), []string{"a7", "shift"}, comments(1)),
			&fake{replay: failsWith("bug shift"), rate: rates("bug", 30, 0)}, "f3 bug"},
		"a commit shifts the schedule onto an old bug": {
			slices.Concat(comments(2), []string{"a7", "shift"}, comments(1)),
			&fake{replay: failsWith("shift"), rate: rates("", 30, 30)}, "fails too, with other seeds"},
		"the bug is older than the green commit": {comments(3), &fake{replay: failsWith("")}, "fails too"},
	} {
		t.Run(name, func(t *testing.T) {
			commitEach(t, c.edits...)
			b := blamesSinceGreen(t, c.fake)[0]
			if got := b.Key() + " " + b.Subject + b.Inconclusive; !strings.Contains(got, c.want) || len(b.Hunks) > 1 {
				t.Errorf("got %q (%v), want %q", got, b, c.want)
			}
			check.Equal(t, "old", b.Old, c.want == "fails too")
		})
	}
}

// Reverting the first commit cures the failure. The second is guilty, but cannot be reverted, since the third needs it.
func TestInnocentCommitIsNotNamedForALaterMistake(t *testing.T) {
	for name, c := range map[string]struct{ line, words string }{
		"in its line":      {`print("innocent")`, "bug"},
		"in what it calls": {`print("a3")`, "innocent bug"},
	} {
		t.Run(name, func(t *testing.T) {
			first := `print("a3")`
			if c.line == first {
				first = `print("a1")`
			}
			commitEach(t, first, `print("innocent")`, c.line, `v := "bug"; print(v)`, `"b3"`, "v")
			b := blamesSinceGreen(t, &fake{replay: failsWith(c.words)})[0]
			if !strings.Contains(b.Key(), "p.go:20 in f3") || b.Commit != "" && !strings.Contains(b.Subject, "bug") {
				t.Errorf("got %v", b)
			}
		})
	}
}

func TestMistakeThatWasRevertedBelongsToTheCommitThatMakesItAgain(t *testing.T) {
	commitEach(t, "a3", "bug", "b3", "other", "bug", "a3", `"a3"`, `"bug"`)
	e, findings := experiment([]string{"HEAD", "green"}, &fake{replay: failsWith("bug")}), []finding.Finding{{Fails: true}}
	e.IgnoresLayout = true
	e.Run(t.Context(), findings)
	check.Equal(t, "the subject", findings[0].Blame.Subject, `"bug"`)
}

func TestCommentsAndRevertedEditsTakeNoBuild(t *testing.T) {
	commitEach(t, slices.Concat(comments(3), []string{"a3", "bug", "a5", "try"}, comments(9), []string{"try", "a5"})...)
	c, findings := &fake{replay: failsWith("bug")}, []finding.Finding{{Fails: true}}
	e := experiment([]string{"HEAD", "green"}, c)
	e.IgnoresLayout = true
	e.Run(t.Context(), findings)
	check.Equal(t, "the commit", findings[0].Blame.Subject, "bug")
	check.Equal(t, "builds, with that of the working tree", len(c.built), 2)
}

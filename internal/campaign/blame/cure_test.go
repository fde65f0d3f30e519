package blame

import (
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
)

func TestFindingsThatAGuiltyHunkCausesAreOne(t *testing.T) {
	enterRepository(t)
	edited(`"a3"`, `"BUG"`, `"a5"`, `"OTHER"`).write(t)
	rare := func() *fake { return &fake{replay: failsWith("BUG"), rate: rates("", 0, 0)} }
	cases := []*fake{
		rare(), // Its own search confirms nothing.
		{replay: failsWith("BUG")},
		rare(),
		{replay: failsWith("BUG"), rate: rates("", 30, 30)}, // The hunk has only shifted the schedule onto it.
		{replay: failsWith("OTHER")},
	}
	e, findings := experiment([]string{"HEAD"}, cases...), make([]finding.Finding, len(cases))
	for i := range findings {
		findings[i].Fails = true
	}
	var announced []string
	e.Found = func(b *finding.Blame) {
		if announced = append(announced, b.Key()); len(announced) == 1 && cases[2].runs > 0 {
			t.Error("the hunk is announced only after the runs of a later finding")
		}
	}
	e.Run(t.Context(), findings)
	const bug, other = "p.go:20 in f3", "p.go:30 in f5"
	for i, want := range []string{bug, bug, bug, "", other} {
		check.Equal(t, findings[i].Blame.String(), findings[i].Blame.Key(), want)
	}
	check.Equal(t, "announced", announced, []string{bug, other})
	check.Equal(t, "the versions that a cured finding needs", len(cases[2].built), 2)
}

func TestFindingsBeyondTheLimitAreStillCured(t *testing.T) {
	enterRepository(t)
	edited(`"a3"`, `"BUG"`).write(t)
	var cases []*fake
	var findings []finding.Finding
	for range maxFindings + 2 {
		cases, findings = append(cases, &fake{replay: failsWith("BUG")}), append(findings, finding.Finding{Fails: true})
	}
	experiment([]string{"HEAD"}, cases...).Run(t.Context(), findings)
	check.Equal(t, "the last", findings[len(findings)-1].Blame.Key(), "p.go:20 in f3")
}

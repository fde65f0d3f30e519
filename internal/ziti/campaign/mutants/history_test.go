package main

import (
	"testing"

	"gyre/internal/campaign/blame/histories"
	"gyre/internal/finding"
)

func TestOnlyOneFindingWithTheRightCommitAndHunkCountsAsNamed(t *testing.T) {
	h := histories.History{
		Guilty: "guilty", Mistake: []histories.Edit{{File: "a.go", Old: "context\nold\n", New: "context\nnew\n"}},
	}
	blamed := func(commit, diff string) finding.Finding {
		return finding.Finding{Blame: &finding.Blame{Commit: commit, Hunks: []finding.Hunk{{File: "a.go", Diff: diff}}}}
	}
	right, repeat := blamed("guilty", "-old\n+new\n"), blamed("guilty", "-old\n+new\n")
	repeat.SameAs = "first"
	for _, c := range []struct {
		want     string
		findings []finding.Finding
	}{
		{"named", []finding.Finding{right, repeat}},
		{"several", []finding.Finding{right, right}},
		{"unnamed", []finding.Finding{{Blame: &finding.Blame{Old: true}}}},
		{"unnamed", []finding.Finding{blamed("", "+new\n")}},
		{"WRONG", []finding.Finding{right, blamed("other", "+new\n")}},
		{"WRONG", []finding.Finding{blamed("guilty", " context\n+// A remark\n")}},
		{"survived", nil},
	} {
		if got, detail := gradeBlame(h, c.findings); got != c.want {
			t.Errorf("got %s (%s), want %s", got, detail, c.want)
		}
	}
}

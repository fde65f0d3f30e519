package catalogue

import (
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/play"
)

// outcome has one verdict, and so many creates.
func outcome(status verdict.Status, rung verdict.Rung, creates uint64) *play.Outcome {
	return &play.Outcome{Report: checker.Report{
		Verdicts: []verdict.Verdict{{Property: "no-spin", Status: status, Rung: rung}}, Creates: creates,
	}}
}

// TestCheckVerifiesBothRuns: a row of the catalogue must be right about both runs, the one with the bug and the one without it.
func TestCheckVerifiesBothRuns(t *testing.T) {
	spins, holds := outcome(verdict.Violated, verdict.Closure, 90), outcome(verdict.Holds, 0, 30)
	for _, c := range []struct {
		name          string
		with, without *play.Outcome
		rung          string
		ok            bool
	}{
		{"as the row says", spins, holds, "closure", true},
		{"a stronger proof", spins, holds, "lasso", false},
		{"the bug does nothing", holds, holds, "closure", false},
		{"it is violated without the bug", spins, spins, "closure", false},
		{"it may be violated without the bug", spins, outcome(verdict.Unknown, 0, 30), "closure", false},
		{"three times as many", spins, holds, Score, true},
		{"a little more", spins, outcome(verdict.Holds, 0, 31), Score, false},
		{"nothing at all", outcome(verdict.Holds, 0, 0), outcome(verdict.Holds, 0, 0), Score, false},
	} {
		s := &Shown{Bug: model.BugInfo{Property: "no-spin", Rung: c.rung}, With: c.with, Without: c.without}
		if err := s.check(); (err == nil) != c.ok {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

package runreport

import (
	"slices"

	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/doubt"
)

// judgementOf returns the rulings on the violations of a run, and what it leaves undecided.
func (r *Report) judgementOf(run int) *judge.Evaluation {
	return judge.RuleOnRun(r.all()[run].Outcome, func() []doubt.Doubt { return r.doubts(run) },
		func() []string { return r.unjudgedOutage(run) })
}

// printRulings names the rule that has decided each violation, unless the scenario's expectations decide.
func (r *Report) printRulings() {
	if r.checksExpectations() {
		return
	}
	r.printPerRun("rule", r.Runs, func(o Run) []string {
		return r.judgementOf(slices.IndexFunc(r.Runs, func(other Run) bool { return other.Outcome == o.Outcome })).Lines()
	})
}

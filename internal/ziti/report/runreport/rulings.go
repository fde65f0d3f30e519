package runreport

import (
	"context"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/doubt"
)

// judgementOf returns the rulings on the violations of a run.
func (r *Report) judgementOf(run int) *judge.Judgement {
	o := r.all()[run]
	var violated []string
	for _, v := range o.Report.Verdicts {
		if v.Status == verdict.Violated {
			violated = append(violated, v.Property)
		}
	}
	isDoubted := func(v *verdict.Verdict) bool { return doubt.Status(v, r.doubts(run)) != verdict.Violated }
	return judge.Judge{Use: judge.Run, IsDoubted: isDoubted}.Rule(context.Background(), o.Outcome, violated...)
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

package judge

import (
	"context"

	"gyre/checker/verdict"
	"gyre/internal/ziti/study/doubt"
	"gyre/scenarios/play"
)

// OfRun returns the rulings of gyre run on the violations of a run. doubts is called only if there is a violation.
func OfRun(o *play.Outcome, doubts func() []doubt.Doubt) *Judgement {
	var violated []string
	for _, v := range o.Report.Verdicts {
		if v.Status == verdict.Violated {
			violated = append(violated, v.Property)
		}
	}
	isDoubted := func(v *verdict.Verdict) bool { return doubt.Status(v, doubts()) != verdict.Violated }
	return Judge{Use: Run, IsDoubted: isDoubted}.Rule(context.Background(), o, violated...)
}

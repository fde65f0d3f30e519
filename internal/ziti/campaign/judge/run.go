package judge

import (
	"context"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/study/doubt"
	"gyre/scenarios/play"
)

// OfRun returns the rulings of gyre run on the violations of a run. doubts is called only if there is a violation.
func OfRun(o *play.Outcome, doubts func() []doubt.Doubt) *Judgement {
	h := Judge{Use: Run}.newHearing(context.Background(), o, nil)
	h.Doubts = doubts
	h.rule(allViolated(o))
	return &h.Judgement
}

// allViolated is Outcome.Violated with the properties that only repeat another, and without a failed assertion.
func allViolated(o *play.Outcome) (properties []string) {
	for _, v := range o.Report.Verdicts {
		if v.Status == verdict.Violated {
			properties = append(properties, v.Property)
		}
	}
	return properties
}

// ruleLikeRun adds the rulings of OfRun, but only one for a spin that two properties have seen.
func (h *hearing) ruleLikeRun() {
	o := h.Outcome
	if o.Fault != nil {
		h.rule(slices.DeleteFunc(o.Violated(), h.ignores))
		return
	}
	for i := range o.Report.Verdicts { // A shrunk scenario has lost its expectations.
		v := &o.Report.Verdicts[i]
		v.Advisory = v.Advisory && (h.Given == nil || !h.Given.Expects(v.Property))
	}
	h.rule(allViolated(o))
	counting := h.Counting()
	h.Rulings = slices.DeleteFunc(h.Rulings, func(r Ruling) bool {
		repeats := r.Rule.Counts && r.Violation != counting[0] && !o.CountsAsFailure(new(o.Report.Verdict(r.Property)))
		return repeats || h.ignores(r.Property)
	})
}

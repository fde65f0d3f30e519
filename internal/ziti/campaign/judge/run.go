package judge

import (
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/study/doubt"
	"gyre/scenarios/play"
)

// Shown returns the run of e as gyre run shows and judges it. If its excuse is refuted, that is a copy which has the
// violation of the run without the excusing steps, and Excuse.Without then gets the explanation of that violation.
func (e *Evaluation) Shown() *play.Outcome {
	if e.Without == nil {
		return e.Outcome
	}
	x := e.Excuse
	x.Without = x.Without.Explain(x.Property).Outcome
	v := x.Without.Report.Verdict(x.Property)
	v.Say(verdict.Sentence{What: strings.TrimSuffix(x.Text, ".")})
	v.Advisory = false

	o := new(*e.Outcome)
	o.Report.Verdicts = slices.Clone(o.Report.Verdicts)
	isReplaced := func(old verdict.Verdict) bool { return old.Property == v.Property }
	o.Report.Verdicts[slices.IndexFunc(o.Report.Verdicts, isReplaced)] = v
	return o
}

// RuleOnRun returns the evaluation of a run that gyre run shows, with its rulings. That command prints the results of
// Claim.Doubts and Claim.Outage too, and so it caches them. The two functions are called only when they are needed.
func RuleOnRun(o *play.Outcome, doubts func() []doubt.Doubt, outage func() []string) *Evaluation {
	h := Judge{Use: Run}.newHearing(context.Background(), o, nil)
	h.Doubts, h.outage = doubts, outage
	h.rule(allViolated(o))
	return &Evaluation{Judgement: h.Judgement, judge: h.Judge}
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

// ruleLikeRun adds the rulings of RuleOnRun, but only one for a spin that two properties have seen.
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

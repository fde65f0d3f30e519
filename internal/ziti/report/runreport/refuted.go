package runreport

import (
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/study/advice"
	"gyre/scenarios/play"
)

// This file reports the experiments about a run that passes with much harm.

// testExcuse makes those experiments about o, which is a planned run with some seed. If they refute the excuse, the
// result has the violation of the run without the excusing steps. It is safe for concurrent use.
func (r *Report) testExcuse(run int, o Run) Run {
	if r.planned[run].Order != nil { // That schedule fits no other scenario.
		return o
	}
	o.Excuse = excuse.Test(o.Outcome, r.planned[run], play.Run)
	if !o.isRefuted() {
		return o
	}
	x := o.Excuse
	x.Without = x.Without.Explain(x.Property).Outcome
	x.Without.Trials = r.trials
	v := x.Without.Report.Verdict(x.Property)
	v.Say(verdict.Sentence{What: strings.TrimSuffix(x.Text, ".")})
	v.Advisory = false

	o.Outcome = new(*o.Outcome)
	o.Report.Verdicts = slices.Clone(o.Report.Verdicts)
	isReplaced := func(old verdict.Verdict) bool { return old.Property == v.Property }
	o.Report.Verdicts[slices.IndexFunc(o.Report.Verdicts, isReplaced)] = v
	return o
}

func (o Run) isRefuted() bool { return o.Excuse != nil && o.Excuse.Outcome == excuse.Refuted }

// evidence returns the run on which to experiment about the violations of o: o itself, unless it fails only because its
// excuse is refuted.
func (o Run) evidence() *play.Outcome {
	if o.isRefuted() {
		return o.Excuse.Without
	}
	return o.Outcome
}

// adviserFor returns the adviser for the scenario of a run's evidence.
func (r *Report) adviserFor(o Run) *advice.Adviser {
	if !o.isRefuted() {
		return r.adviser
	}
	a := r.adviser
	return &advice.Adviser{
		Plan: o.evidence().Plan, FirstSeed: a.FirstSeed, Focus: a.Focus, Events: a.Events, Trials: a.Trials,
	}
}

// experimentJSON says what the experiments have shown about the harm in a run that the checks have passed.
type experimentJSON struct {
	Outcome string `json:"outcome"` // stands, refuted or unresolved
	Text    string `json:"text"`
	Runs    int    `json:"runs"`
	// These are set if the excuse is refuted: the steps that explain nothing, and the failing scenario without them.
	Steps    []string `json:"steps,omitempty"`
	Scenario string   `json:"scenario,omitempty"`
}

func toExperimentJSON(x *excuse.Result) *experimentJSON {
	if x == nil {
		return nil
	}
	j := &experimentJSON{Outcome: x.Outcome.String(), Text: x.Text, Runs: x.Runs, Steps: x.Steps}
	if x.Without != nil {
		j.Scenario = x.Without.Plan.String()
	}
	return j
}

package runreport

import (
	"context"

	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/advice"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file reports the experiments about a run that passes with much harm.

// evaluate has the judge make those experiments about o, which is a planned run with some seed. If they refute the
// excuse, the result has the violation of the run without the excusing steps. It is safe for concurrent use.
func (r *Report) evaluate(run int, o Run) Run {
	e, err := judge.Judge{Use: judge.Run, Trial: play.Run}.Adopt(context.Background(), o.Outcome, r.planned[run])
	sim.Assert(err == nil, "a given scenario gets no longer run, so none can have failed: %v", err)
	o.Outcome, o.Excuse = e.Shown(), e.Excuse
	if o.isRefuted() {
		o.Excuse.Without.Trials = r.trials
	}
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

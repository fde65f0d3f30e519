// Package matrix has the experiments of gyre matrix: releases by scenarios, bugs by properties, cures by conditions,
// what hosting costs, and the model by real code.
package matrix

import (
	"fmt"
	"maps"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/internal/ziti/study/doubt"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Votes counts, over all seeds, the properties that one release violates in one scenario.
type Votes struct {
	runs       int // 0 if the release does not support the scenario
	Violated   map[string]int
	byEvidence map[string]int // violations by property and kind of evidence
	Unknown    int
}

// A sample is one run of the matrix. Its outcome is nil if the release does not support the scenario.
type sample struct {
	outcome *play.Outcome
	doubts  []doubt.Doubt
	err     error
}

// runSample runs a scenario if the algorithm supports it, and turns an internal fault into an error.
func runSample(plan *plan.Plan, options play.Options) sample {
	if plan.Plays(options.Algorithm) != nil {
		return sample{}
	}
	o, err := play.Run(plan, options)
	if err == nil && o.Fault != nil {
		err = fmt.Errorf("fault in Gyre itself: %s, %s, seed %s: %s", plan.Name, options.Algorithm.Name, options.Seed,
			o.Fault.Text)
	}
	return sample{outcome: o, err: err}
}

// Add counts the violations of one run, except advisory ones. o is nil if the release does not support the
// scenario. A run with doubts counts as unknown, unless it has a violation that they do not concern.
func (t *Votes) Add(o *play.Outcome, doubts ...doubt.Doubt) {
	if o == nil {
		return
	}
	if t.runs == 0 {
		t.Violated, t.byEvidence = map[string]int{}, map[string]int{}
	}
	t.runs++
	unknown := o.Limit != nil || len(doubts) > 0 && !doubt.Violates(o, doubts)
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		switch {
		case !o.CountsAsFailure(v):
		case v.Status == verdict.Unknown:
			unknown = true
		case doubt.Status(v, doubts) == verdict.Violated:
			t.Violated[v.Property]++
			name := v.Property
			if v.Rung != verdict.None { // the kind of evidence for the violation
				name += " (" + display.Evidence(v.Rung.String()) + ")"
			}
			t.byEvidence[name]++
		}
	}
	if unknown {
		t.Unknown++
	}
}

// MostViolated returns the property that the most seeds violate, or "" if there is none. Ties go to the more severe
// property.
func (t *Votes) MostViolated() string {
	best := ""
	for _, p := range slices.Sorted(maps.Keys(t.Violated)) {
		count, bestCount := t.Violated[p], t.Violated[best]
		moreSevere := verdict.About(p).Rank < verdict.About(best).Rank
		if count > bestCount || count == bestCount && moreSevere {
			best = p
		}
	}
	return best
}

// Package matrix has the experiments of gyre matrix: releases by scenarios, bugs by properties, cures by conditions,
// what hosting costs, and the model by real code.
package matrix

import (
	"fmt"
	"maps"
	"slices"

	"gyre/checker/verdict"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Votes count what one release violates in one scenario, over all seeds.
type Votes struct {
	played   int // 0: the release cannot play the scenario
	Violated map[string]int
	rungs    map[string]int // by property and rung
	Unknown  int
}

// sample is one run of the matrix. Its outcome is nil if the release cannot play the scenario.
type sample struct {
	outcome *play.Outcome
	err     error
}

func playSample(plan *plan.Plan, options play.Options) sample {
	if plan.Plays(options.Algorithm) != nil {
		return sample{}
	}
	o, err := play.Run(plan, options)
	if err == nil && o.Fault != nil {
		err = fmt.Errorf("fault in Gyre itself: %s, %s, seed %s: %s", plan.Name, options.Algorithm.Name, options.Seed,
			o.Fault.Text)
	}
	return sample{o, err}
}

// Add takes the result of one run. It is nil if the release cannot play the scenario.
func (t *Votes) Add(o *play.Outcome) {
	if o == nil {
		return
	}
	if t.played == 0 {
		t.Violated, t.rungs = map[string]int{}, map[string]int{}
	}
	t.played++
	unknown := o.Limit != nil
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		switch {
		case v.Advisory:
		case v.Status == verdict.Unknown:
			unknown = true
		case v.Status == verdict.Violated:
			t.Violated[v.Property]++
			name := v.Property
			if v.Rung != verdict.None {
				name += " (" + v.Rung.String() + ")"
			}
			t.rungs[name]++
		}
	}
	if unknown {
		t.Unknown++
	}
}

// Most returns the property that most seeds violate, or nothing.
func (t *Votes) Most() string {
	best := ""
	for _, p := range slices.Sorted(maps.Keys(t.Violated)) {
		by := t.Violated[p] - t.Violated[best]
		if by > 0 || by == 0 && verdict.About(p).Rank < verdict.About(best).Rank {
			best = p
		}
	}
	return best
}

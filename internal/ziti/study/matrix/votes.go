// Package matrix has the experiments of gyre matrix: releases by scenarios, bugs by properties, cures by conditions,
// what hosting costs, and the model by real code.
package matrix

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Votes counts, over all seeds, the properties that one release violates in one scenario.
type Votes struct {
	runs       int // 0 if the release does not support the scenario
	Violated   map[string]int
	byEvidence map[string]int // violations by property and kind of evidence
	Unknown    int            // runs without a verdict: all of them, if none does what the scenario asks for

	unknown   int
	exercised vacuity.Tally
}

// A sample is one run of the matrix. Its decision is nil if the release does not support the scenario.
type sample struct {
	*judge.Decision
	err error
}

// runSample judges a scenario if the algorithm supports it.
func runSample(p *plan.Plan, options play.Options) (s sample) {
	if p.Plays(options.Algorithm) == nil {
		s.Decision, s.err = Judge(p, options)
	}
	return s
}

// Judge judges a scenario as gyre run does, and turns an internal fault into an error.
func Judge(p *plan.Plan, options play.Options) (*judge.Decision, error) {
	options.Observers = doubt.Observers(p)
	d, err := judge.Policy{Use: judge.Run}.Judge(context.Background(), judge.Case{Plan: p, Options: options})
	if err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	if fault := cmp.Or(d.Outcome.Fault, d.Disagreement); fault != nil {
		return nil, cli.Exit(cli.InternalError, fmt.Errorf("fault in Gyre itself: %s, %s, seed %s: %s", p.Name,
			options.Algorithm.Name, d.Outcome.Seed, fault.Text))
	}
	return d, nil
}

// Add counts the violations that count with one seed. d is nil if the release does not support the scenario.
func (t *Votes) Add(d *judge.Decision) {
	if d == nil {
		return
	}
	if t.runs == 0 {
		t.Violated, t.byEvidence = map[string]int{}, map[string]int{}
	}
	t.runs++
	counted := map[string]bool{}
	for _, run := range d.Runs() {
		for _, v := range run.Counting() {
			name, rung := v.Property, run.Outcome.Report.Verdict(v.Property).Rung
			if rung != verdict.None { // the kind of evidence for the violation
				name += " (" + display.Evidence(rung.String()) + ")"
			}
			if !counted[v.Property] {
				t.Violated[v.Property]++
				t.byEvidence[name]++
			}
			counted[v.Property] = true
		}
	}
	if len(d.Owed()) > 0 {
		t.unknown++
	}
	t.exercised.Add(d.Outcome)
	t.Unknown = t.unknown
	if t.exercised.Gaps(d.Outcome.Plan) != nil {
		t.Unknown = t.runs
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

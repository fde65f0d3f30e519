package scenarios_test

import (
	"cmp"
	"slices"
	"testing"

	"gyre/internal/parallel"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A passing run may do at most this much more harm than the reference does in the same scenario.
const (
	extraOutage  = 5 * sim.Minute
	extraDeletes = 10
)

// TestWorstPassingRun searches for excuses that are too wide. It runs scenarios with long faults, measures the harm in
// each run that passes with a plain count, and compares that with the reference. For a longer search:
//
//	go test ./scenarios -run TestWorstPassingRun -v -gyre.seed=1000001 -gyre.seeds=20000
func TestWorstPassingRun(t *testing.T) {
	algorithms := []string{"ziti-2.1.0", "2.0.0", "ziti-2.1.0", "1.6.8", "ziti-2.1.0+B43", "1.3.2", "ziti-2.1.0", "1.6.20"}
	if a, ok := chosenAlgorithm(t); ok {
		algorithms = []string{a.FullName()}
	}
	night, _ := longtest.NightNumber()
	first := parseFirstSeed(t) + sim.Seed(night)<<32
	count := cmp.Or(int(*seedCount), longtest.OrAtNight(longtest.Or(8, 100), 10_000))
	results := map[string]int{}
	for result := range parallel.Each(count, func(i int) string {
		seed := first + sim.Seed(i)
		return compareHarm(t, seed, algorithms[seed%sim.Seed(len(algorithms))])
	}) {
		results[result]++
	}
	t.Log(results)
}

// compareHarm runs the scenario of a seed, and says in a word how its harm compares with that of the reference.
func compareHarm(t *testing.T, seed sim.Seed, algorithm string) string {
	p := generate.Long(seed, generate.Config{OneRelease: true})
	o := runQuickly(t, p, algorithm)
	if !passes(o) {
		return "no-pass"
	}
	reference, isWorse := isWorseThanReference(t, o)
	if !isWorse {
		return "pass"
	}
	// Two algorithms draw other random numbers. So a crash point, an election or the backoff of a dial can hit them at
	// different times, and the reference is then as unlucky with another seed.
	const otherSeeds = 10
	for n := range sim.Seed(otherSeeds) {
		other := p.Clone()
		other.Seed += 1 + n
		if !exceeds(o, runQuickly(t, other, "reference")) {
			t.Logf("seed %d, %s: the reference does as much harm with seed %d", seed, algorithm, other.Seed)
			return "unlucky"
		}
	}
	// A fault that does prevent a repair may have come just after the reference's repair, and just before a slower one.
	// Then the reference suffers too if the fault comes earlier, or the algorithm does not if it comes later.
	began := o.Report.Harm.OutageFrom
	later := runQuickly(t, withStepsMoved(p, began, func(at sim.Time) sim.Time { return at.Add(extraOutage) }), algorithm)
	earlier := withStepsMoved(p, began, func(at sim.Time) sim.Time {
		if at.Sub(began) <= extraOutage {
			return began
		}
		return at
	})
	if _, isWorse := isWorseThanReference(t, later); passes(later) && !isWorse || !exceeds(o, runQuickly(t, earlier, "reference")) {
		t.Logf("seed %d, %s: a fault has interrupted a repair that was still in time", seed, algorithm)
		return "interrupted"
	}
	t.Errorf("seed %d: %s passes with the harm %+v, and the reference has %+v:\n%s", seed, algorithm, o.Report.Harm,
		reference.Report.Harm, p)
	return "too-harmful"
}

// withStepsMoved returns a copy of p with other times for the steps after a time.
func withStepsMoved(p *plan.Plan, after sim.Time, move func(sim.Time) sim.Time) *plan.Plan {
	p = p.Clone()
	for i := range p.Steps {
		if d := &p.Steps[i]; d.At > after {
			if d.Until != 0 {
				d.Until += move(d.At) - d.At
			}
			d.At = move(d.At)
		}
	}
	return p
}

func passes(o *play.Outcome) bool {
	return o.Fault == nil && trial.WhyUndecided(o) == "" && !slices.ContainsFunc(o.Report.Verdicts, isFailure)
}

func isWorseThanReference(t *testing.T, o *play.Outcome) (reference *play.Outcome, isWorse bool) {
	if harmless := new(play.Outcome); !exceeds(o, harmless) {
		return nil, false
	}
	reference = runQuickly(t, o.Plan, "reference")
	return reference, exceeds(o, reference)
}

// exceeds reports whether o has done much more harm than another run. Each outside event explains one delete.
func exceeds(o, other *play.Outcome) bool {
	a, b := o.Report.Harm, other.Report.Harm
	return a.Outage > b.Outage+extraOutage || a.Recreations > b.Recreations+o.Report.Causes+extraDeletes
}

package scenarios_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"gyre/checker"
	"gyre/internal/parallel"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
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
	p := longScenario(seed, generate.Config{OneRelease: true, SDKs: algorithm == "ziti-2.1.0"})
	addNoise(t, p, seed)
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
		if !exceeds(o, runReference(t, other)) {
			t.Logf("seed %d, %s: the reference does as much harm with seed %d", seed, algorithm, other.Seed)
			return "unlucky"
		}
	}
	isRefuted := func(r *excuse.Result) bool { return r.Outcome == excuse.Refuted }
	if slices.ContainsFunc(excuse.Test(o, play.Options{}, play.Run), isRefuted) {
		t.Logf("seed %d, %s: an experiment refutes the excuse, so Gyre fails the run", seed, algorithm)
		return "refuted"
	}
	t.Errorf("seed %d: %s passes with the harm %+v, and the reference has %+v:\n%s", seed, algorithm, o.Report.Harm,
		reference.Report.Harm, p)
	return "too-harmful"
}

// addNoise gives every third scenario with three controllers a fault of its last controller, which recurs every few
// seconds until the last step.
func addNoise(t *testing.T, p *plan.Plan, seed sim.Seed) {
	rng := seed.Stream("noise")
	if p.Controllers < 3 || len(p.Steps) == 0 || rng.Below(3) != 0 {
		return
	}
	fault := fmt.Sprintf(followerNoise[rng.Below(uint64(len(followerNoise)))], fmt.Sprint("ctl", p.Controllers))
	until := max(sim.Minute, p.Steps[len(p.Steps)-1].At.Sub(0))
	noise := plantest.Parse(t, fmt.Sprintf("cluster controllers=%d routers=1\n20s %s every=%ds until=%s\nsettle 1s",
		p.Controllers, fault, 8+rng.Below(20), until))
	p.Steps = append(p.Steps, noise.Steps...)
	p.Sort()
}

// runReference runs p with the reference. That has no SDKs, so for those ziti-fixed stands in.
func runReference(t *testing.T, p *plan.Plan) *play.Outcome {
	if len(p.SDKs) > 0 {
		return runQuickly(t, p, model.Fixed().Name)
	}
	return runQuickly(t, p, "reference")
}

func passes(o *play.Outcome) bool {
	return o.Fault == nil && trial.WhyUndecided(o) == "" && !slices.ContainsFunc(o.Report.Verdicts, isFailure)
}

func isWorseThanReference(t *testing.T, o *play.Outcome) (reference *play.Outcome, isWorse bool) {
	if harmless := new(play.Outcome); !exceeds(o, harmless) {
		return nil, false
	}
	reference = runReference(t, o.Plan)
	return reference, exceeds(o, reference)
}

// exceeds reports whether o has done much more harm than another run. Each outside event explains one delete.
func exceeds(o, other *play.Outcome) bool {
	a, b := o.Report.Harm, other.Report.Harm
	// The other run may have the same outage in parts. Also, Harm.Outage leaves out the first minute of a service.
	var shared sim.Duration
	from, to := a.OutageFrom, a.OutageFrom.Add(a.Outage)
	for _, outage := range slices.SortedFunc(slices.Values(b.LongOutages), byStart) {
		if end := min(outage.To, to); outage.Service == a.Service && end > max(outage.From, from) {
			shared, from = shared+end.Sub(max(outage.From, from)), end
		}
	}
	b.Outage = max(b.Outage, shared)
	return a.Outage > b.Outage+extraOutage || a.Recreations > b.Recreations+o.Report.Causes+extraDeletes
}

func byStart(a, b checker.LongOutage) int { return cmp.Compare(a.From, b.From) }

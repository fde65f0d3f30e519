package probe

import (
	"testing"

	"gyre/internal/campaign/rerun"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/sim"
)

func TestRunFailsOnlyWithTheCauseOfTheFailure(t *testing.T) {
	e, err := corpus.Read("../../../../corpus/ziti-2.1.0+B24-no-orphan-early-remove.trace")
	if err != nil {
		t.Fatal(err)
	}
	e.Plan = plantest.Violating(t, e.Plan, e.Algorithm, e.Property)
	described := Failure{Sign: e.Property}
	err = described.Describe(e.Plan, plantest.Algorithm(t, e.Algorithm))
	cause := described.Cause
	if cause == "" {
		t.Fatalf("the scenario passes (%v)", err)
	}
	const manySeeds = "baseline events=1000000 seeds=16 first=1 allowed=15"
	for _, c := range []struct {
		Failure
		want rerun.Outcome
	}{
		{Failure{Algorithm: e.Algorithm, Cause: cause}, rerun.Fail},
		{Failure{Algorithm: e.Algorithm, Cause: "another"}, rerun.Unresolved},
		{Failure{Algorithm: "ziti-2.1.0", Cause: cause}, rerun.Pass},
		{Failure{Algorithm: e.Algorithm, Limits: manySeeds}, rerun.Fail},
		{Failure{Algorithm: "ziti-2.1.0", Limits: manySeeds}, rerun.Pass},
	} {
		c.Scenario, c.Sign = e.Plan.String(), e.Property
		got, err := Answer(Request{Failure: c.Failure, Runs: []Run{{Seed: e.Plan.Seed, Single: true}}})
		if got.Outcomes[c.want] != 1 || err != nil {
			t.Errorf("%s, %s%s: the outcomes are %v (%v)", c.Algorithm, c.Cause, c.Limits, got.Outcomes, err)
		}
	}
}

func TestRetimeVariesTheGapsAndKeepsTheOrder(t *testing.T) {
	original := plantest.Parse(t, `# Two routers crash.
cluster controllers=1 routers=2
10s crash rtr1
10s crash rtr2
20s start rtr1
settle 1m
`)
	shortest, longest := sim.Duration(sim.Hour), sim.Duration(0)
	for seed := range sim.Seed(50) {
		p := original.Clone()
		p.Seed = seed
		retime(p)
		if first := p.Steps[0].At; first < original.Steps[0].At || p.Steps[1].At != first {
			t.Fatalf("seed %d:\n%s", seed, p)
		}
		gap := p.Steps[2].At.Sub(p.Steps[1].At)
		shortest, longest = min(shortest, gap), max(longest, gap)
	}
	if shortest < 5*sim.Second || shortest > 7*sim.Second || longest < 18*sim.Second || longest > 20*sim.Second {
		t.Errorf("the gap of 10s varies from %v to %v", shortest, longest)
	}
}

package generate_test

import (
	"slices"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestBusyScenariosRepeatFaultsBesideCallsAndEdits(t *testing.T) {
	const seeds = 30
	repeated := 0
	for seed := range sim.Seed(seeds) {
		p := generate.Plan(seed, generate.Config{SDKs: true, Busy: true})
		for _, verb := range []string{"call", "touch"} {
			isSteady := func(d plan.Directive) bool { return d.Verb == verb && d.At >= p.SettleStart().Add(-2*sim.Minute) }
			check.Equal(t, p.Name+" has a late "+verb, slices.ContainsFunc(p.Steps, isSteady), true)
		}
		times := map[string]int{}
		for _, d := range p.Steps {
			if plan.EffectsOf(&d) != 0 {
				times[plan.Text(&d)]++
			}
		}
		for _, n := range times {
			if n > 2 {
				repeated++
				break
			}
		}
	}
	if repeated < seeds/2 {
		t.Errorf("%d of %d scenarios repeat a fault", repeated, seeds)
	}
}

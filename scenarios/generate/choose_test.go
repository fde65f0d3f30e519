package generate

import (
	"slices"
	"testing"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// Some scenarios for gossip drain a service. They can be written and read, and the scenario that they came from is
// unchanged.
func TestChooseDrains(t *testing.T) {
	drains := 0
	for seed := sim.Seed(1); seed <= 100; seed++ {
		p := Plan(seed, Config{SDKs: true, OneRelease: true})
		before := p.String()
		q, err := plan.Parse("chosen", Choose(p, seed).String())
		if err != nil || p.String() != before {
			t.Fatalf("seed %d: %v; the plan was\n%s\nand is\n%s", seed, err, before, p)
		}
		if slices.ContainsFunc(q.Steps, func(d plan.Directive) bool { return d.Verb == "drain" }) {
			drains++
		}
	}
	if drains < 5 || drains > 25 {
		t.Errorf("%d of 100 plans drain, want one in eight", drains)
	}
}

package drill

import (
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestFirstPairedDrillsRebindAProgramWhoseConnectionIsHalfOpen(t *testing.T) {
	found := false
	for n := range sim.Seed(len(pairedFaults()) * len(pairedChanges())) {
		p := FromSeed(FirstPaired + n).Plan
		if len(p.SDKs) != 2 || p.SDKs[0].Via[0] == p.SDKs[1].Via[0] {
			t.Fatalf("the programs do not use different routers:\n%s", p)
		}
		fault, change := p.Steps[0], p.Steps[1]
		found = found || fault.Verb == "half-open" && change.Verb == "rebind" && fault.At == change.At &&
			fault.Pairs[0].From == change.Nodes[0]
	}
	if !found {
		t.Error("no drill has both at once")
	}
}

func TestReleasePassesPairedDrills(t *testing.T) {
	rng := sim.Seed(1).Stream("test")
	for range longtest.OrAtNight(longtest.Or(20, 300), 3000) {
		d := FromSeed(FreshPaired(&rng))
		if !strings.Contains(d.Plan.String(), "sdk app via rtr2") {
			t.Fatalf("drill %d is not paired:\n%s", d.Seed, d.Plan)
		}
		if name := check(t, d, model.Newest().Name); name != "" {
			t.Errorf("drill %d: %s", d.Seed, name)
		}
	}
}

func TestSlowRedialAfterACutIsAKnownBug(t *testing.T) {
	d := FromSeed(2086000971263465349)
	plantest.FindSeed(t, d.Plan.Clone(), func(p *plan.Plan) bool {
		d.Plan.Seed = p.Seed
		own, err := d.Run(model.Newest(), play.Run)
		return err == nil && own.Failure != nil
	})
	if name := check(t, d, model.Newest().Name); name != "" {
		t.Errorf("S49 does not excuse %s", name)
	}
}

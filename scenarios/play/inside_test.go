package play

import (
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// When the settle phase begins, every member is up and every fault is over, whatever the scenario did.
func TestSettleHealsEverything(t *testing.T) {
	p, err := plan.Parse("test", `# s

cluster controllers=3 routers=2 spares=1
service web on routers
set latency=1ms

20s      cut ctl1 | ctl2,rtr1
20s      slow ctl1<->rtr2 by=2s
20s      stall ctl2->rtr2
20s      skew ctl3 by=-3s
20s      overload rtr1 x=9
20s      lag ctl2 by=4s
20s      read-only on
25s      pause rtr2
26s      crash ctl1
27s      crash ctl3 after=9999
28s      restart rtr1 down=20s
settle 1h
`)
	if err != nil {
		t.Fatal(err)
	}
	a, _ := model.LookupAlgorithm("ziti-2.1.0")
	r := newRunner(p, steering.With(Options{Algorithm: a}, steering.Options{Panic: true}), model.DefaultParams())
	r.run()
	for id := sim.NodeID(1); id <= 6; id++ {
		if spare := id == 4; r.cluster.Up(id) == spare || r.cluster.Paused(id) {
			t.Errorf("node %d: up %v, paused %v", id, r.cluster.Up(id), r.cluster.Paused(id))
		}
	}
	if life := r.cluster.Life(3); life != 2 {
		t.Errorf("ctl3 is in life %d: the crash that was ordered must come before the settle phase, not in it", life)
	}
	if v := r.report.Verdict("converges"); v.Status != verdict.Holds {
		t.Errorf("%s: %s", v.Status, v.Text)
	}
}

// A run ends after EventsMax events, unless its options set another limit.
func TestRunStopsAtEventLimit(t *testing.T) {
	for o, want := range map[uint64]uint64{0: 50_000_000, 7: 7, 1 << 33: 1 << 33} {
		if got := (&Options{Events: o}).eventLimit(); got != want {
			t.Errorf("Events %d: at most %d events, want %d", o, got, want)
		}
	}
}

package view_test

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestLastingFaultReachesOnlyWhatDependsOnIt(t *testing.T) {
	for paused, want := range map[sim.NodeID]bool{ctl2: true, rtr1: true, sdk: true, rtr2: false} {
		c := newPair(t, model.Ziti210)
		c.fault(sim.Paused, paused, 0)
		expect(t, "while paused", c.HasFaultFor(rtr1, sdk), want)
		c.fault(sim.Resumed, paused, 0)
		expect(t, "afterwards", c.HasFaultFor(rtr1, sdk), false)
	}
}

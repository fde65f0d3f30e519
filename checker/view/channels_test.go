package view_test

import (
	"slices"
	"testing"

	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

func TestRouterOwesAChannelToAControllerThatHasJoined(t *testing.T) {
	listed := func(c *cluster) {
		m := model.Msg{Kind: model.CtrlAddresses, Body: &model.NodeList{Nodes: []sim.NodeID{ctl, ctl2, spare}}}
		c.Effect(sim.Stamp{Node: ctl}, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: m})
	}
	applies := func(c *cluster) { c.CaughtUpTo(spare, 1) }
	forget := command(rtr1, model.Msg{Kind: model.OpDisconnect, Peer: spare})
	for _, x := range []struct {
		name  string
		steps []step
		owes  bool
	}{
		{"it is listed", []step{listed}, true},
		{"it applies the log, and nobody lists it", []step{applies}, true},
		{"its join is pending", nil, false},
		{"the router was told to forget it", []step{forget, listed}, false},
		{"the router cannot hear from the leader", []step{listed, func(c *cluster) { c.link(ctl, 0) }}, false},
		{"the router is cut off from it", []step{listed, func(c *cluster) { c.fault(sim.LinkCut, rtr1, spare) }}, false},
	} {
		c := newPair(t, model.Ziti210)
		c.serve(7, 0)
		joinSpare(c)
		for _, step := range x.steps {
			step(c)
		}
		isSpare := func(o view.Outage) bool { return o.At == spare }
		expect(t, x.name, slices.ContainsFunc(c.at(100).Estranged(web), isSpare), x.owes)
	}
}

package view_test

import (
	"fmt"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// At 100 s, a router is allowed to host a service again. Its controller lags, and applies that change late.
func TestLagExcusesStalePoliciesOnlyForTheTimeThatItExplains(t *testing.T) {
	for _, x := range []struct {
		lag       sim.Duration
		backlog   int
		appliedAt sim.Time
		isLate    bool
	}{
		{0, 0, 300, true},
		{sim.Millisecond, 0, 300, true},
		{sim.Millisecond, 100, 300, true},
		{2 * sim.Second, 0, 300, true},
		{2 * sim.Second, 100, 300, false},
		{2 * sim.Second, 100, 600, true},
	} {
		c := newPair(t, model.Ziti210)
		applyAll := func() { c.report(ctl2, model.Msg{Kind: model.NoteApplied, Index: c.index, Body: &model.Entry{}}) }
		c.input(ctl2, sim.Input[model.Msg]{Kind: sim.Deliver, From: rtr1, Msg: model.Msg{Kind: model.Subscribe}})
		for range 500 { // Entries that it has applied explain nothing.
			c.commit(model.Entry{Verb: model.Unbind, Service: web, Router: rtr1})
		}
		applyAll()
		c.command(ctl2, model.Msg{Kind: model.OpLag, Aux: uint64(x.lag)})
		for range x.backlog {
			c.at(100).commit(model.Entry{Verb: model.Allow, Service: web, Router: rtr2})
		}
		c.at(100).commit(model.Entry{Verb: model.Bind, Service: web, Router: rtr1, N: 1})
		isLate := func() bool { return len(c.Late(web)) > 0 && c.Late(web)[0].Span > sim.Minute }
		c.at(x.appliedAt)
		expect(t, fmt.Sprint(x, " while it lasts"), isLate(), x.isLate)
		applyAll()
		c.serve(7, 0)
		expect(t, fmt.Sprint(x, " afterwards"), isLate(), x.isLate)
	}
}

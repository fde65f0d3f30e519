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

// A router's deletes have gone through its controller, which lags, before it is allowed to host a service again.
// This cluster has no timeouts, so two copies of each are unavoidable.
func TestLagDoesNotExcuseTheBacklogOfRepeatedWrites(t *testing.T) {
	for _, x := range []struct {
		name           string
		terms, copies  int
		via            sim.NodeID
		applies        uint64 // entries of the backlog
		isExcusedAfter bool
	}{
		{"two copies of many", 15, 2, ctl2, 29, true},
		{"many copies, while the first two are applied", 1, 30, ctl2, 2, true},
		{"many copies, when the change would have been applied", 1, 30, ctl2, 3, false},
		{"many copies through another controller", 1, 30, ctl, 29, true},
	} {
		c := newPair(t, model.Ziti210)
		apply := func(index uint64) {
			c.report(ctl2, model.Msg{Kind: model.NoteApplied, Index: index, Body: &model.Entry{}})
		}
		c.input(ctl2, sim.Input[model.Msg]{Kind: sim.Deliver, From: rtr1, Msg: model.Msg{Kind: model.Subscribe}})
		c.commit(model.Entry{Verb: model.Unbind, Service: web, Router: rtr1})
		start := c.index
		apply(start)
		c.command(ctl2, model.Msg{Kind: model.OpLag, Aux: uint64(3 * sim.Second)})
		for i := range x.terms * x.copies {
			c.commit(model.Entry{Verb: model.DeleteTerms, Origin: model.ByRouter, Router: rtr1, Source: x.via,
				Terms: []model.TermID{model.TermID(100 + i%x.terms)}})
		}
		c.at(100).commit(model.Entry{Verb: model.Bind, Origin: model.ByOperator, Service: web, Router: rtr1, N: 1})
		apply(start + x.applies)
		expect(t, x.name, c.HasStalePolicies(&c.Places[c.Place(c.Router(rtr1), web, 0)]), x.isExcusedAfter)
	}
}

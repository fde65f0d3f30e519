package view_test

import (
	"testing"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

func TestChangesReportWhenAPlaceGoesWrong(t *testing.T) {
	c := newPair(t, model.Ziti210)
	create := func(id model.TermID) bool {
		_, wentWrong := c.Create(&ledger.Row{Place: ledger.Place{Router: rtr1, Service: web}, Term: id})
		return wentWrong
	}
	enter := func(id model.TermID, state model.State) bool {
		m := &model.Msg{Term: id, State: state}
		return c.Enter(c.Noted(rtr1, m), sim.Stamp{Node: rtr1}, m)
	}
	expect(t, "row of a place that is wrong already", create(7), false)
	expect(t, "hosted", enter(7, model.Establishing), false)
	expect(t, "the same row again", create(7), false)
	expect(t, "duplicate", create(8), true)
	expect(t, "dropped while there is a duplicate", enter(7, model.Deleting), false)
	expect(t, "deleted while it is wrong", c.Delete(c.Term(8)), false)
	expect(t, "hosted again", enter(7, model.Established), false)
	expect(t, "dropped", enter(7, model.Absent), true)
	enter(7, model.Established)
	expect(t, "deleted", c.Delete(c.Term(7)), true)
	expect(t, "deleted again", c.Delete(c.Term(7)), false)
	p := c.Places[0]
	expect(t, "creates, deletes and newest id", [...]uint64{p.Creates, p.Deletes, uint64(p.Newest)}, [...]uint64{2, 2, 8})
}

func TestToleratedPlaceMayHaveOneHostedRow(t *testing.T) {
	c := newPair(t, model.Ziti210)
	c.commit(model.Entry{Verb: model.Deny, Service: web, Router: rtr1})
	c.wrong(0, "no row")
	c.serve(7, 0)
	c.wrong(0, "one hosted row")
	c.serve(8, 0)
	c.wrong(1, "two hosted rows")
	c.commit(model.Entry{Verb: model.DeleteTerm, Term: 8})
	c.state(rtr1, 7, model.Absent)
	c.wrong(1, "one row that is not hosted")
}

func TestOperationsThatPoliciesNeedAreCounted(t *testing.T) {
	c := newPair(t, model.Ziti210)
	policy := func(verb model.Verb, n uint16) step {
		return func(c *cluster) { c.commit(model.Entry{Verb: verb, Service: web, Router: rtr1, N: n}) }
	}
	for _, x := range []struct {
		name            string
		step            step
		needed, lacking uint64
	}{
		{"one is wanted", nothing, 1, 1},
		{"it has two rows", func(c *cluster) { c.serve(7, 0); c.serve(8, 0) }, 1, 0},
		{"a second is wanted", policy(model.Bind, 2), 2, 1},
		{"both are tolerated", policy(model.Deny, 0), 2, 0},
		{"both are wanted again", policy(model.Allow, 0), 3, 1},
		{"none is wanted", policy(model.Unbind, 0), 4, 2},
	} {
		x.step(c)
		expect(t, x.name, [...]uint64{c.Needed, c.Lacking()}, [...]uint64{x.needed, x.lacking})
	}
}

func TestGivingUpEndsWithARowOrACrash(t *testing.T) {
	for _, end := range []step{func(c *cluster) { c.serve(7, 0) }, event(sim.Crashed, rtr1, 0)} {
		c := newPair(t, model.Ziti210)
		c.report(rtr1, model.Msg{Kind: model.NoteGaveUp, Service: web})
		expect(t, "given up", c.Places[0].GaveUp, true)
		end(c)
		expect(t, "given up afterwards", c.Places[0].GaveUp, false)
	}
}

func TestEntryRecordsItsStateAndSurvivesAnotherRoutersCrash(t *testing.T) {
	c := newPair(t, model.Ziti210)
	c.serve(7, 0)
	for step, state := range []model.State{model.Established, model.Deleting, model.Establishing} {
		// The note comes from a controller, names the router, and does not repeat the service.
		m := model.Msg{Kind: model.NoteState, Router: rtr1, Term: 7, State: state}
		c.Effect(sim.Stamp{Node: ctl, Step: uint64(step), At: second}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
	}
	c.fault(sim.Crashed, rtr2, 0)
	term := &c.Terms[c.Term(7)]
	if term.State != model.Establishing || term.Since != second || term.Deleting != 1 || term.EntryPlace != 0 {
		t.Errorf("entry: %+v", term)
	}
	c.fault(sim.Crashed, rtr1, 0)
	expect(t, "state after the crash", term.State, model.Absent)

	c.state(rtr2, 8, model.Establishing)
	c.fault(sim.Crashed, rtr2, 0)
	expect(t, "an entry without a row after a crash", c.Term(8), -1)
	c.state(rtr2, 9, model.Establishing)
	expect(t, "slots", len(c.Terms), 2)
}

func TestNotesAboutStrangersAreIgnored(t *testing.T) {
	const stranger = 99
	c := newPair(t, model.Ziti210)
	term, _ := c.Create(&ledger.Row{Place: ledger.Place{Router: stranger}, Term: 7})
	expect(t, "row", term, -1)
	expect(t, "entry", c.Noted(stranger, &model.Msg{Term: 7, State: model.Established}), -1)
	expect(t, "drop of an unknown id", c.Noted(rtr1, &model.Msg{Term: 7, State: model.Absent}), -1)
	expect(t, "giving up", c.GiveUp(ctl, &model.Msg{}), -1)
	expect(t, "listener at a controller", c.Listen(sdk, &model.Msg{Peer: ctl, N: model.SDKIndex}), false)
	expect(t, "listener with a router's index", c.Listen(sdk, &model.Msg{Peer: rtr1}), false)
	for node, known := range map[sim.NodeID]bool{rtr1: true, sdk: true, stranger: false} {
		expect(t, "policy", c.Rule(&ledger.Fact{Row: ledger.Row{Place: ledger.Place{Router: node}}}), known)
	}
	expect(t, "negative node", c.Router(-1), -1)
	expect(t, "places and terms", [...]int{len(c.Places), len(c.Terms)}, [...]int{1, 0})
}

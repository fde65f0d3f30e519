package view_test

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// newGossipPair returns a cluster in which both members have a store, and rtr1 hosts terminator 7, which none shows.
func newGossipPair(t *testing.T) *cluster {
	c := newPair(t, model.ZitiGossip)
	c.store(ctl, 0)
	c.store(ctl2, 0)
	c.report(rtr1, model.Msg{Kind: model.NoteState, Service: web, Term: 7, State: model.Established})
	return c
}

func (c *cluster) store(node sim.NodeID, tombstones uint64) {
	c.report(node, model.Msg{Kind: model.NoteStore, Index: tombstones})
}

func (c *cluster) show(node sim.NodeID) {
	c.report(node, model.Msg{Kind: model.NoteShown, Router: rtr1, Service: web, Term: 7})
}

func (c *cluster) hide(node sim.NodeID) { c.report(node, model.Msg{Kind: model.NoteHidden, Term: 7}) }

func (c *cluster) hasRow() bool { return c.Terms[c.Term(7)].Row }

func TestClientsReachATerminatorThroughTheControllersThatShowIt(t *testing.T) {
	c := newGossipPair(t)
	c.at(1).show(ctl)
	disputed, lacking := c.Disputed()
	expect(t, "disputed", disputed.ID, 7)
	expect(t, "lacking", lacking, []sim.NodeID{ctl2})
	expect(t, "cut off", c.Blind(web), []sim.NodeID{ctl2})
	expect(t, "shown", [...]bool{c.Shows(ctl, 7), c.Shows(ctl2, 7)}, [...]bool{true, false})
	expect(t, "withheld", [...]bool{c.Withholds(ctl, &c.Places[0]), c.Withholds(ctl2, &c.Places[0])},
		[...]bool{false, true})
	expect(t, "apart since", c.Gossip.Apart, second)

	c.at(4).show(ctl2)
	disputed, _ = c.Disputed()
	expect(t, "disputed when both show it", disputed, nil)
	expect(t, "cut off when both show it", c.Blind(web), nil)

	c.at(5).hide(ctl)
	expect(t, "row while one shows it", c.hasRow(), true)
	c.at(6).hide(ctl2)
	expect(t, "row when none shows it", c.hasRow(), false)
	expect(t, "apart at the end", c.Gossip.Apart, sim.Never)
	expect(t, "longest disagreement", c.Gossip.Spread, 3*sim.Second)
}

func TestRowOfTheLogOutlivesItsDeleteWhileAStoreShowsIt(t *testing.T) {
	c := newGossipPair(t)
	c.serve(7, 0)
	c.show(ctl)
	expect(t, "cut off while the log has it", c.Blind(web), nil)
	c.commit(model.Entry{Verb: model.DeleteTerm, Term: 7})
	expect(t, "row", c.hasRow(), true)
	expect(t, "cut off", c.Blind(web), []sim.NodeID{ctl2})
}

// Only ctl2 shows the terminator.
func TestOnlyStoresThatClientsAskCount(t *testing.T) {
	leaves := func(node sim.NodeID) step { return command(ctl, model.Msg{Kind: model.OpMember, Peer: node}) }
	pause := func(node sim.NodeID) step { return event(sim.Paused, node, 0) }
	for _, x := range []struct {
		name       string
		steps      []step
		row, apart bool
	}{
		{"both serve", nil, true, true},
		{"the other crashes", []step{event(sim.Crashed, ctl, 0)}, true, false},
		{"it is paused", []step{pause(ctl2)}, false, false},
		{"it resumes", []step{pause(ctl2), event(sim.Resumed, ctl2, 0)}, true, true},
		{"all are paused", []step{pause(ctl2), pause(ctl)}, true, false},
		{"it leaves", []step{leaves(ctl2)}, false, false},
		{"all leave", []step{leaves(ctl), leaves(ctl2)}, true, false},
		{"it restarts with an empty store", []step{func(c *cluster) { c.boot(ctl2); c.store(ctl2, 0) }}, false, false},
	} {
		c := newGossipPair(t)
		c.show(ctl2)
		for _, step := range x.steps {
			step(c)
		}
		expect(t, x.name+": row", c.hasRow(), x.row)
		expect(t, x.name+": apart", c.Gossip.Apart != sim.Never, x.apart)
	}
}

func TestNewMembersStoreCountsOnceAPeerHasConnected(t *testing.T) {
	c := newGossipPair(t)
	check := func(when string, stores int, most sim.NodeID) {
		t.Helper()
		list, _ := c.Stores()
		at, _ := c.Tombstones()
		expect(t, when+": stores", len(list), stores)
		expect(t, when+": most tombstones", at, most)
	}
	member := func(flags model.Flags) { c.command(ctl, model.Msg{Kind: model.OpMember, Peer: spare, Flags: flags}) }
	c.store(ctl, 2)
	c.store(ctl2, 2)
	c.store(spare, 3)
	joinSpare(c)
	c.input(spare, sim.Input[model.Msg]{Kind: sim.Up, From: rtr1})
	check("a router has connected", 2, ctl)
	c.input(spare, sim.Input[model.Msg]{Kind: sim.Up, From: ctl})
	check("a peer has connected", 3, spare)
	member(0)
	member(model.On)
	check("it has left and is added again", 2, ctl)

	_, meshed := c.Stores()
	expect(t, "meshed", meshed, true)
	c.input(spare, sim.Input[model.Msg]{Kind: sim.Up, From: ctl})
	c.fault(sim.LinkCut, ctl, ctl2)
	_, meshed = c.Stores()
	expect(t, "meshed with one link cut", meshed, false)
}

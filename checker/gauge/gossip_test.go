package gauge_test

import (
	"testing"

	"gyre/checker/gauge"
	"gyre/model"
	"gyre/sim"
)

// newGossipTale is like newTale, with gossip between the controllers 1 and 3.
func newGossipTale() *tale {
	t := &tale{Gauge: gauge.New(&model.Config{Release: model.ZitiGossip, Controllers: []sim.NodeID{1, 3},
		Routers: []sim.NodeID{2}})}
	t.boot(0)
	for _, ctl := range []sim.NodeID{1, 3} {
		t.Input(sim.Stamp{Node: ctl}, &sim.Input[model.Msg]{Kind: sim.Boot})
		t.store(0, ctl, model.NoteStore)
	}
	return t
}

// store adds a controller's note about terminator 7.
func (t *tale) store(at sim.Time, ctl sim.NodeID, kind model.Kind) {
	m := model.Msg{Kind: kind, Term: 7, Router: 2, Service: 1}
	t.Effect(sim.Stamp{At: at, Node: ctl}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
}

func TestGossipMessagesAreCounted(t *testing.T) {
	g := newGossipTale()
	for _, kind := range []model.Kind{model.GossipChange, model.GossipRepair, model.Digest, model.Heartbeat} {
		m := model.Msg{Kind: kind, Index: 9}
		g.send(0, m)
		g.Effect(sim.Stamp{Node: 2}, &sim.Effect[model.Msg]{Kind: sim.Refused, Msg: m})
		g.Input(sim.Stamp{Node: 1}, &sim.Input[model.Msg]{Kind: sim.Deliver, Msg: m})
		g.Input(sim.Stamp{Node: 1}, &sim.Input[model.Msg]{Kind: sim.Overflow, Msg: m})
	}
	for _, m := range []model.Msg{{Kind: model.NoteStore, Index: 4}, {Kind: model.NoteStore, Index: 3},
		{Kind: model.NoteLeader, Index: 9}} {
		g.Effect(sim.Stamp{Node: 1}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
	}
	if got, want := *g.Read(s).Gossip, (gauge.Gossip{Changes: 2, Digests: 1, Dropped: 2, Tombstones: 4}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := newTale().Read(s).Gossip; got != nil {
		t.Errorf("without gossip: %+v", got)
	}
}

func TestOrphanLastsUntilNoStoreShowsIt(t *testing.T) {
	g := newGossipTale()
	g.store(1*s, 1, model.NoteShown)
	if apart := g.Read(3 * s).Gossip.Apart; apart != 2*sim.Second {
		t.Errorf("apart for %s while it lasts, want 2s", apart)
	}
	g.store(4*s, 3, model.NoteShown)
	g.log(5*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7})
	g.log(6*s, model.OK, model.Entry{Verb: model.DeleteTerm, Term: 7})
	g.store(7*s, 1, model.NoteHidden)
	g.store(8*s, 3, model.NoteHidden)
	g.store(50*s, 1, model.NoteShown) // The same id begins a new and shorter time as an orphan.
	r := g.Read(51 * s)
	if r.Orphan != (gauge.Span{Length: 7 * sim.Second, From: s, Router: 2, Service: 1}) || r.Gossip.Apart != 3*sim.Second {
		t.Errorf("orphan %+v, apart for %s; want 7s from 1s, and 3s", r.Orphan, r.Gossip.Apart)
	}
}

package view_test

import (
	"testing"

	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

const (
	ctl, rtr1, rtr2, sdk sim.NodeID = 1, 2, 3, 4

	web model.ServiceID = 1
)

// cluster is a view that is fed by hand: rtr1 should host one terminator of web.
type cluster struct {
	*view.View
	t       *testing.T
	index   uint64
	changed int // calls of Changed
}

func newCluster(t *testing.T) *cluster {
	cfg := &model.Config{Controllers: []sim.NodeID{ctl}, Routers: []sim.NodeID{rtr1, rtr2}, SDKs: []sim.NodeID{sdk}}
	c := &cluster{View: view.New(cfg), t: t, index: 2}
	c.Changed = func(int32) { c.changed++ }
	c.Begin(&model.Entry{Verb: model.Bind, Service: web, Router: rtr1, N: 1})
	c.Begin(&model.Entry{Verb: model.Allow, Service: web, Router: rtr1})
	c.boot(ctl)
	c.boot(rtr1)
	c.boot(rtr2)
	return c
}

func (c *cluster) boot(node sim.NodeID) {
	c.Input(sim.Stamp{Node: node, At: c.Now}, &sim.Input[model.Msg]{Kind: sim.Boot})
}

func (c *cluster) note(node sim.NodeID, m model.Msg) {
	c.Effect(sim.Stamp{Node: node, At: c.Now + 1}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
}

func (c *cluster) log(e model.Entry) {
	c.index++
	c.note(ctl, model.Msg{Kind: model.NoteApplied, Index: c.index, Code: model.OK, Body: &e})
}

func (c *cluster) state(router sim.NodeID, id model.TermID, s model.State) {
	c.note(router, model.Msg{Kind: model.NoteState, Service: web, Term: id, State: s})
}

func (c *cluster) channel(epoch uint64, flags model.Flags) {
	c.note(rtr1, model.Msg{Kind: model.NoteChannel, Peer: ctl, Aux: epoch, Flags: flags})
}

// wrong expects a number of wrong places of connected routers.
func (c *cluster) wrong(want int64, when string) {
	c.t.Helper()
	if c.Wrong != want {
		c.t.Errorf("%s: %d wrong, want %d", when, c.Wrong, want)
	}
}

// TestTerminatorLifecycle follows a terminator: wanted, created, hosted, lost in a crash, deleted.
func TestTerminatorLifecycle(t *testing.T) {
	c := newCluster(t)
	c.wrong(0, "no router is connected")
	c.channel(1, model.On)
	c.wrong(1, "it has no row")
	c.log(model.Entry{Verb: model.CreateTerm, Service: web, Router: rtr1, Term: 7})
	c.wrong(1, "nobody hosts the row")
	before := c.changed
	c.state(rtr1, 7, model.Establishing)
	c.wrong(0, "it is hosted")
	if c.changed == before {
		t.Error("the place changed, and nobody was told")
	}
	if blind := c.Blind(web); len(blind) > 0 {
		t.Errorf("clients of %v cannot reach it", blind)
	}
	c.Event(c.Now+1, sim.Outside{Name: string(sim.Crashed), Node: rtr1})
	c.wrong(0, "a router that is down is not judged")
	c.boot(rtr1)
	c.channel(1, model.On)
	c.wrong(1, "a router that starts has an empty registry")
	if dark := c.Dark(); len(dark) != 1 || dark[0] != web {
		t.Errorf("dark: %v", dark)
	}
	c.log(model.Entry{Verb: model.DeleteTerm, Term: 7})
	c.log(model.Entry{Verb: model.Unbind, Service: web, Router: rtr1})
	c.wrong(0, "nobody wants it any more")
	if c.Term(7) >= 0 {
		t.Error("a terminator without row and entry is remembered")
	}
}

// TestStaleChannelCloseIsIgnored: the end of an old connection says nothing about the new one.
func TestStaleChannelCloseIsIgnored(t *testing.T) {
	c := newCluster(t)
	c.channel(1, model.On)
	c.channel(2, model.On)
	c.channel(1, 0)
	if !c.Routers[0].Connected() {
		t.Error("the end of the first connection ended the second")
	}
	c.channel(2, 0)
	if c.Routers[0].Connected() || c.Connected != 0 {
		t.Error("the router has no channel, but counts as connected")
	}
}

// TestOwnerWinsWhenRoutersShareAnID: two routers use one id by mistake. The entry of the one that the row belongs to
// counts.
func TestOwnerWinsWhenRoutersShareAnID(t *testing.T) {
	c := newCluster(t)
	c.log(model.Entry{Verb: model.CreateTerm, Service: web, Router: rtr1, Term: 7})
	c.state(rtr2, 7, model.Established)
	c.state(rtr1, 7, model.Absent)
	if !c.Terms[c.Term(7)].Entry {
		t.Error("rtr1 took the entry of rtr2 away")
	}
	c.state(rtr1, 7, model.Established)
	c.state(rtr2, 7, model.Deleting)
	c.state(rtr2, 7, model.Absent)
	if x := &c.Terms[c.Term(7)]; !c.Hosts(x) {
		t.Errorf("rtr1 hosts the row: %+v", x)
	}
}

// TestListenerEndsWithItsProcess: what a program wants of a router ends with its process.
func TestListenerEndsWithItsProcess(t *testing.T) {
	c := newCluster(t)
	c.log(model.Entry{Verb: model.Bind, Service: web, Router: sdk, N: 1})
	c.log(model.Entry{Verb: model.Allow, Service: web, Router: sdk})
	c.note(sdk, model.Msg{Kind: model.NoteListener, Peer: rtr2, Service: web, N: model.SDKIndex, Flags: model.On})
	place := &c.Places[c.Place(c.Router(rtr2), web, model.SDKIndex)]
	if place.Want != ledger.Wanted {
		t.Errorf("a program listens, and nothing is wanted: %+v", place)
	}
	c.Effect(sim.Stamp{Node: sdk, At: c.Now}, &sim.Effect[model.Msg]{Kind: sim.Exit})
	if place.Want != ledger.Unwanted {
		t.Errorf("the program is gone: %+v", place)
	}
}

// TestHighestTermLeads: the newest term counts, and a leader that dies leads no longer.
func TestHighestTermLeads(t *testing.T) {
	c := newCluster(t)
	lead := func(node sim.NodeID, term uint64, flags model.Flags) {
		c.note(node, model.Msg{Kind: model.NoteLeader, Index: term, Flags: flags})
	}
	lead(5, 3, model.On)
	lead(ctl, 2, model.On) // elected before, heard of later
	if c.Leader.Node != 5 {
		t.Errorf("an old leader counts: %+v", c.Leader)
	}
	lead(ctl, 2, 0)
	if c.Leader.Node != 5 {
		t.Errorf("another one stepped down: %+v", c.Leader)
	}
	c.Event(c.Now+1, sim.Outside{Name: string(sim.Crashed), Node: 5})
	if c.Leader.Node != 0 || c.Leader.Lost != c.Now {
		t.Errorf("a dead leader leads: %+v", c.Leader)
	}
}

// TestFaultBlocksClientsWhileItLasts: what stands between a client and a router, and that it counts only as long as it
// lasts.
func TestFaultBlocksClientsWhileItLasts(t *testing.T) {
	far := 3 * sim.Second
	for _, x := range []struct {
		what      string
		does, end sim.Outside
	}{
		{"a line is cut", sim.Outside{Name: string(sim.LinkCut), Node: ctl, Peer: rtr1},
			sim.Outside{Name: string(sim.LinkMended), Node: ctl, Peer: rtr1}},
		{"a line is dead", sim.Outside{Name: string(sim.LinkStalled), Node: rtr1, Peer: ctl},
			sim.Outside{Name: string(sim.LinkUnstalled), Node: rtr1, Peer: ctl}},
		{"a line is too slow", sim.Outside{Name: string(sim.LinkSlowed), Node: rtr1, Peer: ctl, Span: 2 * far},
			sim.Outside{Name: string(sim.LinkSlowed), Node: rtr1, Peer: ctl, Span: far}},
		{"the router hangs", sim.Outside{Name: string(sim.Paused), Node: rtr1},
			sim.Outside{Name: string(sim.Resumed), Node: rtr1}},
	} {
		c := newCluster(t)
		c.channel(1, model.On)
		c.log(model.Entry{Verb: model.CreateTerm, Service: web, Router: rtr1, Term: 7})
		c.state(rtr1, 7, model.Established)
		for i, e := range []sim.Outside{x.does, x.end, x.does} {
			c.Event(c.Now.Add(sim.Minute), e)
			if blind, want := len(c.Blind(web)), 1-i%2; blind != want {
				t.Errorf("%s, event %d: clients of %d controllers cannot reach it, want %d", x.what, i, blind, want)
			}
		}
		if o := c.Lamps[web].Outages(c.Now.Add(2 * sim.Minute)); len(o) != 1 || o[0].Span != 2*sim.Minute {
			t.Errorf("%s: outages %v", x.what, o)
		}
		if late := c.Late(web); late[0].Span > sim.Millisecond {
			t.Errorf("%s: late for %s although a fault is in force", x.what, late[0].Span)
		}
	}
}

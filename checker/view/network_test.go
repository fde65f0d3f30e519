package view_test

import (
	"reflect"
	"testing"

	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

const ctl2, spare sim.NodeID = 5, 6

const second = sim.Time(sim.Second)

func expect[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// newPair returns a running cluster of two controllers and a spare, in which rtr1 is connected to both members and
// should host one terminator of web. Unlike note, the methods below do not advance the clock.
func newPair(t *testing.T, release model.Release) *cluster {
	c := &cluster{t: t, index: 2, View: view.New(&model.Config{Release: release, Controllers: []sim.NodeID{ctl, ctl2},
		Spares: []sim.NodeID{spare}, Routers: []sim.NodeID{rtr1, rtr2}, SDKs: []sim.NodeID{sdk}})}
	c.Begin(&model.Entry{Verb: model.Bind, Service: web, Router: rtr1, N: 1})
	c.Begin(&model.Entry{Verb: model.Allow, Service: web, Router: rtr1})
	for node := ctl; node <= spare; node++ {
		c.boot(node)
	}
	c.link(ctl, model.On)
	c.link(ctl2, model.On)
	return c
}

func (c *cluster) at(seconds sim.Time) *cluster {
	c.Now = seconds * second
	return c
}

func (c *cluster) report(node sim.NodeID, m model.Msg) {
	c.Effect(sim.Stamp{Node: node, At: c.Now}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
}

func (c *cluster) input(node sim.NodeID, in sim.Input[model.Msg]) {
	c.Input(sim.Stamp{Node: node, At: c.Now}, &in)
}

func (c *cluster) command(node sim.NodeID, m model.Msg) {
	c.input(node, sim.Input[model.Msg]{Kind: sim.Command, Msg: m})
}

func (c *cluster) fault(kind sim.OutsideKind, node, peer sim.NodeID) {
	c.Event(c.Now, sim.Outside{Name: string(kind), Node: node, Peer: peer})
}

// link opens or closes the control channel from rtr1 to a controller.
func (c *cluster) link(to sim.NodeID, flags model.Flags) {
	c.report(rtr1, model.Msg{Kind: model.NoteChannel, Peer: to, Flags: flags})
}

func (c *cluster) commit(e model.Entry) {
	c.index++
	c.report(ctl, model.Msg{Kind: model.NoteApplied, Index: c.index, Code: model.OK, Body: &e})
}

// serve lets rtr1 host terminator id of web at the given index, with a row.
func (c *cluster) serve(id model.TermID, index uint16) {
	c.report(rtr1, model.Msg{Kind: model.NoteState, Service: web, N: index, Term: id, State: model.Established})
	c.commit(model.Entry{Verb: model.CreateTerm, Service: web, Router: rtr1, N: index, Term: id})
}

// listen moves the hosting of web from rtr1 to the program, which listens through rtr1.
func (c *cluster) listen() {
	c.commit(model.Entry{Verb: model.Unbind, Service: web, Router: rtr1})
	c.commit(model.Entry{Verb: model.Bind, Service: web, Router: sdk})
	c.commit(model.Entry{Verb: model.Allow, Service: web, Router: sdk})
	c.report(sdk, model.Msg{Kind: model.NoteListener, Peer: rtr1, Service: web, N: model.SDKIndex, Flags: model.On})
}

type step = func(c *cluster)

func event(kind sim.OutsideKind, node, peer sim.NodeID) step {
	return func(c *cluster) { c.fault(kind, node, peer) }
}

func outside(e sim.Outside) step { return func(c *cluster) { c.Event(c.Now, e) } }

func command(node sim.NodeID, m model.Msg) step { return func(c *cluster) { c.command(node, m) } }

func note(node sim.NodeID, m model.Msg) step { return func(c *cluster) { c.report(node, m) } }

func nothing(*cluster) {}

// An outage lasts from 20 s to 100 s. One thing happens at 30 s and another at 40 s. The cluster is to blame for the
// whole outage (80 s), for what follows the first (70 s) or the second (60 s), or only for what precedes them (10 s).
func TestAvoidableOutageExcludesFaultsAndRestartsAtDisturbances(t *testing.T) {
	slow := func(d sim.Duration) step { return outside(sim.Outside{Name: "slow", Node: ctl, Peer: ctl2, Span: d}) }
	load := func(n int) step { return outside(sim.Outside{Name: string(sim.Overloaded), Node: ctl, Count: n}) }
	skew := func(d sim.Duration) step { return outside(sim.Outside{Name: string(sim.Skewed), Node: ctl, Span: d}) }
	hello := func(to, from sim.NodeID) step {
		return func(c *cluster) {
			c.input(to, sim.Input[model.Msg]{Kind: sim.Deliver, From: from, Msg: model.Msg{Kind: model.PeerHello}})
		}
	}
	lag := command(ctl2, model.Msg{Kind: model.OpLag, Aux: uint64(sim.Second)})
	readOnly := command(ctl2, model.Msg{Kind: model.OpReadOnly, Flags: model.On})
	leads := note(ctl2, model.Msg{Kind: model.NoteLeader, Index: 1, Flags: model.On})
	toSpare := func(c *cluster) { c.link(spare, model.On) }
	exits := func(c *cluster) { c.Effect(sim.Stamp{Node: ctl2, At: c.Now}, &sim.Effect[model.Msg]{Kind: sim.Exit}) }
	for _, x := range []struct {
		name          string
		first, second step
		seconds       sim.Duration
	}{
		{"lookup and call", command(ctl, model.Msg{Kind: model.OpLookup}), command(ctl, model.Msg{Kind: model.OpCall}), 80},
		{"no faults", event(sim.Restarted, ctl2, 0), event(sim.Invoked, ctl2, 0), 80},
		{"command", command(ctl, model.Msg{Kind: model.OpEntry}), nothing, 70},
		{"partition", event(sim.LinkCut, ctl, ctl2), nothing, 10},
		{"healed partition", event(sim.LinkCut, ctl, ctl2), event(sim.LinkMended, ctl, ctl2), 60},
		{"stall", event(sim.LinkStalled, ctl, ctl2), nothing, 10},
		{"ended stall", event(sim.LinkStalled, ctl, ctl2), event(sim.LinkUnstalled, ctl, ctl2), 60},
		{"delay that costs eight round trips", slow(sim.Second), nothing, 62},
		{"delay beyond the timeouts", slow(sim.Minute), nothing, 10},
		{"shorter delay", slow(250 * sim.Millisecond), nothing, 68},
		{"partition of another router", event(sim.LinkCut, ctl, rtr2), nothing, 80},
		{"ended delay", slow(sim.Second), slow(0), 60},
		{"pause", event(sim.Paused, ctl2, 0), nothing, 10},
		{"ended pause", event(sim.Paused, ctl2, 0), event(sim.Resumed, ctl2, 0), 60},
		{"overload", load(2), nothing, 70},
		{"ended overload", load(2), load(1), 60},
		{"skew", skew(sim.Second), nothing, 70},
		{"skew, whose end delays no timer", skew(5 * sim.Second), skew(0), 60},
		{"lag", lag, nothing, 54},
		{"ended lag", lag, command(ctl2, model.Msg{Kind: model.OpLag}), 60},
		{"read-only", readOnly, nothing, 10},
		{"ended read-only", readOnly, command(ctl2, model.Msg{Kind: model.OpReadOnly}), 60},
		{"lag that ends with its process", lag, func(c *cluster) { exits(c); leads(c) }, 60},
		{"half-open until a hello", event(sim.HalfOpened, ctl, ctl2), hello(ctl2, ctl), 60},
		{"half-open and a hello the other way", event(sim.HalfOpened, ctl, ctl2), hello(ctl, ctl2), 70},
		{"half-open to another router", event(sim.HalfOpened, ctl, rtr2), hello(rtr2, ctl), 80},
		{"half-open from another router", event(sim.HalfOpened, rtr2, ctl), hello(ctl, rtr2), 80},
		{"the same leader again", leads, leads, 70},
		{"leader steps down, which the start explains for a minute", leads, note(ctl2, model.Msg{Kind: model.NoteLeader}), 40},
		{"leader exits", leads, exits, 40},
		{"another router crashes before the first election", event(sim.Crashed, rtr2, 0), nothing, 80},
		{"controller crashes before the first election", event(sim.Crashed, ctl2, 0), event(sim.Crashed, rtr2, 0), 10},
		{"channel to a non-member", toSpare, nothing, 10},
		{"closed channel to a non-member", toSpare, func(c *cluster) { c.link(spare, 0) }, 60},
		{"non-member joins", toSpare, joinSpare, 60},
		{"non-member stays out", toSpare, command(ctl, model.Msg{Kind: model.OpMember, Peer: spare}), 10},
		{"another router with a channel to a non-member crashes",
			note(rtr2, model.Msg{Kind: model.NoteChannel, Peer: spare, Flags: model.On}), event(sim.Crashed, rtr2, 0), 80},
		{"policy of another router",
			func(c *cluster) { c.commit(model.Entry{Verb: model.Allow, Service: web, Router: rtr2}) }, nothing, 80},
		{"policy that changes, and one that does not",
			func(c *cluster) { c.commit(model.Entry{Verb: model.Bind, Service: web, Router: rtr1, N: 2}) },
			func(c *cluster) { c.commit(model.Entry{Verb: model.Bind, Service: web, Router: rtr1, N: 2}) }, 70},
	} {
		c := newPair(t, model.Ziti210)
		c.serve(7, 0)
		c.at(20).commit(model.Entry{Verb: model.DeleteTerm, Term: 7})
		x.first(c.at(30))
		x.second(c.at(40))
		expect(t, x.name+", while it lasts", c.at(100).Late(web)[0].Span, x.seconds*sim.Second)
		c.serve(7, 0)
		expect(t, x.name+", afterwards", c.at(200).Late(web)[0].Span, x.seconds*sim.Second)
	}
}

func TestWhoseClientsAreCutOff(t *testing.T) {
	slow := func(from, to sim.NodeID, d sim.Duration) step {
		return outside(sim.Outside{Name: string(sim.LinkSlowed), Node: from, Peer: to, Span: d})
	}
	up := func(c *cluster) { c.input(rtr1, sim.Input[model.Msg]{Kind: sim.Up, From: ctl2}) }
	closed := func(c *cluster) { c.link(ctl2, 0) }
	both, one := []sim.NodeID{ctl, ctl2}, []sim.NodeID{ctl2}
	for _, x := range []struct {
		name  string
		steps []step
		blind []sim.NodeID
	}{
		{"cut one way", []step{event(sim.LinkCut, rtr1, ctl2)}, one},
		{"cut the other way", []step{event(sim.LinkCut, ctl2, rtr1)}, one},
		{"half-open one way", []step{event(sim.HalfOpened, rtr1, ctl2)}, one},
		{"half-open the other way", []step{event(sim.HalfOpened, ctl2, rtr1)}, one},
		{"reconnected", []step{event(sim.HalfOpened, rtr1, ctl2), event(sim.HalfOpened, ctl2, rtr1), up}, nil},
		{"round trip in time", []step{slow(rtr1, ctl2, model.DialWait-2), slow(ctl2, rtr1, 1)}, nil},
		{"round trip too slow", []step{slow(rtr1, ctl2, model.DialWait-1), slow(ctl2, rtr1, 1)}, one},
		{"no channel", []step{closed}, one},
		{"no channel to one that is down", []step{closed, event(sim.Crashed, ctl2, 0)}, nil},
		{"no channel to one that is paused", []step{closed, event(sim.Paused, ctl2, 0)}, nil},
		{"no channel to one that has left", []step{closed, command(ctl, model.Msg{Kind: model.OpMember, Peer: ctl2})}, nil},
		{"a new member", []step{joinSpare},
			[]sim.NodeID{spare}},
		{"program paused", []step{event(sim.Paused, sdk, 0)}, both},
		{"program resumed", []step{event(sim.Paused, sdk, 0), event(sim.Resumed, sdk, 0)}, nil},
		{"program cut off", []step{event(sim.LinkCut, sdk, rtr1)}, both},
		{"router down", []step{event(sim.Crashed, rtr1, 0)}, both},
	} {
		c := newPair(t, model.Ziti210)
		c.listen()
		c.serve(7, model.SDKIndex)
		for _, step := range x.steps {
			step(c)
		}
		expect(t, x.name, c.Blind(web), x.blind)
		expect(t, x.name+": dark", len(c.Dark()), min(1, len(x.blind)))
		expect(t, x.name+": unreachable", len(c.Unreachable()), len(x.blind)/2)
	}
}

// The channel from rtr1 to ctl2 has closed at 20 s.
func TestControllerIsEstrangedIfARouterCouldConnect(t *testing.T) {
	for _, x := range []struct {
		name      string
		then      step
		estranged bool
	}{
		{"nothing", nothing, true},
		{"half-open, which a new connection ends", event(sim.HalfOpened, rtr1, ctl2), true},
		{"cut", event(sim.LinkCut, rtr1, ctl2), false},
		{"cut the other way", event(sim.LinkCut, ctl2, rtr1), false},
		{"stalled", event(sim.LinkStalled, rtr1, ctl2), false},
		{"stalled the other way", event(sim.LinkStalled, ctl2, rtr1), false},
		{"too slow", outside(sim.Outside{Name: string(sim.LinkSlowed), Node: rtr1, Peer: ctl2, Span: model.DialWait}), false},
		{"router paused", event(sim.Paused, rtr1, 0), false},
		{"controller down", event(sim.Crashed, ctl2, 0), false},
		{"told to disconnect", command(rtr1, model.Msg{Kind: model.OpDisconnect, Peer: ctl2}), false},
		{"told to connect again", func(c *cluster) {
			c.command(rtr1, model.Msg{Kind: model.OpDisconnect, Peer: ctl2})
			c.command(rtr1, model.Msg{Kind: model.OpConnect, Peer: ctl2})
		}, true},
		{"only a router that hosts another service could connect", func(c *cluster) {
			c.fault(sim.LinkCut, rtr1, ctl2)
			c.commit(model.Entry{Verb: model.Bind, Service: web + 1, Router: rtr2})
			c.commit(model.Entry{Verb: model.Allow, Service: web + 1, Router: rtr2})
			c.commit(model.Entry{Verb: model.Bind, Service: web, Router: rtr2})
			c.command(rtr2, model.Msg{Kind: model.OpConnect, Peer: ctl2})
		}, false},
		{"connected, but without a row", func(c *cluster) {
			c.commit(model.Entry{Verb: model.DeleteTerm, Term: 7})
			c.link(ctl2, model.On)
		}, false},
	} {
		c := newPair(t, model.Ziti210)
		c.serve(7, 0)
		c.at(20).link(ctl2, 0)
		x.then(c)
		var want []view.Outage
		if x.estranged {
			want = []view.Outage{{From: 20 * second, Span: 10 * sim.Second, At: ctl2}}
		}
		expect(t, x.name, c.at(30).Estranged(web), want)
	}
}

func TestPausedProgramIsExcusedOnlyForAMissingRow(t *testing.T) {
	c := newPair(t, model.Ziti210)
	c.listen()
	c.fault(sim.Paused, rtr2, 0)
	c.wrong(1, "another process is paused")
	c.fault(sim.Paused, sdk, 0)
	c.wrong(0, "the program is paused")
	c.commit(model.Entry{Verb: model.CreateTerm, Service: web, Router: rtr1, N: model.SDKIndex, Term: 7})
	c.wrong(1, "it has a row that nobody hosts")
	c.fault(sim.Crashed, sdk, 0)
	expect(t, "paused after a crash", c.Hangs(sdk), false)
}

// joinSpare makes ctl the leader, and asks it to add the spare.
func joinSpare(c *cluster) {
	c.report(ctl, model.Msg{Kind: model.NoteLeader, Flags: model.On, Index: 1})
	c.command(ctl, model.Msg{Kind: model.OpMember, Peer: spare, Flags: model.On})
}

// The router has no channel to the spare, so the spare's clients are cut off exactly if it counts as a member.
func TestSpareHasClientsOnlyIfItsJoinCanHaveSucceeded(t *testing.T) {
	elect := func(node sim.NodeID) step {
		return note(node, model.Msg{Kind: model.NoteLeader, Flags: model.On, Index: 2})
	}
	list := func(nodes ...sim.NodeID) step {
		m := model.Msg{Kind: model.CtrlAddresses, Body: &model.NodeList{Nodes: nodes}}
		return func(c *cluster) { c.Effect(sim.Stamp{Node: ctl}, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: m}) }
	}
	ask := command(ctl, model.Msg{Kind: model.OpMember, Peer: spare, Flags: model.On})
	leave := command(ctl, model.Msg{Kind: model.OpMember, Peer: spare})
	for _, x := range []struct {
		name     string
		steps    []step
		isMember bool
	}{
		{"nobody leads", []step{ask}, false},
		{"a follower is asked", []step{elect(ctl2), ask}, false},
		{"the leader ignores the request", []step{joinSpare, list(ctl, ctl2)}, true},
		{"an election loses it", []step{joinSpare, elect(ctl2), list(ctl, ctl2)}, false},
		{"it is listed before an election", []step{joinSpare, list(ctl, spare), elect(ctl2)}, true},
		{"it is listed after an election", []step{joinSpare, elect(ctl2), list(ctl, spare)}, true},
		{"it wins the election", []step{joinSpare, elect(spare)}, true},
		{"a second join is lost", []step{joinSpare, leave, ask, list(ctl, spare), elect(spare)}, false},
		{"it is listed after it has left", []step{joinSpare, leave, list(ctl, spare)}, false},
	} {
		c := newPair(t, model.Ziti210)
		c.serve(7, 0)
		for _, step := range x.steps {
			step(c)
		}
		expect(t, x.name, len(c.Blind(web)) > 0, x.isMember)
	}
}

package gauge_test

import (
	"testing"

	"gyre/checker/gauge"
	"gyre/model"
	"gyre/sim"
)

// tale feeds a gauge by hand: one router, node 2, which is to host service 1.
type tale struct {
	*gauge.Gauge
	index uint64
}

func newTale() *tale {
	t := &tale{Gauge: gauge.New(&model.Config{Controllers: []sim.NodeID{1}, Routers: []sim.NodeID{2}, Genesis: []model.Entry{
		{Verb: model.Allow, Service: 1, Router: 2}, {Verb: model.Bind, Service: 1, Router: 2, N: 1},
	}}), index: 2}
	t.boot(0)
	return t
}

// boot starts the router, which connects at once.
func (t *tale) boot(at sim.Time) {
	t.Input(sim.Stamp{At: at, Node: 2}, &sim.Input[model.Msg]{Kind: sim.Boot})
	t.channel(at, model.On)
}

// channel opens or closes the control channel of the router.
func (t *tale) channel(at sim.Time, on model.Flags) {
	m := model.Msg{Kind: model.NoteChannel, Peer: 1, Flags: on}
	t.Effect(sim.Stamp{At: at, Node: 2}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
}

func (t *tale) log(at sim.Time, code model.Code, e model.Entry) {
	t.index++
	e.Service, e.Router = 1, 2
	m := model.Msg{Kind: model.NoteApplied, Index: t.index, Code: code, Body: &e}
	for _, node := range []sim.NodeID{1, 3} { // only the first apply of an index counts
		t.Effect(sim.Stamp{At: at, Node: node}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
	}
}

func (t *tale) state(at sim.Time, term model.TermID, state model.State) {
	m := model.Msg{Kind: model.NoteState, Term: term, Service: 1, State: state}
	t.Effect(sim.Stamp{At: at, Node: 2}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
}

func (t *tale) send(at sim.Time, m model.Msg) {
	t.Effect(sim.Stamp{At: at, Node: 2}, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: m})
}

const s = sim.Time(sim.Second)

// TestMissingOrphanAndOutageTimes: a wanted terminator without a row is missing, a row without a host is an orphan, and
// a service that no client can reach is dark, but only if a client could reach it before.
func TestMissingOrphanAndOutageTimes(t *testing.T) {
	g := newTale()
	g.state(1*s, 7, model.Establishing)
	g.log(5*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7}) // missing for 5 s, from the start
	g.log(9*s, model.OK, model.Entry{Verb: model.DeleteTerm, Term: 7, Origin: model.ByOperator})
	g.log(12*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7}) // dark and missing for 3 s
	g.Event(20*s, sim.Outside{Name: "crash", Node: 2})
	g.boot(20 * s)
	g.state(21*s, 8, model.Establishing)
	g.log(23*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 8}) // dark for 3 s; 7 is an orphan from 20 s on
	g.log(30*s, model.OK, model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{7, 99}})
	g.log(40*s, model.OK, model.Entry{Verb: model.Unbind})
	g.state(40*s, 8, model.Deleting)
	r := g.Read(44 * s)
	want := func(what string, got gauge.Span, length sim.Duration, from sim.Time) {
		t.Helper()
		if got != (gauge.Span{length, from, 2, 1}) {
			t.Errorf("%s: %+v, want %s from %s", what, got, length, from)
		}
	}
	want("missing", r.Missing, 5*sim.Second, 0)
	want("dark", r.Dark, 3*sim.Second, 9*s)
	want("orphan", r.Orphan, 10*sim.Second, 20*s)
	if r.Log != 5 || r.Idle != 0 {
		t.Errorf("%d entries, %d idle", r.Log, r.Idle)
	}
	r = g.Read(60 * s)
	if r.Orphan.Length != 20*sim.Second || r.Orphan.From != 40*s {
		t.Errorf("what is still there does not count: %+v", r.Orphan)
	}
}

// TestRouterWithoutChannelIsUnreachable: no client is led to a router without a control channel, whatever the router
// hosts.
func TestRouterWithoutChannelIsUnreachable(t *testing.T) {
	g := newTale()
	g.state(1*s, 7, model.Establishing)
	g.log(1*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7})
	g.channel(10*s, 0)
	g.channel(610*s, model.On)
	if r := g.Read(700 * s); r.Dark != (gauge.Span{Length: 10 * sim.Minute, From: 10 * s, Router: 2, Service: 1}) {
		t.Errorf("dark %+v, want ten minutes", r.Dark)
	}
}

// TestRequestsAndEntriesAreCounted: requests, replies, entries that changed nothing, and the fullest second.
func TestRequestsAndEntriesAreCounted(t *testing.T) {
	g := newTale()
	for i := range sim.Time(5) {
		g.send(3*s+i, model.Msg{Kind: model.CreateRequest, Term: 7})
	}
	g.send(4*s, model.Msg{Kind: model.RemoveRequest, Body: &model.TermList{Terms: []model.TermID{7, 8}}})
	g.send(4*s, model.Msg{Kind: model.RemoveRequest, Term: 9})
	for _, code := range []model.Code{model.OK, model.Busy, model.Failed, model.Mismatch} {
		g.Input(sim.Stamp{Node: 2}, &sim.Input[model.Msg]{Kind: sim.Deliver, Msg: model.Msg{Kind: model.CreateReply, Code: code}})
	}
	g.log(5*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7})
	g.log(5*s, model.Duplicate, model.Entry{Verb: model.CreateTerm, Term: 7})
	g.log(5*s, model.NotFound, model.Entry{Verb: model.DeleteTerm, Term: 8})
	r := g.Read(6 * s)
	if r.Creates != 5 || r.Removes != 3 || r.Busy != 1 || r.Refused != 2 || r.Peak != 5 {
		t.Errorf("%+v", r)
	}
	if r.Log != 3 || r.Idle != 2 {
		t.Errorf("%d entries, %d of them idle, want 3 and 2", r.Log, r.Idle)
	}
}

// TestRefusedDeleteKeepsService: a delete that the controllers refused when they applied it leaves the service where it
// is.
func TestRefusedDeleteKeepsService(t *testing.T) {
	g := newTale()
	g.state(1*s, 7, model.Establishing)
	g.log(1*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7})
	g.log(2*s, model.AccessDenied, model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{7}})
	if r := g.Read(sim.Time(sim.Hour)); r.Dark.Length != 0 || r.Log != 2 || r.Idle != 1 {
		t.Errorf("%+v", r)
	}
}

// TestUnhostedRowIsUnreachable: a row that its router does not host leads clients nowhere.
func TestUnhostedRowIsUnreachable(t *testing.T) {
	g := newTale()
	g.state(1*s, 7, model.Establishing)
	g.log(1*s, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7})
	g.state(10*s, 7, model.Absent)
	if r := g.Read(30 * s); r.Dark != (gauge.Span{Length: 20 * sim.Second, From: 10 * s, Router: 2, Service: 1}) {
		t.Errorf("dark: %+v", r.Dark)
	}
}

func TestOnlySentRequestsAndRepliesToRoutersAreCounted(t *testing.T) {
	g := newTale()
	effect := func(node sim.NodeID, kind sim.EffectKind, m model.Msg) {
		g.Effect(sim.Stamp{At: s, Node: node}, &sim.Effect[model.Msg]{Kind: kind, Msg: m})
	}
	input := func(node sim.NodeID, kind sim.InputKind, message model.Kind) {
		m := model.Msg{Kind: message, Code: model.Busy}
		g.Input(sim.Stamp{At: s, Node: node}, &sim.Input[model.Msg]{Kind: kind, Msg: m})
	}
	checks := &model.CheckList{Checks: make([]model.Check, 4)}
	for _, kind := range []sim.EffectKind{sim.Send, sim.Refused} {
		effect(2, kind, model.Msg{Kind: model.CreateRequest})
		effect(2, kind, model.Msg{Kind: model.RemoveRequest})
		effect(1, kind, model.Msg{Kind: model.ValidateRequest, Body: checks})
	}
	effect(2, sim.Note, model.Msg{Kind: model.NoteRefused, N: 10}) // ten creates, each answered with busy
	effect(1, sim.Send, model.Msg{Kind: model.RemoveRequest})      // no part of a router's peak
	input(2, sim.Deliver, model.RemoveReply)
	input(2, sim.Deliver, model.Heartbeat)
	input(2, sim.Overflow, model.RemoveReply)
	input(1, sim.Deliver, model.RemoveReply)
	if got, want := g.Read(0), (gauge.Reading{Creates: 11, Removes: 2, Busy: 11, Peak: 12, Checked: 4}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// A service that is retired and hosted anew starts afresh, so the wait for its first terminator is no outage.
func TestServiceThatIsWantedAgainIsMissingButNotDark(t *testing.T) {
	g := newTale()
	g.state(0, 7, model.Established)
	g.log(0, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7})
	g.log(1*s, model.OK, model.Entry{Verb: model.Unbind})
	g.log(2*s, model.OK, model.Entry{Verb: model.DeleteTerm, Term: 7})
	g.log(10*s, model.OK, model.Entry{Verb: model.Bind})
	r := g.Read(15 * s)
	if r.Dark.Length != 0 || r.Missing != (gauge.Span{Length: 5 * sim.Second, From: 10 * s, Router: 2, Service: 1}) {
		t.Errorf("dark %+v, missing %+v", r.Dark, r.Missing)
	}
}

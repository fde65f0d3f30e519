package outage_test

import (
	"strings"
	"testing"

	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/sim"
)

const (
	ctl, rtr sim.NodeID      = 1, 2
	web      model.ServiceID = 1
	second                   = sim.Time(sim.Second)
)

// tale feeds a watch by hand: rtr should host web.
type tale struct {
	*outage.Watch
	index uint64
}

func newTale() *tale {
	t := &tale{outage.New(&model.Config{Names: &model.Names{Nodes: []string{"", "ctl1", "rtr1"}, Services: []string{"", "web"}},
		Controllers: []sim.NodeID{ctl}, Routers: []sim.NodeID{rtr}, Genesis: []model.Entry{
			{Verb: model.Allow, Service: web, Router: rtr}, {Verb: model.Bind, Service: web, Router: rtr, N: 1}}}), 2}
	t.start(0)
	return t
}

func (t *tale) note(at sim.Time, node sim.NodeID, m model.Msg) {
	t.Effect(sim.Stamp{At: at, Node: node}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
}

// start starts the router and connects it.
func (t *tale) start(at sim.Time) {
	t.Input(sim.Stamp{At: at, Node: rtr}, &sim.Input[model.Msg]{Kind: sim.Boot})
	t.note(at, rtr, model.Msg{Kind: model.NoteChannel, Peer: ctl, Flags: model.On})
}

func (t *tale) log(at sim.Time, e model.Entry) {
	t.index++
	e.Service, e.Router = web, rtr
	t.note(at, ctl, model.Msg{Kind: model.NoteApplied, Index: t.index, Code: model.OK, Body: &e})
}

// refuse lets the router ask for a terminator in vain.
func (t *tale) refuse(at sim.Time) {
	t.note(at, rtr, model.Msg{Kind: model.NoteState, Term: 7, Service: web, State: model.Establishing})
	t.note(at, rtr, model.Msg{Kind: model.NoteWhy, Term: 7, Code: model.InvalidService})
}

// TestObstacleAndItsStartTime: what stands in the way, since when, and what is forgotten with a restart or a new
// policy.
func TestObstacleAndItsStartTime(t *testing.T) {
	for _, c := range []struct {
		why   string
		since sim.Time
		tale  func(t *tale)
	}{
		{"rtr1 does not know that it should host it", 0, func(*tale) {}},
		{`refused 2 times with "invalid service"`, 5 * second, func(t *tale) {
			t.refuse(5 * second)
			t.note(6*second, rtr, model.Msg{Kind: model.NoteWhy, Term: 7, Code: model.InvalidService})
		}},
		{"rtr1 has asked for a terminator", 8 * second, func(t *tale) {
			t.refuse(5 * second)
			t.log(7*second, model.Entry{Verb: model.Deny})
			t.log(8*second, model.Entry{Verb: model.Allow})
		}},
		{"rtr1 has given up", 9 * second, func(t *tale) {
			t.note(9*second, rtr, model.Msg{Kind: model.NoteGaveUp, Service: web})
		}},
		{"rtr1 does not know that it should host it", 12 * second, func(t *tale) {
			t.refuse(5 * second)
			t.note(9*second, rtr, model.Msg{Kind: model.NoteGaveUp, Service: web})
			t.Event(11*second, sim.Outside{Name: string(sim.Crashed), Node: rtr})
			t.start(12 * second)
		}},
		{"rtr1 does not know that it should host it", 15 * second, func(t *tale) {
			t.note(9*second, rtr, model.Msg{Kind: model.NoteState, Term: 7, Service: web, State: model.Established})
			t.note(15*second, rtr, model.Msg{Kind: model.NoteState, Term: 7, Service: web, State: model.Absent})
		}},
		{"rtr1 does not know that it should host it", 15 * second, func(t *tale) { // what was before the success is forgotten
			t.note(9*second, rtr, model.Msg{Kind: model.NoteGaveUp, Service: web})
			t.note(10*second, rtr, model.Msg{Kind: model.NoteState, Term: 7, Service: web, State: model.Established})
			t.note(15*second, rtr, model.Msg{Kind: model.NoteState, Term: 7, Service: web, State: model.Absent})
		}},
		{"rtr1 is down", 11 * second, func(t *tale) { t.Event(11*second, sim.Outside{Name: string(sim.Crashed), Node: rtr}) }},
		{"rtr1 has no control channel", 20 * second, func(t *tale) {
			t.note(20*second, rtr, model.Msg{Kind: model.NoteChannel, Peer: ctl})
		}},
		{"no edge-router policy", 30 * second, func(t *tale) { t.log(30*second, model.Entry{Verb: model.Deny}) }},
	} {
		x := newTale()
		c.tale(x)
		list := x.Explain([]model.ServiceID{web})
		if len(list) != 1 || len(list[0].Hosts) != 1 {
			t.Fatalf("%s: %+v", c.why, list)
		}
		if o := list[0].Hosts[0]; !strings.HasPrefix(o.Why, c.why) || o.Since != c.since {
			t.Errorf("have %q since %s, want %q since %s", o.Why, o.Since, c.why, c.since)
		}
	}
}

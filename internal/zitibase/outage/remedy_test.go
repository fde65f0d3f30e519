package outage_test

import (
	"testing"

	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/sim"
)

const sdk sim.NodeID = 3

// newProgramTale returns a watch in which the program sdk1 should host web through rtr1.
func newProgramTale() *tale {
	t := &tale{outage.New(&model.Config{
		Names:       &model.Names{Nodes: []string{"", "ctl1", "rtr1", "sdk1"}, Services: []string{"", "web"}},
		Controllers: []sim.NodeID{ctl}, Routers: []sim.NodeID{rtr}, SDKs: []sim.NodeID{sdk},
		Genesis: []model.Entry{
			{Verb: model.Allow, Service: web, Router: sdk}, {Verb: model.Bind, Service: web, Router: sdk, N: 1}},
	}), 2}
	t.start(0)
	t.note(0, sdk, model.Msg{Kind: model.NoteListener, Peer: rtr, Service: web, N: model.SDKIndex, Flags: model.On})
	return t
}

// The remedy must act on whoever hosts the service: touching a service helps a router, but not a program.
func TestRemedyDependsOnWhoHosts(t *testing.T) {
	entry := func(x *tale, n uint16) {
		x.note(second, rtr, model.Msg{Kind: model.NoteState, Term: 7, Service: web, N: n, State: model.Established})
	}
	row := func(x *tale, n uint16) { x.log(second, model.Entry{Verb: model.CreateTerm, Term: 7, N: n}) }
	for _, c := range []struct {
		name            string
		setUp           func(x *tale, index uint16)
		router, program string
	}{
		{"entry without a row", entry, "touch web, or restart rtr1", "restart sdk1"},
		{"row without an entry", row, "restart rtr1", "restart sdk1"},
		{"neither", func(*tale, uint16) {}, "touch-identity rtr1, or restart rtr1, or wipe rtr1", "restart sdk1"},
		{"both, and the router is paused", func(x *tale, n uint16) {
			entry(x, n)
			row(x, n)
			x.Event(2*second, sim.Outside{Name: string(sim.Paused), Node: rtr})
		}, "restart rtr1", "restart sdk1, or restart rtr1"},
		{"denied", func(x *tale, n uint16) {
			host := rtr
			if n == model.SDKIndex {
				host = sdk
			}
			x.note(second, ctl, model.Msg{Kind: model.NoteApplied, Index: 3,
				Body: &model.Entry{Verb: model.Deny, Service: web, Router: host}})
		}, "allow web on rtr1", "allow web on sdk1"},
	} {
		check := func(x *tale, index uint16, host, want string) {
			c.setUp(x, index)
			list := x.Explain([]model.ServiceID{web})
			if len(list) != 1 || len(list[0].Hosts) != 1 {
				t.Fatalf("%s, %s: %+v", c.name, host, list)
			}
			if o := list[0].Hosts[0]; o.Host != host || o.Ends != want {
				t.Errorf("%s: the remedy for %s is %q, want %q for %s", c.name, o.Host, o.Ends, want, host)
			}
		}
		check(newTale(), 0, "rtr1", c.router)
		check(newProgramTale(), model.SDKIndex, "sdk1 at rtr1", c.program)
	}
}

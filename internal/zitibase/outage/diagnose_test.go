package outage_test

import (
	"fmt"
	"slices"
	"testing"

	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/sim"
)

const ctl2, rtr2, sdk2 sim.NodeID = 4, 5, 6

// scene is a cluster with two of each kind of node. It is fed by hand, one second for each step.
type scene struct {
	*tale
	now   sim.Time
	place uint16 // the index of the terminator that rtr1 should have
}

type step = func(s *scene)

// newScene returns a cluster in which rtr1 is connected to both controllers, and host should host web through it.
func newScene(release model.Release, host sim.NodeID) *scene {
	s := &scene{tale: &tale{outage.New(&model.Config{
		Release:     release,
		Names:       &model.Names{Nodes: []string{"", "ctl1", "rtr1", "sdk1", "ctl2", "rtr2"}, Services: []string{"", "web"}},
		Controllers: []sim.NodeID{ctl, ctl2}, Routers: []sim.NodeID{rtr, rtr2}, SDKs: []sim.NodeID{sdk, sdk2},
		Genesis: []model.Entry{
			{Verb: model.Allow, Service: web, Router: host}, {Verb: model.Bind, Service: web, Router: host}},
	}), 2}}
	boot(ctl)(s)
	boot(ctl2)(s)
	s.start(0)
	channel(ctl2, model.On)(s)
	if host == sdk {
		s.place = model.SDKIndex
		listener(model.None)(s)
	}
	return s
}

func (s *scene) explain(steps ...step) outage.Service {
	for _, step := range steps {
		s.now += second
		step(s)
	}
	return s.Explain([]model.ServiceID{web})[0]
}

func boot(node sim.NodeID) step {
	return func(s *scene) { s.Input(sim.Stamp{At: s.now, Node: node}, &sim.Input[model.Msg]{Kind: sim.Boot}) }
}

func event(kind sim.OutsideKind, node, peer sim.NodeID) step {
	return func(s *scene) { s.Event(s.now, sim.Outside{Name: string(kind), Node: node, Peer: peer}) }
}

func does(node sim.NodeID, e sim.Effect[model.Msg]) step {
	return func(s *scene) { s.Effect(sim.Stamp{At: s.now, Node: node}, &e) }
}

// note reports something about terminator 7.
func note(node sim.NodeID, m model.Msg) step {
	return func(s *scene) {
		m.Term, m.Service, m.N = 7, web, s.place
		s.note(s.now, node, m)
	}
}

func channel(to sim.NodeID, flags model.Flags) step {
	return note(rtr, model.Msg{Kind: model.NoteChannel, Peer: to, Flags: flags})
}

func listener(closedWith model.Code) step {
	return note(sdk, model.Msg{Kind: model.NoteListener, Peer: rtr, Flags: model.On, Code: closedWith})
}

func state(to model.State) step { return note(rtr, model.Msg{Kind: model.NoteState, State: to}) }

func refusal(by sim.NodeID, code model.Code) step {
	return note(by, model.Msg{Kind: model.NoteWhy, Code: code})
}

func logged(verb model.Verb) step {
	return func(s *scene) { s.log(s.now, model.Entry{Verb: verb, Term: 7, N: s.place}) }
}

func bindClosed(by, to sim.NodeID, code model.Code) step {
	return does(by, sim.Effect[model.Msg]{Kind: sim.Send, Peer: to, Msg: model.Msg{Kind: model.SDKClosed, Code: code}})
}

func lists(by sim.NodeID, routers ...sim.NodeID) step {
	return func(s *scene) {
		s.Input(sim.Stamp{At: s.now, Node: sdk}, &sim.Input[model.Msg]{Kind: sim.Deliver, From: by,
			Msg: model.Msg{Kind: model.SDKAnswer, Body: &model.NodeList{Nodes: routers}}})
	}
}

// A diagnosis is the expected obstacle after some steps, as "why | since which second | remedy".
type diagnosis struct {
	want  string
	steps []step
}

func checkDiagnoses(t *testing.T, release model.Release, host sim.NodeID, list []diagnosis) {
	t.Helper()
	for i, d := range list {
		o := newScene(release, host).explain(d.steps...).Hosts[0]
		if got := fmt.Sprintf("%s | %d | %s", o.Why, o.Since/second, o.Ends); got != d.want || o.Cause == "" {
			t.Errorf("case %d, with cause %q:\n got %s\nwant %s", i, o.Cause, got, d.want)
		}
	}
}

func TestObstaclesOfARouter(t *testing.T) {
	established, establishing, row := state(model.Established), state(model.Establishing), logged(model.CreateTerm)
	const blocked = "nothing passes between rtr1 and the client's controller, or rtr1 hangs"
	checkDiagnoses(t, model.Ziti210, rtr, []diagnosis{
		{"rtr1 is down | 1 | start rtr1", []step{does(rtr, sim.Effect[model.Msg]{Kind: sim.Exit})}},
		{"rtr1 is down | 3 | start rtr1", []step{established, row, event(sim.Crashed, rtr, 0)}},
		{"rtr1 hangs | 1 | resume rtr1", []step{event(sim.Paused, rtr, 0)}},
		{"rtr1 has no control channel to any controller | 4 | a controller that rtr1 knows and reaches",
			[]step{established, row, channel(ctl, 0), channel(ctl2, 0), establishing}},
		{"rtr1 has given up after too many failures | 1 | touch web, or restart rtr1",
			[]step{note(rtr, model.Msg{Kind: model.NoteGaveUp}), establishing, event(sim.Crashed, rtr2, 0)}},
		{`refused once with "too many updates", last by ctl2 at 3.000s | 3 | `,
			[]step{establishing, refusal(ctl, model.Leaderless), refusal(ctl2, model.RateLimited)}},
		{"rtr1 believes that it has a terminator, and the controllers have none | 3 | touch web, or restart rtr1",
			[]step{established, row, logged(model.DeleteTerm)}},
		{"there is a terminator, but rtr1 does not know it | 3 | restart rtr1",
			[]step{established, row, state(model.Deleting), refusal(ctl, model.RateLimited)}},
		{blocked + " | 3 | restart rtr1", []step{established, row, event(sim.LinkCut, rtr, ctl)}},
		{"ctl2, which the client asks, has no control channel to rtr1 | 3 | connect rtr1->ctl2",
			[]step{established, row, channel(ctl2, 0)}},
		{"ctl2, which the client asks, has no control channel to rtr1 | 3 | connect rtr1->ctl1,rtr1->ctl2",
			[]step{established, row, channel(ctl, 0), channel(ctl2, 0), event(sim.Paused, rtr, 0)}},
	})
}

func TestObstaclesOfAProgram(t *testing.T) {
	const (
		idle   = "sdk1 does not ask rtr1 to host it, and believes that all is well | 0 | restart sdk1"
		closed = "its SDK has closed the listener (invalid session), and the application goes on"
		none   = ", which it asks, lists none of its routers"
	)
	reopen := func(s *scene) { s.now = 0; listener(model.None)(s) }
	checkDiagnoses(t, model.Ziti210, sdk, []diagnosis{
		{closed + " | 1 | listen sdk1, or restart sdk1", []step{listener(model.WhySession)}},
		{idle, []step{listener(model.WhySession), listener(model.None)}},
		{idle, []step{listener(model.WhySession), boot(sdk), reopen}},
		{`refused 2 times with "identity does not have bind access", last by rtr1 at 2.000s | 1 | `,
			[]step{bindClosed(rtr, sdk, model.WhyDenied), bindClosed(rtr, sdk, model.WhyDenied)}},
		{idle, []step{bindClosed(rtr, sdk, model.WhyNewer), bindClosed(rtr, sdk, model.WhyRefused)}},
		{idle, []step{bindClosed(rtr2, sdk, model.WhyDenied), bindClosed(rtr, sdk2, model.WhyDenied)}},
		{idle, []step{does(rtr, sim.Effect[model.Msg]{Kind: sim.Send, Peer: sdk, Msg: model.Msg{Kind: model.Heartbeat}})}},
		{idle, []step{lists(ctl), lists(ctl, rtr)}},
		{"ctl1" + none + " | 2 | ", []step{lists(ctl, rtr), lists(ctl), lists(ctl)}},
		{"ctl2" + none + ": they are not connected to ctl2 | 2 | connect rtr1->ctl2",
			[]step{lists(ctl), lists(ctl2), channel(ctl2, 0)}},
		{"nothing passes from the client's controller over rtr1 to sdk1, or one of them hangs | 3 | restart sdk1, or " +
			"restart rtr1", []step{state(model.Established), logged(model.CreateTerm), event(sim.Paused, sdk, 0)}},
	})
}

func TestObstaclesWithGossip(t *testing.T) {
	established, shown := state(model.Established), note(ctl, model.Msg{Kind: model.NoteShown, Router: rtr})
	checkDiagnoses(t, model.ZitiGossip, rtr, []diagnosis{
		{"rtr1 has a terminator that no controller shows | 3 | restart rtr1",
			[]step{established, shown, note(ctl, model.Msg{Kind: model.NoteHidden})}},
		{"ctl2, which the client asks, does not show the terminator | 0 | restart rtr1", []step{established, shown}},
	})
	if says := newScene(model.ZitiGossip, rtr).explain(established, shown).Says; says != "has no terminators" {
		t.Errorf("a controller that does not show the terminator says %q", says)
	}
}

func TestClientsErrorDependsOnWhetherThereIsARow(t *testing.T) {
	s := newScene(model.Ziti210, rtr)
	for _, c := range []struct {
		step step
		says string
	}{{state(model.Absent), "has no terminators"}, {logged(model.CreateTerm), "has no online terminators"}} {
		if says := s.explain(c.step).Says; says != c.says {
			t.Errorf("got %q, want %q", says, c.says)
		}
	}
}

func TestRoutersThatAreDownComeLastAndUnwantedServicesAreOmitted(t *testing.T) {
	s := newScene(model.Ziti210, rtr)
	s.note(0, ctl, model.Msg{Kind: model.NoteApplied, Index: 3,
		Body: &model.Entry{Verb: model.Bind, Service: web, Router: rtr2}})
	s.index++
	hosts := func(service outage.Service) (names []string) {
		for _, o := range service.Hosts {
			names = append(names, o.Host)
		}
		return names
	}
	if got := hosts(s.explain(boot(rtr2), event(sim.Crashed, rtr, 0))); !slices.Equal(got, []string{"rtr2", "rtr1"}) {
		t.Errorf("with rtr1 down: %v", got)
	}
	if got := hosts(s.explain(logged(model.Unbind))); !slices.Equal(got, []string{"rtr2"}) {
		t.Errorf("with rtr1 unbound: %v", got)
	}
	if list := s.Explain([]model.ServiceID{web + 1}); len(list) != 0 {
		t.Errorf("a service that nobody should host: %+v", list)
	}
}

func TestCauseOfARefusalHasNoTimesOrCounts(t *testing.T) {
	for code, want := range map[model.Code]string{model.NotFound: "invalid session", model.Busy: model.Busy.String()} {
		o := newScene(model.Ziti210, rtr).explain(state(model.Establishing), refusal(ctl, code)).Hosts[0]
		if o.Cause != want {
			t.Errorf("got %q, want %q", o.Cause, want)
		}
	}
}

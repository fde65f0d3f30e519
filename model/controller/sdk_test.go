package controller

import (
	"fmt"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// TestRemovePanics is B12: the process ends if an SDK host removes a terminator that it may no longer bind. It does not
// end for other removes, or if there is no such terminator.
func TestRemovePanics(t *testing.T) {
	const sdk6 = rtr5 + 1
	hosted, routers, absent := model.NewSDKTermID(rtr4, 1, 1), term(1), model.NewSDKTermID(rtr4, 1, 2)
	for _, c := range []struct {
		what  string
		bugs  model.Switches
		may   uint16
		ids   []model.TermID
		exits bool
	}{
		{"as it is", model.Switches{}, 0, []model.TermID{hosted}, false},
		{"it may not bind", model.BugsOf(12), 0, []model.TermID{hosted}, true},
		{"it may bind", model.BugsOf(12), 1, []model.TermID{hosted}, false},
		{"one of several", model.BugsOf(12), 0, []model.TermID{routers, hosted}, true},
		{"others", model.BugsOf(12), 0, []model.TermID{routers, absent}, false},
	} {
		r := newRig(t, model.Ziti210)
		r.cfg.SetSwitches(c.bugs)
		r.cfg.SDKs = []sim.NodeID{sdk6}
		r.cfg.Hosted = []model.SDKHost{{Service: web, Index: model.SDKIndex, Via: []sim.NodeID{rtr4}}}
		r.boot()
		r.lead()
		r.connect(rtr4)
		r.apply(model.Entry{Verb: model.Bind, Service: web, Router: sdk6, N: 1})
		r.apply(createEntry(routers, ctl2))
		e := createEntry(hosted, ctl2)
		e.N = model.SDKIndex
		r.apply(e)
		if c.may == 0 {
			r.apply(model.Entry{Verb: model.Unbind, Service: web, Router: sdk6})
		}
		effects := r.request(rtr4, model.Msg{Kind: model.RemoveRequest, Req: 5, Router: rtr4,
			Body: &model.TermList{Terms: c.ids}})
		exits := find(effects, func(e sim.Effect[model.Msg]) bool { return e.Kind == sim.Exit }) != nil
		if exits != c.exits || exits == (len(r.log.proposed) > 0) {
			t.Errorf("%s: exits %v, want %v; %d deletes submitted", c.what, exits, c.exits, len(r.log.proposed))
		}
	}
}

// hosted returns a create for a terminator that an SDK hosts. The identity is that of rtr5, because rtr5 has a policy.
func hosted(serial uint32, service model.ServiceID, session model.Token) model.Msg {
	m := createRequest(serial)
	m.Term = model.NewSDKTermID(rtr4, 1, serial)
	m.Service, m.Peer, m.Token = service, rtr5, session
	return m
}

// TestSilentRefusal is B30: a router gets no answer if policies forbid a terminator. An SDK does.
func TestSilentRefusal(t *testing.T) {
	own := createRequest(1)
	own.Service = dark
	for bugs, want := range map[model.Switches]string{{}: "true true", model.BugsOf(model.B30): "false true"} {
		r := newRig(t, model.Ziti210)
		r.cfg.SetSwitches(bugs)
		r.lead()
		r.connect(rtr4)
		var got []bool
		for _, m := range []model.Msg{own, hosted(2, dark, 0)} {
			effects := r.request(rtr4, m)
			got = append(got, r.sent(effects, rtr4, model.CreateReply) != nil)
			if why := r.why(effects); why != model.InvalidService {
				t.Errorf("bugs %q: refused for %s", bugs, why)
			}
		}
		if fmt.Sprint(got) != "["+want+"]" {
			t.Errorf("bugs %q: answered %v, want %s", bugs, got, want)
		}
	}
}

// TestSessionsEnd is B47: when a controller starts, it ends the sessions that it issued before, but none that it issues
// later.
func TestSessionsEnd(t *testing.T) {
	const sdk6 = rtr5 + 1
	old, young, foreign := model.NewToken(ctl2, 1, 9), model.NewToken(ctl2, 2, 9), model.NewToken(ctl1, 1, 9)
	for bugs, ends := range map[model.Switches]bool{{}: false, model.BugsOf(model.B47): true} {
		r := newRig(t, model.Ziti210)
		r.cfg.SetSwitches(bugs)
		r.cfg.SDKs = []sim.NodeID{sdk6}
		r.cfg.Hosted = []model.SDKHost{{Service: web, Index: model.SDKIndex, Via: []sim.NodeID{rtr4}, Issuer: ctl2}}
		issue := func(token model.Token) {
			r.step(sim.Input[model.Msg]{Kind: sim.Deliver, From: sdk6, Conn: 77,
				Msg: model.Msg{Kind: model.SDKAsk, Code: model.AskLogin}})
			r.step(sim.Input[model.Msg]{Kind: sim.Deliver, From: sdk6, Conn: 77,
				Msg: model.Msg{Kind: model.SDKAsk, Code: model.AskSession, Service: web, Token: token, Flags: model.On}})
		}
		taken := func(serial uint32, session model.Token) bool {
			before := len(r.log.proposed)
			m := hosted(serial, web, session)
			m.Peer = sdk6
			r.request(rtr4, m)
			return len(r.log.proposed) > before
		}
		r.boot()
		r.lead()
		r.connect(rtr4)
		r.apply(model.Entry{Verb: model.Bind, Service: web, Router: sdk6, N: 1})
		r.apply(model.Entry{Verb: model.Allow, Service: web, Router: sdk6})
		issue(old)
		if !taken(1, old) || taken(2, foreign) {
			t.Errorf("bugs %q: sessions of before the restart", bugs)
		}
		r.boot()
		r.lead()
		r.connect(rtr4)
		if taken(3, old) == ends {
			t.Errorf("bugs %q: the old session after the restart", bugs)
		}
		if ends {
			issue(young)
			if !taken(4, young) {
				t.Errorf("bugs %q: the new session after the restart", bugs)
			}
		}
		ask := model.Msg{Kind: model.ValidateSessions, Peer: ctl2,
			Body: &model.TokenList{Tokens: []model.Token{old}}}
		if m := r.sent(r.request(rtr4, ask), rtr4, model.SessionRemoved); (m != nil) != ends {
			t.Fatalf("bugs %q: told %v", bugs, m)
		}
	}
}

func TestOnlyAConflictOfIDsIsNotRetriable(t *testing.T) {
	for why, want := range map[model.Code]model.Flags{
		model.Mismatch: model.NotRetriable, model.InvalidService: model.StartOver, model.LeadershipLost: 0,
	} {
		if got := retryHint(why); got != want {
			t.Errorf("%v has the hint %v, want %v", why, got, want)
		}
	}
}

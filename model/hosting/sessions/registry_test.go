package sessions

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// newRouter returns a scripted router with the registry of a release.
func newRouter(release model.Release, seed sim.Seed, params model.Params) *hostingtest.Router {
	return hostingtest.New(func(env core.Env) core.Registry { return New(release, env) }, seed, params)
}

// withSessions returns a router of ziti-1.0.0 whose controllers know only their own session. Any reply takes 20 ms.
func withSessions(params model.Params) *hostingtest.Router {
	return withSessionsOf(model.Ziti100, params)
}

// withSessionsOf returns a scripted router whose controllers accept every request after 20 ms. Each has one
// session of its own, and reports all others as removed when asked.
func withSessionsOf(release model.Release, params model.Params) *hostingtest.Router {
	f := newRouter(release, 3, params)
	f.Answer = func(w hostingtest.Request) {
		token := model.NewToken(w.Ctrl, 1, 1)
		f.When(f.Now().Add(20*sim.Millisecond), func() {
			switch w.Msg.Kind {
			case model.CreateRequest:
				f.Reg.CreateReply(w.Ctrl, &model.Msg{
					Kind: model.CreateReply, Req: w.Msg.Req, Term: w.Msg.Term, Code: model.OK, Token: token,
					Index: uint64(w.Ctrl),
				})
			case model.RemoveRequest:
				f.Reg.RemoveReply(w.Ctrl, &model.Msg{Kind: model.RemoveReply, Req: w.Msg.Req, Code: model.OK})
			case model.ValidateSessions:
				var unknown []model.Token
				for _, have := range w.Msg.Body.(*model.TokenList).Tokens {
					if have != token {
						unknown = append(unknown, have)
					}
				}
				f.Reg.SessionsRemoved(w.Ctrl, unknown)
			}
		})
	}
	return f
}

// TestUnknownSessionCausesSpin is B01: a second controller does not know the session of the first. So the router
// removes the terminator and creates it anew. The answer names the same session, which the router remembers as ended,
// and so on until it forgets. It asks ten seconds after the second controller has connected, and forgets at a whole
// minute.
func TestUnknownSessionCausesSpin(t *testing.T) {
	for _, memory := range []sim.Duration{sim.Minute, 0} {
		params := model.DefaultParams()
		params.RecentlyRemoved = memory
		f := withSessions(params)
		f.Ctrls[2].Latency = sim.Second // everything else goes to the first
		f.At(0, func() { f.Join(1) })
		f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
		f.At(60000, func() { f.Join(2) })
		f.Run(sim.Time(4 * sim.Minute))
		first, last := f.Removes[0].At, f.Removes[len(f.Removes)-1].At
		if first != sim.Time(70*sim.Second+20*sim.Millisecond) {
			t.Errorf("the first removal is at %s", first)
		}
		end := sim.Time(3 * sim.Minute) // the first whole minute at which the session ended a minute ago
		if memory > 0 && (last < end.Add(-40*sim.Millisecond) || last >= end || len(f.Removes) != 2751) {
			t.Errorf("memory %s: %d removals from %s to %s", memory, len(f.Removes), first, last)
		}
		if memory == 0 && last < sim.Time(4*sim.Minute-sim.Second) {
			t.Errorf("the router never forgets, but the last removal is at %s", last)
		}
	}
}

// TestProfileFieldsChangeSessionHandling: what the fields of a profile row change. A second controller does not know
// the session, and then the terminator is closed.
func TestProfileFieldsChangeSessionHandling(t *testing.T) {
	for _, c := range []struct {
		release model.Release
		bearers int64
		spins   bool
		closes  int // removals when it is closed
	}{
		{model.Ziti100, 0, true, 1},
		{model.Ziti100, 1, true, 1}, // bearer tokens are tracked as well
		{model.Ziti110, 0, true, 1},
		{model.Ziti110, 1, false, 1},
		{model.Ziti118, 0, false, 2},
	} {
		params := model.DefaultParams()
		params.RecentlyRemoved, params.BearerTokens = sim.Second, c.bearers
		f := withSessionsOf(c.release, params)
		f.Ctrls[2].Latency = sim.Second
		f.At(0, func() { f.Join(1) })
		f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
		f.At(30000, func() { f.Join(2) })
		f.Run(sim.Time(70 * sim.Second))
		spun := len(f.Removes)
		f.Reg.Close(core.Key{Service: 1})
		f.Run(sim.Time(75 * sim.Second))
		if closes := len(f.Removes) - spun; spun > 1 != c.spins || closes != c.closes {
			t.Errorf("release %d, bearer tokens %d: %d removals, then %d, want spin %v, then %d", c.release, c.bearers, spun,
				closes, c.spins, c.closes)
		}
	}
}

// TestCreateReusesLastSession: a create names the session that the answer to the last one named.
func TestCreateReusesLastSession(t *testing.T) {
	f := withSessions(model.DefaultParams())
	f.At(0, func() { f.Join(1) })
	f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
	f.At(2000, func() { f.Join(1) })
	f.Run(sim.Time(20 * sim.Second))
	if len(f.Creates) != 2 || f.Creates[0].Msg.Token != 0 || f.Creates[1].Msg.Token != 1 {
		t.Errorf("creates %+v", f.Creates)
	}
}

// TestDuplicateListeners is B02: after a reconnect a terminator has two listeners on one session, so it is removed
// twice when the session ends.
func TestDuplicateListeners(t *testing.T) {
	f := withSessions(model.DefaultParams())
	f.At(0, func() { f.Join(1) })
	f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
	f.At(2000, func() { f.Join(1) })
	f.Run(sim.Time(25 * sim.Second)) // the runner's first round ends at 10 s, its second at 20 s
	token := model.NewToken(1, 1, 1)
	r := f.Reg.(*registry)
	if i, found := r.findSession(token); !found || len(r.sessions[i].listeners) != 2 || r.sessions[i].uses != 2 {
		t.Fatalf("sessions %+v", r.sessions)
	}
	f.Reg.SessionsRemoved(2, []model.Token{token})
	f.Run(f.Now().Add(10 * sim.Millisecond))
	if len(f.Removes) != 2 {
		t.Errorf("%d removals", len(f.Removes))
	}
}

// TestSessionNeverDropped is B50: to close a terminator adds a use to its session, so the session never goes. To
// close one whose session has ended makes the router remember that session as ended once more.
func TestSessionNeverDropped(t *testing.T) {
	f := withSessions(model.DefaultParams())
	f.At(0, func() { f.Join(1) })
	f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
	f.At(2000, func() { f.Reg.Close(core.Key{Service: 1}) })
	f.Run(sim.Time(30 * sim.Second))
	r := f.Reg.(*registry)
	if len(r.sessions) != 1 || r.sessions[0].uses != 2 || len(r.sessions[0].listeners) != 0 {
		t.Fatalf("sessions %+v", r.sessions)
	}
	by := onClose{kind: forgetSession, token: 77}
	r.removeSessionListener(&by)
	r.removeSessionListener(&by)
	if len(r.sessions) != 1 || !r.recentlyRemoved(77) || len(r.ended) != 1 {
		t.Errorf("sessions %+v, removed %+v", r.sessions, r.ended)
	}
}

// TestB14SendsAllCreatesAtOnce is B14: all creates are sent at once. Without the bug they wait for a worker, and there
// is only one until the first job has ended.
func TestB14SendsAllCreatesAtOnce(t *testing.T) {
	for bugs, want := range map[model.Switches]int{{}: 1, model.BugsOf(model.B14): 40} {
		f := newRouter(model.Ziti100, 3, model.DefaultParams())
		f.Bugs = bugs // nobody answers
		f.At(0, func() { f.Join(1) })
		for i := range 40 {
			f.At(1000, func() { f.Reg.Host(core.Key{Service: model.ServiceID(i + 1)}) })
		}
		f.Run(sim.Time(2 * sim.Second))
		if len(f.Creates) != want {
			t.Errorf("bugs %q: %d creates are out, want %d", bugs, len(f.Creates), want)
		}
	}
}

// TestClosedIsDeleting: a closed terminator is Deleting until it leaves the map, although its created flag is still set
// after the removal, a late reply and a validation.
func TestClosedIsDeleting(t *testing.T) {
	for _, release := range []model.Release{model.Ziti100, model.Ziti110, model.Ziti118} {
		f := newRouter(release, 1, model.DefaultParams())
		f.Replies = true
		f.At(0, func() { f.Join(1) })
		key := core.Key{Service: 1}
		f.At(1000, func() { f.Reg.Host(key) })
		f.At(5000, func() { f.Reg.Close(key) })
		f.At(6000, func() {
			f.Reg.CreateReply(1, &model.Msg{Kind: model.CreateReply, Term: f.Creates[0].Msg.Term, Code: model.OK})
		})
		f.At(7000, func() {
			if !f.Reg.Valid(f.Creates[0].Msg.Term) {
				t.Errorf("release %d: a closed terminator is in the map, and so valid", release)
			}
		})
		f.At(8000, func() { f.Join(1) })
		f.Run(sim.Time(3 * sim.Minute))
		want := "absent->establishing host, establishing->established created, established->deleting close, deleting->absent close"
		if got := strings.Join(f.Changes(), ", "); got != want {
			t.Errorf("release %d: states %s\nwant %s", release, got, want)
		}
	}
}

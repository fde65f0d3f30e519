package sdk_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/model"
	"gyre/model/sdk"
	"gyre/sim"
)

// rig drives one host by hand.
type rig struct {
	h      *sdk.Host
	out    *sim.Outbox[model.Msg]
	now    sim.Time
	timers map[sim.TimerID]sim.Time
	log    []string
	sent   []model.Msg
	dialed []sim.NodeID // routers
	closed []sim.ConnID // channels to routers
	via    []sim.NodeID
	asked  []model.Code // requests to the controller, which answers at once

	refuses model.Code // what it answers once instead of OK
	lists   bool       // it lists the router
	away    bool       // it does not answer
}

func newRig(faults ...model.ClientFault) *rig {
	return newRigOf(model.GoClient, model.BugsOf(), faults...)
}

// newRigOf returns a host that has logged in at its controller, which lists its router.
func newRigOf(kind model.ClientKind, bugs model.Switches, faults ...model.ClientFault) *rig {
	client := model.Client{Kind: kind}
	for _, f := range faults {
		client.SetSwitches(client.Switches().With(f))
	}
	return newRigFor(model.SDKHost{Via: []sim.NodeID{2}, Client: client}, bugs)
}

// newRigFor is like newRigOf, for a program with any routers and settings.
func newRigFor(host model.SDKHost, bugs model.Switches) *rig {
	host.Service, host.Index = 1, model.SDKIndex
	cfg := &model.Config{
		Names:       &model.Names{Nodes: []string{"", "ctl1", "rtr1", "sdk1"}},
		Controllers: []sim.NodeID{1}, SDKs: []sim.NodeID{3},
		Hosted: []model.SDKHost{host},
	}
	cfg.SetSwitches(bugs)
	r := &rig{h: sdk.New(cfg, 3).(*sdk.Host), out: sim.NewOutbox[model.Msg](nil), timers: map[sim.TimerID]sim.Time{}, lists: true}
	r.now, r.via = sim.Time(sim.Hour), host.Via
	r.step(sim.Input[model.Msg]{Kind: sim.Boot, Life: 1})
	return r
}

// step feeds one input to the host and applies its effects: it tracks timers, answers as the controller, and logs
// what goes to the router.
func (r *rig) step(in sim.Input[model.Msg]) {
	r.out.Reset()
	r.h.Step(r.now, &in, r.out)
	for _, e := range slices.Clone(r.out.Effects()) {
		switch e.Kind {
		case sim.Arm:
			r.timers[e.Timer] = r.now.Add(e.After)
		case sim.Disarm:
			delete(r.timers, e.Timer)
		case sim.Send:
			if e.Msg.Kind == model.SDKAsk {
				r.answer(&e.Msg)
				continue
			}
			r.sent = append(r.sent, e.Msg)
			r.log = append(r.log, fmt.Sprintf("%s %s %d", r.clock(), e.Msg.Kind, e.Msg.Req))
		case sim.Dial:
			if e.Peer == 1 {
				r.reached()
				continue
			}
			r.log, r.dialed = append(r.log, r.clock()+" dial"), append(r.dialed, e.Peer)
		case sim.Close:
			if e.Conn != 99 {
				r.closed = append(r.closed, e.Conn)
			}
		case sim.Note:
			r.log = append(r.log, fmt.Sprintf("%s listener on=%v", r.clock(), e.Msg.Flags&model.On != 0))
		}
	}
}

func (r *rig) clock() string { return r.now.Sub(sim.Time(sim.Hour)).String() }

// reached is the end of a dial to the controller.
func (r *rig) reached() {
	if r.away {
		r.step(sim.Input[model.Msg]{Kind: sim.DialFailed, From: 1})
	} else {
		r.step(sim.Input[model.Msg]{Kind: sim.Up, From: 1, Conn: 99})
	}
}

func (r *rig) answer(m *model.Msg) {
	r.asked = append(r.asked, m.Code)
	a := model.Msg{Kind: model.SDKAnswer, Req: m.Req, Code: model.OK, Token: m.Token, Body: &model.NodeList{}}
	if r.lists {
		a.Body = &model.NodeList{Nodes: r.via}
	}
	if r.refuses != 0 && m.Code != model.AskLogin {
		a.Code, r.refuses = r.refuses, 0
	}
	r.step(sim.Input[model.Msg]{Kind: sim.Deliver, From: 1, Conn: 99, Msg: a})
}

// run lets timers fire up to a time after the start.
func (r *rig) run(after sim.Time) {
	until := after.Add(sim.Hour)
	for {
		var next sim.TimerID
		for timer, at := range r.timers {
			if at <= until && (next == 0 || at < r.timers[next] || at == r.timers[next] && timer < next) {
				next = timer
			}
		}
		if next == 0 {
			r.now = until
			return
		}
		r.now = r.timers[next]
		delete(r.timers, next)
		r.step(sim.Input[model.Msg]{Kind: sim.Expire, Timer: next})
	}
}

func (r *rig) up(conn sim.ConnID) { r.step(sim.Input[model.Msg]{Kind: sim.Up, From: 2, Conn: conn}) }

func (r *rig) deliver(conn sim.ConnID, m model.Msg) {
	r.step(sim.Input[model.Msg]{Kind: sim.Deliver, From: 2, Conn: conn, Msg: m})
}

func (r *rig) want(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(r.log, want) {
		t.Errorf("have\n%s\nwant\n%s", strings.Join(r.log, "\n"), strings.Join(want, "\n"))
	}
}

// TestUnconfirmedBindIsRetriedAfterAMinute: a bind that is not established within a minute is given up at the next look
// and made again, under the same listener id. A client with the fault of sdk-golang#884 waits for ever.
func TestUnconfirmedBindIsRetriedAfterAMinute(t *testing.T) {
	r := newRig()
	r.run(sim.Time(100 * sim.Millisecond))
	r.up(5)
	r.deliver(5, model.Msg{Kind: model.SDKConnected, Req: 1})
	r.run(sim.Time(62 * sim.Second))
	r.want(t, "0s listener on=true", "0s dial", "100ms sdk-bind 1", "1m350ms sdk-unbind 1", "1m1s sdk-bind 2")
	if r.sent[0].Aux != r.sent[2].Aux || r.sent[0].Aux == 0 {
		t.Errorf("listener ids %d and %d", r.sent[0].Aux, r.sent[2].Aux)
	}
	r.deliver(5, model.Msg{Kind: model.SDKBindSuccess, Req: 2})
	r.run(sim.Time(10 * sim.Minute))
	if len(r.sent) != 3 {
		t.Errorf("an established bind is left alone: %v", r.log)
	}
	r = newRig(model.KeepsUnconfirmed)
	r.up(5)
	r.run(sim.Time(10 * sim.Minute))
	r.want(t, "0s listener on=true", "0s dial", "0s sdk-bind 1")
}

// TestLostChannelIsRedialed: a dial that fails is made again at the next tick; when a channel ends, it is dialled
// again.
func TestLostChannelIsRedialed(t *testing.T) {
	r := newRig()
	r.run(sim.Time(300 * sim.Millisecond))
	r.step(sim.Input[model.Msg]{Kind: sim.DialFailed, From: 2})
	r.run(sim.Time(1200 * sim.Millisecond))
	r.up(5)
	r.deliver(5, model.Msg{Kind: model.SDKBindSuccess, Req: 1})
	r.run(sim.Time(5200 * sim.Millisecond))
	r.step(sim.Input[model.Msg]{Kind: sim.Down, From: 2, Conn: 5})
	r.up(6)
	r.want(t, "0s listener on=true", "0s dial", "1s dial", "1s200ms sdk-bind 1", "5s200ms dial", "5s200ms sdk-bind 2")
}

// TestOnlyListedRoutersAreDialed: a program dials only the routers that the controller lists, and asks again after half
// a minute or more.
func TestOnlyListedRoutersAreDialed(t *testing.T) {
	r := newRig()
	r.up(5)
	r.lists = false
	r.run(sim.Time(31 * sim.Second))
	r.step(sim.Input[model.Msg]{Kind: sim.Down, From: 2, Conn: 5})
	r.run(sim.Time(60 * sim.Second))
	if len(r.log) != 3 {
		t.Errorf("it dials a router that is not listed: %v", r.log)
	}
	r.lists = true
	r.run(sim.Time(2 * sim.Minute))
	if len(r.log) != 4 || !strings.HasSuffix(r.log[3], " dial") {
		t.Errorf("it does not dial the router that is back: %v", r.log)
	}
}

// TestListenerRebindsUnlessClosedByApplication: what is asked is answered by what is bound; a close by the router is
// followed by a new bind at once, a close by the application by none, and a listener opened again has another id.
func TestListenerRebindsUnlessClosedByApplication(t *testing.T) {
	r := newRig()
	r.up(5)
	r.deliver(5, model.Msg{Kind: model.SDKInspect, Req: 1, Aux: 9})
	r.deliver(5, model.Msg{Kind: model.SDKInspect, Req: 7, Aux: 10})
	if a, b := r.sent[1], r.sent[2]; a.Flags != model.On || a.Aux != 9 || b.Flags != 0 || b.Aux != 10 {
		t.Errorf("answers %v and %v", a, b)
	}
	r.deliver(5, model.Msg{Kind: model.SDKClosed, Req: 1})
	r.run(sim.Time(1500 * sim.Millisecond))
	r.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpUnbind}})
	r.run(sim.Time(3500 * sim.Millisecond))
	r.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpBind}})
	r.want(t, "0s listener on=true", "0s dial", "0s sdk-bind 1", "0s sdk-inspected 1", "0s sdk-inspected 7",
		"0s sdk-bind 2", "1s500ms listener on=false", "1s500ms sdk-unbind 2", "3s500ms listener on=true", "3s500ms sdk-bind 3")
	if r.sent[0].Aux == r.sent[len(r.sent)-1].Aux {
		t.Error("the listener that was opened again has the id of the first")
	}
}

// TestEndedSessionIsReplaced: when a router says that the session has ended, the process binds again at once with the
// same session, and five seconds later it has another. With B52 it does not hear that.
func TestEndedSessionIsReplaced(t *testing.T) {
	for bugs, want := range map[model.Switches]bool{{}: true, model.BugsOf(model.B52): false} {
		r := newRigOf(model.GoClient, bugs)
		r.up(5)
		closed := func() {
			r.deliver(5, model.Msg{Kind: model.SDKClosed, Req: r.sent[len(r.sent)-1].Req, Code: model.WhySession})
		}
		closed()
		r.run(sim.Time(6 * sim.Second))
		closed()
		if r.sent[0].Token != r.sent[1].Token || (r.sent[1].Token != r.sent[2].Token) != want {
			t.Errorf("bugs %q: sessions %v, %v, %v", bugs, r.sent[0].Token, r.sent[1].Token, r.sent[2].Token)
		}
	}
}

// TestEachSDKReactsToClosedBind: what each kind of SDK does when a router ends its bind.
func TestEachSDKReactsToClosedBind(t *testing.T) {
	for _, c := range []struct {
		what      string
		kind      model.ClientKind
		faults    []model.ClientFault
		connected bool
		binds     int  // within a minute, the first one included
		another   bool // the last one has another session
	}{
		{"sdk-golang", model.GoClient, nil, false, 2, false},
		{"ziti-sdk-c", model.CClient, nil, true, 2, true},
		{"ziti-sdk-c with a refused bind", model.CClient, nil, false, 2, true},
		{"ziti-sdk-c 1.6.4 with a refused bind", model.CClient, []model.ClientFault{model.ForgetsRefused}, false, 1, false},
		{"ziti-sdk-c 1.6.4 with a closed bind", model.CClient, []model.ClientFault{model.ForgetsRefused}, true, 2, true},
		{"ziti-sdk-c 1.10.5 with a refused bind", model.CClient, []model.ClientFault{model.KeepsToken}, false, 2, false},
		{"ziti-sdk-jvm", model.JVMClient, nil, true, 1, false},
	} {
		r := newRigOf(c.kind, model.BugsOf(), c.faults...)
		r.up(5)
		if c.connected {
			r.deliver(5, model.Msg{Kind: model.SDKConnected, Req: 1})
		}
		r.deliver(5, model.Msg{Kind: model.SDKClosed, Req: 1, Code: model.WhyRefused})
		r.run(sim.Time(50 * sim.Second))
		last := r.sent[len(r.sent)-1]
		if len(r.sent) != c.binds || (last.Token != r.sent[0].Token) != c.another {
			t.Errorf("%s: %d binds, the last with session %v after %v", c.what, len(r.sent), last.Token, r.sent[0].Token)
		}
	}
}

// TestExpiredAPISessionCausesLogin: a program whose API session has ended logs in again and closes its channels. One
// with a fault does not.
func TestExpiredAPISessionCausesLogin(t *testing.T) {
	for _, c := range []struct {
		fault  []model.ClientFault
		logins int
	}{{nil, 2}, {[]model.ClientFault{model.NoLogin}, 1}, {[]model.ClientFault{model.WaitsADay}, 1}} {
		r := newRig(c.fault...)
		r.up(5)
		r.run(sim.Time(24 * sim.Minute))
		r.refuses = model.Unauthorized
		r.run(sim.Time(25 * sim.Minute))
		r.refuses = 0
		r.run(sim.Time(25*sim.Minute + 10*sim.Second))
		logins := 0
		for _, code := range r.asked {
			if code == model.AskLogin {
				logins++
			}
		}
		if logins != c.logins {
			t.Errorf("faults %v: %d logins, want %d: %v", c.fault, logins, c.logins, r.asked)
		}
	}
}

// TestJVMHostsAgainAfterRelisten: ziti-sdk-jvm gives up a listener when its router closes the bind. The program hosts
// again when it listens anew.
func TestJVMHostsAgainAfterRelisten(t *testing.T) {
	r := newRigOf(model.JVMClient, model.BugsOf())
	r.up(5)
	r.deliver(5, model.Msg{Kind: model.SDKConnected, Req: 1})
	r.deliver(5, model.Msg{Kind: model.SDKClosed, Req: 1, Code: model.WhyRefused})
	r.run(sim.Time(sim.Minute))
	if len(r.sent) != 1 {
		t.Fatalf("it binds by itself: %v", r.log)
	}
	r.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpBind}})
	r.run(sim.Time(2 * sim.Minute))
	if n := len(r.sent); n != 2 || r.sent[1].Kind != r.sent[0].Kind || r.sent[1].Aux == r.sent[0].Aux {
		t.Errorf("after listen: %v", r.log)
	}
}

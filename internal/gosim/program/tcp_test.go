package program

import (
	"strings"
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/server"
	"gyre/sim"
)

// A half-open fault may come after the server has accepted a connection, but before the client's dial completes. The
// client's end must then start out as forgotten, with a keep-alive probe scheduled. This test needs no sandbox.
func TestHalfOpenIsRememberedUntilDialCompletes(t *testing.T) {
	const hit, later = sim.ConnID(7), sim.ConnID(8)
	w := &world{World: sim.New[Message](sim.Config{}), halfOpenConns: map[uint64]bool{}}
	w.timeline = harness.New(w, nil, harness.Cast{"server", "client"})
	server, client := &process{world: w, control: &overlay.Wire{}}, &process{world: w, control: &overlay.Wire{}}
	w.hosts = []*host{{proc: server}, {proc: client}}

	server.trackConnection(&sim.Input[Message]{Kind: sim.Up, Accepted: true, Conn: hit, From: 2})
	w.markHalfOpen(1, 2)
	client.trackConnection(&sim.Input[Message]{Kind: sim.Up, Conn: later, From: 1})
	if client.peer(uint64(later)).forgotten || !w.timeline.Over() {
		t.Error("the fault hit a connection that the server had not accepted yet")
	}
	client.trackConnection(&sim.Input[Message]{Kind: sim.Up, Conn: hit, From: 1})
	if !client.peer(uint64(hit)).forgotten {
		t.Error("the client's end of the connection is not half-open")
	}
	if w.timeline.Over() {
		t.Error("no keep-alive probe is scheduled, so an idle client would never notice")
	}
}

// The times follow from the defaults of Linux: retransmissions after 200ms, 400ms and so on up to 120s, which end after
// 924.6s (see tcp_retries2 in ip-sysctl), and nine keep-alive probes.
func TestRetriesFollowLinux(t *testing.T) {
	idle := tcpPeer{since: timeOf("10s"), idle: 20 * sim.Second, interval: 5 * sim.Second, probes: 3}
	sending, silent, impatient := idle, idle, idle
	sending.firstUnacked, silent.noKeepAlive, impatient.userTimeout = timeOf("11s"), true, 25*sim.Second
	sendingBriefly, sendingSilently := sending, sending
	sendingBriefly.userTimeout, sendingSilently.noKeepAlive = 1400*sim.Millisecond, true
	sendingASecond := sending
	sendingASecond.userTimeout = sim.Second
	for i, c := range []struct {
		peer    tcpPeer
		now, at string
		last    bool
	}{
		{idle, "10s", "30s", false},
		{idle, "30s", "35s", false},
		{idle, "40s", "45s", true},
		{idle, "60s", "60s", true},
		{impatient, "30s", "35s", true},
		{sending, "11s", "11200ms", false},
		{sending, "11200ms", "11600ms", false},
		{sending, "800s", "815600ms", false},
		{sending, "900s", "935600ms", true},
		{sending, "1000s", "1000s", true},
		{sendingSilently, "11s", "11200ms", false},
		{sendingBriefly, "11200ms", "11600ms", false},
		{sendingBriefly, "11600ms", "12400ms", true},
		{sendingASecond, "11600ms", "12s", true},
	} {
		if at, last := c.peer.nextRetry(timeOf(c.now)); at != timeOf(c.at) || last != c.last {
			t.Errorf("case %d: %s, last: %t; want %s, %t", i, at, last, c.at, c.last)
		}
	}
	if at, last := silent.nextRetry(0); at != sim.Never || last {
		t.Errorf("without keep-alive: %s, last: %t", at, last)
	}
}

// connect gives the host from its end of a connection to the host to, and makes its process count as running.
func (w *stubWorld) connect(conn sim.ConnID, from, to string) *process {
	p := w.host(from).proc
	p.control = &overlay.Wire{}
	p.trackConnection(&sim.Input[Message]{Kind: sim.Up, Conn: conn, From: w.host(to).id})
	return p
}

// Host a has a connection to b, which the faults hit, and one to c, which they must leave alone. It sends data on the
// first at the given times.
func TestWhenAProgramLearnsOfALostConnection(t *testing.T) {
	for _, c := range []struct{ faults, sends, want string }{
		{"", "2s", ""},
		{"1s cut a->b", "", "2m31s a timeout"}, // 15s of idle time, and nine probes 15s apart
		{"1s cut b->a", "", "2m31s a timeout"},
		{"1s cut a->b\n9s cut b->a", "", "2m31s a timeout"},
		{"1s cut a->b for=149s", "", ""},
		{"1s cut a->b for=1s\n9s cut a->b", "", "2m39s a timeout"},
		{"1s cut a->b", "2s 3s", "15m26s600ms a timeout"},
		{"1s cut a->b for=9s\n20s cut a->b", "2s", "2m50s a timeout"},
		{"1s half-open b->a", "", "16s a reset"},
		{"1s half-open b->a\n9s half-open b->a", "", "16s a reset"},
		{"1s half-open b->a", "2s", "2s2ms a reset"},
		{"1s cut a->b for=20s\n9s half-open b->a", "", "31s a reset"},
		{"1s cut a->b for=2s\n1s half-open b->a", "2s", "3s400ms a reset"},
		{"clock stands\n1s half-open b->a", "", ""},
		{"1s unplug b", "", "2m31s a timeout"},
		{"1s unplug b for=20s", "", "31s a reset"},
		{"1s unplug b for=20s\n2s cut a->b", "", "2m31s a timeout"},
		{"1s cut a->b for=9s\n2s unplug b", "", "2m31s a timeout"},
	} {
		w := newStubWorld(t, "host a,b,c runs ./kv\n"+c.faults+"\nsettle 1s")
		w.host("b").serverKind = &server.Kind{} // so that a power loss needs no model of its disk
		p := w.connect(1, "a", "b")
		w.connect(2, "a", "c")
		for i := range w.plan.Steps {
			w.timeline.Direct(&w.plan.Steps[i])
		}
		for at := range strings.FieldsSeq(c.sends) {
			w.timeline.Add(timeOf(at), func() { p.noteSend(1) })
		}
		w.advance("1h")
		wantList(t, c.faults+", sending at "+c.sends, w.received, c.want)
		if open := p.peer(1) != nil; open != (c.want == "") || p.peer(2).forgotten {
			t.Errorf("%q: open: %t; the other connection: %+v", c.faults, open, p.peer(2))
		}
	}
}

func TestBrokenConnectionIsReportedOnceAndForgottenForItsPeer(t *testing.T) {
	w := newStubWorld(t, "host a,b runs ./kv\nhost late at 1h runs ./kv\nsettle 1s")
	a, b := w.connect(1, "a", "b"), w.connect(1, "b", "a")
	peer := a.peer(1)
	a.breakConnection(peer, "timeout")
	a.breakConnection(peer, "timeout")
	w.advance("1s")
	wantList(t, "input", w.received, "0s a timeout")

	// A peer that has forgotten a connection sends no FIN, but the network can still break it.
	if b.trackConnection(&sim.Input[Message]{Kind: sim.Down, Conn: 1}) || b.peer(1) == nil {
		t.Error("b sees an orderly close")
	}
	if !b.trackConnection(&sim.Input[Message]{Kind: sim.Down, Conn: 1, Network: true}) || b.peer(1) != nil {
		t.Error("b does not see that the network broke the connection")
	}
}

func TestDialToAHostWithoutPowerTimesOut(t *testing.T) {
	w := newStubWorld(t, twoServers)
	caller, ended := w.connect(1, "a", "c"), w.host("c").proc
	b := w.host("b").id
	if !caller.tryDial(b, nil) {
		t.Error("a host with power cannot be dialed")
	}
	w.powerOff(b)
	if caller.tryDial(b, nil) || ended.tryDial(b, nil) {
		t.Error("a host without power can be dialed")
	}
	w.advance("1m")
	wantList(t, "input", w.received, "5s a no answer")
}

func TestExitWithUnreadDataResetsTheConnection(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(w *stubWorld, reader *process)
		reset  bool
	}{
		{"paused", func(*stubWorld, *process) {}, true},
		{"resumed", func(_ *stubWorld, p *process) {
			p.queueInput(&sim.Input[Message]{Kind: sim.Expire, Timer: resumeTimer})
		}, false},
		{"earlier release", func(w *stubWorld, _ *process) { w.plan.Clock = clockStands }, false},
		{"power fails during a step", func(_ *stubWorld, p *process) { p.poweredOff = true }, false},
		{"no power", func(_ *stubWorld, p *process) { p.host.poweredOff = true }, false},
	} {
		w := newStubWorld(t, twoServers)
		writer, reader := w.connect(1, "a", "b"), w.connect(1, "b", "a")
		reader.control = nil // as for a real server
		w.Pause(reader.id())
		writer.noteSend(1)
		c.change(w, reader)
		reader.recordUnreadConns()
		writer.queueInput(&sim.Input[Message]{Kind: sim.Down, Conn: 1, From: reader.id()})
		want := record(overlay.Down, 1, "")
		if c.reset {
			want = record(overlay.Reset, 1, "") + want
		}
		if string(writer.input) != want {
			t.Errorf("%s: the writer gets %q, want %q", c.name, writer.input, want)
		}
	}
}

func TestDataIsUnreadOnlyIfItReachesAPausedProgram(t *testing.T) {
	for name, fault := range map[string]func(w *stubWorld){
		"running":     func(*stubWorld) {},
		"unreachable": func(w *stubWorld) { w.Pause(2); w.Cut(1, 2) },
	} {
		w := newStubWorld(t, twoServers)
		writer, reader := w.connect(1, "a", "b"), w.connect(1, "b", "a")
		fault(w)
		if writer.noteSend(1); reader.peer(1).hasUnread {
			t.Errorf("a program that is %s has unread data", name)
		}
	}
}

package network

import (
	"encoding/binary"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A half-open fault may come after the server has accepted a connection, but before the client's dial completes. The
// client's end must then start out as forgotten, with a keep-alive probe scheduled.
func TestHalfOpenIsRememberedUntilDialCompletes(t *testing.T) {
	const hit, later = 7, 8
	w := newStub()
	server, client := w.Attach(1, w), w.Attach(2, w)

	server.Opened(hit, 2)
	w.MarkHalfOpen(1, 2)
	client.Opened(later, 1)
	if client.peer(later).forgotten || w.scheduled > 0 {
		t.Error("the fault hit a connection that the server had not accepted yet")
	}
	client.Opened(hit, 1)
	if !client.peer(hit).forgotten {
		t.Error("the client's end of the connection is not half-open")
	}
	if w.scheduled == 0 {
		t.Error("no keep-alive probe is scheduled, so an idle client would never notice")
	}
}

// The times follow from the defaults of Linux: retransmissions after 200ms, 400ms and so on up to 120s, which end after
// 924.6s (see tcp_retries2 in ip-sysctl), and nine keep-alive probes.
func TestRetriesFollowLinux(t *testing.T) {
	idle := tcpPeer{since: programtest.TimeOf("10s"), idle: 20 * sim.Second, interval: 5 * sim.Second, probes: 3}
	sending, silent, impatient := idle, idle, idle
	sending.firstUnacked, silent.noKeepAlive, impatient.userTimeout = programtest.TimeOf("11s"), true, 25*sim.Second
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
		if at, last := c.peer.nextRetry(programtest.TimeOf(c.now)); at != programtest.TimeOf(c.at) || last != c.last {
			t.Errorf("case %d: %s, last: %t; want %s, %t", i, at, last, c.at, c.last)
		}
	}
	if at, last := silent.nextRetry(0); at != sim.Never || last {
		t.Errorf("without keep-alive: %s, last: %t", at, last)
	}
}

func TestBrokenConnectionIsReportedOnceAndForgottenForItsPeer(t *testing.T) {
	w := newStub()
	a, b := w.connect(1, 1, 2), w.connect(1, 2, 1)
	w.Attach(4, w) // Host 3 has had no process.
	peer := a.peer(1)
	a.breakConnection(peer, "timeout")
	a.breakConnection(peer, "timeout")
	programtest.WantList(t, "input", w.received, string(overlay.AppendRecord(nil, overlay.Broken, 1, "timeout")))

	// A peer that has forgotten a connection sends no FIN, but the network can still break it.
	if b.Closed(1, false) || b.peer(1) == nil {
		t.Error("b sees an orderly close")
	}
	if !b.Closed(1, true) || b.peer(1) != nil {
		t.Error("b does not see that the network broke the connection")
	}
}

func TestDataIsUnreadOnlyIfItReachesAPausedProgram(t *testing.T) {
	for name, fault := range map[string]func(w *stub){
		"running":     func(*stub) {},
		"unreachable": func(w *stub) { w.paused = 2; w.SetCut(1, 2, true) },
	} {
		w := newStub()
		writer, reader := w.connect(1, 1, 2), w.connect(1, 2, 1)
		fault(w)
		if writer.NoteSend(1); reader.peer(1).hasUnread {
			t.Errorf("a program that is %s has unread data", name)
		}
	}
}

func TestKeepAliveOptionsAreApplied(t *testing.T) {
	p := newStub().connect(1, 1, 2)
	var body []byte
	for _, word := range []uint32{0, 20, 5, 3, 700} {
		body = binary.LittleEndian.AppendUint32(body, word)
	}
	p.SetKeepAlive(9, nil)
	p.SetKeepAlive(1, body)
	want := tcpPeer{
		conn: 1, host: 2, noKeepAlive: true, idle: 20 * sim.Second, interval: 5 * sim.Second, probes: 3,
		userTimeout: 700 * sim.Millisecond,
	}
	if got := *p.peer(1); got != want {
		t.Errorf("have %+v\nwant %+v", got, want)
	}
}

// A stub is a kernel at time 0, and the processes on it.
type stub struct {
	*Network
	paused    sim.NodeID
	scheduled int
	received  []string
}

func newStub() *stub {
	w := &stub{}
	w.Network = New(w)
	return w
}

func (w *stub) Now() sim.Time                 { return 0 }
func (w *stub) Paused(id sim.NodeID) bool     { return id == w.paused }
func (w *stub) RoundTrip() sim.Duration       { return sim.Millisecond }
func (w *stub) Schedule(sim.Time, func())     { w.scheduled++ }
func (w *stub) IsRunning() bool               { return true }
func (w *stub) DeliverRecords(records string) { w.received = append(w.received, records) }

// connect starts a process on the host from, with its end of a connection to the host to.
func (w *stub) connect(conn uint64, from, to sim.NodeID) *Endpoint {
	e := w.Attach(from, w)
	e.Opened(conn, to)
	return e
}

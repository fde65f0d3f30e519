package world

import (
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/server"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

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
			w.timeline.Add(programtest.TimeOf(at), func() { p.conns.NoteSend(1) })
		}
		w.advance("1h")
		programtest.WantList(t, c.faults+", sending at "+c.sends, w.received, c.want)
		if open, intact := p.conns.PeerOf(1) != 0, p.conns.PeerOf(2) != 0 && p.conns.Closed(2, false); open != (c.want == "") || !intact {
			t.Errorf("%q: open: %t; the other connection is intact: %t", c.faults, open, intact)
		}
	}
}

func TestDialToAHostWithoutPowerTimesOut(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	caller, ended := w.connect(1, "a", "c"), w.host("c").proc
	b := w.host("b").id
	if !caller.conns.TryDial(b, nil) {
		t.Error("a host with power cannot be dialed")
	}
	w.network.PowerOff(b)
	w.Crash(b)
	if caller.conns.TryDial(b, nil) || ended.conns.TryDial(b, nil) {
		t.Error("a host without power can be dialed")
	}
	w.advance("1m")
	programtest.WantList(t, "input", w.received, "5s a no answer")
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
		{"earlier release", func(w *stubWorld, _ *process) { w.plan.Clock = scenario.ClockStands }, false},
		{"power fails during a step", func(_ *stubWorld, p *process) { p.poweredOff = true }, false},
		{"no power", func(w *stubWorld, p *process) {
			w.network.PowerOff(p.id())
			w.host("a").proc.conns.Remove(1) // or the close would be withheld from the writer
		}, false},
	} {
		w := newStubWorld(t, programtest.TwoServers)
		writer, reader := w.connect(1, "a", "b"), w.connect(1, "b", "a")
		reader.control = nil // as for a real server
		w.Pause(reader.id())
		writer.conns.NoteSend(1)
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

package world

import (
	"encoding/binary"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// The indexes of some words of gyreWire, in _std/runtime/gyre_process.go of package overlay.
const (
	wireSignal       = 2
	wireInLen        = 3
	wireHorizon      = 10
	wireMinRoundTrip = 11
	wireSoonLen      = 12
)

// attachWire gives p a wire without a program, and returns a function that reads a word of it as the program would.
func attachWire(t *testing.T, p *process) func(index int64) int64 {
	t.Helper()
	wire, err := overlay.NewWire()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(wire.Close)
	p.control = wire
	c := &exec.Cmd{Err: os.ErrNotExist}
	_ = wire.Start(c, scenario.DefaultDate, 0) // It fails, but has added the wire's file to c.
	return func(index int64) int64 {
		var word [8]byte
		if _, err := c.ExtraFiles[0].ReadAt(word[:], 8*index); err != nil {
			t.Fatal(err)
		}
		return int64(binary.NativeEndian.Uint64(word[:]))
	}
}

func TestLookaheadIsGrantedOnlyIfNothingUnforeseenCanHappen(t *testing.T) {
	defer func() { lookahead = true }()
	const offset = 7 * time.Microsecond
	for _, c := range []struct {
		name  string
		setUp func(w *stubWorld)
		want  time.Duration // how far the program may run ahead
	}{
		{"nothing pending", func(*stubWorld) {}, time.Second},
		{"child on another machine", func(w *stubWorld) { w.host("b").children = 1 }, time.Second},
		{"child", func(w *stubWorld) { w.host("a").children = 1 }, 0},
		{"test program", func(w *stubWorld) { w.judge.AddHost("t", scenario.Group{Test: true}, nil, nil) }, 0},
		{"extension", func(w *stubWorld) { w.extension = struct{ Extension }{} }, 0},
		{"power loss", func(w *stubWorld) { w.host("a").pendingPowerLoss = &harness.Directive{} }, 0},
		{"turned off", func(*stubWorld) { lookahead = false }, 0},
	} {
		lookahead = true
		w := newStubWorld(t, programtest.TwoServers)
		p := w.host("a").proc
		p.host.clockOffset = offset
		word := attachWire(t, p)
		w.onStep = func(*sim.Input[Message], *sim.Outbox[Message]) {
			c.setUp(w)
			p.grantLookahead()
		}
		w.script("1s a | hello")
		w.advance("2s")
		now := w.date(programtest.TimeOf("1s")).Add(offset)
		if got := time.Unix(0, word(wireHorizon)).Sub(now); got != c.want {
			t.Errorf("%s: the program may run %v ahead, want %v", c.name, got, c.want)
		}
		if roundTrip := time.Duration(word(wireMinRoundTrip)); (roundTrip > 0) != (c.want > 0) {
			t.Errorf("%s: the shortest round trip is %v", c.name, roundTrip)
		}
	}
}

func TestLookaheadEndsAtTheFirstMessageThatDoesNotFit(t *testing.T) {
	const offset, fillsTheRest = 7 * time.Microsecond, overlay.SoonMax - 2*overlay.HeaderSize - 10
	for _, c := range []struct {
		sizes []int
		fit   int
	}{{[]int{10, fillsTheRest}, 2}, {[]int{10, fillsTheRest + 1, 1}, 1}} {
		w := newStubWorld(t, programtest.TwoServers)
		p := w.host("a").proc
		p.host.clockOffset, p.earlyInput = offset, []byte("of the previous grant")
		word := attachWire(t, p)
		w.SetLink(w.host("b").id, p.id(), sim.Link{Latency: sim.Second, Queue: sim.QueueMax})
		var until sim.Time
		var coming []sim.Arrival[Message]
		// Host b dials a and sends its messages, which are still in flight when a takes a step.
		w.onStep = func(in *sim.Input[Message], out *sim.Outbox[Message]) {
			switch {
			case in.Msg.Text == "dial":
				out.Dial(p.id(), Message{})
			case in.Kind == sim.Up && !in.Accepted:
				for _, size := range c.sizes {
					out.Send(in.Conn, Message{Text: strings.Repeat("x", size)})
				}
			case in.Msg.Text == "step":
				until, _, coming = w.Horizon()
				p.grantLookahead()
			}
		}
		w.script("0s b | dial; 1500ms a | step")
		w.advance("3s")
		if len(coming) != len(c.sizes) {
			t.Fatalf("%d messages are in flight, want %d", len(coming), len(c.sizes))
		}
		onHostClock := func(at sim.Time) int64 { return w.date(at).Add(offset).UnixNano() }
		var want string
		for _, m := range coming[:c.fit] {
			want += record(overlay.RanAhead, uint64(onHostClock(m.At)), m.Msg.Text)
		}
		if string(p.earlyInput) != want || word(wireSoonLen) != int64(len(want)) {
			t.Errorf("%v: %d bytes are announced, want %d", c.sizes, word(wireSoonLen), len(want))
		}
		if c.fit < len(coming) {
			until = coming[c.fit].At
		}
		if word(wireHorizon) != onHostClock(until) {
			t.Errorf("%v: the grant ends at %d, want %d", c.sizes, word(wireHorizon), onHostClock(until))
		}
	}
}

func TestQueuedInputIsDeliveredOnceUnlessTheProgramIsAhead(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	p, timer := w.host("a").proc, &sim.Input[Message]{Kind: sim.Expire, Timer: programTimer}
	word := attachWire(t, p)
	p.ahead, p.input = true, []byte("early")
	p.deliverQueuedInput(timer, scenario.DefaultDate, 0)
	if len(p.input) != 0 || word(wireInLen) != 0 || word(wireHorizon) != 0 {
		t.Errorf("a program that is ahead was resumed, or %q is still queued", p.input)
	}
	p.ahead, p.input, p.signal = false, []byte("new"), 15
	p.deliverQueuedInput(timer, scenario.DefaultDate, 0)
	if word(wireInLen) != 3 || word(wireSignal) != 15 || word(wireHorizon) == 0 {
		t.Errorf("%d bytes, signal %d, horizon %d", word(wireInLen), word(wireSignal), word(wireHorizon))
	}
	if len(p.input) != 0 || p.signal != 0 {
		t.Errorf("%q and signal %d are still queued", p.input, p.signal)
	}
}

func TestStepOfAProgramThatIsAheadDoesNotWaitForIt(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	p := w.host("a").proc
	attachWire(t, p) // Waiting would find that the program has ended.
	p.ahead, p.alive, p.timerDue = true, true, scenario.DefaultDate
	out := sim.NewOutbox[Message](nil)
	p.completeStep(scenario.DefaultDate, 0, out)
	want := []sim.Effect[Message]{{Kind: sim.Disarm, Timer: programTimer}}
	if p.ahead || !slices.Equal(out.Effects(), want) {
		t.Errorf("ahead: %t; effects %+v, want %+v", p.ahead, out.Effects(), want)
	}
}

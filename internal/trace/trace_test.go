package trace

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/sim"
)

type word string

func (w word) Canon(c *sim.Canon) { c.Str("", string(w)) }

type (
	input  = sim.Input[word]
	effect = sim.Effect[word]
)

type hostNames struct{}

func (hostNames) Name(_ sim.Class, id uint64) string { return []string{"nobody", "a", "bee"}[id] }

// observe passes inputs and effects of node 1, and outside events, to a tracer.
func observe(tr *Tracer[word], at sim.Time, events ...any) {
	for _, e := range events {
		switch e := e.(type) {
		case input:
			tr.Input(sim.Stamp{At: at, Node: 1}, &e)
		case effect:
			tr.Effect(sim.Stamp{At: at, Node: 1}, &e)
		case sim.Outside:
			tr.Event(at, e)
		}
	}
}

// linesOf returns the lines of the events, separated by semicolons, and the number of hidden ones.
func linesOf(o Options, words Words[word], events ...any) (string, uint64) {
	var lines []string
	o.Names = hostNames{}
	o.OnLine = func(l Line) {
		lines = append(lines, strings.TrimSpace(fmt.Sprintf("%c %s %s", l.Mark, l.Text, l.Peer)))
	}
	tr := Trace(io.Discard, o, words)
	observe(tr, 0, events...)
	return strings.Join(lines, "; "), tr.Hidden
}

func TestEachEventHasItsLine(t *testing.T) {
	fault := func(kind sim.OutsideKind, peer sim.NodeID, span sim.Duration) sim.Outside {
		return sim.Outside{Name: string(kind), Node: 1, Peer: peer, Span: span, Count: 3}
	}
	for _, c := range []struct {
		event any
		want  string
	}{
		{input{Kind: sim.Boot, Life: 12}, "< boot life 12"},
		{input{Kind: sim.Deliver, From: 2, Msg: "m"}, "< m from bee"},
		{input{Kind: sim.Command, Msg: "m"}, "! m"},
		{input{Kind: sim.Up, From: 2, Accepted: true}, "< accepted from bee"},
		{input{Kind: sim.Up, From: 2}, "< connected to bee"},
		{input{Kind: sim.Down, From: 2}, "< disconnected by bee"},
		{input{Kind: sim.DialFailed, From: 2}, "x dial failed to bee"},
		{input{Kind: sim.Overflow, Msg: "m"}, "x lane full: m"},
		{input{Kind: sim.Expire, Timer: 12}, ". timer 12"},
		{input{Kind: sim.Work, Msg: "m"}, ". done m"},
		{effect{Kind: sim.Datagram, Peer: 2, Msg: "m"}, "> m to bee"},
		{effect{Kind: sim.Dial, Peer: 2}, "> dial to bee"},
		{effect{Kind: sim.Reply, Msg: "m"}, "> m to whoever asked"},
		{effect{Kind: sim.Note, Msg: "m"}, "~ m"},
		{effect{Kind: sim.Exit, After: -1}, "! exit"},
		{effect{Kind: sim.Exit}, "! exit, back in 0s"},
		{effect{Kind: sim.Save, File: 1, Slot: 2, Msg: "m"}, "= save 1/2 m"},
		{effect{Kind: sim.Erase, File: 1, Slot: 2}, "= erase 1/2"},
		{effect{Kind: sim.Arm, Timer: 4, After: sim.Second}, ". arm 4 in 1s"},
		{effect{Kind: sim.Disarm, Timer: 4}, ". disarm 4"},
		{effect{Kind: sim.Defer, Msg: "m"}, ". do m"},
		{fault(sim.Started, 0, 0), ""},
		{fault(sim.Restarted, 0, 0), ""},
		{fault(sim.Commanded, 0, 0), ""},
		{fault(sim.Invoked, 0, 0), ""},
		{fault(sim.Crashed, 0, 0), "! crash"},
		{fault(sim.CrashArmed, 0, 0), "! crash-after effects=3"},
		{fault(sim.Overloaded, 0, 0), "! overload x=3"},
		{fault(sim.Skewed, 0, sim.Second), "! skew by=1s"},
		{fault(sim.LinkSlowed, 2, 0), "! slow off to bee"},
	} {
		if got, _ := linesOf(Options{ShowNoise: true, ShowInternal: true}, Words[word]{}, c.event); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.event, got, c.want)
		}
	}
}

func TestConnectionNamesItsPeerWhileItIsOpen(t *testing.T) {
	up, down := input{Kind: sim.Up, From: 2, Conn: 7}, input{Kind: sim.Down, From: 2, Conn: 7}
	send, hangUp := effect{Kind: sim.Send, Conn: 7, Msg: "m"}, effect{Kind: sim.Close, Conn: 7}
	for want, events := range map[string][]any{
		"> m to bee; x m to bee, queue full":           {up, send, effect{Kind: sim.Refused, Conn: 7, Msg: "m"}},
		"> hang up to bee; x m connection closed":      {up, hangUp, hangUp, send},
		"< disconnected by bee; x m connection closed": {up, down, send},
	} {
		if got, _ := linesOf(Options{}, Words[word]{}, events...); got != "< connected to bee; "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	tr := Trace(io.Discard, Options{Names: hostNames{}, From: 1}, Words[word]{})
	observe(tr, 0, up)
	if own, other := tr.Peer(1, 7), tr.Peer(2, 7); own != 2 || other != 0 {
		t.Errorf("a connection from before the window has the peers %d and %d", own, other)
	}
}

func TestNoiseIsShownOrCounted(t *testing.T) {
	timer, arm := input{Kind: sim.Expire, Timer: 1}, effect{Kind: sim.Arm, Timer: 1}
	ping, erase := effect{Kind: sim.Note, Msg: "ping"}, effect{Kind: sim.Erase}
	command, internal := input{Kind: sim.Command, Msg: "ping"}, Options{ShowInternal: true}
	for i, c := range []struct {
		options       Options
		noisyCommands bool
		events        []any
		want          string
		hidden        uint64
	}{
		{Options{}, false, []any{timer, arm, ping, erase, effect{Kind: sim.Note, Msg: "m"}}, "~ M", 4},
		{Options{ShowNoise: true}, false, []any{ping, erase}, "~ PING; = erase 0/0", 0},
		{Options{}, false, []any{command}, "! PING", 0},
		{Options{}, true, []any{command}, "", 1},
		// A timer is shown once, and only if its own step has a visible effect.
		{internal, false, []any{timer, arm, ping, erase, erase}, ". timer 1; = erase 0/0; = erase 0/0", 2},
		{internal, false, []any{timer, command}, "! PING", 0},
		{internal, false, []any{timer, sim.Outside{Name: "crash"}}, "! crash", 0},
	} {
		words := Words[word]{
			IsNoise:            func(m *word) bool { return *m == "ping" },
			Reword:             func(_ *word, text string) string { return strings.ToUpper(text) },
			CommandsMayBeNoise: c.noisyCommands,
		}
		if got, hidden := linesOf(c.options, words, c.events...); got != c.want || hidden != c.hidden {
			t.Errorf("case %d: got %q and %d hidden, want %q and %d", i, got, hidden, c.want, c.hidden)
		}
	}
}

func TestWindowIncludesBothEnds(t *testing.T) {
	var now sim.Time
	var shown, past []sim.Time
	tr := Trace(io.Discard, Options{
		Names: hostNames{}, From: 2, To: 3, Nodes: []sim.NodeID{1},
		OnLine: func(l Line) { shown = append(shown, l.At) }, OnPastEnd: func() { past = append(past, now) },
	}, Words[word]{})
	for now = 1; now <= 4; now++ {
		observe(tr, now, sim.Outside{Name: "crash", Node: 1}, sim.Outside{Name: "crash", Node: 2}, effect{Kind: sim.Arm})
	}
	if !slices.Equal(shown, []sim.Time{2, 3}) || !slices.Equal(slices.Compact(past), []sim.Time{4}) || tr.Hidden != 2 {
		t.Errorf("lines at %d, past the end at %d, %d hidden", shown, past, tr.Hidden)
	}
}

func TestLinesAreLaidOutInColumns(t *testing.T) {
	message := "    5.214s  a    < é" + strings.Repeat(" ", textWidth-1) + "  from bee\n"
	for _, c := range []struct {
		options Options
		want    string
	}{
		{Options{}, message + "    5.214s       ! heal\n"},
		{Options{Match: regexp.MustCompile("from bee")}, message},
		{Options{Match: regexp.MustCompile("heal"), Color: true}, "\x1b[2m    5.214s       \x1b[0m\x1b[1;35m! heal\x1b[0m\n"},
	} {
		var out strings.Builder
		c.options.Names, c.options.Hosts = hostNames{}, 2
		tr := Trace(&out, c.options, Words[word]{})
		observe(tr, sim.Time(5214*sim.Millisecond), input{Kind: sim.Deliver, From: 2, Msg: "é"}, sim.Outside{Name: "heal"})
		if err := tr.Flush(); err != nil || out.String() != c.want || int(tr.Shown) != strings.Count(c.want, "\n") {
			t.Errorf("%v, %d lines\n got %q\nwant %q", err, tr.Shown, out.String(), c.want)
		}
	}
}

func TestFlushReturnsTheErrorOfTheWriter(t *testing.T) {
	r, w := io.Pipe()
	r.Close()
	tr := Trace(w, Options{Names: hostNames{}}, Words[word]{})
	observe(tr, 0, input{Kind: sim.Boot})
	if err := tr.Flush(); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v", err)
	}
}

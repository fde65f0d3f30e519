package hostdebug

import (
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/delve"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

var at = programtest.TimeOf

func TestSessionSaysWhyAHostIsNotRunning(t *testing.T) {
	const prefix = "db is not running at 5s: "
	for want, c := range map[string]struct {
		halt *halt
		end  ending
	}{
		"": {&halt{Began: at("5s")}, ending{At: at("5s"), Exited: at("1s")}},
		"--at 5s is past the end of the run, at 4s": {nil, ending{At: at("4s"), Exited: -1}},
		prefix + "it does not start in this run":    {nil, ending{At: at("9s"), Exited: -1}},
		prefix + "it starts at 6s":                  {&halt{Began: at("6s")}, ending{At: at("9s"), Exited: -1}},
		prefix + "it is down from 2s to 6s":         {&halt{Began: at("6s")}, ending{At: at("9s"), Exited: at("2s")}},
		prefix + "it is down from 0s on":            {nil, ending{At: at("9s")}},
	} {
		got := ""
		if err := (&Session{Host: "db", At: at("5s")}).checkRunning(c.halt, &c.end); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSessionAnnouncesWhereTheProgramStands(t *testing.T) {
	const first = "db is stopped at 5s, and the other hosts wait for it. "
	for want, c := range map[string]struct {
		location string
		waiting  *delve.Frame
		last     bool
	}{
		"Set a breakpoint and continue: its next step is at 6s.":                  {},
		"It runs on to a.go:7.":                                                   {location: "a.go:7"},
		"It takes no more steps until it is killed at 6s, so it cannot continue.": {last: true},
		"Goroutine 9 waits in the call at a.go:7, its frame 3. The same line has 2 older goroutines.": {
			location: "a.go:7", waiting: &delve.Frame{Goroutine: 9, Depth: 3, Others: 2},
		},
	} {
		var out strings.Builder
		s := &Session{Host: "db", At: at("5s"), Break: c.location, Out: &out, waiting: c.waiting}
		s.announce(&halt{At: at("6s"), Last: c.last})
		if got := strings.Join(strings.Fields(out.String()), " "); got != first+want {
			t.Errorf("got %q, want %q", got, first+want)
		}
	}
}

func TestSessionPrintsNoControlCharacters(t *testing.T) {
	var out strings.Builder
	(&Session{Host: "db", Break: "a.go\x1b[2J", Out: &out}).announce(&halt{})
	if strings.Contains(out.String(), "\x1b") {
		t.Errorf("it prints %q", out.String())
	}
}

// newHolder returns a holder of the host db, which gets an order for each time, and a function that returns its halts.
func newHolder(until sim.Time, later ...sim.Time) (*holder, func() []halt) {
	var orders, replies strings.Builder
	for _, until := range later {
		_ = json.NewEncoder(&orders).Encode(order{Host: "db", Until: until})
	}
	h := &holder{
		order: order{Host: "db", Until: until}, cast: []string{"shop", "db"}, exited: -1,
		orders: json.NewDecoder(strings.NewReader(orders.String())), replies: json.NewEncoder(&replies),
	}
	return h, func() (halts []halt) {
		r := &run{orders: io.Discard, replies: json.NewDecoder(strings.NewReader(replies.String()))}
		for got, err := r.advance(0); err == nil; got, err = r.advance(0) {
			halts = append(halts, *got.Halt)
		}
		return halts
	}
}

func TestHolderHaltsItsHostOnceForEachOrder(t *testing.T) {
	h, halts := newHolder(20, 35)
	cmd := &exec.Cmd{Path: "/db", Process: &os.Process{Pid: 7}}
	h.BeforeStart("db", 5, cmd)
	h.BeforeStart("shop", 6, cmd)
	h.BeforeStep("db", 19, cmd)
	h.BeforeStep("shop", 20, cmd)
	h.BeforeKill("shop", 20, cmd)
	h.BeforeStep("db", 20, cmd)
	h.BeforeStep("db", 30, cmd)
	h.BeforeKill("db", 40, cmd)
	h.BeforeStep("db", 50, cmd) // There are no more orders, so the run goes on.
	want := []halt{{At: 20, Began: 5, PID: 7, Executable: "/db"}, {At: 40, Began: 5, PID: 7, Executable: "/db", Last: true}}
	if got := halts(); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestHolderSubstitutesOnlyTheProgramOfItsHost(t *testing.T) {
	h, _ := newHolder(sim.Never)
	h.Substitute = substitute{Old: "/old", New: "/new"}
	for _, c := range [][3]string{{"db", "/old", "/new"}, {"shop", "/old", "/old"}, {"db", "/upgraded", "/upgraded"}} {
		cmd := &exec.Cmd{Path: c[1]}
		if h.BeforeStart(c[0], 0, cmd); cmd.Path != c[2] {
			t.Errorf("%s runs %s for %s, want %s", c[0], cmd.Path, c[1], c[2])
		}
	}
}

func TestHolderNotesTheLastExitBeforeItsFirstHalt(t *testing.T) {
	const shop, db = 1, 2
	h, _ := newHolder(20)
	h.Event(10, sim.Outside{Name: string(sim.Crashed), Node: db})
	h.Event(11, sim.Outside{Name: string(sim.Crashed), Node: shop})
	h.Event(12, sim.Outside{Name: "pause", Node: db})
	h.hold(halt{At: 20})
	h.Event(30, sim.Outside{Name: string(sim.Crashed), Node: db})
	if h.exited != 10 {
		t.Errorf("it has exited at %d, want 10", h.exited)
	}
}

func TestAdvanceFailsWithoutAResult(t *testing.T) {
	for replies, want := range map[string]string{`{"Error":"no such file"}`: "no such file", "": "without a result"} {
		r := &run{orders: io.Discard, replies: json.NewDecoder(strings.NewReader(replies))}
		if _, err := r.advance(0); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("after %q: %v, want %q", replies, err, want)
		}
	}
}

func TestScriptIsNotBuiltAgain(t *testing.T) {
	script := filepath.Join(t.TempDir(), "script")
	if err := os.WriteFile(script, []byte("#!/bin/sh\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if built, err := buildUnoptimized(t.Context(), script); err == nil {
		t.Errorf("it is built as %q", built)
	}
	if got := sourceDir(script); got != filepath.Dir(script) {
		t.Errorf("its source is in %s", got)
	}
}

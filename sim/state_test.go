package sim

import (
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A state that left out anything that steers the future would prove loops that are none.
func TestStateTellsApartWorldsWithDifferentFutures(t *testing.T) {
	do := func(s *stage, command string) { s.Command(s.a, word(command)); s.run(0) }
	inFlight := func(s *stage, message string) { do(s, "send "+message) }
	held := func(s *stage, message string) { inFlight(s, message); s.Stall(s.a, s.b); s.run(Second) }
	exited := func(s *stage, save string) { do(s, save+";exit 0") }
	variants := map[string]func(s *stage){
		"idle":             func(*stage) {},
		"down":             func(s *stage) { s.Crash(s.a); s.run(Second) },
		"closed":           func(s *stage) { do(s, "close"); s.run(Second) },
		"half-open":        func(s *stage) { s.HalfOpen(s.a, s.b); s.run(Second) },
		"paused":           func(s *stage) { s.Pause(s.a) },
		"paused with work": func(s *stage) { s.Pause(s.a); do(s, "note x") },
		"skewed":           func(s *stage) { s.Skew(s.a, Second) },
		"overloaded":       func(s *stage) { s.Overload(s.a, 2) },
		"cut":              func(s *stage) { s.Cut(s.a, s.b) },
		"slow":             func(s *stage) { s.Slow(s.a, s.b, Second) },
		"slower":           func(s *stage) { s.Slow(s.a, s.b, Minute) },
		"stalled":          func(s *stage) { s.Stall(s.a, s.b) },
		"timer":            func(s *stage) { do(s, "arm 1 10") },
		"later timer":      func(s *stage) { do(s, "arm 1 20") },
		"other timer":      func(s *stage) { do(s, "arm 2 10") },
		"command for a":    func(s *stage) { s.Command(s.a, "x") },
		"command for b":    func(s *stage) { s.Command(s.b, "x") },
		"x in flight":      func(s *stage) { inFlight(s, "x") },
		"y in flight":      func(s *stage) { inFlight(s, "y") },
		"x almost there":   func(s *stage) { inFlight(s, "x"); s.run(Microsecond) },
		"x held":           func(s *stage) { held(s, "x") },
		"y held":           func(s *stage) { held(s, "y") },
		"x queued":         func(s *stage) { s.Stall(s.a, s.b); do(s, "send x") },
		"y queued":         func(s *stage) { s.Stall(s.a, s.b); do(s, "send y") },
		"restarts with 1":  func(s *stage) { exited(s, "save 1 0") },
		"restarts with 2":  func(s *stage) { exited(s, "save 2 0") },
	}
	seen := map[uint64]string{}
	for name, change := range variants {
		s := connected(t, Config{Link: Link{Latency: 10 * Millisecond}})
		change(s)
		if other, ok := seen[s.State()]; ok {
			t.Errorf("%q has the state of %q", name, other)
		}
		seen[s.State()] = name
	}
}

func TestStateIgnoresWhatCannotMatterAnyMore(t *testing.T) {
	restart := func(s *stage) { s.Crash(s.a); s.Start(s.a) }
	for name, pair := range map[string][2]func(s *stage){
		"the time":                 {func(*stage) {}, func(s *stage) { s.run(Hour) }},
		"a disk that is not read":  {func(*stage) {}, func(s *stage) { s.Disk(s.a).Put(1, 1, "x") }},
		"a timer that is disarmed": {func(*stage) {}, func(s *stage) { s.Command(s.a, "arm 1 9;disarm 1"); s.run(0) }},
		"input for a dead process": {func(s *stage) { s.Crash(s.a) }, func(s *stage) { s.Command(s.a, "x"); s.Crash(s.a) }},
		"input for an earlier one": {restart, func(s *stage) { s.Command(s.a, "x"); restart(s) }},
		"data on a lost connection": {
			func(s *stage) { s.Break(s.a, s.b) },
			func(s *stage) { s.Command(s.a, "send x"); s.run(0); s.Break(s.a, s.b) },
		},
	} {
		var states [2]uint64
		for i, change := range pair {
			s := connected(t, Config{Link: Link{Latency: 10 * Millisecond}})
			change(s)
			states[i] = s.State()
		}
		if states[0] != states[1] {
			t.Errorf("%s is part of the state", name)
		}
	}
}

func TestDigestCoversEachFieldOfInputsAndEffects(t *testing.T) {
	seen := map[uint64]any{}
	check := func(what any, fold func(w *World[word])) {
		w := New[word](Config{})
		fold(w)
		if other, ok := seen[w.Digest()]; ok {
			t.Errorf("%+v has the digest of %+v", what, other)
		}
		seen[w.Digest()] = what
	}
	for _, in := range []Input[word]{
		{}, {Kind: Up}, {Lane: 1}, {From: 1}, {Timer: 1}, {Conn: 1}, {Msg: "x"}, {Kind: Up, Msg: "x"},
	} {
		check(in, func(w *World[word]) { w.digestInput(&host[word]{}, &in) })
	}
	clear(seen)
	for _, e := range []Effect[word]{
		{}, {Kind: Send}, {Lane: 1}, {File: 1}, {Timer: 1}, {After: 1}, {Conn: 1}, {Peer: 1}, {Slot: 1}, {Op: 1},
		{Msg: "x"}, {Kind: Close}, {Kind: Close, Conn: 1},
	} {
		check(e, func(w *World[word]) { w.digestEffect(&e) })
	}
	clear(seen)
	for _, e := range []Outside{{}, {Name: "x"}, {Node: 1}, {Peer: 1}, {Span: 1}, {Count: 1}} {
		check(e, func(w *World[word]) { w.recordExternalEvent(e) })
	}
}

// A fault that the fingerprint omits would make two different states look like a loop.
func TestStateCoversEachFieldOfHostsAndLinks(t *testing.T) {
	source, err := os.ReadFile("state.go")
	if err != nil {
		t.Fatal(err)
	}
	_, visitHost, _ := strings.Cut(string(source), ") visitHost(")
	visitHost, _, _ = strings.Cut(visitHost, "\n}\n")
	// These never change, only count, or end in an outside event.
	omitted := []string{"l.Link", "h.id", "h.name", "h.hash", "h.boot", "h.life", "h.crashAfter"}
	for prefix, fields := range map[string]reflect.Type{
		"l.": reflect.TypeFor[linkState](), "h.": reflect.TypeFor[host[Canonical]](),
	} {
		for i := range fields.NumField() {
			name := prefix + fields.Field(i).Name
			if !slices.Contains(omitted, name) && !regexp.MustCompile(regexp.QuoteMeta(name)+`\b`).MatchString(visitHost) {
				t.Errorf("add %s to the fingerprint in visitHost, in sim/state.go, unless its value is zero", name)
			}
		}
	}
}

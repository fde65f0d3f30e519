package harness_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"gyre/internal/harness"
	"gyre/sim"
)

// hosts resolves the names of the tests: h1, h2, ..., and all for every one of them.
type hosts int

func (n hosts) Hosts(names []string) []sim.NodeID {
	var ids []sim.NodeID
	for id := 1; id <= int(n); id++ {
		if slices.Contains(names, "all") || slices.Contains(names, n.HostName(sim.NodeID(id))) {
			ids = append(ids, sim.NodeID(id))
		}
	}
	return ids
}

func (n hosts) Services(string) []uint64      { return nil }
func (n hosts) Linked(a, b sim.NodeID) bool   { return a != b }
func (n hosts) HostName(id sim.NodeID) string { return fmt.Sprint("h", id) }
func (n hosts) Several(name string) bool      { return name == "all" }
func (n hosts) Wrong(_, word string) string {
	if len(n.Hosts([]string{word})) > 0 {
		return ""
	}
	return "no host " + word
}

// world records what is done to it. Nothing happens in it by itself.
type world struct {
	harness.World // for what no test needs
	now           sim.Time
	up, paused    [9]bool
	life          [9]uint32
	log           []string
}

func (w *world) did(what string, args ...any) {
	w.log = append(w.log, strings.TrimSpace(fmt.Sprintln(append([]any{w.now, what}, args...)...)))
}

func (w *world) Step(to sim.Time) (bool, error)      { w.now = to; return false, nil }
func (w *world) Now() sim.Time                       { return w.now }
func (w *world) Up(id sim.NodeID) bool               { return w.up[id] }
func (w *world) Life(id sim.NodeID) uint32           { return w.life[id] }
func (w *world) Paused(id sim.NodeID) bool           { return w.paused[id] }
func (w *world) Crash(id sim.NodeID)                 { w.did("crash", id); w.up[id], w.paused[id] = false, false }
func (w *world) CrashAfter(id sim.NodeID, n int)     { w.did("crash-after", id, n) }
func (w *world) Pause(id sim.NodeID)                 { w.did("pause", id); w.paused[id] = true }
func (w *world) Resume(id sim.NodeID)                { w.did("resume", id); w.paused[id] = false }
func (w *world) Skew(id sim.NodeID, by sim.Duration) { w.did("skew", id, by) }
func (w *world) Cut(a, b sim.NodeID)                 { w.did("cut", a, b) }
func (w *world) Mend(a, b sim.NodeID)                { w.did("mend", a, b) }
func (w *world) Slow(a, b sim.NodeID, by sim.Duration) {
	w.did("slow", a, b, by)
}
func (w *world) Start(id sim.NodeID) {
	if !w.up[id] {
		w.did("start", id)
		w.up[id], w.life[id] = true, w.life[id]+1
	}
}

// Checks what a timeline does, and its reasons for directives that change nothing.
func TestTimelineAppliesAndEndsFaults(t *testing.T) {
	for _, c := range []struct{ name, plan, log, idle string }{
		{"a fault ends by itself", "1s cut h1->h2 for=2s", "1s cut 1 2; 3s mend 1 2", ""},
		{"it ends when the last of its kind does", "1s cut h1->h2 for=2s; 2s cut h1->h2 for=4s", "1s cut 1 2; 6s mend 1 2",
			"2s cut h1->h2 for=4s: there is nothing it would change"},
		{"the newest counts", "1s slow h1->h2 by=1s for=9s; 2s slow h1->h2 by=3s for=1s",
			"1s slow 1 2 1s; 2s slow 1 2 3s; 3s slow 1 2 1s; 10s slow 1 2 0s", ""},
		{"another directive ends it", "1s slow h1<->h2 by=1s; 2s heal h2->h1; 3s heal", "1s slow 1 2 1s; 1s slow 2 1 1s; " +
			"2s slow 2 1 0s; 3s slow 1 2 0s", ""},
		{"nothing to end", "1s heal; 2s resume h1; 3s skew h1 by=0s", "", "1s heal: there is nothing it would change; " +
			"2s resume h1: h1 has no pause to end; 3s skew h1 by=0s: h1 has no skew to end"},
		{"a process comes back", "1s crash h1 for=1s", "1s crash 1; 2s start 1", ""},
		{"though it never died", "1s crash h1 after=3 for=1s", "1s crash-after 1 3; 2s crash 1; 2s start 1", ""},
		{"a pause ends with the process", "1s pause h1 for=5s; 2s crash h1 for=1s", "1s pause 1; 2s crash 1; 3s start 1", ""},
		{"and there is none to resume", "1s pause h1; 2s crash h1 for=1s; 4s resume h1", "1s pause 1; 2s crash 1; 3s start 1",
			"4s resume h1: h1 has no pause to end"},
		{"another pause stays", "1s pause h1 for=5s; 2s crash h1 for=1s; 4s pause h1",
			"1s pause 1; 2s crash 1; 3s start 1; 4s pause 1", ""},
		{"between groups", "1s cut h1 | h1,h2 for=1s", "1s cut 1 2; 1s cut 2 1; 2s mend 1 2; 2s mend 2 1", ""},
		{"a word for several passes over the rest", "1s crash h1; 2s crash all; 3s crash all", "1s crash 1; 2s crash 2; 2s crash 3",
			"3s crash all: there is nothing it would change"},
		{"a name of its own does not", "1s crash h1; 2s crash h1,h2", "1s crash 1; 2s crash 2", "2s crash h1,h2: h1 is down"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := &world{up: [9]bool{1: true, 2: true, 3: true}}
			line := harness.New(w, harness.Faults[*world](), hosts(3))
			for _, text := range strings.Split(c.plan, "; ") {
				d := mustParseDirective(t, text)
				line.Direct(&d)
			}
			if _, err := line.Advance(sim.Time(sim.Minute), func() bool { return true }); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.log, strings.Join(w.log, "; ")); diff != "" {
				t.Error(diff)
			}
			if diff := cmp.Diff(c.idle, strings.Join(line.Idle, "; ")); diff != "" || len(line.Skipped) > 0 {
				t.Error(diff, line.Skipped)
			}
		})
	}
}

// mustParseDirective parses a timed directive for a world of three hosts, and fails the test on an error.
func mustParseDirective(t *testing.T, text string) harness.Directive {
	t.Helper()
	words := strings.Fields(text)
	at, err := sim.ParseDuration(words[0])
	d := harness.Directive{At: sim.Time(at), Verb: words[1]}
	if err == nil {
		err = usage(d.Verb).Read(&d, words[2:], hosts(3))
	}
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return d
}

func usage(verb string) harness.Usage {
	for _, row := range harness.Faults[*world]() {
		if row.Usage.Verb() == verb {
			return row.Usage
		}
	}
	return ""
}

// Every directive that is printed can be read back, for any usage.
func TestPrintedDirectivesParseBack(t *testing.T) {
	usages := []harness.Usage{"TIME scale N", "TIME move SERVICE on NODES [x=N]", "TIME turn on|off [for=SPAN]",
		"TIME join NODE [quietly]", "TIME poll SERVICE every=SPAN until=TIME"}
	for _, row := range harness.Faults[*world]() {
		usages = append(usages, row.Usage)
	}
	rapid.Check(t, func(t *rapid.T) {
		u := rapid.SampledFrom(usages).Draw(t, "usage")
		n := func(what string) int { return rapid.IntRange(1, 99).Draw(t, what) }
		span := func(what string) sim.Duration { return sim.Duration(n(what)) * sim.Second }
		d := harness.Directive{Verb: u.Verb()}
		some := rapid.SampledFrom([][]string{{"h1"}, {"h2", "h7"}, {"h1", "h2", "h3", "h4", "h6"}}).Draw(t, "names")
		switch {
		case u.Links() && u.Has("A,B") && n("groups") > 50:
			d.Groups = [][]string{{"h8"}, some}
		case u.Links():
			d.Pairs = []harness.Pair{{From: "h1", To: "h2", Both: n("both") > 50}, {From: "all", To: "h3"}}
		case u.Has("NODES"):
			d.Nodes = some
		case u.Has("NODE"):
			d.Nodes = some[:1]
		}
		if u.Has("SERVICE") {
			d.Service = "web"
		}
		if u.Has("on|off") {
			d.Word = "off"
		}
		if u.Has("quietly") && n("quietly") > 50 {
			d.Word = "quietly"
		}
		if u.Has("N") && !u.Links() && !u.Has("NODE") || u.Has("x=") || u.Has("after=") {
			d.Count = n("count")
		}
		if u.Has("by=") || u.Has("every=") {
			d.Span = span("span")
		}
		if u.Has("until=") {
			d.Until = sim.Time(span("until"))
		}
		if u.Has("for=") {
			d.For = span("for")
		}
		text, again := u.Print(&d), harness.Directive{Verb: d.Verb}
		if err := u.Read(&again, strings.Fields(text)[1:], hosts(9)); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if diff := cmp.Diff(d, again); diff != "" {
			t.Fatalf("%s\n%s", text, diff)
		}
	})
}

// A state that comes back twice is a loop, unless something was drawn in between.
func TestLoopNeedsRecurrenceWithoutDraws(t *testing.T) {
	for _, c := range []struct {
		name   string
		draws  uint64 // for each event
		states []uint64
		closed int // index of the event that proves it; -1 is none
	}{
		{"twice round", 0, []uint64{9, 1, 2, 1, 2, 1}, 5},
		{"once is not enough", 0, []uint64{9, 1, 2, 1, 2, 3}, -1},
		{"by chance", 1, []uint64{1, 2, 1, 2, 1, 2, 1}, -1},
	} {
		loop, closed := harness.Loop{}, -1
		for i, state := range c.states {
			here := harness.Mark{At: sim.Time(i), Events: uint64(i), Draws: uint64(i) * c.draws}
			if loop.Closed(state, here) && closed < 0 {
				closed = i
			}
		}
		if closed != c.closed || closed > 0 && loop.Period != 2 {
			t.Errorf("%s: closed by event %d, period %d; want %d", c.name, closed, loop.Period, c.closed)
		}
	}
}

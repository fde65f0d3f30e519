package simtest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"gyre/internal/harness"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// recorder is a testing.TB that records messages.
type recorder struct {
	testing.TB
	text string
}

func (r *recorder) Name() string      { return "TestX/with space" }
func (r *recorder) Log(args ...any)   { r.text += fmt.Sprintln(args...) }
func (r *recorder) Error(args ...any) { r.text += fmt.Sprintln(args...) }

// word is a message of one word.
type word string

func (w word) Canon(c *sim.Canon) { c.Str("", string(w)) }

// node is a node whose step is a function. state is its canonical state.
type node struct {
	step  func(now sim.Time, in *sim.Input[word], out *sim.Outbox[word])
	state func(c *sim.Canon)
}

func (n node) Step(now sim.Time, in *sim.Input[word], out *sim.Outbox[word]) { n.step(now, in, out) }
func (n node) Canon(c *sim.Canon) {
	if n.state != nil {
		n.state(c)
	}
}

func host(b *simtest.Bed[word], name string, n node) sim.NodeID {
	return b.AddHost(name, nil, func(uint32) sim.Node[word] { return n })
}

// every returns a node that calls do when it starts, and then periodically.
func every(d sim.Duration, do func(now sim.Time, out *sim.Outbox[word])) node {
	return node{step: func(now sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
		if in.Kind == sim.Boot || in.Kind == sim.Expire {
			do(now, out)
			out.Arm(1, d)
		}
	}}
}

var errWrong = errors.New("wrong")

func when(wrong *bool) func() error {
	return func() error {
		if *wrong {
			return errWrong
		}
		return nil
	}
}

// TestEachKindOfViolationIsReported checks each verdict, with its rung and text, on a small world.
func TestEachKindOfViolationIsReported(t *testing.T) {
	for _, c := range []struct {
		name, property, rung, text string
		build                      func(b *simtest.Bed[word], wrong *bool)
	}{
		{"all is well", "", "", "", func(b *simtest.Bed[word], _ *bool) {
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
		}},
		{"wrong at once", "always", "witness", "wrong", func(b *simtest.Bed[word], wrong *bool) {
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) { *wrong = true }))
			b.Always("always", when(wrong))
		}},
		{"to and fro", "settled", "lasso", "wrong, repeatedly: livelock: from 1s on the same state recurs every 2s (2 events), with no " +
			"randomness or external input", func(b *simtest.Bed[word], wrong *bool) {
			n := every(sim.Second, func(sim.Time, *sim.Outbox[word]) { *wrong = !*wrong })
			n.state = func(c *sim.Canon) { c.Flag("wrong", *wrong) }
			host(b, "a", n)
		}},
		{"wrong for ever", "settled", "lasso", "wrong, forever: livelock: from 1s on the same state recurs every 1s (1 event), with no " +
			"randomness or external input", func(b *simtest.Bed[word], wrong *bool) {
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
			*wrong = true
		}},
		{"to and fro by chance", "settled", "deadline", "wrong, 2m after the last fault had ended",
			func(b *simtest.Bed[word], wrong *bool) {
				peer := host(b, "peer", every(sim.Hour, func(sim.Time, *sim.Outbox[word]) {}))
				n := every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) {
					*wrong = !*wrong
					out.Datagram(peer, "it takes a while, who knows how long")
				})
				n.state = func(c *sim.Canon) { c.Flag("wrong", *wrong) }
				b.SetLink(host(b, "a", n), peer, sim.Link{Latency: sim.Millisecond, Jitter: sim.Millisecond})
			}},
		{"too late", "settled", "deadline", "wrong, 2m after the last fault had ended", func(b *simtest.Bed[word], wrong *bool) {
			host(b, "a", every(3*sim.Minute, func(now sim.Time, _ *sim.Outbox[word]) { *wrong = now == 0 }))
		}},
		{"not for good", "settled", "closure", "wrong: the check had passed, then failed again without a fault",
			func(b *simtest.Bed[word], wrong *bool) {
				host(b, "a", every(3*sim.Minute, func(now sim.Time, _ *sim.Outbox[word]) { *wrong = now > 0 }))
			}},
		{"well after thirty restarts", "", "", "", func(b *simtest.Bed[word], wrong *bool) {
			*wrong = true
			host(b, "a", restarts(30, wrong))
		}},
		{"no end", simtest.Limit, "", "more than 10000 events", func(b *simtest.Bed[word], _ *bool) {
			host(b, "a", every(0, func(sim.Time, *sim.Outbox[word]) {}))
		}},
		{"no such peer", simtest.Panic, "", "no host 7", func(b *simtest.Bed[word], _ *bool) {
			host(b, "a", every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) { out.Datagram(7, "x") }))
		}},
		{"twice there", simtest.Panic, "", "host a already exists", func(b *simtest.Bed[word], _ *bool) {
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := simtest.Run(simtest.Config{Seeds: 1, Faults: []string{}, Events: 10_000}, func(b *simtest.Bed[word]) {
				wrong := false
				c.build(b, &wrong)
				if c.property == "" || c.property == "settled" {
					b.Eventually("settled", when(&wrong))
				}
			})
			f := r.Finding
			switch {
			case c.property == "" && (f != nil || r.Resting != 1):
				t.Errorf("want rest, have %v\n%s", f, r)
			case c.property == "":
			case f == nil || f.Property != c.property || f.Rung != c.rung || !strings.Contains(f.Text, c.text):
				t.Errorf("want %s (%s): %s\nhave %v", c.property, c.rung, c.text, f)
			}
		})
	}
}

// restarts returns a node that saves a record and exits, as often as told. Then all is well.
func restarts(times int, wrong *bool) node {
	return node{step: func(_ sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
		switch {
		case in.Kind == sim.Expire:
			out.Exit(sim.Second)
		case in.Disk.Len(1) < times:
			out.Save(1, uint64(in.Disk.Len(1)), "done")
			out.Arm(1, sim.Second)
		default:
			*wrong = false
		}
	}}
}

// TestNondeterminismIsAFinding: if two runs of a plan differ, that is a finding, which shows the first difference.
func TestNondeterminismIsAFinding(t *testing.T) {
	runs := 0
	r := simtest.Run(simtest.Config{Seeds: 1}, func(b *simtest.Bed[word]) {
		runs++
		mine := fmt.Sprint("run-", runs)
		peer := host(b, "peer", every(sim.Hour, func(sim.Time, *sim.Outbox[word]) {}))
		host(b, "a", every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) { out.Datagram(peer, word(mine)) }))
		b.Eventually("quiet", func() error { return nil })
	})
	f := r.Finding
	if f == nil || f.Property != simtest.Determinism || !strings.Contains(f.Text, "diverge at line") ||
		strings.Count(f.Text, "> run-") != 2 || len(f.Plan.Steps) != 0 {
		t.Errorf("%v", f)
	}
}

// TestImmuneHostsGetNoFaults: a host that is immune has no faults, and the others have some.
func TestImmuneHostsGetNoFaults(t *testing.T) {
	fell := map[string]bool{}
	r := simtest.Run(simtest.Config{Seeds: 30, Faults: []string{"crash"}, Immune: []string{"a"}}, func(b *simtest.Bed[word]) {
		ids := map[string]sim.NodeID{}
		for _, name := range []string{"a", "b", "c"} {
			ids[name] = host(b, name, every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
		}
		b.Always("everybody is watched", func() error {
			for _, name := range []string{"a", "b", "c"} {
				fell[name] = fell[name] || !b.Up(ids[name])
			}
			return nil
		})
	})
	if r.Finding != nil || fell["a"] || !fell["b"] || !fell["c"] {
		t.Errorf("%v: %v", fell, r.Finding)
	}
}

// TestShrinkingKeepsTheViolatedProperty: a plan is shrunk for the property that it violates. With one poke less it
// would violate another.
func TestShrinkingKeepsTheViolatedProperty(t *testing.T) {
	for first := range sim.Seed(20) {
		r := simtest.Run(simtest.Config{First: first + 1, Seeds: 1, Faults: []string{}}, func(b *simtest.Bed[word]) {
			pokes := 0
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
			b.Op("poke", 1, func(int) { pokes++ })
			b.Always("two at most", func() error {
				if pokes > 2 {
					return errors.New("too many")
				}
				return nil
			})
			b.Eventually("none", func() error {
				if pokes > 0 {
					return errors.New("some")
				}
				return nil
			})
		})
		if f := r.Finding; f != nil && f.From > 3 {
			if f.Property != "two at most" || len(f.Plan.Steps) != 3 {
				t.Errorf("%v", f)
			}
			return
		}
	}
	t.Error("no plan has so many pokes")
}

// TestNondeterministicStateIsDetected: a draw that only the state of a node shows makes two runs differ, too.
func TestNondeterministicStateIsDetected(t *testing.T) {
	runs := 0
	r := simtest.Run(simtest.Config{Seeds: 1}, func(b *simtest.Bed[word]) {
		runs++
		drawn := runs
		n := every(sim.Hour, func(sim.Time, *sim.Outbox[word]) {})
		n.state = func(c *sim.Canon) { c.Int("drawn", int64(drawn)) }
		host(b, "a", n)
		b.Eventually("quiet", func() error { return nil })
	})
	if f := r.Finding; f == nil || f.Property != simtest.Determinism || !strings.Contains(f.Text, "the state of some node differs") {
		t.Errorf("%v", f)
	}
}

// TestCompleteCanonIsNotReported: Canon is complete although two hosts without a state do different things, and
// although a node does something else when the network takes no more. With seed 73 it does not.
func TestCompleteCanonIsNotReported(t *testing.T) {
	longtest.BeforeMerge(t, "it runs nine long seeds")
	c := simtest.Config{First: 73, Seeds: 9, Faults: []string{"cut"}, Link: sim.Link{Queue: 2}}
	r := simtest.Run(c, func(b *simtest.Bed[word]) {
		host(b, "idle", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
		host(b, "slow", every(2*sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
		peer := host(b, "peer", node{step: func(sim.Time, *sim.Input[word], *sim.Outbox[word]) {}})
		conn := sim.ConnID(0)
		host(b, "busy", node{
			step: func(_ sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
				switch in.Kind {
				case sim.Up:
					conn = in.Conn
				case sim.Down, sim.DialFailed, sim.Boot:
					conn = 0
					out.Dial(peer, "")
				}
				if conn != 0 && !out.Send(conn, "x") {
					out.Close(conn)
					out.Dial(peer, "")
				}
				out.Arm(1, 100*sim.Millisecond)
			},
			state: func(c *sim.Canon) { c.Flag("connected", conn != 0) },
		})
		b.Eventually("quiet", func() error { return nil })
	})
	if r.Finding != nil || r.Resting == 0 || r.Twice != 2 {
		t.Errorf("%s\n%v", r, r.Finding)
	}
}

// TestUnknownNamesInConfigAreRejected: a fault or a host that does not exist is refused.
func TestUnknownNamesInConfigAreRejected(t *testing.T) {
	for want, c := range map[string]simtest.Config{
		`Config.Faults: there is no "crsh" (there are crash`: {Faults: []string{"crsh"}},
		`Config.Immune: there is no "z" (there are a)`:       {Immune: []string{"z"}},
	} {
		r := simtest.Run(c, func(b *simtest.Bed[word]) { host(b, "a", node{}) })
		if f := r.Finding; f == nil || f.Property != simtest.Panic || !strings.Contains(f.Text, want) {
			t.Errorf("want %s, have %v", want, f)
		}
	}
}

// TestNodesGetTheSeedOfTheRun: a node may draw from the seed of its run, and different seeds give different numbers.
func TestNodesGetTheSeedOfTheRun(t *testing.T) {
	drawn := map[uint64]bool{}
	r := simtest.Run(simtest.Config{Seeds: 16}, func(b *simtest.Bed[word]) {
		s := b.Seed.Stream("a")
		host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) { drawn[s.Next()] = true }))
		b.Eventually("quiet", func() error { return nil })
	})
	if r.Finding != nil || r.Twice != 2 || len(drawn) < 16 {
		t.Errorf("%d draws, %s, %v", len(drawn), r, r.Finding)
	}
}

// ring builds a world of three hosts that ping each other every second. Its liveness check holds if the latest
// pings were answered without extra delay and no clock is skewed.
func ring(b *simtest.Bed[word]) {
	const n = 3
	var at [n + 1]sim.Time    // of the latest ping, by the world's clock
	var bad [n + 1]int        // missing answers to the latest pings
	var clock [n + 1]sim.Time // of each host
	names := [...]string{"", "a", "b", "c"}
	for self := sim.NodeID(1); self <= n; self++ {
		host(b, names[self], node{step: func(now sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
			clock[self] = now
			switch {
			case in.Kind == sim.Boot || in.Kind == sim.Expire:
				at[self], bad[self] = b.Now(), n-1
				for peer := sim.NodeID(1); peer <= n; peer++ {
					if peer != self {
						out.Datagram(peer, "ping")
					}
				}
				out.Arm(1, sim.Second)
			case in.Kind == sim.Deliver && in.Msg == "ping":
				out.Datagram(in.From, "pong")
			case in.Kind == sim.Deliver && b.Now().Sub(at[self]) <= 50*sim.Millisecond:
				bad[self]--
			}
		}})
	}
	b.Op("poke", 2, func(int) {})
	b.Eventually("well", func() error {
		for self := 1; self <= n; self++ {
			late := b.Now().Sub(at[self])
			if bad[self] > 0 && late > 50*sim.Millisecond || late > sim.Second {
				return fmt.Errorf("%s lacks %d answers after %s", names[self], bad[self], late)
			}
			if clock[self] > b.Now() || b.Now().Sub(clock[self]) > sim.Second {
				return fmt.Errorf("%s: its clock says %s", names[self], clock[self])
			}
		}
		return nil
	})
}

// TestEverythingHeals: whatever faults overlap, everything works in the end. No cut, delay, pause or skew remains.
func TestEverythingHeals(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		p := drawPlan(rt)
		f, err := simtest.Replay(simtest.Config{Settle: 10 * sim.Second}, p.String(), ring)
		if err != nil {
			rt.Fatal(err)
		}
		if f != nil {
			rt.Fatal(f)
		}
	})
}

// drawPlan draws a random plan for a ring.
func drawPlan(t *rapid.T) *simtest.Plan {
	n := func(low, high int, what string) int { return rapid.IntRange(low, high).Draw(t, what) }
	p := &simtest.Plan{Seed: sim.Seed(n(0, 1<<30, "seed")), Shuffle: n(0, 1, "shuffle") == 1,
		Jitter: sim.Duration(n(0, 10_000, "jitter"))}
	at := sim.Time(0)
	for range n(0, 8, "steps") {
		at += sim.Time(n(0, int(3*sim.Second), "gap"))
		hosts := rapid.Permutation([]string{"a", "b", "c"}).Draw(t, "hosts")
		d := drawFault(t, harness.Directive{At: at}, hosts)
		p.Steps = append(p.Steps, d)
	}
	return p
}

// drawFault draws a random fault of the first host, or of its link to the second.
func drawFault(t *rapid.T, d harness.Directive, hosts []string) harness.Directive {
	n := func(low, high int, what string) int { return rapid.IntRange(low, high).Draw(t, what) }
	span := func(what string) sim.Duration { return sim.Duration(n(1, int(10*sim.Second), what)) }
	d.Verb, _, _ = strings.Cut(rapid.SampledFrom(simtest.Faults()).Draw(t, "fault"), ":")
	switch d.Verb {
	case "cut", "slow", "stall", "break", "half-open", "lose":
		both := d.Verb != "half-open" && n(0, 1, "both") == 1
		d.Pairs = []harness.Pair{{From: hosts[0], To: hosts[1], Both: both}}
	default:
		d.Nodes = hosts[:1]
	}
	switch d.Verb {
	case "crash", "lose":
		d.Count = n(0, 3, "after")
	case "overload":
		d.Count = n(2, 9, "x")
	case "slow":
		d.Span = span("by")
	case "skew":
		d.Span = span("by") * sim.Duration(1-2*n(0, 1, "behind"))
	}
	if d.Verb != "break" && d.Verb != "half-open" && n(0, 3, "until the end") > 0 {
		d.For = span("for")
	}
	return d
}

// TestPlanErrors: each plan has one mistake, and the error describes it.
func TestPlanErrors(t *testing.T) {
	for text, want := range map[string]string{
		"seed x":                       `plan:1: bad seed "x"`,
		"seed 1\nonce crash a":         `plan:2: "once" is neither seed, jitter, shuffle nor a time`,
		"1s":                           "plan:1: a directive is missing after 1s",
		"1s crash":                     "plan:1: crash: write TIME crash NODES [before-save|after-send] [after=N] [for=SPAN]",
		"1s crash a for=1":             `plan:1: crash: for: bad duration "1"`,
		"1s crash a by=1s":             `plan:1: crash: unknown option "by" (have after, for)`,
		"1s crash a after=0":           `plan:1: crash: after: bad count "0"`,
		"1s cut a for=1s":              "plan:1: cut: \"a\" is no link (write a->b or a<->b, and several as a->b,a->c)",
		"1s cut a->z for=1s":           `plan:1: cut: there is no host "z" (have a, b, c)`,
		"1s cut a->a for=1s":           "plan:1: cut: a is linked to itself",
		"1s explode 3":                 "plan:1: explode: unknown directive (have crash, pause, ",
		"1s poke now":                  `plan:1: poke: "now" is no number (write TIME poke N)`,
		"1s poke 2":                    "plan:1: poke: 2 is too large (it takes numbers below 2)",
		"1s slow a->b by=-1s for=1s":   `plan:1: slow: by: bad duration "-1s"`,
		"# a remark\n\n1s wipe a for=": "plan:3: wipe: for= has no value",
	} {
		if _, err := simtest.Replay(simtest.Config{}, text, ring); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q:\nhave %v\nwant %s", text, err, want)
		}
	}
}

// TestEndlessStepIsAFinding: a step that never ends is a finding. It has the seed, the plan, the command that repeats
// it, and the stack. The step blocks in a bubble, so that the patience ends only once the run has reached it.
func TestEndlessStepIsAFinding(t *testing.T) {
	failing := &recorder{TB: t}
	c := simtest.Config{Dir: t.TempDir(), Patience: 100 * time.Millisecond}
	synctest.Test(t, func(*testing.T) {
		free := make(chan struct{})
		defer close(free)
		simtest.Test(failing, c, func(b *simtest.Bed[word]) {
			host(b, "a", every(sim.Second, func(now sim.Time, _ *sim.Outbox[word]) {
				if now >= sim.Time(5*sim.Second) {
					<-free
				}
			}))
		})
	})
	for _, part := range []string{
		"seed 1, stuck: a step, or a check after it, did not return within 100ms\n\n    seed 1\n", "TestEndlessStepIsAFinding.func",
		"-gyre.seed 1",
	} {
		if !strings.Contains(failing.text, part) {
			t.Errorf("the message lacks %q:\n%s", part, failing.text)
		}
	}
}

// TestFailureMessageShowsHowToReproduce: the message of a failed test has everything needed to repeat the run.
func TestFailureMessageShowsHowToReproduce(t *testing.T) {
	failing := &recorder{TB: t}
	simtest.Test(failing, simtest.Config{Dir: t.TempDir(), Faults: []string{"slow"}, Seeds: 6, Tail: 3}, shop(false))
	for _, part := range []string{
		"6 seeds, ", "injected: pay ", "slow ", "seed 6, nobody pays twice (single event): paid 2 times, asked for 1", "shrunk to 2",
		"    seed 6\n    0s       slow bank<->till by=500ms for=1s\n    0s       pay 0\n", "bank  < payment=1",
		"reproduce: go test ./simtest -run '^TestX$/^with space$' -gyre.seed 6",
	} {
		if !strings.Contains(failing.text, part) {
			t.Errorf("the message lacks %q:\n%s", part, failing.text)
		}
	}
}

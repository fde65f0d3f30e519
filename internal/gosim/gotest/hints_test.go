package gotest

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

// anchorAt returns the anchor of the nth time that TestA of fakeSource does an operation in a line.
func anchorAt(operation string, line, n int) anchor {
	return anchor{site{operation, "m.TestA", shownAt(line).Code}, n}
}

func TestInterruptionsInTheModuleBecomeHints(t *testing.T) {
	const head = emptySchedule + "goroutine A at main[1]\n"
	const at = ` at send[1] in m.TestA "second()"` + "\n"
	const preempt, delay = "preempt A for A" + at, "delay A for 1s" + at
	place := anchorAt("send", 5, 1)
	for steps, want := range map[string][]hint{
		preempt + delay + "delay A for 2s" + at:             {{place, 0}, {place, time.Second}},
		preempt + strings.Replace(preempt, "[1]", "[2]", 1): {{place, 0}, {anchorAt("send", 5, 2), 0}},
		strings.Repeat(preempt, 4):                          {{place, 0}},
		strings.Repeat(preempt, 5):                          nil,
		"reorder A for A" + at:                              nil,
		"preempt A for A at send[1] in io.Copy\n":           nil,
		preempt + "nonsense":                                nil,
	} {
		p := &Package{}
		new(search).addHintsOf(&Failure{Test: Test{Package: p}, scheduleText: head + steps})
		expect(t, steps, p.hints, want)
	}
}

func TestKnownScheduleGivesHintsToItsOwnPackage(t *testing.T) {
	f := newFake(t, racing(atSend))
	saveSchedule(t, "TestA", accepting(checkAt(4), "later", "TestA"), racingSchedule)
	s, _ := f.search(Config{}, "TestA")
	s.replayOnly(t)
	expect(t, "hints", f.test.Package.hints, []hint{{anchorAt("send", 5, 1), 0}})
	expect(t, "hints for another package", s.untriedHints(readyTests(Config{}, 1).tests[0]), nil)
}

func TestOnlyQuickSimulatedTestsTryHints(t *testing.T) {
	for name, change := range map[string]func(*search, *testState){
		"tries":       func(*search, *testState) {},
		"closed":      func(_ *search, t *testState) { t.closed.Store(true) },
		"not ready":   func(_ *search, t *testState) { t.ready = false },
		"slow":        func(_ *search, t *testState) { t.quick = false },
		"group":       func(_ *search, t *testState) { t.Together = []string{"TestA"} },
		"real time":   func(_ *search, t *testState) { t.RealTime = true },
		"has tried":   func(_ *search, t *testState) { t.hintsTried = 1 },
		"out of time": func(s *search, _ *testState) { s.For = 1; s.startClock() },
		"out of CPU":  func(s *search, t *testState) { s.Budget = 1; t.Package.cpu.Store(2) },
	} {
		s, test := oneTest(Config{}, timeShare{})
		test.Package.hints = []hint{{}}
		change(s, test)
		expect(t, name, len(s.untriedHints(test)) == 1, name == "tries")
	}
}

func TestHintIsTriedAtTheNearestVisitsToItsLine(t *testing.T) {
	log := []string{logStart(2), logCall(1, 0, "chansend", 5), logCall(1, 1, "chansend", 4)}
	log = append(log, logPoint(overlay.PointChoice, 1, 99, 1<<2, "runtime.chansend@runtime/a.go:1 m.TestA@"+lineAt(5)))
	for visit := range uint32(7) { // the second to the eighth, at operations with the same numbers
		log = append(log, logCall(1, 2+visit, "chansend", 5))
	}
	f := newFake(t, logging(log...))
	run := f.runAnchored(f.test, Schedule{}, overlay.LogSyncPoints)
	var preemptions, both, delays switches
	for _, operation := range []uint32{3, 2, 4, 5, 6, 7} {
		preemptions = append(preemptions, switchAt(1, operation, 2))
		both = append(both, switchAt(1, operation, 2), delayAt(operation, time.Millisecond))
		delays = append(delays, delayAt(operation, time.Second))
	}
	third := anchorAt("send", 5, 3)
	expect(t, "in a bubble", hint{third, 0}.switchesIn(run, false), preemptions)
	expect(t, "without a bubble", hint{third, 0}.switchesIn(run, true), both)
	expect(t, "after a delay", hint{third, time.Second}.switchesIn(run, true), delays)
}

func TestHintIsDoneOnceTheTestFails(t *testing.T) {
	f := newFake(t, passes)
	for name, operation := range map[string]uint32{"send": atSend, "write": atPlain} {
		f.set(racing(operation))
		hints := []hint{{anchor: anchorAt("send", 4, 1)}, {anchor: anchorAt(name, 5, 1)}}
		r := f.runJob(t.Context(), seedJob{test: &testState{Test: f.test}, kind: applyHints, hints: hints})
		expect(t, name+": the runs for the log, for two tries and for one", len(f.asked()), 4)
		if len(r.seedFailures) != 1 || !r.seedFailures[0].hinted || r.kind != applyHints {
			t.Fatalf("%s: got %+v", name, r)
		}
		schedule := r.seedFailures[0].schedule
		expect(t, name, schedule.Switches, switches{switchAt(1, operation, 2)})
		expect(t, name+": preempts plain accesses", schedule.Modes&overlay.PreemptMemory != 0, operation == atPlain)
	}
	f.set(racing(atSend))
	f.overBudget = func(time.Duration) bool { return true }
	f.tryHints(&testState{Test: f.test}, []hint{{anchor: anchorAt("send", 5, 1)}})
	expect(t, "it is tried without time", len(f.asked()) > 1, false)
}

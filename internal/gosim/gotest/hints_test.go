package gotest

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestInterruptionsInTheModuleBecomeHints(t *testing.T) {
	const head = fakebin.EmptySchedule + "goroutine A at main[1]\n"
	const at = ` at send[1] in m.TestA "second()"` + "\n"
	const preempt, delay = "preempt A for A" + at, "delay A for 1s" + at
	place := anchorAt("send", 5, 1)
	for steps, want := range map[string][]schedule.Hint{
		preempt + delay + "delay A for 2s" + at:             {{Anchor: place, Delay: 0}, {Anchor: place, Delay: time.Second}},
		preempt + strings.Replace(preempt, "[1]", "[2]", 1): {{Anchor: place, Delay: 0}, {Anchor: anchorAt("send", 5, 2), Delay: 0}},
		strings.Repeat(preempt, 4):                          {{Anchor: place, Delay: 0}},
		strings.Repeat(preempt, 5):                          nil,
		"reorder A for A" + at:                              nil,
		"preempt A for A at send[1] in io.Copy\n":           nil,
		preempt + "nonsense":                                nil,
	} {
		s, p := new(search), &build.Package{}
		s.addHintsOf(&investigate.Failure{Test: runner.Test{Package: p}, ScheduleText: head + steps})
		check.Equal(t, steps, s.of(p).hints, want)
	}
}

func TestKnownScheduleGivesHintsToItsOwnPackage(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	saveSchedule(t, "TestA", accepting(fakerun.CheckAt(4), "later", "TestA"), fakebin.RacingSchedule)
	s, _ := searchOn(f, Config{}, "TestA")
	replayOnly(s, t)
	check.Equal(t, "hints", s.of(f.Test.Package).hints, []schedule.Hint{{Anchor: anchorAt("send", 5, 1), Delay: 0}})
	check.Equal(t, "hints for another package", s.untriedHints(readyTests(Config{}, 1).tests[0]), nil)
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
		"out of time": func(s *search, _ *testState) { s.For = 1; startClock(s) },
		"out of CPU":  func(s *search, t *testState) { s.Budget = 1; s.pool.CPU(t.Package).Store(2) },
	} {
		s, test := oneTest(Config{}, timeShare{})
		s.of(test.Package).hints = []schedule.Hint{{}}
		change(s, test)
		check.Equal(t, name, len(s.untriedHints(test)) == 1, name == "tries")
	}
}

func TestHintIsDoneOnceTheTestFails(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for name, operation := range map[string]uint32{"send": fakebin.AtSend, "write": fakebin.AtPlain} {
		f.Set(fakebin.Racing(operation))
		hints := []schedule.Hint{{Anchor: anchorAt("send", 4, 1)}, {Anchor: anchorAt(name, 5, 1)}}
		r := runJob(f.Worker, t.Context(), seedJob{test: &testState{Test: f.Test}, kind: applyHints, hints: hints})
		check.Equal(t, name+": the runs for the log, for two tries and for one", len(f.Asked()), 4)
		if len(r.seedFailures) != 1 || !r.seedFailures[0].Hinted || r.kind != applyHints {
			t.Fatalf("%s: got %+v", name, r)
		}
		schedule := r.seedFailures[0].Schedule
		check.Equal(t, name, schedule.Switches, fakebin.Switches{fakebin.SwitchAt(1, operation, 2)})
		check.Equal(t, name+": preempts plain accesses", schedule.Modes&overlay.PreemptMemory != 0, operation == fakebin.AtPlain)
	}
	f.Set(fakebin.Racing(fakebin.AtSend))
	f.OverBudget = func(time.Duration) bool { return true }
	tryHints(f.Worker, &testState{Test: f.Test}, []schedule.Hint{{Anchor: anchorAt("send", 5, 1)}})
	check.Equal(t, "it is tried without time", len(f.Asked()) > 1, false)
}

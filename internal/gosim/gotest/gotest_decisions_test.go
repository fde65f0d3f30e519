package gotest

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
)

func TestSearchRunsDefaultSchedulesThenTheGroupThenSeedsThenInRealTime(t *testing.T) {
	f := newFake(t, passes)
	for _, keepLogs := range []bool{false, true} {
		var started []string
		c := Config{First: 1, Count: 1, Repeat: 2, KeepLogs: keepLogs}
		c.Started = func(t Test) { started = append(started, t.Name) }
		s, _ := f.search(c, "TestA", "TestB")
		f.set(always(fakeResult{output: "hello\n"}))
		s.drive(t, s.runStages)
		expect(t, "processes", f.history(), "replay replay replay 1 1 1 real")
		expect(t, "started", started, []string{"TestA", "TestB"})
		expect(t, "passed, seeds", []uint64{uint64(len(s.Passed)), s.Seeds}, []uint64{2, 1})
		expect(t, "the log is kept", s.Passed[0].log != "", keepLogs)
		expect(t, "the first run is timed", s.tests[0].took > s.tests[0].seedTime && s.tests[0].seedTime > 0, true)
	}
}

func TestLogIsKeptIfItSaysThatNoSubtestMatched(t *testing.T) {
	f := newFake(t, always(fakeResult{output: "testing: warning: no tests to run\n"}))
	s, _ := f.search(Config{}, "TestA", "TestB")
	s.tests[0].Sub = "x"
	s.runRound(t, s.firstRuns())
	expect(t, "processes", f.history(), "replay replay")
	expect(t, "matched nothing", []bool{s.tests[0].MatchedNothing(), s.tests[1].log != ""}, []bool{true, false})
	s.tests[0].closed.Store(true)
	expect(t, "first runs if one test is closed", s.firstRuns().Count, 1)
}

func TestOnlyWhatIsOwedIsRunAfterTheTimeLimit(t *testing.T) {
	f := newFake(t, racing(atSend))
	saveSchedule(t, "TestA", accepting(checkAt(4), "later", "TestA"), racingSchedule)
	s, _ := f.search(Config{For: 1, First: 1}, "TestA")
	s.drive(t, s.runStages)
	expect(t, "findings", listFindings(s), []string{"known: " + firstCause + ", TestA"})
	expect(t, "processes", regexp.MustCompile(`^replay real( replay)+$`).MatchString(f.history()), true)
	expect(t, "outcome", s.Outcome(), cli.Holds)
}

func TestFailFastEndsTheSearchAtAFinding(t *testing.T) {
	f := newFake(t, passes)
	for _, failFast := range []bool{false, true} {
		forgetSchedules(t)
		f.set(failsIf(func(r fakeRun) bool { return r.Replay && strings.Contains(r.args, "TestA") }))
		s, _ := f.search(Config{First: 1, Count: 1, Repeat: 2, FailFast: failFast}, "TestA", "TestB")
		s.drive(t, s.runStages)
		expect(t, "outcome", s.Outcome(), cli.Violated)
		expect(t, "no seed was run", s.tests[1].completed == 0, failFast)
	}
}

func TestTestIsSkippedOnceWhateverElseItsJobsFind(t *testing.T) {
	s, test := oneTest(Config{}, timeShare{})
	r := &jobResult{skipped: &SkippedTest{Detail: "why"}, failure: &failedRun{}, nondeterministic: true}
	s.divertFailure = func(*Outcome) { t.Error("a failure was recorded") }
	for range 2 {
		expect(t, "failures", s.collect(test, r), nil)
	}
	expect(t, "skipped", s.Skipped, []SkippedTest{*r.skipped})
	expect(t, "closed, nondeterministic", []bool{test.closed.Load(), test.nondeterministic.Load()}, []bool{true, true})
}

func TestArtifactMovesATestToRealTimeOrSkipsIt(t *testing.T) {
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		result                 fakeResult
		offline                bool
		kept, moved, isSkipped bool
	}{
		"a failure":            {failsAt(4), false, true, false, false},
		"an artifact":          {refusedSocket, false, false, true, false},
		"an artifact, offline": {refusedSocket, true, false, false, true},
	} {
		setOffline(t, c.offline)
		s, _ := newSearch(Config{}, f.test.Package, "TestA")
		r := &jobResult{test: f.test, seedFailures: []*failedRun{{outcome: c.result.outcomeOf(f.test)}}}
		s.vetFailures(f.worker, s.tests[0], r)
		got := []bool{len(r.seedFailures) > 0, s.tests[0].moved.Load() != nil, r.skipped != nil}
		expect(t, name, got, []bool{c.kept, c.moved, c.isSkipped})
	}
}

func TestSeedSelectsAStrategy(t *testing.T) {
	const sync, leaks = overlay.PreemptAllSync, overlay.CheckLeaks
	for _, c := range []struct {
		seed          uint64
		bubble, whole overlay.Modes
	}{
		{1, 0, 0},
		{3, overlay.PreemptMemory | sync, overlay.PreemptMemory | overlay.DelayGoroutines},
		{4, overlay.PoolsDrop | sync, overlay.PoolsDrop | overlay.DelayGoroutines},
		{9, sync, overlay.PauseProcess},
		{12, 0, delayModes},
	} {
		common := overlay.AllPoints.WithDay(today())
		expect(t, "in a bubble", Test{}.seededSchedule(c.seed).Modes, common|c.bubble)
		expect(t, "without", Test{WholeProcess: true}.seededSchedule(c.seed).Modes, common|sync|leaks|c.whole)
	}
}

func TestLeakCheckIsAsStrictAsTheTestAllows(t *testing.T) {
	for want, test := range map[overlay.Modes]Test{
		0: {Together: []string{"TestA", "TestB"}},
		overlay.CheckLeaks | overlay.LockLeaksOnly: {AlwaysLeaks: true, Leaked: []Leak{{reason: waitSend}}},
		overlay.CheckLeaks | overlay.ActiveLeaks:   {failOnLeak: true},
	} {
		test.WholeProcess = true
		expect(t, "modes", test.leakModes(), want)
	}
}

func TestProcessStartsOnTheNextDayOrAtTheEndOfTheMonth(t *testing.T) {
	day, monthEnd := time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC), time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC)
	atMonthEnd := 0
	for seed := range uint64(3200) {
		start := startTime(overlay.RunConfig{Seed: seed, Modes: overlay.Modes(0).WithDay(day)})
		if left := monthEnd.Sub(start); left >= 0 && left < 5*time.Second {
			atMonthEnd++
		} else if start.Month() != 3 || start.Day() != 11 || start.Hour() < 1 || start.Hour() > 22 {
			t.Fatalf("seed %d starts at %v", seed, start)
		}
		if legacy := startTime(overlay.RunConfig{Seed: seed}); legacy.Year() != 2026 {
			t.Fatalf("seed %d of an earlier release starts at %v", seed, legacy)
		}
	}
	if atMonthEnd < 60 || atMonthEnd > 140 {
		t.Errorf("%d seeds start at the end of the month, want about 100", atMonthEnd)
	}
	expect(t, "a saved start", startTime(overlay.RunConfig{StandaloneStart: day}), day)
}

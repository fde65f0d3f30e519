package gotest

import (
	"regexp"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestSearchRunsDefaultSchedulesThenTheGroupThenSeedsThenInRealTime(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for _, keepLogs := range []bool{false, true} {
		var started []string
		c := Config{First: 1, Count: 1, Repeat: 2, KeepLogs: keepLogs}
		c.Started = func(t runner.Test) { started = append(started, t.Name) }
		s, _ := searchOn(f, c, "TestA", "TestB")
		f.Set(fakebin.Always(fakebin.Result{Output: "hello\n"}))
		drive(s, t, s.runStages)
		check.Equal(t, "processes", f.History(), "replay replay replay 1 1 1 real")
		check.Equal(t, "started", started, []string{"TestA", "TestB"})
		check.Equal(t, "passed, seeds", []uint64{uint64(len(s.Passed)), s.Seeds}, []uint64{2, 1})
		check.Equal(t, "the log is kept", s.Passed[0].RawLog != "", keepLogs)
		check.Equal(t, "the first run is timed", s.tests[0].took > s.tests[0].seedTime && s.tests[0].seedTime > 0, true)
	}
}

func TestLogIsKeptIfItSaysThatNoSubtestMatched(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.Result{Output: "testing: warning: no tests to run\n"}))
	s, _ := searchOn(f, Config{}, "TestA", "TestB")
	s.tests[0].Sub = "x"
	runRound(s, t, s.firstRuns())
	check.Equal(t, "processes", f.History(), "replay replay")
	check.Equal(t, "matched nothing", []bool{s.tests[0].MatchedNothing(), s.tests[1].RawLog != ""}, []bool{true, false})
	s.tests[0].closed.Store(true)
	check.Equal(t, "first runs if one test is closed", s.firstRuns().Count, 1)
}

func TestOnlyWhatIsOwedIsRunAfterTheTimeLimit(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	saveSchedule(t, "TestA", accepting(fakerun.CheckAt(4), "later", "TestA"), fakebin.RacingSchedule)
	s, _ := searchOn(f, Config{For: 1, First: 1}, "TestA")
	drive(s, t, s.runStages)
	check.Equal(t, "findings", listFindings(s), []string{"known: " + fakebin.FirstCause + ", TestA"})
	check.Equal(t, "processes", regexp.MustCompile(`^replay real( replay)+$`).MatchString(f.History()), true)
	check.Equal(t, "outcome", s.Outcome(), cli.Holds)
}

func TestFailFastEndsTheSearchAtAFinding(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for _, failFast := range []bool{false, true} {
		forgetSchedules(t)
		f.Set(fakebin.FailsIf(func(r fakebin.Run) bool { return r.Replay && strings.Contains(r.Args, "TestA") }))
		s, _ := searchOn(f, Config{First: 1, Count: 1, Repeat: 2, FailFast: failFast}, "TestA", "TestB")
		drive(s, t, s.runStages)
		check.Equal(t, "outcome", s.Outcome(), cli.Violated)
		check.Equal(t, "no seed was run", s.tests[1].completed == 0, failFast)
	}
}

func TestTestIsSkippedOnceWhateverElseItsJobsFind(t *testing.T) {
	s, test := oneTest(Config{}, timeShare{})
	r := &jobResult{skipped: &triage.SkippedTest{Detail: "why"}, failure: &runner.FailedRun{}, nondeterministic: true}
	s.divertFailure = func(*diagnose.Outcome) { t.Error("a failure was recorded") }
	for range 2 {
		check.Equal(t, "failures", s.collect(test, r), nil)
	}
	check.Equal(t, "skipped", s.Skipped, []triage.SkippedTest{*r.skipped})
	check.Equal(t, "closed, nondeterministic", []bool{test.closed.Load(), test.nondeterministic.Load()}, []bool{true, true})
}

func TestArtifactMovesATestToRealTimeOrSkipsIt(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for name, c := range map[string]struct {
		result                 fakebin.Result
		offline                bool
		kept, moved, isSkipped bool
	}{
		"a failure":            {fakebin.FailsAt(4), false, true, false, false},
		"an artifact":          {fakebin.RefusedSocket, false, false, true, false},
		"an artifact, offline": {fakebin.RefusedSocket, true, false, false, true},
	} {
		fakebin.SetOffline(t, c.offline)
		s, _ := newSearch(Config{}, f.Test.Package, "TestA")
		r := &jobResult{test: f.Test, seedFailures: []*runner.FailedRun{{Outcome: fakerun.OutcomeFor(c.result, f.Test)}}}
		s.vetFailures(f.Worker, s.tests[0], r)
		got := []bool{len(r.seedFailures) > 0, s.tests[0].moved.Load() != nil, r.skipped != nil}
		check.Equal(t, name, got, []bool{c.kept, c.moved, c.isSkipped})
	}
}

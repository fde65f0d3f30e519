package search

import (
	"testing"
	"time"

	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestLogIsKeptIfItSaysThatNoSubtestMatched(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.Result{Output: "testing: warning: no tests to run\n"}))
	s := searchOn(f, Config{}, "TestA", "TestB")
	s.tests[0].Sub = "x"
	runRound(s.firstRuns())
	check.Equal(t, "processes", f.History(), "replay replay")
	check.Equal(t, "matched nothing", []bool{s.tests[0].MatchedNothing(), s.tests[1].RawLog != ""}, []bool{true, false})
	s.tests[0].closed.Store(true)
	check.Equal(t, "first runs if one test is closed", s.firstRuns().Count, 1)
}

func TestTestIsSkippedOnceWhateverElseItsJobsFind(t *testing.T) {
	s, test := oneTest(Config{}, usage{})
	r := &jobResult{skipped: &triage.SkippedTest{Detail: "why"}, failure: &runner.FailedRun{}, nondeterministic: true}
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
		s := searchOn(f, Config{}, "TestA")
		r := &jobResult{test: f.Test, seedFailures: []*runner.FailedRun{{Outcome: fakerun.OutcomeFor(c.result, f.Test)}}}
		s.vetFailures(f.Worker, s.tests[0], r)
		got := []bool{len(r.seedFailures) > 0, s.tests[0].moved.Load() != nil, r.skipped != nil}
		check.Equal(t, name, got, []bool{c.kept, c.moved, c.isSkipped})
	}
}

func TestProgressNamesTheTestsThatHaveAWorker(t *testing.T) {
	s := readyTests(Config{Count: 1, Workers: 2}, 2)
	s.groups = []*State{{Test: runner.Test{Together: []string{"Test0", "TestY"}}}}
	s.idle <- &runner.Worker{OverBudget: func(time.Duration) bool { return true }}
	s.idle <- &runner.Worker{}
	s.pool.Runs.Store(7)
	s.tests[0].assigned = 1

	deadline := time.Now().Add(time.Hour)
	w, release := s.Acquire(s.tests[0], deadline)
	check.Equal(t, "the worker has only the new limit", w, &runner.Worker{Deadline: deadline})
	_, releaseGroup := s.Acquire(s.groups[0], deadline)
	check.Equal(t, "busy", s.Status(), progress.Status{Tests: 2, Running: []string{"Test0", "2 tests together"}, Runs: 7})
	release()
	releaseGroup()
	check.Equal(t, "idle", s.Status(), progress.Status{Tests: 2, Finished: 1, Runs: 7})
	check.Equal(t, "idle workers", len(s.idle), 2)
}

func TestTestThatAwaitsItsTurnHasNotFinished(t *testing.T) {
	budget := Config{Budget: time.Second, Count: 9}
	for name, c := range map[string]struct {
		config Config
		share  usage
		want   bool
	}{
		"no share yet":       {budget, usage{}, false},
		"share is left":      {budget, usage{assigned: 1}, false},
		"share is used":      {budget, usage{assigned: 1, completed: ampleSeeds, sharedSteps: ampleSteps}, true},
		"seeds of the cache": {budget, usage{assigned: 9}, true},
		"past the deadline":  {Config{For: 1}, usage{}, true},
	} {
		s, test := oneTest(c.config, c.share)
		check.Equal(t, name, s.needsNoMoreRuns(test), c.want)
		test.ready = false
		check.Equal(t, name+", before its first run", s.needsNoMoreRuns(test), false)
		test.closed.Store(true)
		check.Equal(t, name+", skipped", s.needsNoMoreRuns(test), true)
	}
}

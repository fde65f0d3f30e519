package gotest

import (
	"testing"
	"time"

	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/check"
)

func TestProgressNamesTheTestsThatHaveAWorker(t *testing.T) {
	var shown progress.Status
	s := readyTests(Config{Count: 1, Show: func(p progress.Status) { shown = p }}, 2)
	s.reporter.Show, s.idle = s.Show, make(chan *runner.Worker, 2)
	s.groups = []*testState{{Test: runner.Test{Together: []string{"Test0", "TestY"}}}}
	s.idle <- &runner.Worker{OverBudget: func(time.Duration) bool { return true }}
	s.idle <- &runner.Worker{}
	s.pool.Runs.Store(7)
	s.published.Store(3)
	s.tests[0].assigned = 1

	deadline := time.Now().Add(time.Hour)
	w, release := s.acquireWorker(s.tests[0], deadline)
	check.Equal(t, "the worker has only the new limit", w, &runner.Worker{Deadline: deadline})
	_, releaseGroup := s.acquireWorker(s.groups[0], deadline)
	s.reportProgress()
	check.Equal(t, "busy", shown, progress.Status{Tests: 2, Running: []string{"Test0", "2 tests together"}, Runs: 7, Findings: 3})
	release()
	releaseGroup()
	s.reportProgress()
	check.Equal(t, "idle", shown, progress.Status{Tests: 2, Finished: 1, Runs: 7, Findings: 3})
	check.Equal(t, "idle workers", len(s.idle), 2)
}

func TestTestThatAwaitsItsTurnHasNotFinished(t *testing.T) {
	budget := Config{Budget: time.Second, Count: 9}
	for name, c := range map[string]struct {
		config Config
		share  timeShare
		want   bool
	}{
		"no share yet":       {budget, timeShare{}, false},
		"share is left":      {budget, timeShare{allowance: 2, steps: 1}, false},
		"share is used":      {budget, timeShare{allowance: 1, steps: 1}, true},
		"seeds of the cache": {budget, timeShare{assigned: 9}, true},
		"past the deadline":  {Config{For: 1}, timeShare{}, true},
	} {
		s, test := oneTest(c.config, c.share)
		check.Equal(t, name, s.needsNoMoreRuns(test), c.want)
		test.ready = false
		check.Equal(t, name+", before its first run", s.needsNoMoreRuns(test), false)
		test.closed.Store(true)
		check.Equal(t, name+", skipped", s.needsNoMoreRuns(test), true)
	}
}

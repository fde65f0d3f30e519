package gotest

import (
	"testing"
	"time"
)

func TestProgressNamesTheTestsThatHaveAWorker(t *testing.T) {
	var shown Progress
	s := readyTests(Config{Count: 1, Show: func(p Progress) { shown = p }}, 2)
	s.reporter.show, s.idle = s.Show, make(chan *worker, 2)
	s.groups = []*testState{{Test: Test{Together: []string{"Test0", "TestY"}}}}
	s.idle <- &worker{overBudget: func(time.Duration) bool { return true }}
	s.idle <- &worker{}
	s.runs.Store(7)
	s.published.Store(3)
	s.tests[0].assigned = 1

	deadline := time.Now().Add(time.Hour)
	w, release := s.acquireWorker(s.tests[0], deadline)
	expect(t, "the worker has only the new limit", w, &worker{deadline: deadline})
	_, releaseGroup := s.acquireWorker(s.groups[0], deadline)
	s.reportProgress()
	expect(t, "busy", shown, Progress{Tests: 2, Running: []string{"Test0", "2 tests together"}, Runs: 7, Findings: 3})
	release()
	releaseGroup()
	s.reportProgress()
	expect(t, "idle", shown, Progress{Tests: 2, Finished: 1, Runs: 7, Findings: 3})
	expect(t, "idle workers", len(s.idle), 2)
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
		expect(t, name, s.needsNoMoreRuns(test), c.want)
		test.ready = false
		expect(t, name+", before its first run", s.needsNoMoreRuns(test), false)
		test.closed.Store(true)
		expect(t, name+", skipped", s.needsNoMoreRuns(test), true)
	}
}

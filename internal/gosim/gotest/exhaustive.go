package gotest

import (
	"context"
	"errors"
	"time"

	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/triage"
)

// exhaustiveRuns returns the round that searches the interleavings of each test. A test gets ten seconds or, if the
// search has a time limit, an equal share of half of that. The other half is left to seeds.
func (s *search) exhaustiveRuns(ctx context.Context) round {
	perTest := 10 * time.Second
	if s.For > 0 && len(s.tests) > 0 {
		// Several tests are searched at once, one on each worker.
		perTest = s.For / 2 * time.Duration(min(s.Workers, len(s.tests))) / time.Duration(len(s.tests))
	}
	explore := func(t *testState) *jobResult {
		r := &jobResult{test: t.Test}
		// A closed test has been skipped.
		if t.closed.Load() || !t.IsRepeatable() {
			r.test.Exhaustive = &exhaustive.Result{Obstacle: errSeedsOnly}
			return r
		}
		if t.RealTime {
			r.test.Exhaustive = &exhaustive.Result{Obstacle: errRealTime}
			return r
		}
		w, release := s.acquireWorker(t, s.deadline())
		defer release()
		end := time.Now().Add(perTest)
		outOfTime := func() bool { return time.Now().After(end) || w.OutOfTime() || ctx.Err() != nil }
		r.test.Exhaustive, r.failure = exhaustive.Search(w, t.Test, outOfTime)
		// Do not report a failure that the simulation itself may have caused. The search with seeds looks into that.
		if r.failure != nil && triage.MayBeArtifact(w, r.test, r.failure) {
			r.test.Exhaustive, r.failure = &exhaustive.Result{Obstacle: errMaybeArtifact}, nil
		}
		return r
	}
	return round{Count: uint64(len(s.tests)), Run: func(n uint64) runResult {
		t := s.tests[n]
		r := explore(t)
		return s.resultOf(t, r, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			t.Test = r.test
		})
	}}
}

// Obstacles that the search finds before or after exploring a test.
var (
	errSeedsOnly     = errors.New("examples, fuzz tests and Ginkgo suites run with seeds only")
	errRealTime      = errors.New("it runs in real time")
	errMaybeArtifact = errors.New("a schedule fails, but the simulation may be the cause")
)

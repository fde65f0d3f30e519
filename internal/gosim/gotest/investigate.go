package gotest

import (
	"context"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/schedule"
)

// shrinkCase shrinks the schedule of a failed run, and formats the result for saving. It sets c.failure.
func (s *search) shrinkCase(ctx context.Context, c *testCase) {
	w, release := s.acquireWorker(c.state, time.Time{})
	defer release()
	c.shrinkEnd = s.shrinkDeadline()
	t, r, outOfTime := c.test, c.run, s.investigationEnds(ctx, c.test.Package, c.shrinkEnd)
	// If several tests ran together, first drop those that the failure does not need.
	if t.IsGroup() && !r.Saved {
		t, r = investigate.ShrinkGroup(w, t, r, outOfTime)
		t = s.asMember(t)
	}
	c.failure = investigate.Shrink(w, t, r, outOfTime)
	c.failure.RecordOrigin(c.run)
	c.failure.ScheduleText = schedule.Format(w, investigate.WithMargin(w, t, c.failure).Reproducer())
}

// explainCase records traces of a failure that has been shrunk, and measures how many seeds show it.
func (s *search) explainCase(ctx context.Context, c *testCase) {
	const minSampleTime = 2 * time.Second
	f := c.failure
	if c.run.UnderGoTest && (c.run.Constant || f.RealTime) && f.Crash != diagnose.CrashHang { // no schedule is to blame
		return
	}
	w, release := s.acquireWorker(c.state, time.Time{})
	defer release()
	investigate.RecordTraces(w, f.Test, f)
	// A hinted failure was found by preempting or delaying the test where another one fails. One such place can break
	// dozens of tests, whose rates would cost more than the search.
	if !f.Hinted {
		sampleEnd := time.Now().Add(max(time.Until(c.shrinkEnd), minSampleTime))
		f.Sampled, f.Failing = investigate.FailureRate(w, f.Test, s.investigationEnds(ctx, f.Package, sampleEnd))
	}
}

// investigationEnds returns a function that reports whether the investigation of a failure in p must end.
func (s *search) investigationEnds(ctx context.Context, p *build.Package, end time.Time) func() bool {
	return func() bool { return time.Now().After(end) || ctx.Err() != nil || s.exceedsShrinkBudget(p) }
}

// shrinkDeadline returns the time at which an investigation that begins now must end. If the search has a time limit,
// it gets only one test's share of that.
func (s *search) shrinkDeadline() time.Time {
	const minTime = 3 * time.Second // even if the search is nearly out of time
	limit := s.Config.Shrink
	if !s.deadline().IsZero() {
		limit = min(limit, max(time.Until(s.shareDeadline(len(s.tests))), minTime))
	}
	return time.Now().Add(limit)
}

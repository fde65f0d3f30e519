package search

import (
	"time"

	"gyre/internal/gosim/gotest/runner"
)

// Config.For bounds the whole search. But seeds go on until the deadline, and the failures that they find last must
// still be confirmed, shrunk, saved and explained. That may take these percentages of Config.For after the deadline.
const (
	confirmOvertime     = 3
	investigateOvertime = 16
)

// overtime returns the time that is so many percent of the time limit after the deadline, or zero if there is none.
func (s *Search) overtime(percent time.Duration) time.Time {
	if s.Deadline().IsZero() {
		return time.Time{}
	}
	return s.Deadline().Add(s.For * percent / 100)
}

// An Investigation is the time that one failure may take.
type Investigation struct {
	ShrinkEnd time.Time // when to stop looking for a simpler schedule
	// These are the values of runner.Worker.Cutoff while the failure is shrunk and saved, and while it is explained. They
	// are zero without Config.For.
	SaveCutoff, ExplainCutoff time.Time
}

// PlanInvestigation returns the time for a failure whose investigation begins now. Shrinking takes at most limit, and
// with a time limit only one test's share of that.
func (s *Search) PlanInvestigation(limit time.Duration) Investigation {
	const minTime = 3 * time.Second // however many tests share the time
	now := time.Now()
	if s.For == 0 {
		return Investigation{ShrinkEnd: now.Add(limit)}
	}
	left, share := time.Until(s.overtime(investigateOvertime)), time.Until(s.ShareDeadline(len(s.tests)))
	if s.Deadline().IsZero() { // It is the failure of a first run. Those may take half of the time.
		left, share = s.For/2-time.Duration(s.spentEarly.Load()), s.For/4
	}
	return Investigation{now.Add(min(limit, max(share, minTime), left/2)), now.Add(left * 4 / 5), now.Add(left)}
}

// A Phase is a part of the investigation of a failure.
type Phase int

// The phases.
const (
	Shrinking Phase = iota
	Explaining
	numPhases
)

// AcquireToInvestigate is like Acquire, for runs that shrink or explain a failure of t in the package of test. If they
// are bounded by cutoff and the clock of the search does not run yet, their time is deducted from it.
func (s *Search) AcquireToInvestigate(
	t *State, test runner.Test, phase Phase, cutoff time.Time,
) (*runner.Worker, func()) {
	w, release := s.Acquire(t, time.Time{})
	w.Cutoff, w.Account = cutoff, &s.of(test.Package).investigatedCPU[phase]
	if time.Now().Before(cutoff) {
		s.sharedTime.Store(true)
	}
	start := time.Now()
	return w, func() {
		if !cutoff.IsZero() && s.Deadline().IsZero() {
			s.spentEarly.Add(int64(time.Since(start)) / int64(s.Workers))
		}
		release()
	}
}

// ShareDeadline returns the time until which one test may occupy a worker, if that many tests still need one. It
// returns the zero time if the search has no time limit.
func (s *Search) ShareDeadline(tests int) time.Time {
	const part = 4 // most tests need far less than an equal share, so one may have a quarter
	if s.Deadline().IsZero() {
		return time.Time{}
	}
	left := time.Until(s.Deadline())
	return time.Now().Add(min(left, max(s.For/part, left/time.Duration(tests)*time.Duration(s.Workers))))
}

// WasCrowdedOut reports whether the time limit has passed before t had a seed that it needs, and the investigation of
// some failure has had a part of that time.
func (s *Search) WasCrowdedOut(t *State) bool {
	isProven := t.Exhaustive != nil && t.Exhaustive.Proven()
	needsSeeds := t.ready && !t.IsStopped() && !isProven && (t.assigned > 0 || s.hasMoreSeeds(t))
	return s.sharedTime.Load() && s.isPastDeadline() && needsSeeds && t.seedTime == 0 && t.completed == 0
}

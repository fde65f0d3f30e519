package search

import (
	"time"

	"gyre/internal/gosim/gotest/build"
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

// graceBegins returns the time from which the overtime of investigations is counted. It lies before the deadline if the
// search has been given a part of that overtime.
func (s *Search) graceBegins() time.Time {
	if s.Deadline().IsZero() || s.Extension == nil {
		return s.Deadline()
	}
	return s.Deadline().Add(-s.Extension())
}

// An Investigation is the time that one failure may take.
type Investigation struct {
	ShrinkEnd time.Time // when to stop looking for a simpler schedule
	// These are the values of runner.Worker.Cutoff while the failure is shrunk and saved, and while it is explained. They
	// are zero without Config.For.
	SaveCutoff, ExplainCutoff time.Time

	deadline time.Time // the result of graceBegins when these were set
}

// Postpone moves the times of an investigation by as much as the deadline of the search has moved since.
func (s *Search) Postpone(i *Investigation) {
	if i.deadline.IsZero() {
		return
	}
	d := s.graceBegins().Sub(i.deadline)
	*i = Investigation{i.ShrinkEnd.Add(d), i.SaveCutoff.Add(d), i.ExplainCutoff.Add(d), i.deadline.Add(d)}
}

// PlanInvestigation returns the time for a failure whose investigation begins now. Shrinking takes at most limit, and
// with a time limit only one test's share of that.
func (s *Search) PlanInvestigation(limit time.Duration) Investigation {
	const minTime = 3 * time.Second // however many tests share the time
	now := time.Now()
	if s.For == 0 {
		return Investigation{ShrinkEnd: now.Add(limit)}
	}
	left := time.Until(s.graceBegins().Add(s.For * investigateOvertime / 100))
	share := time.Until(s.ShareDeadline(len(s.tests)))
	if s.Deadline().IsZero() { // It is the failure of a first run. Those may take half of the time.
		left, share = s.For/2-time.Duration(s.spentEarly.Load()), s.For/4
	}
	shrinkTime := min(limit, max(share, minTime), left/2)
	return Investigation{now.Add(shrinkTime), now.Add(left * 4 / 5), now.Add(left), s.graceBegins()}
}

// A Phase is a part of the investigation of a failure.
type Phase int

// The phases.
const (
	Shrinking Phase = iota
	Explaining
	numPhases
)

// InvestigationWork returns how much work a phase of investigating the failures of a package has taken, together with
// the phases before it. The unit is the CPU time that so many steps usually take, so that a busy machine gets as far
// as an idle one. CPU time counts only where it exceeds the headroom, as in code that computes much between two steps.
func (s *Search) InvestigationWork(p *build.Package, phase Phase) time.Duration {
	steps, cpu := s.of(p).investigatedUpTo(phase)
	usual := WorkOf(steps)
	return max(usual, time.Duration(cpu)-usual)
}

// WorkOf returns the CPU time that so many steps of an investigation usually take.
func WorkOf(steps uint64) time.Duration { return time.Duration(steps) * runner.StepTime * headroom / 2 }

// ExceedsInvestigationBudget reports whether a phase of the investigation of failures in a package must end. That has a
// limit of its own, so that failures do not change the search of the other tests. Explanations do not count against
// shrinking, because only a shrunk schedule gives hints, which find further failures.
func (s *Search) ExceedsInvestigationBudget(p *build.Package, phase Phase) bool {
	return s.Budget > 0 && s.InvestigationWork(p, phase) > s.cpuLimit(p)*2/3
}

// investigatedUpTo returns the steps and the CPU time, in nanoseconds, of a phase and of those before it.
func (p *packageState) investigatedUpTo(last Phase) (steps uint64, cpu int64) {
	for phase := range last + 1 {
		steps, cpu = steps+p.investigated[phase].Steps.Load(), cpu+p.investigated[phase].CPU.Load()
	}
	return steps, cpu
}

// AcquireToInvestigate is like Acquire, for runs that shrink or explain a failure of t in the package of test. If they
// are bounded by cutoff and the clock of the search does not run yet, their time is deducted from it.
func (s *Search) AcquireToInvestigate(
	t *State, test runner.Test, phase Phase, cutoff time.Time,
) (*runner.Worker, func()) {
	w, release := s.Acquire(t, time.Time{})
	w.Cutoff, w.Account = cutoff, &s.of(test.Package).investigated[phase]
	if time.Now().Before(cutoff) && !s.isPastDeadline() {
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
// returns the zero time if the search has no time limit. There may be no tests, as when a package panics in init.
func (s *Search) ShareDeadline(tests int) time.Time {
	const part = 4 // most tests need far less than an equal share, so one may have a quarter
	if s.Deadline().IsZero() {
		return time.Time{}
	}
	left := time.Until(s.Deadline())
	return time.Now().Add(min(left, max(s.For/part, left/time.Duration(max(tests, 1))*time.Duration(s.Workers))))
}

// Groups returns the groups of tests that run together.
func (s *Search) Groups() []*State { return s.groups }

// WasCrowdedOut reports whether the time limit has passed before t had a seed that it needs, and the investigation of
// some failure has had a part of that time.
func (s *Search) WasCrowdedOut(t *State) bool {
	isProven := t.Exhaustive != nil && t.Exhaustive.Proven()
	needsSeeds := t.ready && !t.IsStopped() && !isProven && (t.assigned > 0 || s.hasMoreSeeds(t))
	return s.sharedTime.Load() && s.isPastDeadline() && needsSeeds && t.seedTime == 0 && t.completed == 0
}

package search

import (
	"time"

	"gyre/internal/gosim/gotest/runner"
)

// This file has the conditions under which an entry of the queue gets no more jobs: its seeds, the deadline, and the
// default budget. That is counted in steps, so a test gets the same seeds on a fast and on a slow machine.

// The Config.Count and Config.Budget of a search for which the user has named neither seeds nor a duration.
const (
	DefaultSeeds  = 2000
	DefaultBudget = 30 * time.Second
)

// A test has too few seeds to mean much with fewer than MinSeeds, or if another has had over MaxSeedRatio times as
// many.
const (
	MinSeeds     = 10
	MaxSeedRatio = 10
)

const (
	// A test stops at ampleSteps once it has had ampleSeeds, so that a package with few tests does not spend its whole
	// budget on them.
	ampleSeeds = 100
	ampleSteps = 20_000_000

	// One part in smallShare of the budget is for the tests with one goroutine. The opening may use as much.
	smallShare = 8

	// A test that runs in real time gets at most this many seeds and this much time. It has no steps.
	realTimeSeeds = 100
	realTimeLimit = 10 * time.Second
)

// A stage says which jobs the queue hands out.
type stage int

const (
	openingStage stage = iota - 1 // the first seeds of each test, which find most bugs
	seedStage
	hintStage   // see untriedHints
	acceptStage // see effort
)

// acceptFactor is how much further a search goes if it accepts its findings.
const acceptFactor = 4

// effort returns the factor for the default limits on the seeds and steps of t. A test that fails in one way often has
// rarer failures too. If those are not accepted with the first, later searches with other seeds report them one by one.
// The further seeds come last, so that they take none from the tests that pass.
func (s *Search) effort(t *State) uint64 {
	if s.stage == acceptStage && t.owner().hasFailed.Load() && !t.IsGenerated() && !t.Unaffected {
		return acceptFactor
	}
	return 1
}

// packageSteps returns the budget of a package in steps, or 0 if there is none.
func (s *Search) packageSteps() uint64 { return uint64(s.Budget / headroom / runner.StepTime) }

// divideBudget sets the equalShare of each package, once the first runs have shown which tests are concurrent.
func (s *Search) divideBudget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.listed {
		sharers := uint64(0)
		for _, t := range s.of(p).states {
			if !t.sequential {
				sharers++
			}
		}
		s.of(p).equalShare = s.packageSteps() / max(sharers, 1)
	}
}

// hasWork reports whether an entry can get another job. The caller holds s.mu.
func (s *Search) hasWork(t *State) bool {
	if s.stage == openingStage && s.hasHadOpening(t) {
		return false
	}
	return s.wantsSeeds(t) || len(s.untriedHints(t)) > 0
}

func (s *Search) hasHadOpening(t *State) bool {
	seeds := t.assigned + t.previewed + t.forgone
	isSpent := s.Budget > 0 && seeds > 0 && s.of(t.Package).steps >= int64(s.packageSteps()/smallShare)
	// Groups wait for the end of the opening, so it may take only half of a time limit.
	isLate := s.For > 0 && seeds > 0 && !s.Deadline().IsZero() && time.Until(s.Deadline()) < s.For/2
	// A group would find the bugs of its members too, and shrinking them there costs far more.
	return t.IsGroup() || seeds >= ampleSeeds || t.steps() >= maxJobSteps || isSpent || isLate
}

// wantsSeeds reports whether an entry has finished its first run, and has seeds and time left. The caller holds s.mu.
func (s *Search) wantsSeeds(t *State) bool {
	if t.IsStopped() || t.owner().IsStopped() || !t.ready || s.isPastDeadline() || s.exceedsBudget(t, 0) {
		return false
	}
	return len(t.resumable) > 0 || (s.hasMoreSeeds(t) || s.wouldHaveMoreSeeds(t)) && s.isAffordable(t)
}

// isAffordable reports whether the budget, if there is one, allows an entry another job.
func (s *Search) isAffordable(t *State) bool {
	effort := s.effort(t)
	steps := effort * s.packageSteps()
	switch p := s.of(t.Package); {
	case s.Budget == 0, t.isOwedSeeds():
		return true
	case t.Current().RealTime:
		return t.assigned < realTimeSeeds && t.seedTime < realTimeLimit
	// Each seed of a generated test has new calls, so it never has had enough.
	case max(t.completed, t.forgone) >= effort*ampleSeeds && t.steps() >= effort*ampleSteps && !t.IsGenerated():
		return false
	case t.sequential && p.sequentialSteps >= int64(steps/smallShare):
		return false
	default:
		return p.steps < int64(steps-steps/smallShare)
	}
}

// isOwedSeeds reports whether t lacks seeds that it gets whatever they cost. A test gets one. One seed of a group
// reaches all its members, so a group goes on to the third, which is the first that injects delays; see
// runner.Test.SeededSchedule.
func (t *State) isOwedSeeds() bool {
	return t.assigned+t.forgone == 0 || t.IsGroup() && t.assigned < 3
}

// hasMoreSeeds reports whether further seeds are named for a test, or could show something new.
func (s *Search) hasMoreSeeds(t *State) bool {
	switch {
	case t.Unaffected, s.Count > 0 && t.assigned >= s.seedLimit(t), t.Obstructed && t.assigned >= obstructedSeeds:
		return false
	case s.namesSeeds(), t.Current().RealTime:
		return true
	case t.Deterministic: // One seed is enough to repeat the test as often as the user has asked.
		return s.Repeat > 1 && t.assigned == 0
	}
	return s.Budget == 0 || !t.isExplored(s.effort(t))
}

func (s *Search) isPastDeadline() bool {
	return !s.Deadline().IsZero() && time.Now().After(s.Deadline())
}

// obstructedSeeds is the most seeds that a test gets if it cannot run to its end. Each needs a process.
const obstructedSeeds = 100

// seedsOf returns the seeds that a test or a group may get. If it gets only the first seeds of a range, then those are
// divided among the shards too. count means nothing unless s.Count is set.
func (s *Search) seedsOf(t *State) (first, count uint64) {
	whole := s.Undivided()
	if whole.Count == 0 {
		whole = Whole{First: s.First, Count: s.Count}
	}
	switch {
	case t.IsGroup():
		whole.Count = max(min(whole.Count, ampleSeeds), whole.Count/groupShare)
	case t.Obstructed:
		whole.Count = min(whole.Count, obstructedSeeds)
	}
	first, count = whole.Shard.Range(whole.First, whole.Count)
	return first, count * s.effort(t)
}

// seedLimit returns the count of seedsOf.
func (s *Search) seedLimit(t *State) uint64 {
	_, count := s.seedsOf(t)
	return count
}

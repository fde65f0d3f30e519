package search

import (
	"math"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// Starting a process costs as much as a hundred runs of a small test, so seeds share processes. But what one run leaves
// in a global variable can hide a bug from all later ones, without changing their interleavings. The functions below
// decide which seeds get a process of their own.
//
// Before seeds that have shared a process count, the test is probed for such state. If it may have some, a seed counts
// only once it has had its own process. The probe sees only a few schedules, so the other tests get some fresh
// processes too.

// A leftoverVerdict says whether the runs of a test leave state behind that could hide a bug.
type leftoverVerdict int

const (
	leftoverUnknown leftoverVerdict = iota
	leftoverProbing                 // a job is finding out
	leftoverNone
	leftoverPossible
)

// A jobKind says what a job does with its test.
type jobKind int

const (
	sharedSeeds  jobKind = iota // run seeds in as few processes as possible
	freshSeeds                  // run each seed in a process of its own
	previewSeeds                // like sharedSeeds, but a seed that passes does not count
	probeState                  // call probeLeftovers
	applyHints
)

// nextJobKind decides whether the next seeds of a test share a process (sharedSeeds), which is fast, or get one each
// (freshSeeds). Sharing can hide a bug if a run leaves state behind, so a job must first check for such leftovers
// (probeState). Unless it has found none, seeds share a process only as a preview, in which a pass does not count. The
// caller holds s.mu.
func (s *Search) nextJobKind(t *State) jobKind {
	if !t.canBatch() || s.Repeat > 1 {
		return freshSeeds
	}
	// The probe looks for goroutines that race for what a run leaves behind, and can record only one test.
	if (t.sequential || t.IsGroup()) && t.leftovers == leftoverUnknown {
		t.leftovers = leftoverNone
	}
	switch t.leftovers {
	case leftoverProbing: // until the probe has finished, only fresh processes are known to count
		return freshSeeds
	case leftoverPossible:
		if s.wantsPreview(t) {
			return previewSeeds
		}
		return freshSeeds
	}
	if s.isDueFreshProcess(t) { // as a precaution, since a probe can miss leftovers
		return freshSeeds
	}
	if t.leftovers == leftoverNone {
		return sharedSeeds
	}
	// The test has not been probed yet. Many flaky tests fail with one of the first seeds, so a search with a CPU budget
	// previews those before it pays for the probe.
	if s.Budget > 0 && t.previewed == 0 {
		return previewSeeds
	}
	return probeState
}

// canBatch reports whether one process may run many seeds of the test. That would gain little for a test whose run
// costs far more than its process.
func (t *State) canBatch() bool {
	isLight := t.quick && t.firstSteps < 10*t.processSteps()
	isRepeatable := t.IsRepeatable() || t.IsGenerated() || t.IsGroup() // as each of its members is
	return isLight && isRepeatable && t.After == "" && !t.Current().RealTime && !t.isolated.Load() &&
		t.maxBatch() >= minBatch
}

// maxBatch returns the most seeds that one process should run. If each run leaves a ticker behind, the n-th pays for n
// of them, and at some point a new process is cheaper.
func (t *State) maxBatch() uint64 {
	const ownTimers, stepsPerTick = 3, 25 // the leak check itself sleeps
	if t.LeftoverTicks <= ownTimers {
		return overlay.RunsMax
	}
	return max(1, uint64(math.Sqrt(2*runner.StepsPerProcess/float64(stepsPerTick*t.LeftoverTicks))))
}

// wantsPreview reports whether a test that leaves state behind should run its next seeds in a shared process all the
// same. Such seeds (previews) do not count if they pass. But most bugs do not depend on that state, and previews find
// them far sooner. So they get two thirds of a CPU budget, or half of the effort if the search has a deadline.
func (s *Search) wantsPreview(t *State) bool {
	hasPreviewed := t.previewed > 0
	// Costs are measured in scheduling steps.
	costInOwnProcess := t.processSteps() + t.firstSteps
	sharingSavesLittle := hasPreviewed && t.sharedSteps/t.previewed > costInOwnProcess/2
	previewedAllSeeds := s.Count > 0 && t.previewed >= s.seedLimit(t) || t.quota > 0 && t.previewed >= t.quota
	if sharingSavesLittle || previewedAllSeeds || t.lifting {
		return false
	}
	if hasCPUBudget := s.Budget > 0; hasCPUBudget {
		// After the first preview come seeds that count, in case the budget runs out early.
		if onlyPreviewsSoFar := hasPreviewed && t.assigned == 0; onlyPreviewsSoFar {
			return false
		}
		availableSteps := min(t.allowance, ampleSteps)
		return t.sharedSteps < availableSteps-availableSteps/3
	}
	hasDeadline := s.For > 0
	return hasDeadline && t.sharedSteps < t.steps/2
}

// isDueFreshProcess reports whether the next seed of a test should get a process of its own as a precaution, in case
// its runs leave state behind that has not been detected. A quota of the first seeds get one. After those, such
// processes get a quarter of the effort, which is measured in scheduling steps.
func (s *Search) isDueFreshProcess(t *State) bool {
	if t.IsGenerated() { // It makes hundreds of instances in a process in any case.
		return false
	}
	// Tests most often disturb each other while something is initialized, which happens once in a process.
	if t.IsGroup() && t.freshSeeds < groupSeeds {
		return true
	}
	// A CPU budget goes further in shared processes, so they come first, with up to half of the test's part of it.
	sharingComesFirst := s.Budget > 0 && t.completed < ampleSeeds && t.sharedSteps < t.allowance/2
	// The runs of all tests together take the precaution for one that has a single goroutine and few seeds.
	isStarved := s.Budget > 0 && t.sequential && !t.IsGroup() && t.completed < s.enoughSeeds()
	if sharingComesFirst || isStarved || t.lifting {
		return false
	}
	freshSteps := t.freshSeeds * t.processSteps()
	belowQuarter := 3*freshSteps < t.sharedSteps // one part of fresh steps to three of shared ones
	return t.freshSeeds < s.freshSeedQuota(t) || belowQuarter
}

// freshSeedQuota returns how many seeds of a test get a process of their own, however little the others cost.
func (s *Search) freshSeedQuota(t *State) uint64 {
	quota := uint64(30)
	if t.firstRunDiffers.Load() { // it runs one-time initialization, which needs its share of schedules too
		quota = 100
	}
	if s.Budget > 0 { // the processes may cost a quarter of the steps that the budget allows the test
		quota = min(quota, t.allowance/4/t.processSteps())
	}
	return quota
}

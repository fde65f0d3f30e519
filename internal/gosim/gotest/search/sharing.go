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
	if s.Budget > 0 && t.previewed == 0 && t.sharingSavesLittle() && t.assigned < MinSeeds { // The probe costs as much.
		return freshSeeds
	}
	// The test has not been probed yet. Many flaky tests fail with one of the first seeds, so a search with a CPU budget
	// previews those before it pays for the probe.
	if s.Budget > 0 && t.previewed == 0 && t.freshSeeds == 0 {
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

func (t *State) sharingSavesLittle() bool { return 2*t.costOfSeed(sharedSeeds) > t.processSteps() }

// awaitsProbe reports whether t has had a preview, and it is not known yet whether that counts.
func (t *State) awaitsProbe() bool {
	return t.leftovers <= leftoverProbing && t.previewed > 0 && t.sharedCost > 0 && t.canBatch()
}

// wantsPreview reports whether a test that leaves state behind should run its next seeds in a shared process all the
// same. Such seeds (previews) do not count if they pass. But most bugs do not depend on that state, and previews find
// them far sooner. So they compete with the seeds that count as if they were another entry of the queue.
func (s *Search) wantsPreview(t *State) bool {
	hasHadAll := s.Count > 0 && t.previewed >= s.seedLimit(t)
	if s.namesSeeds() || !t.canBatch() || t.sharingSavesLittle() || hasHadAll || t.isOwedSeeds() {
		return false
	}
	return rankOf(t.sharedSteps, t.previewed) <= rankOf(t.freshSteps, t.assigned)
}

// isDueFreshProcess reports whether the next seeds of a test should get a process each as a precaution, in case its
// runs leave state behind that has not been detected. Such processes get a quarter of its steps, and some of its first
// seeds in any case.
func (s *Search) isDueFreshProcess(t *State) bool {
	const firstSeeds = 30
	quota := uint64(firstSeeds)
	switch {
	case t.IsGenerated(): // It makes hundreds of instances in a process in any case.
		return false
	// Tests most often disturb each other while something is initialized, which happens once in a process.
	case t.IsGroup():
		quota = ampleSeeds
	case s.Budget > 0 && t.completed < ampleSeeds: // A budget goes further in shared processes, so they come first.
		return false
	case s.Budget > 0 && t.sequential: // The runs of all tests together take the precaution for it.
		quota = 0
	case t.firstRunDiffers.Load(): // Its one-time initialization needs its share of schedules too.
		quota = ampleSeeds
	}
	if s.Budget > 0 && !t.IsGroup() {
		quota = min(quota, s.of(t.Package).equalShare/smallShare/t.processSteps())
	}
	return t.freshSeeds < quota || 3*t.freshSteps < t.sharedSteps
}

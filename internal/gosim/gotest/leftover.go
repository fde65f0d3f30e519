package gotest

import (
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
)

// Starting a process costs as much as a hundred runs of a small test, so seeds share processes. But what one run leaves
// in a global variable can hide a bug from all later ones, without changing their interleavings. This file decides
// which seeds get a process of their own.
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
func (s *search) nextJobKind(t *testState) jobKind {
	if !t.canBatch() || s.Repeat > 1 {
		return freshSeeds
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
func (t *testState) canBatch() bool {
	isLight := t.quick && t.firstSteps < 10*t.Package.processSteps()
	return isLight && t.isRepeatable() && t.After == "" && !t.current().RealTime && !t.isolated.Load()
}

// wantsPreview reports whether a test that leaves state behind should run seeds in a shared process all the same. Most
// bugs do not depend on that state, and are found far sooner there. So half of a limited effort goes into such seeds.
func (s *search) wantsPreview(t *testState) bool {
	freshCost := t.Package.processSteps() + t.firstSteps
	savesLittle := t.previewed > 0 && t.sharedSteps/t.previewed > freshCost/2
	switch {
	case savesLittle || s.Count > 0 && t.previewed >= s.seedLimit(t):
		return false
	case s.Budget > 0 && t.previewed > 0 && t.assigned == 0: // some seeds must count, even if CPU time runs out early
		return false
	case s.Budget > 0:
		return t.sharedSteps < min(t.allowance, ampleSteps)/2
	}
	return s.For > 0 && t.sharedSteps < t.steps/2
}

// isDueFreshProcess reports whether the next seed of a test should get a process of its own as a precaution, in case
// its runs leave state behind that has not been detected. A quota of the first seeds get one. After those, such
// processes get a quarter of the effort, which is measured in steps.
func (s *search) isDueFreshProcess(t *testState) bool {
	quota := uint64(30)           // seeds
	if t.firstRunDiffers.Load() { // it runs one-time initialization, which needs its share of schedules too
		quota = 100
	}
	freshSteps := t.freshSeeds * t.Package.processSteps()
	if s.Budget > 0 {
		// A CPU budget allows the test only t.allowance steps, which go further in shared processes. So share until the test
		// has had enough seeds or used half of its steps, and let the quota cost at most a quarter of them.
		if t.completed < ampleSeeds && t.sharedSteps < t.allowance/2 {
			return false
		}
		quota = min(quota, t.allowance/4/t.Package.processSteps())
	}
	belowQuarter := 3*freshSteps < t.sharedSteps
	return t.freshSeeds < quota || belowQuarter
}

// probeLeftovers finds out whether a run of a test leaves state behind that could hide a bug from later runs in the
// same process. It records and compares a few runs in one process: the default schedule, and some in which two racing
// operations are swapped (reversals). If that cannot be done, the test is assumed to leave state behind.
func (w *worker) probeLeftovers(t *testState) *jobResult {
	const maxReversals, reversalSteps = 8, 400_000 // the limits on their number, and on their total cost in steps
	r := &jobResult{test: t.current(), leftovers: leftoverPossible, steps: t.Package.processSteps()}
	runner := w.newScheduleRunner(r.test, overlay.FairYield)
	// An address that the collector has freed and reused would look like an object that has survived.
	runner.env = []string{"GOGC=off", "GOMEMLIMIT=512MiB"}
	// A reversal may make the test spin. The verdict must not cost more than the fresh processes that it can save.
	runner.timeout = min(w.timeout, time.Second+20*t.timePerSeed())
	defer runner.stopProcess()
	stepsPerRun := max(2*t.firstSteps, 1) // recording doubles the cost
	record := func(schedule []dpor.Switch) (*dpor.Run, error) {
		r.steps += stepsPerRun
		return runner.runOnce(schedule)
	}
	reversals := min(maxReversals, reversalSteps/(2*stepsPerRun)) // each is run twice
	if mayLeave, err := dpor.MayLeaveState(record, int(reversals)); err == nil && !mayLeave {
		r.leftovers = leftoverNone
	}
	return r
}

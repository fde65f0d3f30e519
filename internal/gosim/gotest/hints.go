package gotest

import (
	"slices"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// addHintsOf adds the hints of a failure that has been shrunk.
func (s *search) addHintsOf(f *investigate.Failure) {
	if schedule, err := schedule.Parse(f.ScheduleText); err == nil {
		s.addHints(f.Package, schedule)
	}
}

// addHints records the lines outside the standard library at which a failing schedule preempts or delays a goroutine.
// The search later preempts or delays the other tests of p there too.
func (s *search) addHints(p *build.Package, schedule schedule.Saved) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(p).hints = schedule.AppendHints(s.of(p).hints)
}

// untriedHints returns the hints (lines at which a preemption or delay has made some test fail) that t has not tried
// yet. It returns nil if t cannot try them, or has no time for them now. The caller holds s.mu.
func (s *search) untriedHints(t *testState) []schedule.Hint {
	takesJobs := !t.closed.Load() && t.ready
	isQuickSimulatedTest := t.quick && !t.IsGroup() && !t.current().RealTime
	if !takesJobs || !isQuickSimulatedTest {
		return nil
	}
	// A hint is far more likely to fail than a seed, so it may also use the CPU time that is reserved for shrinking.
	if s.isPastDeadline() || s.exceedsShrinkBudget(t.Package) {
		return nil
	}
	// With a CPU budget, seeds come first. Each try of a hint takes a process, so many hints would leave them no time.
	if stillNeedsSeeds := s.Budget > 0 && t.assigned < ampleSeeds && s.wantsSeeds(t); stillNeedsSeeds {
		return nil
	}
	return slices.Clip(s.of(t.Package).hints[t.hintsTried:])
}

// tryHints tries to make a test fail by preempting or delaying it at the source lines where that made other tests fail
// (the hints). It returns the failures that it finds.
func tryHints(w *runner.Worker, t *testState, hints []schedule.Hint) *jobResult {
	result := &jobResult{test: t.current()}
	base, candidates := schedule.PlaceHints(w, result.test, hints)
	for _, switches := range candidates {
		tryEachSwitch(w, t, base, switches, result)
	}
	for _, failure := range result.seedFailures {
		failure.Hinted = true
	}
	return result
}

// tryEachSwitch runs a test once for each of the switches (preemptions or delays), with only that one added to base. It
// stops at the first failure, which it adds to r if it is new, or when the runs have cost too much.
func tryEachSwitch(w *runner.Worker, t *testState, base schedule.Schedule, switches []overlay.Switch, r *jobResult) {
	const maxSteps = 3_000_000 // the limit on the cost of these runs, in scheduling steps
	limit := w.Steps + maxSteps
	for _, s := range switches {
		if w.Steps > limit || r.hangs || w.OutOfTime() {
			return
		}
		schedule := base.WithSwitches([]overlay.Switch{s}).RunConfig()
		o := w.Run(r.test, schedule)
		// A new failure may be due to another test that used the same files at the same time.
		if o.Failed && !t.hasSeen(schedule, &o) {
			o = w.ConfirmAlone(r.test, schedule, o)
		}
		t.addFailure(r, schedule, o)
		if o.Failed {
			return
		}
	}
}

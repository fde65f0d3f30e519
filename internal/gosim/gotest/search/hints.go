package search

import (
	"slices"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// A hint is a line at which a preemption or a delay has made some test fail. The other tests of its package try it too.

// AddHintsOf adds the hints of a failure that has been shrunk.
func (s *Search) AddHintsOf(f *investigate.Failure) {
	if schedule, err := schedule.Parse(f.ScheduleText); err == nil {
		s.AddHints(f.Package, schedule)
	}
}

// AddHints records the lines outside the standard library at which a failing schedule preempts or delays a goroutine.
// The search later preempts or delays the other tests of p there too.
func (s *Search) AddHints(p *build.Package, schedule schedule.Saved) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(p).hints = schedule.AppendHints(s.of(p).hints)
}

// HintsOf returns the hints that the tests of a package try. No job may be running.
func (s *Search) HintsOf(p *build.Package) []schedule.Hint { return s.of(p).hints }

// untriedHints returns the hints (lines at which a preemption or delay has made some test fail) that t has not tried
// yet. It returns nil if t cannot try them, or has no time for them now. The caller holds s.mu.
func (s *Search) untriedHints(t *State) []schedule.Hint {
	if !t.takesHints() {
		return nil
	}
	// A hint is far more likely to fail than a seed, so it does not count against the budget. But placing hints takes
	// a run, so with a CPU budget they wait until the seeds have found all theirs.
	if s.isPastDeadline() || s.packageExceedsBudget(t.Package, 0) || s.Budget > 0 && s.stage < hintStage {
		return nil
	}
	return slices.Clip(s.of(t.Package).hints[t.hintsTried:])
}

// takesHints reports whether t is a quick, simulated test in which a preemption or a delay can change something.
// Neither can if it has one goroutine and does not use the clock.
func (t *State) takesHints() bool {
	takesJobs := !t.closed.Load() && t.ready && !t.Unaffected
	isQuickSimulatedTest := t.quick && !t.IsGroup() && t.whole == nil && !t.Current().RealTime && !t.IsGenerated()
	ignoresHints := t.Deterministic || t.sequential && t.choices&overlay.ChoseClock == 0
	return takesJobs && isQuickSimulatedTest && !ignoresHints
}

// maxHintSteps is the most that one test spends on one hint.
const maxHintSteps = 3_000_000

// tryHints tries to make a test fail by preempting or delaying it at the source lines where that made other tests fail
// (the hints). It returns the failures that it finds. If steps is not 0, the hints whose lines the test passes share so
// many steps equally.
func tryHints(w *runner.Worker, t *State, hints []schedule.Hint, steps uint64) *jobResult {
	result := &jobResult{test: t.Current()}
	base, candidates := schedule.PlaceHints(w, result.test, hints)
	candidates = slices.DeleteFunc(candidates, func(switches []overlay.Switch) bool { return len(switches) == 0 })
	stepsPerHint := uint64(maxHintSteps)
	if steps > 0 && len(candidates) > 0 {
		stepsPerHint = min(stepsPerHint, coarse(steps/uint64(len(candidates))))
	}
	for _, switches := range candidates {
		t.tryEachSwitch(w, base, switches, stepsPerHint, result)
	}
	for _, failure := range result.seedFailures {
		failure.Hinted = true
	}
	return result
}

// tryEachSwitch runs a test once for each of the switches (preemptions or delays), with only that one added to base. It
// stops at the first failure, which it adds to r if it is new, or when the runs have cost more than steps.
func (t *State) tryEachSwitch(
	w *runner.Worker, base schedule.Schedule, switches []overlay.Switch, steps uint64, r *jobResult,
) {
	limit := w.Steps + steps
	for _, s := range switches {
		if w.Steps > limit || r.hangs || w.OutOfTime() {
			return
		}
		schedule := base.WithSwitches([]overlay.Switch{s}).RunConfig()
		o := w.Run(r.test, schedule)
		if t.wasCutWhileFailing(schedule, &o) {
			o = w.Confirm(r.test, schedule)
		}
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

package gotest

import (
	"cmp"
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
)

// A line at which a preemption or a delay breaks one test often breaks others, in which seeds would take long to hit
// it. So the switches of each finding become hints, which every test of its
// package tries once. Other packages do not, since their verdicts must not depend on which packages are named.

// A hint is a place at which a switch has made some test fail.
type hint struct {
	anchor
	delay time.Duration // 0 if a preemption was enough
}

// addHintsOf adds the hints of a failure that has been shrunk.
func (s *search) addHintsOf(f *Failure) {
	if schedule, err := parseSchedule(f.scheduleText); err == nil {
		s.addHints(f.Package, schedule)
	}
}

// addHints records the lines outside the standard library at which a failing schedule preempts or delays a goroutine.
// The search later preempts or delays the other tests of p there too.
func (s *search) addHints(p *Package, schedule savedSchedule) {
	const maxSteps = 4 // a schedule with more does not say which of them matters
	steps := slices.DeleteFunc(slices.Clone(schedule.steps), func(st step) bool {
		inStandardLibrary := st.at.code == "" // a schedule has no source text for it
		return st.kind.role() != roleRunning || inStandardLibrary
	})
	if len(steps) > maxSteps {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, st := range steps {
		// A place needs at most two hints: one for a preemption, and one for a delay of any length.
		isSimilar := func(h hint) bool { return h.anchor == st.at && (h.delay == 0) == (st.delay == 0) }
		if !slices.ContainsFunc(p.hints, isSimilar) {
			p.hints = append(p.hints, hint{st.at, st.delay})
		}
	}
}

// untriedHints returns the hints (lines at which a preemption or delay has made some test fail) that t has not tried
// yet. It returns nil if t cannot try them, or has no time for them now. The caller holds s.mu.
func (s *search) untriedHints(t *testState) []hint {
	takesJobs := !t.closed.Load() && t.ready
	isQuickSimulatedTest := t.quick && !t.isGroup() && !t.current().RealTime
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
	return slices.Clip(t.Package.hints[t.hintsTried:])
}

// tryHints tries to make a test fail by preempting or delaying it at the source lines where that made other tests fail
// (the hints). It returns the failures that it finds.
func (w *worker) tryHints(t *testState, hints []hint) *jobResult {
	result := &jobResult{test: t.current()}
	base, logging := loggingRunFor(result.test, hints)
	// A first run without interruptions shows when the test passes those lines.
	undisturbed := w.runAnchored(result.test, base, logging)
	usesSynctest := !result.test.WholeProcess
	mayDelay := !usesSynctest // such a test relies on exact times
	for _, h := range hints {
		w.tryEachSwitch(t, base, h.switchesIn(undisturbed, mayDelay), result)
	}
	for _, failure := range result.seedFailures {
		failure.hinted = true
	}
	return result
}

// loggingRunFor returns a schedule without interruptions and a level of logging under which a run of test logs the
// lines of all hints. Synchronization operations suffice, unless a hint is at a plain read or write of memory.
func loggingRunFor(test Test, hints []hint) (Schedule, overlay.PointLogging) {
	modes := test.defaultSchedule().Modes
	if slices.ContainsFunc(hints, hint.isPlainAccess) {
		return Schedule{Modes: modes | overlay.PreemptMemory}, overlay.LogAllPoints
	}
	return Schedule{Modes: modes}, overlay.LogSyncPoints
}

// tryEachSwitch runs a test once for each of the switches (preemptions or delays), with only that one added to base. It
// stops at the first failure, which it adds to r if it is new, or when the runs have cost too much.
func (w *worker) tryEachSwitch(t *testState, base Schedule, switches []overlay.Switch, r *jobResult) {
	const maxSteps = 3_000_000 // the limit on the cost of these runs, in scheduling steps
	limit := w.steps + maxSteps
	for _, s := range switches {
		if w.steps > limit || r.hangs || w.outOfTime() {
			return
		}
		schedule := base.withSwitches([]overlay.Switch{s}).runConfig()
		o := w.run(r.test, schedule)
		// A new failure may be due to another test that used the same files at the same time.
		if o.Failed && !t.hasSeen(schedule, &o) {
			o = w.confirmAlone(r.test, schedule, o)
		}
		t.addFailure(r, schedule, o)
		if o.Failed {
			return
		}
	}
}

// switchesIn proposes ways to make a test fail as another one did, which was preempted or delayed at the source line of
// h. run is a logged run of the test. For a few of its visits to that line, the result has a preemption and, if
// mayDelay is set, a delay. A preemption lets only one other goroutine go first, and a short delay all of them.
func (h hint) switchesIn(run *anchoredRun, mayDelay bool) (switches []overlay.Switch) {
	const maxPoints, shortDelay = 6, time.Millisecond
	points := h.visitsIn(run)
	for _, p := range points[:min(len(points), maxPoints)] {
		add := func(next uint32) {
			switches = append(switches, overlay.Switch{Goroutine: p.Goroutine, Operation: p.Operation, Next: next})
		}
		// If the other test needed no delay, preempt in favor of the first goroutine that may be runnable.
		if i := slices.IndexFunc(run.goroutines, p.MayRun); i >= 0 && h.delay == 0 {
			add(run.goroutines[i])
		}
		if mayDelay {
			const wholeProcess = false // delay only this goroutine
			add(overlay.EncodeDelay(max(h.delay, shortDelay), wholeProcess))
		}
	}
	return switches
}

// visitsIn returns the points of run at which a goroutine passes the source line of h and can be interrupted. If h was
// taken from the n-th visit to that line, the visits closest to the n-th come first.
func (h hint) visitsIn(run *anchoredRun) (points []anchoredPoint) {
	for _, p := range run.points {
		consultsSchedule := p.Operation != 0 // elsewhere the runtime would ignore a preemption or delay
		if p.site == h.site && p.role == roleRunning && consultsSchedule {
			points = append(points, p)
		}
	}
	slices.SortStableFunc(points, func(a, b anchoredPoint) int {
		return cmp.Compare(occurrenceDistance(a.occurrence, h.occurrence), occurrenceDistance(b.occurrence, h.occurrence))
	})
	return points
}

package gotest

import (
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
)

// Go lets a goroutine run for 10 ms, or about a million operations, before another one must get a turn. No seed does:
// it preempts far more often, and the scheduler takes a goroutine that passes very many points for one that spins, and
// puts it to sleep. So seeds miss the bugs in which a goroutine starts only after another has finished a long loop.
// This file tries those schedules.

const (
	// After spinPoints scheduling points, a goroutine sleeps for spinSleep. See gyreSchedPoint in the patched runtime.
	spinPoints = 10_000
	spinSleep  = time.Millisecond

	maxStarvedPoints = 1_000_000
	maxStarved       = 8 // goroutines of one test
)

// starvationDelays returns delays with which to starve a goroutine: each holds back its start for as long as the others
// can stay busy. There is one for the first goroutine of each go statement in the module under test, up to maxStarved.
// trace is the beginning of a run, and points the number of scheduling points in the whole run. A short run gets none.
func (p *Package) starvationDelays(trace []overlay.Step, points uint64) (delays []overlay.Switch) {
	if points < spinPoints {
		return nil
	}
	// The runtime makes a busy goroutine sleep for spinSleep after every spinPoints points. Outlast all those sleeps.
	const wholeProcess = false
	sleeps := 1 + min(points, maxStarvedPoints)/spinPoints
	delay := overlay.EncodeDelay(time.Duration(sleeps)*spinSleep, wholeProcess)
	var statements []string
	for _, s := range trace {
		at := innermost(s.At)
		if s.Event == overlay.EventGo && len(delays) < maxStarved && p.inModule(at) && !slices.Contains(statements, at) {
			statements = append(statements, at)
			// s.Object is the new goroutine. Delay it at its first scheduling point.
			delays = append(delays, overlay.Switch{Goroutine: uint32(s.Object), Operation: 1, Next: delay})
		}
	}
	return delays
}

// starveGoroutines looks for failures that need one goroutine to start very late. It runs the test once for each delay
// in t.starvation, each of which holds back one goroutine, and otherwise follows the default schedule. allowance limits
// the total cost of these runs, in steps. It returns the first run that fails, or nil.
func (s *search) starveGoroutines(t *testState, allowance uint64) *failedRun {
	// Skip a test that has not completed its default schedule, gets no more jobs, or is not simulated.
	if !t.ready || t.closed.Load() || t.RealTime || len(t.starvation) == 0 {
		return nil
	}
	// This stage of the search gets one part in feedbackShare of the time, and all tests share that part.
	deadline := s.shareDeadline(len(s.tests) * feedbackShare)
	w, release := s.acquireWorker(t, deadline)
	defer release()
	w.overBudget = func(running time.Duration) bool { return s.exceedsBudget(t.Package, running) }
	stepsPerRun := t.Package.processSteps() + t.firstSteps // starting a process, and running the default schedule
	affordable := min(uint64(len(t.starvation)), allowance/stepsPerRun)
	for _, delay := range t.starvation[:affordable] {
		schedule := t.defaultSchedule()
		schedule.Switches = []overlay.Switch{delay}
		o := w.run(t.Test, schedule)
		o = w.confirmAlone(t.Test, schedule, o) // repeats a failed run, in case concurrent tests have disturbed it
		failure := &failedRun{schedule: schedule, outcome: o, starved: true}
		// A failure does not count if Gyre had to stop the run, or if the simulation itself may have caused it.
		if o.Failed && !o.stopped() && !w.mayBeArtifact(t.Test, failure) {
			return failure
		}
	}
	return nil
}

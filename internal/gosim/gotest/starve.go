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

// starvationDelays returns switches that each delay the start of one goroutine for as long as the others can be busy.
// trace is the beginning of a run with that many scheduling points. Each go statement contributes its first goroutine.
func (p *Package) starvationDelays(trace []overlay.Step, points uint64) (delays []overlay.Switch) {
	if points < spinPoints {
		return nil
	}
	delay := overlay.EncodeDelay(time.Duration(1+min(points, maxStarvedPoints)/spinPoints)*spinSleep, false)
	var statements []string
	for _, s := range trace {
		at := innermost(s.At)
		if s.Event == overlay.EventGo && len(delays) < maxStarved && p.inModule(at) && !slices.Contains(statements, at) {
			statements = append(statements, at)
			delays = append(delays, overlay.Switch{Goroutine: uint32(s.Object), Operation: 1, Next: delay})
		}
	}
	return delays
}

// starveGoroutines runs a test under the default schedule with each of its starvation delays, for at most allowance
// steps. It returns the first run that fails, or nil.
func (s *search) starveGoroutines(t *testState, allowance uint64) *failedRun {
	if !t.ready || t.closed.Load() || t.RealTime || len(t.starvation) == 0 {
		return nil
	}
	w, release := s.acquireWorker(t, s.shareDeadline(len(s.tests)*feedbackShare))
	defer release()
	w.overBudget = func(running time.Duration) bool { return s.exceedsBudget(t.Package, running) }
	affordable := min(uint64(len(t.starvation)), allowance/(t.Package.processSteps()+t.firstSteps))
	for _, delay := range t.starvation[:affordable] {
		schedule := t.defaultSchedule()
		schedule.Switches = []overlay.Switch{delay}
		o := w.confirmAlone(t.Test, schedule, w.run(t.Test, schedule))
		failure := &failedRun{schedule: schedule, outcome: o, starved: true}
		if o.Failed && !o.stopped() && !w.mayBeArtifact(t.Test, failure) {
			return failure
		}
	}
	return nil
}

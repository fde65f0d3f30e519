package gotest

import (
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
)

// starveGoroutines looks for failures that need one goroutine to start very late. It runs the test once for each delay
// in t.starvation, each of which holds back one goroutine, and otherwise follows the default schedule. allowance limits
// the total cost of these runs, in steps. It returns the first run that fails, or nil.
func (s *search) starveGoroutines(t *testState, allowance uint64) *runner.FailedRun {
	// Skip a test that has not completed its default schedule, gets no more jobs, or is not simulated.
	if !t.ready || t.closed.Load() || t.RealTime || len(t.starvation) == 0 {
		return nil
	}
	// This stage of the search gets one part in feedbackShare of the time, and all tests share that part.
	deadline := s.shareDeadline(len(s.tests) * feedbackShare)
	w, release := s.acquireWorker(t, deadline)
	defer release()
	w.OverBudget = func(running time.Duration) bool { return s.exceedsBudget(t.Package, running) }
	stepsPerRun := runner.ProcessSteps(t.Package) + t.firstSteps // starting a process, and running the default schedule
	affordable := min(uint64(len(t.starvation)), allowance/stepsPerRun)
	for _, delay := range t.starvation[:affordable] {
		schedule := t.DefaultSchedule()
		schedule.Switches = []overlay.Switch{delay}
		o := w.Run(t.Test, schedule)
		o = w.ConfirmAlone(t.Test, schedule, o) // repeats a failed run, in case concurrent tests have disturbed it
		failure := &runner.FailedRun{Schedule: schedule, Outcome: o, Starved: true}
		// A failure does not count if Gyre had to stop the run, or if the simulation itself may have caused it.
		if o.Failed && !o.Stopped() && !triage.MayBeArtifact(w, t.Test, failure) {
			return failure
		}
	}
	return nil
}

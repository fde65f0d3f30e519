package gotest

import (
	"context"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
)

// Seeds preempt blindly, so they rarely hit a bug that needs two or three particular orders among thousands of steps.
// This stage uses feedback instead: it records which operations race in a run, and reverses them (dpor.Sample).
// It also starves the goroutines of a test that has long loops (starve.go).

const (
	feedbackShare   = 10 // the stage may use one part in so many of the budget, or of the time limit
	feedbackMinRuns = 8  // a test that cannot afford so many runs is left to the seeds
	feedbackMaxRuns = 48 // for each default budget, so that a longer search goes deeper

	recordedStepCost = 10               // recording and analyzing a step, in the steps of budget.go
	feedbackTimeout  = 10 * time.Second // for each default budget; it ends the stage for a test that hangs or computes
)

// reverseRaces looks for failures in all tests by reversing the order of operations that race, and then by starving
// goroutines. It does nothing if the search is exhaustive, or has neither a CPU budget nor a time limit.
//
// The failures are not recorded until the caller calls record. It should run the seeds first, because a failure that a
// seed finds as well has a better trace.
func (s *search) reverseRaces(ctx context.Context) (record func()) {
	budget := max(s.Budget, s.For)
	if s.All || budget == 0 {
		return func() {}
	}
	// With -failfast the user wants the first failure, not the best trace. After a time limit nothing more is recorded.
	atOnce := s.FailFast || s.For > 0
	var failed []*jobResult
	s.propose(round{Count: uint64(len(s.tests)), Run: func(n uint64) runResult {
		r := s.findRaceFailure(ctx, s.tests[n], budget)
		if r.failure == nil {
			return runResult{}
		}
		if atOnce {
			return s.resultOfReversal(r)
		}
		return runResult{Merge: func(*runResult) error {
			failed = append(failed, r)
			return nil
		}}
	}})
	return func() {
		s.propose(round{Count: uint64(len(failed)), Run: func(n uint64) runResult { return s.resultOfReversal(failed[n]) }})
	}
}

// findRaceFailure does the search of reverseRaces for one test. budget is that of the whole search, of which this stage
// gets a fixed fraction that the tests split evenly.
func (s *search) findRaceFailure(ctx context.Context, t *testState, budget time.Duration) *jobResult {
	sharers := uint64(len(s.of(t.Package).states))
	if s.For > 0 { // a time limit is for all packages together
		sharers = uint64(len(s.tests))
	}
	allowance := uint64(budget.Seconds()*stepsPerSecond) / feedbackShare / sharers
	r := s.reverseRacesOf(ctx, t, budget, allowance)
	if r.failure == nil {
		r.failure = s.starveGoroutines(t, allowance)
	}
	return r
}

// resultOfReversal returns the result for a failure that reverseRaces has found.
func (s *search) resultOfReversal(r *jobResult) runResult {
	if r.state.current().RealTime { // the test has since moved to real time, so its simulated runs do not count
		return runResult{}
	}
	return s.resultOf(r.state, r, nil)
}

// reverseRacesOf looks for a failure of one test by running schedules in which two racing operations are swapped. It
// spends about allowance steps at most, and skips a test that is unsuitable or cannot afford a few runs. budget is that
// of the whole search; a larger one raises the limits on runs and on time. The result has a failure only if a replay
// confirms it.
func (s *search) reverseRacesOf(ctx context.Context, t *testState, budget time.Duration, allowance uint64) *jobResult {
	r := &jobResult{state: t, test: t.Test}
	if !t.suitsRaceReversal() {
		return r
	}
	if leastCost := runner.ProcessSteps(t.Package) + feedbackMinRuns*t.firstSteps; leastCost > allowance {
		return r
	}
	scale := max(1, int(budget/DefaultBudget)) // the factor for the limits on time and on runs
	deadline := time.Now().Add(time.Duration(scale) * feedbackTimeout)
	if end := s.deadline(); !end.IsZero() && end.Before(deadline) {
		deadline = s.deadline()
	}
	w, release := s.acquireWorker(t, deadline)
	defer release()
	runner := w.NewSession(t.Test, overlay.FairYield) // as under a seed, runtime.Gosched really yields
	found := s.sampleReversals(ctx, w, t, runner, scale*feedbackMaxRuns, allowance)
	runner.Stop()
	// Ignore a failure of the first run. It has the default schedule, which the test has passed before, so the cause is
	// the clock of recorded runs, which stands nearly still.
	if found.Failed && found.Runs > 1 {
		w.Deadline = s.deadline() // confirming may take longer than this stage
		r.failure = confirmedRaceFailure(w, t.Test, runner)
	}
	return r
}

// sampleReversals has runner run t under schedules that swap racing operations, until a run fails or no schedule is
// left. It also stops after maxRuns runs, when their estimated cost exceeds allowance steps, or when time is up.
func (s *search) sampleReversals(
	ctx context.Context, w *runner.Worker, t *testState, session *runner.Session, maxRuns int, allowance uint64,
) *dpor.Result {
	runs, spent := 0, uint64(0)
	runAndCharge := func(schedule []dpor.Switch) (*dpor.Run, error) {
		if !session.HasProcess() { // this run has to start one
			spent += runner.ProcessSteps(t.Package)
		}
		run, err := session.Run(schedule)
		if err == nil {
			analysisSteps := uint64(recordedStepCost*len(run.Steps) + run.Cost()/4)
			runs++
			spent += t.firstSteps + analysisSteps
		}
		return run, err
	}
	mustStop := func() bool {
		usedUp := runs >= maxRuns || spent > allowance || s.exceedsBudget(t.Package, 0)
		return usedUp || w.OutOfTime() || ctx.Err() != nil
	}
	found, _ := dpor.Sample(runAndCharge, mustStop) // an error only ends this search, which claims no coverage
	return found
}

// suitsRaceReversal reports whether the runs of the test can be recorded and varied. It must have completed a quick
// first run, be still open for jobs, be repeatable in simulated time, and need no other test before it.
func (t *testState) suitsRaceReversal() bool {
	return t.ready && t.quick && !t.closed.Load() && t.IsRepeatable() && !t.RealTime && t.After == ""
}

// confirmedRaceFailure replays the run that has just failed. It returns the failure, or nil if that does not recur or
// may be due to the simulation.
func confirmedRaceFailure(w *runner.Worker, t runner.Test, r *runner.Session) *runner.FailedRun {
	failure, _ := r.Confirm()
	// Recorded runs let goroutines go on after the test has ended, so a late use of its testing.T is no finding.
	if failure == nil || failure.Outcome.UsedAfterEnd || triage.MayBeArtifact(w, t, failure) {
		return nil
	}
	return failure
}

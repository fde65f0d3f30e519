package gotest

import (
	"context"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
	"gyre/internal/parallel"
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
	if s.All || budget == 0 || s.stopEarly() {
		return func() {}
	}
	failed := s.findRaceFailures(ctx, budget)
	record = func() { s.recordRaceFailures(ctx, failed) }
	if s.FailFast { // the user wants the first failure, not the best trace
		record()
		return func() {}
	}
	return record
}

// findRaceFailures does the search of reverseRaces, for several tests in parallel, and returns the results that have a
// failure. budget is that of the whole search.
func (s *search) findRaceFailures(ctx context.Context, budget time.Duration) []*jobResult {
	testsOf := map[*Package]uint64{}
	for _, t := range s.tests {
		testsOf[t.Package]++
	}
	var failed []*jobResult
	// A Hunt calls Play for each index on a worker, and Take with each result. Take returns whether to go on.
	h := &harness.Hunt[*jobResult]{Count: uint64(len(s.tests))}
	h.Play = func(n uint64) *jobResult {
		t := s.tests[n]
		// This search gets a fixed fraction of the budget, in steps, which the tests split evenly.
		sharers := testsOf[t.Package]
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
	h.Take = func(_ uint64, r *jobResult) bool {
		if r.failure != nil {
			failed = append(failed, r)
		}
		return true
	}
	parallel.Run(ctx, h, s.Workers)
	return failed
}

// recordRaceFailures hands runs that have failed already to the search, which investigates and reports them like its
// own. That work is done in parallel as follow-up jobs of a job queue (harness.Hunt), so the results pass through one.
func (s *search) recordRaceFailures(ctx context.Context, failed []*jobResult) {
	if len(failed) == 0 || s.stopEarly() {
		return
	}
	h := &harness.Hunt[*jobResult]{Count: uint64(len(failed))}
	h.Play = func(n uint64) *jobResult { return failed[n] } // There is nothing left to run.
	h.Take = func(_ uint64, r *jobResult) (more bool) {
		if r.state.current().RealTime { // the test has since moved to real time, so its simulated runs do not count
			return true
		}
		return s.collect(ctx, h, r.state, r)
	}
	parallel.Run(ctx, h, s.Workers)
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
	if leastCost := t.Package.processSteps() + feedbackMinRuns*t.firstSteps; leastCost > allowance {
		return r
	}
	scale := max(1, int(budget/DefaultBudget)) // the factor for the limits on time and on runs
	deadline := time.Now().Add(time.Duration(scale) * feedbackTimeout)
	if s.For > 0 && s.deadline().Before(deadline) {
		deadline = s.deadline()
	}
	w, release := s.acquireWorker(t, deadline)
	defer release()
	runner := w.newScheduleRunner(t.Test, overlay.FairYield) // as under a seed, runtime.Gosched really yields
	found := s.sampleReversals(ctx, t, runner, scale*feedbackMaxRuns, allowance)
	runner.stopProcess()
	// Ignore a failure of the first run. It has the default schedule, which the test has passed before, so the cause is
	// the clock of recorded runs, which stands nearly still.
	if found.Failed && found.Runs > 1 {
		w.deadline = s.deadline() // confirming may take longer than this stage
		r.failure = runner.confirmedRaceFailure()
	}
	return r
}

// sampleReversals has runner run t under schedules that swap racing operations, until a run fails or no schedule is
// left. It also stops after maxRuns runs, when their estimated cost exceeds allowance steps, or when time is up.
func (s *search) sampleReversals(
	ctx context.Context, t *testState, runner *scheduleRunner, maxRuns int, allowance uint64,
) *dpor.Result {
	runs, spent := 0, uint64(0)
	runAndCharge := func(schedule []dpor.Switch) (*dpor.Run, error) {
		if runner.process == nil { // this run has to start one
			spent += t.Package.processSteps()
		}
		run, err := runner.run(schedule)
		if err == nil {
			analysisSteps := uint64(recordedStepCost*len(run.Steps) + run.Cost()/4)
			runs++
			spent += t.firstSteps + analysisSteps
		}
		return run, err
	}
	mustStop := func() bool {
		usedUp := runs >= maxRuns || spent > allowance || s.exceedsBudget(t.Package, 0)
		return usedUp || runner.worker.outOfTime() || ctx.Err() != nil
	}
	found, _ := dpor.Sample(runAndCharge, mustStop) // an error only ends this search, which claims no coverage
	return found
}

// suitsRaceReversal reports whether the runs of the test can be recorded and varied. It must have completed a quick
// first run, be still open for jobs, be repeatable in simulated time, and need no other test before it.
func (t *testState) suitsRaceReversal() bool {
	return t.ready && t.quick && !t.closed.Load() && t.isRepeatable() && !t.RealTime && t.After == ""
}

// confirmedRaceFailure replays the run that has just failed. It returns the failure, or nil if that does not recur or
// may be due to the simulation.
func (r *scheduleRunner) confirmedRaceFailure() *failedRun {
	failure, _ := r.confirm()
	// Recorded runs let goroutines go on after the test has ended, so a late use of its testing.T is no finding.
	if failure == nil || failure.outcome.usedAfterEnd || r.worker.mayBeArtifact(r.test, failure) {
		return nil
	}
	return failure
}

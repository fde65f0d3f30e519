package search

import (
	"context"
	"errors"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
)

// Seeds preempt blindly, so they rarely hit a bug that needs two or three particular orders among thousands of steps.
// This stage uses feedback instead: it records which operations race in a run, and reverses them (dpor.Sample).
// It also starves the goroutines of a test that has long loops.

const (
	feedbackShare   = 10 // the stage may use one part in so many of the budget, or of the time limit
	feedbackMinRuns = 8  // a test that cannot afford so many runs is left to the seeds
	feedbackMaxRuns = 48 // for each default budget, so that a longer search goes deeper

	recordedStepCost = 10               // recording and analyzing a step, in the steps of the budget
	feedbackTimeout  = 10 * time.Second // for each default budget; it ends the stage for a test that hangs or computes
)

// reverseRaces looks for failures in all tests by reversing the order of operations that race, and then by starving
// goroutines. It does nothing if the search is exhaustive, or has neither a CPU budget nor a time limit.
//
// The failures are not recorded until the caller calls record. It should run the seeds first, because a failure that a
// seed finds as well has a better trace.
func (s *Search) reverseRaces(ctx context.Context) (record func()) {
	budget := max(s.Budget, s.For)
	if s.All || budget == 0 {
		return func() {}
	}
	// With -failfast the user wants the first failure, not the best trace. After a time limit nothing more is recorded.
	atOnce := s.FailFast || s.For > 0
	var failed []*jobResult
	s.propose(Round{Count: uint64(len(s.tests)), Run: func(n uint64) Step {
		r := s.findRaceFailure(ctx, s.tests[n], budget)
		if r.failure == nil {
			return Step{}
		}
		if atOnce {
			return s.resultOfReversal(r)
		}
		return Step{Merge: func() []Failure {
			failed = append(failed, r)
			return nil
		}}
	}})
	return func() {
		s.propose(Round{Count: uint64(len(failed)), Run: func(n uint64) Step { return s.resultOfReversal(failed[n]) }})
	}
}

// findRaceFailure does the search of reverseRaces for one test. budget is that of the whole search, of which this stage
// gets a fixed fraction that the concurrent tests split evenly.
func (s *Search) findRaceFailure(ctx context.Context, t *State, budget time.Duration) *jobResult {
	if t.sequential || t.Unaffected {
		return &jobResult{state: t, test: t.Test}
	}
	sharers := uint64(0)
	for _, other := range s.tests {
		if !other.sequential && (other.Package == t.Package || s.For > 0) { // a time limit is for all packages together
			sharers++
		}
	}
	allowance := uint64(budget/runner.StepTime) / 2 / feedbackShare / sharers
	r := s.reverseRacesOf(ctx, t, budget, allowance)
	if r.failure == nil {
		r.failure = s.starveGoroutines(t, allowance)
	}
	return r
}

// resultOfReversal returns the result for a failure that reverseRaces has found.
func (s *Search) resultOfReversal(r *jobResult) Step {
	if r.state.Current().RealTime { // the test has since moved to real time, so its simulated runs do not count
		return Step{}
	}
	return s.resultOf(r.state, r, nil)
}

// reverseRacesOf looks for a failure of one test by running schedules in which two racing operations are swapped. It
// spends about allowance steps at most, and skips a test that is unsuitable or cannot afford a few runs. budget is that
// of the whole search; a larger one raises the limits on runs and on time. The result has a failure only if a replay
// confirms it.
func (s *Search) reverseRacesOf(ctx context.Context, t *State, budget time.Duration, allowance uint64) *jobResult {
	r := &jobResult{state: t, test: t.Test}
	if !t.suitsRaceReversal() {
		return r
	}
	if leastCost := t.processSteps() + feedbackMinRuns*t.firstSteps; leastCost > allowance {
		return r
	}
	scale := max(1, int(budget/DefaultBudget)) // the factor for the limits on time and on runs
	deadline := time.Now().Add(time.Duration(scale) * feedbackTimeout)
	if end := s.Deadline(); !end.IsZero() && end.Before(deadline) {
		deadline = s.Deadline()
	}
	w, release := s.Acquire(t, deadline)
	defer release()
	runner := w.NewSession(t.Test, overlay.FairYield) // as under a seed, runtime.Gosched really yields
	found := s.sampleReversals(ctx, w, t, runner, scale*feedbackMaxRuns, allowance)
	runner.Stop()
	// Ignore a failure of the first run. It has the default schedule, which the test has passed before, so the cause is
	// the clock of recorded runs, which stands nearly still.
	if found.Failed && found.Runs > 1 {
		w.Deadline = s.Deadline() // confirming may take longer than this stage
		r.failure = confirmedRaceFailure(w, t.Test, runner)
	}
	return r
}

// sampleReversals has runner run t under schedules that swap racing operations, until a run fails or no schedule is
// left. It also stops after maxRuns runs, when their estimated cost exceeds allowance steps, or when time is up.
func (s *Search) sampleReversals(
	ctx context.Context, w *runner.Worker, t *State, session *runner.Session, maxRuns int, allowance uint64,
) *dpor.Result {
	runs, spent := 0, uint64(0)
	runAndCharge := func(schedule []dpor.Switch) (*dpor.Run, error) {
		if !session.HasProcess() { // this run has to start one
			spent += t.processSteps()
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
		usedUp := runs >= maxRuns || spent > allowance || s.packageExceedsBudget(t.Package, 0)
		return usedUp || w.OutOfTime() || ctx.Err() != nil
	}
	found, _ := dpor.Sample(runAndCharge, mustStop) // an error only ends this search, which claims no coverage
	return found
}

// suitsRaceReversal reports whether the runs of the test can be recorded and varied. It must have completed a quick
// first run, be still open for jobs, be repeatable in simulated time, and need no other test before it.
func (t *State) suitsRaceReversal() bool {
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

// starveGoroutines looks for failures that need one goroutine to start very late. It runs the test once for each delay
// in t.starvation, each of which holds back one goroutine, and otherwise follows the default schedule. allowance limits
// the total cost of these runs, in steps. It returns the first run that fails, or nil.
func (s *Search) starveGoroutines(t *State, allowance uint64) *runner.FailedRun {
	// Skip a test that has not completed its default schedule, gets no more jobs, or is not simulated.
	if !t.ready || t.closed.Load() || t.RealTime || len(t.starvation) == 0 {
		return nil
	}
	// This stage of the search gets one part in feedbackShare of the time, and all tests share that part.
	deadline := s.ShareDeadline(len(s.tests) * feedbackShare)
	w, release := s.Acquire(t, deadline)
	defer release()
	w.OverBudget = func(running time.Duration) bool { return s.packageExceedsBudget(t.Package, running) }
	stepsPerRun := t.processSteps() + t.firstSteps // starting a process, and running the default schedule
	affordable := min(uint64(len(t.starvation)), allowance/stepsPerRun)
	for _, delay := range t.starvation[:affordable] {
		schedule := t.DefaultSchedule()
		schedule.Switches = []overlay.Switch{delay}
		o := w.Run(t.Test, schedule)
		if t.wasCutWhileFailing(schedule, &o) {
			o = w.Confirm(t.Test, schedule)
		}
		o = w.ConfirmAlone(t.Test, schedule, o) // repeats a failed run, in case concurrent tests have disturbed it
		failure := &runner.FailedRun{Schedule: schedule, Outcome: o, Starved: true}
		// It is no failure that Gyre had to stop the run, nor is what the simulation itself may have caused.
		wasOnlyStopped := o.Stopped() && len(o.FailuresBeforeStop()) == 0
		if o.Failed && !wasOnlyStopped && !triage.MayBeArtifact(w, t.Test, failure) {
			return failure
		}
	}
	return nil
}

// exhaustiveRuns returns the round that searches the interleavings of each test. A test gets ten seconds or, if the
// search has a time limit, an equal share of half of that. The other half is left to seeds.
func (s *Search) exhaustiveRuns(ctx context.Context) Round {
	perTest := 10 * time.Second
	if s.For > 0 && len(s.tests) > 0 {
		// Several tests are searched at once, one on each worker.
		perTest = s.For / 2 * time.Duration(min(s.Workers, len(s.tests))) / time.Duration(len(s.tests))
	}
	explore := func(t *State) *jobResult {
		r := &jobResult{test: t.Test}
		// A closed test has been skipped.
		if t.closed.Load() || !t.IsRepeatable() {
			r.test.Exhaustive = &exhaustive.Result{Obstacle: errSeedsOnly}
			return r
		}
		if t.RealTime {
			r.test.Exhaustive = &exhaustive.Result{Obstacle: errRealTime}
			return r
		}
		w, release := s.Acquire(t, s.Deadline())
		defer release()
		end := time.Now().Add(perTest)
		outOfTime := func() bool { return time.Now().After(end) || w.OutOfTime() || ctx.Err() != nil }
		r.test.Exhaustive, r.failure = exhaustive.Search(w, t.Test, outOfTime)
		if len(t.Apart) > 0 && r.test.Exhaustive.Proven() { // The search has left those parts out.
			r.test.Exhaustive = &exhaustive.Result{Obstacle: errRealTime}
		}
		// Do not report a failure that the simulation itself may have caused. The search with seeds looks into that.
		if r.failure != nil && triage.MayBeArtifact(w, r.test, r.failure) {
			r.test.Exhaustive, r.failure = &exhaustive.Result{Obstacle: errMaybeArtifact}, nil
		}
		return r
	}
	return Round{Count: uint64(len(s.tests)), Run: func(n uint64) Step {
		t := s.tests[n]
		r := explore(t)
		return s.resultOf(t, r, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			t.Test = r.test
		})
	}}
}

// Obstacles that the search finds before or after exploring a test.
var (
	errSeedsOnly     = errors.New("examples, fuzz tests and Ginkgo suites run with seeds only")
	errRealTime      = errors.New("it runs in real time")
	errMaybeArtifact = errors.New("a schedule fails, but the simulation may be the cause")
)

package gotest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
)

// Open implements campaign.Base.
func (b *baseVersion) Open(ctx context.Context, f *runFailure) (change, base rerun.Version, err error) {
	// A failure that may not need its delays is compared with them. The seeds that inject none would show it as another.
	if f.Cause.Unshrunk && f.Case.test.Input.Calls != "" {
		return nil, nil, campaign.ErrUnshrunk
	}
	if f.Case.failure == nil { // It is the replay of a saved schedule.
		b.subject.shrinkCase(ctx, f.Case, investigate.Shrink)
	}
	failure, first := f.Case.failure, b.subject.search.Undivided().First
	p, err := b.compiled(ctx, failure.Package)
	if err != nil {
		return nil, nil, err
	}
	f.Note = cmp.Or(b.subject.Base.Borrowed(), f.Note)
	base, err = b.subject.versionOf(f.Case, p, first)
	if err != nil {
		return nil, nil, err
	}
	change, err = b.subject.versionOf(f.Case, failure.Package, first)
	return change, base, err
}

// compiled returns p as it is at the base. It builds each package once.
func (b *baseVersion) compiled(ctx context.Context, p *build.Package) (*build.Package, error) {
	compile, _ := b.builds.LoadOrStore(p, sync.OnceValues(func() (*build.Package, error) {
		defer b.subject.reporter.StartActivity("compiling " + p.Path + " as it is at the base")()
		return b.build(ctx, p)
	}))
	return compile.(func() (*build.Package, error))()
}

// versionOf returns the test of a failure in p, which is a version of its package.
func (s *subject) versionOf(c *testCase, p *build.Package, firstSeed uint64) (rerun.Version, error) {
	failure := c.failure
	for _, name := range append([]string{failure.Name}, failure.Together...) {
		if p != failure.Package && !slices.Contains(p.TestNames, name) {
			return nil, errors.New("it has no test " + name)
		}
	}
	v := &testVersion{subject: s, failure: failure, test: failure.Test, firstSeed: firstSeed}
	v.test.Package = p
	if c.variant != "" && runner.TotalDelay(failure.Switches) == 0 {
		v.onlyItsBug = &investigate.Filter{Functions: functionsOf(c.variant), Only: true}
	}
	return v, nil
}

// A testVersion runs the schedules of one failure on one version of its test.
type testVersion struct {
	subject   *subject
	failure   *investigate.Failure
	test      runner.Test
	firstSeed uint64
	work      time.Duration
	// onlyItsBug is set if an accepted bug has the symptom of the failure too. Its runs must not count for this one.
	onlyItsBug *investigate.Filter
}

// Work implements rerun.Version.
func (v *testVersion) Work() time.Duration { return v.work }

// acquire returns a worker. Old bugs must not use up the budget with which the search would find a new one.
func (v *testVersion) acquire(ctx context.Context) (_ *runner.Worker, release func()) {
	w, releaseWorker := v.subject.search.AcquireOutsideBudget(new(search.State))
	w.OverBudget = func(time.Duration) bool { return ctx.Err() != nil }
	began, stepsBefore := time.Now(), w.Steps
	return w, func() {
		if v.test.RealTime { // It takes no steps.
			v.work += time.Since(began)
		} else {
			v.work += search.WorkOf(w.Steps - stepsBefore)
		}
		releaseWorker()
	}
}

// excludesDelays reports whether the failure has no delay, and a delay could imitate it. A race may have one too, if
// nothing else lets it meet a timer.
func (v *testVersion) excludesDelays() bool {
	f := v.failure
	return f.Described().MayBeTiming && f.Rank() != finding.Timing && runner.TotalDelay(f.Outcome.Switches) == 0
}

// fails reports whether a run has the failure. If the change needs no delay for it, a run that had one does not count.
func (v *testVersion) fails(o *diagnose.Outcome) bool {
	if v.excludesDelays() && runner.TotalDelay(o.Switches) > 0 {
		return false
	}
	return o.FocusOn(func(s diagnose.Symptom) bool { return v.isAlike(v.failure.Described(), s) })
}

func (v *testVersion) isAlike(ofChange, s diagnose.Symptom) bool {
	return diagnose.FailsAlike(&v.failure.Package.Tree, ofChange, &v.test.Package.Tree, s)
}

// outcomeOf classifies a run. Another symptom makes it unresolved, unless the failure's own run shows that the two can
// occur together, as with an old data race in every run.
func (v *testVersion) outcomeOf(o *diagnose.Outcome) rerun.Outcome {
	mayHide := func(s diagnose.Symptom) bool {
		return !slices.ContainsFunc(v.failure.Symptoms, func(own diagnose.Symptom) bool {
			return own.Name != v.failure.Symptom && v.isAlike(own, s)
		})
	}
	switch {
	case o == nil || o.OutOfTime || o.RanNothing():
		return rerun.Unresolved
	case v.fails(o):
		return rerun.Fail
	case slices.ContainsFunc(o.Symptoms, mayHide):
		return rerun.Unresolved
	}
	return rerun.Pass
}

// outcomeOfRun is like outcomeOf, but a run that fails only because of another bug with the same symptom passes.
func (v *testVersion) outcomeOfRun(w *runner.Worker, t runner.Test, r *runner.FailedRun) rerun.Outcome {
	outcome := v.outcomeOf(&r.Outcome)
	if outcome != rerun.Fail || v.onlyItsBug == nil {
		return outcome
	}
	t.Focus = r.Outcome.Symptom
	f := investigate.Replay(w, t, r)
	if f == nil {
		return rerun.Unresolved
	}
	switch a, _, _ := v.onlyItsBug.Apply(w, f, workLimit(w, locateWork)); a {
	case investigate.Wanted:
		return rerun.Fail
	case investigate.FilteredOut:
		return rerun.Pass
	}
	return rerun.Unresolved
}

// Replay implements rerun.Version.
func (v *testVersion) Replay(ctx context.Context) (rerun.Outcome, error) { return v.follow(ctx, true) }

// Around implements rerun.Version.
func (v *testVersion) Around(ctx context.Context) (rerun.Outcome, error) { return v.follow(ctx, false) }

// follow follows the schedule of the failure as it would a saved one. Unless exactly is set, it also searches near it.
func (v *testVersion) follow(ctx context.Context, exactly bool) (rerun.Outcome, error) {
	sched, err := schedule.Parse(v.failure.ScheduleText)
	if err != nil {
		return rerun.Unresolved, err
	}
	w, release := v.acquire(ctx)
	defer release()
	var r schedule.Result
	if v.test.RealTime {
		r = schedule.ReplayInRealTime(w, v.test, sched.Seed, v.fails)
	} else {
		v.test.Sub, v.test.Specs = v.test.Package.Subtests[v.test.Name], nil // The schedule names its own.
		sched.Exactly = exactly
		r = schedule.ReplaySaved(w, v.test, sched, v.fails)
		v.test.Sub, v.test.Specs = r.Test.Sub, r.Test.Specs
	}
	outcome := v.outcomeOf(r.Closest)
	if r.Failure != nil {
		outcome = v.outcomeOfRun(w, r.Test, r.Failure)
	}
	if outcome == rerun.Fail && !v.test.RealTime && v.alwaysFailsUnlikeTheChange(w) {
		return rerun.Unresolved, because(rerun.ErrAlwaysFails, v.subject.Base.Lacks())
	}
	return outcome, v.subject.checkInputs(ctx, v.test.Package)
}

// alwaysFailsUnlikeTheChange reports whether the change passes under the default schedule, while this version fails
// under that and with each of some seeds. The rates cannot show that if every seed hits a race in a long loop.
func (v *testVersion) alwaysFailsUnlikeTheChange(w *runner.Worker) bool {
	const seeds = 20
	t := v.failure.Test
	for n := range uint64(seeds + 1) {
		schedule := t.DefaultSchedule()
		if n > 0 {
			schedule = t.SeededSchedule(n)
			schedule.Modes &^= runner.DelayModes
		}
		if o := w.Run(v.test, schedule); !v.fails(&o) || o.Stopped() {
			return false
		}
	}
	return w.Run(t, t.DefaultSchedule()).Symptom != v.failure.Symptom
}

// Sample implements rerun.Version.
func (v *testVersion) Sample(ctx context.Context, from, to int) (rerun.Tally, error) {
	w, release := v.acquire(ctx)
	defer release()
	return rerun.Each(ctx, from, to, func(n int) (rerun.Outcome, error) {
		schedule := v.failure.SeededSchedule(v.firstSeed + uint64(n))
		if v.excludesDelays() {
			schedule.Modes &^= runner.DelayModes
		}
		r := &runner.FailedRun{Schedule: schedule, Outcome: w.Run(v.test, schedule)}
		switch {
		case v.test.Package == v.failure.Package: // This is the change itself.
			return v.outcomeOfRun(w, v.test, r), nil
		case r.Outcome.Stopped() && !v.failure.Stopped(): // Each further run could take as long as the timeout.
			return rerun.Unresolved, errors.New("the test does not end there: " + r.Outcome.StopReason.Error())
		}
		return v.outcomeOfRun(w, v.test, r), v.subject.checkInputs(ctx, v.test.Package)
	})
}

package gotest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/overlay"
)

// Open prepares the comparison of a failure with the base. It occupies a worker until it is closed.
func (b *baseVersion) Open(ctx context.Context, f *runFailure) (campaign.Comparison, error) {
	failure := f.Case.failure
	compile, _ := b.builds.LoadOrStore(failure.Package, sync.OnceValues(func() (*build.Package, error) {
		defer b.subject.reporter.StartActivity("compiling " + failure.Package.Path + " as it is at the base")()
		return b.build(ctx, failure.Package)
	}))
	base, err := compile.(func() (*build.Package, error))()
	if err != nil {
		return nil, err
	}
	c, err := b.compare(failure, base)
	if err != nil {
		return nil, err
	}
	c.acquire(ctx, f.Case.state)
	return c, nil
}

// compare returns the comparison of a failure with another version of its package. It has no worker yet.
func (b *baseVersion) compare(failure *investigate.Failure, base *build.Package) (*comparison, error) {
	for _, name := range append([]string{failure.Name}, failure.Together...) {
		if !slices.Contains(base.TestNames, name) {
			return nil, errors.New("it has no test " + name)
		}
	}
	c := &comparison{version: b, failure: failure, baseTest: failure.Test, firstSeed: b.subject.search.Undivided().First}
	c.baseTest.Package = base
	return c, nil
}

// acquire occupies a worker for a test, which may be nil, until Close.
func (c *comparison) acquire(ctx context.Context, t *search.State) {
	// Old bugs must not use up the budget with which the search would find a new one.
	c.worker, c.release = c.version.subject.search.AcquireOutsideBudget(cmp.Or(t, new(search.State)))
	c.worker.OverBudget = func(time.Duration) bool { return ctx.Err() != nil }
}

// A comparison runs the schedules of one failure on the base and on the change.
type comparison struct {
	version   *baseVersion
	failure   *investigate.Failure
	baseTest  runner.Test
	firstSeed uint64
	worker    *runner.Worker
	release   func()
}

// excludesDelays reports whether the failure has no delay, and a delay could imitate it. A race may have one too, if
// nothing else lets it meet a timer.
func (c *comparison) excludesDelays() bool {
	f := c.failure
	return f.Described().MayBeTiming && f.Rank() != finding.Timing && runner.TotalDelay(f.Outcome.Switches) == 0
}

// failsOnBase reports whether a run of the base has the failure. If the change needs no delay for it, a run that had
// one does not count.
func (c *comparison) failsOnBase(o *diagnose.Outcome) bool {
	sym := c.failure.Described()
	if c.excludesDelays() && runner.TotalDelay(o.Switches) > 0 {
		return false
	}
	return o.FocusOn(func(other diagnose.Symptom) bool {
		return diagnose.FailsAlike(&c.failure.Package.Tree, sym, &c.baseTest.Package.Tree, other)
	})
}

// Reproduce implements campaign.Comparison.
func (c *comparison) Reproduce(context.Context) (bool, error) {
	r, err := c.replayOnBase(false)
	if r.Failure != nil && !c.baseTest.RealTime && c.onlyBaseAlwaysFails() {
		return false, because(campaign.ErrBaseAlwaysFails, c.version.subject.Base.Lacks())
	}
	return r.Failure != nil, err
}

// replayOnBase follows the schedule of the failure on the base, as it would a saved one. Unless exactly is set, it
// also searches near it.
func (c *comparison) replayOnBase(exactly bool) (r schedule.Result, err error) {
	sched, err := schedule.Parse(c.failure.ScheduleText)
	if err != nil {
		return r, err
	}
	if c.baseTest.RealTime {
		return schedule.ReplayInRealTime(c.worker, c.baseTest, sched.Seed, c.failsOnBase), nil
	}
	c.baseTest.Sub, c.baseTest.Specs = c.baseTest.Package.Subtests[c.baseTest.Name], nil // The schedule names its own.
	sched.Exactly = exactly
	r = schedule.ReplaySaved(c.worker, c.baseTest, sched, c.failsOnBase)
	c.baseTest.Sub, c.baseTest.Specs = r.Test.Sub, r.Test.Specs
	return r, nil
}

// onlyBaseAlwaysFails reports whether the change passes under the default schedule, while the base fails under that
// and with each of some seeds. The rates cannot show that if every seed hits a race in a long loop.
func (c *comparison) onlyBaseAlwaysFails() bool {
	const seeds = 20
	t := c.failure.Test
	for n := range uint64(seeds + 1) {
		schedule := t.DefaultSchedule()
		if n > 0 {
			schedule = t.SeededSchedule(n)
			schedule.Modes &^= runner.DelayModes
		}
		if base := c.worker.Run(c.baseTest, schedule); !c.failsOnBase(&base) || base.Stopped() {
			return false
		}
	}
	return c.worker.Run(t, t.DefaultSchedule()).Symptom != c.failure.Symptom
}

// Sample runs one seed on the change and on the base.
func (c *comparison) Sample(ctx context.Context, n int) (changeFails, baseFails bool, err error) {
	schedule := c.scheduleOf(c.firstSeed + uint64(n))
	change := c.worker.Run(c.failure.Test, schedule)
	base, err := c.runOnBase(schedule)
	if err != nil {
		return false, false, err
	}
	return change.Symptom == c.failure.Symptom, c.failsOnBase(&base), c.version.checkInputs(ctx, c.baseTest.Package)
}

// scheduleOf returns the schedule of a seed. It has no delays if the failure needs none and they could imitate it.
func (c *comparison) scheduleOf(seed uint64) overlay.RunConfig {
	schedule := c.failure.SeededSchedule(seed)
	if c.excludesDelays() {
		schedule.Modes &^= runner.DelayModes
	}
	return schedule
}

func (c *comparison) runOnBase(schedule overlay.RunConfig) (diagnose.Outcome, error) {
	base := c.worker.Run(c.baseTest, schedule)
	if base.Stopped() && !c.failure.Stopped() { // Each further run could take as long as the timeout.
		return base, errors.New("the test does not end there: " + base.StopReason.Error())
	}
	return base, nil
}

// Close releases the worker.
func (c *comparison) Close() { c.release() }

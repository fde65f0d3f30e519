package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

// A baseVersion is the packages of a search as they are at the base of the change. It builds a package when the first
// of its failures is compared.
type baseVersion struct {
	search *search
	builds sync.Map // for each *Package of the search, a func() (*Package, error)
}

// fetchBase downloads the modules that the base needs, if they may differ from those of the change. It ignores errors,
// which recur when the base is built, if it ever is.
func fetchBase(ctx context.Context, c *Config) {
	if c.Base == nil || !c.Base.Differs(ctx, "go.mod", "go.sum", "go.work") {
		return
	}
	if dir, err := c.Base.Dir(ctx, "."); err == nil {
		_, _ = goCommand(ctx, slices.Concat([]string{"list", "-C", dir, "-e", "-test", "-deps"}, c.Build, c.Patterns))
	}
}

// build compiles the tests of the package that is in the directory of p at the base.
func (b *baseVersion) build(ctx context.Context, p *Package) (*Package, error) {
	s := b.search
	defer s.reporter.startActivity("compiling " + p.Path + " as it is at the base")()
	dir, err := s.Base.Dir(ctx, p.Dir)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(dir); err != nil {
		return nil, errors.New("it does not have the package")
	}
	config := *s.Config
	config.Patterns, config.FullPaths, config.dir = []string{"."}, true, dir
	packages, err := listPackages(ctx, &config)
	if err != nil || len(packages) != 1 {
		return nil, fmt.Errorf("its package cannot be listed: %s", firstError(fmt.Sprint(err)))
	}
	base := packages[0]
	overlayFile, err := overlay.Cached()
	if err != nil {
		return nil, err
	}
	outDir, err := os.MkdirTemp(s.tempDir, "base")
	if err != nil {
		return nil, err
	}
	_, _ = base.selectTests(&config) // the compiler reports a file that cannot be parsed
	buildTests(ctx, packages, overlayFile, outDir, s.Build, "off")
	if base.buildErr != nil {
		return nil, fmt.Errorf("it does not build: %s", firstBuildError(base.buildErr))
	}
	return base, nil
}

// Open prepares the comparison of a failure with the base. It occupies a worker until it is closed.
func (b *baseVersion) Open(ctx context.Context, f *runFailure) (campaign.Comparison, error) {
	failure := f.Case.failure
	build, _ := b.builds.LoadOrStore(failure.Package, sync.OnceValues(func() (*Package, error) {
		return b.build(ctx, failure.Package)
	}))
	base, err := build.(func() (*Package, error))()
	if err != nil {
		return nil, err
	}
	for _, name := range append([]string{failure.Name}, failure.Together...) {
		if !slices.Contains(base.testNames, name) {
			return nil, errors.New("it has no test " + name)
		}
	}
	c := &comparison{failure: failure, baseTest: failure.Test, firstSeed: b.search.First}
	c.baseTest.Package = base
	c.worker, c.release = b.search.acquireWorker(f.Case.state, time.Time{})
	// Old bugs must not use up the budget with which the search would find a new one.
	c.worker.account = &b.search.comparisonCPU
	c.worker.overBudget = func(time.Duration) bool { return ctx.Err() != nil }
	return c, nil
}

// A comparison runs the schedules of one failure on the base and on the change.
type comparison struct {
	failure   *Failure
	baseTest  Test
	firstSeed uint64
	worker    *worker
	release   func()
}

// failsOnBase reports whether a run of the base has the failure. If the change needs no delay for it, a run that had
// one does not count.
func (c *comparison) failsOnBase(o *Outcome) bool {
	sym := c.failure.described()
	if sym.mayBeTiming && c.failure.Rank() != finding.Timing && totalDelay(o.Switches) > 0 {
		return false
	}
	return o.focusOn(func(other symptom) bool { return failsAlike(c.failure.Package, sym, c.baseTest.Package, other) })
}

// Reproduce follows the schedule of the failure on the base, as it would a saved one, and searches near it.
func (c *comparison) Reproduce(context.Context) (bool, error) {
	schedule, err := parseSchedule(c.failure.scheduleText)
	if err != nil {
		return false, err
	}
	if c.baseTest.RealTime {
		return c.worker.replayInRealTime(c.baseTest, schedule.Seed, c.failsOnBase).failure != nil, nil
	}
	return c.worker.replaySaved(c.baseTest, schedule, c.failsOnBase).failure != nil, nil
}

// Sample runs one seed on the change and on the base.
func (c *comparison) Sample(_ context.Context, n int) (changeFails, baseFails bool, err error) {
	t := c.failure.Test
	schedule := t.seededSchedule(c.firstSeed + uint64(n))
	if c.failure.described().mayBeTiming && c.failure.Rank() != finding.Timing {
		schedule.Modes &^= delayModes
	}
	change, base := c.worker.run(t, schedule), c.worker.run(c.baseTest, schedule)
	if base.stopped() && !c.failure.stopped() { // Each further run could take as long as the timeout.
		return false, false, errors.New("the test does not end there: " + base.stopReason.Error())
	}
	return change.symptom == c.failure.symptom, c.failsOnBase(&base), nil
}

// Close releases the worker.
func (c *comparison) Close() { c.release() }

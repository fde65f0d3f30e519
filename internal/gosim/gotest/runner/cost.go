package runner

import (
	"os/exec"
	"sync/atomic"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/overlay"
)

// StepTime is about the CPU time of a step, on the machines on which the costs were measured.
const StepTime = 125 * time.Nanosecond

// An Account sums up the cost of runs that are not part of the search.
type Account struct {
	Steps atomic.Uint64
	CPU   atomic.Int64 // in nanoseconds
}

// The costs of a run, in steps. A step is one scheduling point with the code that leads to it. The others are roughly
// in proportion to their CPU time.
const (
	stepsPerSwitch  = 5      // passing control to another goroutine
	StepsPerRun     = 100    // starting and ending a run
	StepsPerProcess = 20_000 // starting and ending a process
	stepsOfFirstUse = 1_000  // what the first run of a process initializes

	RaceSlowdown = 4 // the factor by which the race detector multiplies all costs
)

// stepsOf returns the cost of what a process does between its scheduling points.
func stepsOf(w overlay.Work) uint64 {
	return w.Allocations/2 + w.Allocated/300 + w.Scanned/100 + w.Syscalls*80 + w.Accesses/50 + w.Secrets*100
}

// slowdown returns the factor by which the package's build flags multiply the cost of a run.
func slowdown(p *build.Package) uint64 {
	if p.DetectsRaces() {
		return RaceSlowdown
	}
	return 1
}

// ProcessSteps returns the cost of starting and ending a test process of the package, without that of its setup.
func ProcessSteps(p *build.Package) uint64 { return StepsPerProcess * slowdown(p) }

// FirstUseSteps returns how much more the first run in a process of the package usually costs than a later one.
func FirstUseSteps(p *build.Package) uint64 { return stepsOfFirstUse * slowdown(p) }

// chargeSteps adds the cost of the simulated process that has just ended, after the given number of runs, to w.Steps.
// It charges the package too, unless w.Account is set.
func (w *Worker) chargeSteps(p *build.Package, runs uint64) {
	b := w.Board
	steps := slowdown(p) *
		(StepsPerProcess + runs*StepsPerRun + b.Points() + stepsPerSwitch*b.Progress() + stepsOf(b.Work()))
	w.Steps += steps
	if profile := w.Pool.dirOf(p).profileSteps.Load(); steps >= ProcessSteps(p)+profile { // A crash writes none.
		w.Steps -= profile
	}
	if w.Account == nil {
		w.Pool.Steps(p).Add(steps)
	} else {
		w.Account.Steps.Add(steps)
	}
}

// MeasureProfile finds out, once for a package that is built with -cover, what it costs a process to write its
// coverage profile. That is then left out of Worker.Steps, so that the flag takes no seeds from the tests.
func (w *Worker) MeasureProfile(p *build.Package) {
	if p.Coverage == nil {
		return
	}
	dir := w.Pool.dirOf(p)
	dir.measuresProfile.Do(func() {
		defer func(seen Observations) { w.Seen = seen }(w.Seen)
		none, before := Test{Package: p, Options: Options{WholeProcess: true}}, w.Steps
		w.Run(none, none.DefaultSchedule())
		steps := w.Steps - before
		dir.profileSteps.Store(steps - min(steps, ProcessSteps(p)+w.Seen.SetupSteps))
	})
}

// chargeCPU adds the CPU time of a process that has ended to that of the worker, and of the package or w.account.
func (w *Worker) chargeCPU(p *build.Package, c *exec.Cmd) {
	if c.ProcessState != nil {
		used := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
		w.CPU += used
		if w.Account == nil {
			w.Pool.CPU(p).Add(int64(used))
		} else {
			w.Account.CPU.Add(int64(used))
		}
	}
}

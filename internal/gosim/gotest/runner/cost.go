package runner

import (
	"cmp"
	"os/exec"

	"gyre/internal/gosim/gotest/build"
)

// The costs of a run, in steps. A step is one scheduling point with the code that leads to it. The others are roughly
// in proportion to their CPU time.
const (
	stepsPerSwitch  = 5      // passing control to another goroutine
	StepsPerRun     = 300    // starting and ending a run
	StepsPerProcess = 45_000 // starting and ending a process

	RaceSlowdown = 5 // the factor by which the race detector multiplies all costs
)

// slowdown returns the factor by which the package's build flags multiply the cost of a run.
func slowdown(p *build.Package) uint64 {
	if p.DetectsRaces() {
		return RaceSlowdown
	}
	return 1
}

// ProcessSteps returns the cost of starting and ending a test process of the package.
func ProcessSteps(p *build.Package) uint64 { return StepsPerProcess * slowdown(p) }

// chargeSteps adds the cost of the simulated process that has just ended, after the given number of runs, to w.steps.
func (w *Worker) chargeSteps(p *build.Package, runs uint64) {
	w.Steps += slowdown(p) * (StepsPerProcess + runs*StepsPerRun + w.Board.Points() + stepsPerSwitch*w.Board.Progress())
}

// chargeCPU adds the CPU time of a process that has ended to that of the worker, and of the package or w.account.
func (w *Worker) chargeCPU(p *build.Package, c *exec.Cmd) {
	if c.ProcessState != nil {
		used := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
		w.CPU += used
		cmp.Or(w.Account, w.Pool.CPU(p)).Add(int64(used))
	}
}

package gotest

import (
	"math"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
)

// A scheduleRunner runs one test under the schedules that package dpor asks for. It reuses one process for as long
// as no state survives from one run to the next.
type scheduleRunner struct {
	worker   *worker
	test     Test
	config   overlay.RunConfig  // the seed and the modes of all runs
	isolated bool               // each run gets its own process
	process  *overlay.Runner    // nil if none is running
	wait     func()             // waits for the process and releases the package's directory
	written  dpor.WrittenMemory // what the earlier runs in the process have written
	partial  bool               // the record of the last run is incomplete
}

// newScheduleRunner returns a runner for the exhaustive search of t. If isolated is set, each run gets a new
// process.
func (w *worker) newScheduleRunner(t Test, isolated bool, modes overlay.Modes) *scheduleRunner {
	schedule := t.defaultSchedule()
	schedule.Modes = schedule.Modes&^overlay.PreemptAllSync | overlay.Exhaustive | modes
	if t.WholeProcess {
		schedule.StandaloneStart = startTime(schedule)
	}
	return &scheduleRunner{worker: w, test: t, config: schedule, isolated: isolated}
}

// run runs the test under one schedule for the exhaustive search; it is a dpor.Runner. It returns errStateSurvives if a
// run in a shared process reads a global variable that an earlier run wrote. The caller then starts over with a process
// for each run.
func (r *scheduleRunner) run(schedule []dpor.Switch) (*dpor.Run, error) {
	// Global variables lie below this address. Heap addresses are reused, so a match there would prove nothing.
	const globalsEnd = 1 << 32
	if r.process == nil && !r.isolated {
		if err := r.checkRepeatable(); err != nil {
			return nil, err
		}
	}
	run, err := r.runOnce(schedule)
	// Add records this run's writes, and reports whether the run read what an earlier one wrote.
	if err == nil && !r.isolated && r.written.Add(run, globalsEnd) {
		return nil, errStateSurvives
	}
	return run, err
}

// checkRepeatable tests whether many runs can share a process, by running the default schedule twice in a new one. It
// returns errStateSurvives unless the second run behaves like the first and reads nothing that the first wrote.
func (r *scheduleRunner) checkRepeatable() (err error) {
	var runs [2]*dpor.Run
	r.written = dpor.WrittenMemory{}
	for i := range runs {
		if runs[i], err = r.runOnce(nil); err != nil && i == 0 {
			return err
		}
		// Add records this run's writes, and reports whether the run read what an earlier one wrote, at any address.
		if err != nil || runs[i].Failed || r.written.Add(runs[i], math.MaxUint64) {
			return errStateSurvives
		}
	}
	if !dpor.SameBehavior(runs[0], runs[1]) {
		return errStateSurvives
	}
	return nil
}

// runOnce runs one schedule, and starts a process first if there is none. A passing run that the search cannot
// use, because its record is incomplete or it did not finish, is returned as an error. A failing run is always
// returned.
func (r *scheduleRunner) runOnce(schedule []dpor.Switch) (*dpor.Run, error) {
	if r.process == nil {
		if err := r.startProcess(); err != nil {
			return nil, err
		}
	}
	timeout := r.worker.timeout
	if !r.worker.deadline.IsZero() {
		timeout = min(timeout, time.Until(r.worker.deadline)+time.Second)
	}
	round := r.process.Run(schedule, timeout)
	r.worker.runs.Add(1)
	// The test process lists in shared memory what it could not simulate. round.Whole is false if its log overflowed.
	missing := r.worker.board.Record().Unsupported
	r.partial = len(missing) > 0 || !round.Whole
	if round.ProcessLost || r.isolated {
		r.stopProcess()
	}
	switch {
	case round.Failed:
	case len(missing) > 0:
		n := parseNote(missing[0])
		n.at = r.test.Package.displayPath(n.at)
		return nil, noteError{n}
	case !round.Whole:
		return nil, errLogFull
	case round.ProcessLost:
		return nil, errRunTooLong
	}
	return &round.Run, nil
}

// startProcess starts the test binary so that it repeats the test indefinitely and asks for a schedule before each run.
// It holds a lock on the package's directory, usually a shared one, until stopProcess is called.
func (r *scheduleRunner) startProcess() error {
	const times, grace = "1000000000", 2 * time.Second
	_, unlock := r.test.Package.lockDir(false)
	c, _ := r.worker.testCommand(r.test, "-test.count", times)
	r.wait = func() {
		if c.Process != nil {
			kill := time.AfterFunc(grace, func() { _ = c.Process.Kill() })
			_ = c.Wait() // the runs have already reported their results
			kill.Stop()
		}
		unlock()
	}
	process, err := r.worker.board.StartRunner(c, r.config)
	r.process = process
	if err != nil {
		r.wait()
	}
	return err
}

// stopProcess ends the test process, if there is one, and waits for it.
func (r *scheduleRunner) stopProcess() {
	if r.process != nil {
		r.process.Close()
		r.wait()
		r.process = nil
	}
}

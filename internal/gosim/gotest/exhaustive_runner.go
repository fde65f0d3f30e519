package gotest

import (
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
)

// A scheduleRunner runs one test under the schedules that package dpor asks for. It reuses one process for as long
// as no state survives from one run to the next.
type scheduleRunner struct {
	worker   *worker
	test     Test
	config   overlay.RunConfig // the seed and the modes of all runs
	env      []string          // additions to the environment of its processes
	timeout  time.Duration     // the limit for one run, in real time
	isolated bool              // each run gets its own process
	partial  bool              // the record of the last run is incomplete

	process     *overlay.Runner    // nil if none is running
	wait        func()             // waits for the process and releases the package's directory
	written     dpor.WrittenMemory // what the earlier runs in the process have written
	runsEarlier int                // the number of those runs
}

// newScheduleRunner returns a runner for the interleavings of t, with modes added to the scheduler's options. With
// overlay.LogLibraries, it runs the fully instrumented binary.
func (w *worker) newScheduleRunner(t Test, modes overlay.Modes) *scheduleRunner {
	schedule := t.defaultSchedule()
	schedule.Modes = schedule.Modes&^overlay.PreemptAllSync | overlay.Exhaustive | overlay.UniformSteps | modes
	if t.WholeProcess {
		schedule.StandaloneStart = startTime(schedule)
	}
	return &scheduleRunner{worker: w, test: t, config: schedule, timeout: w.timeout}
}

// run runs one schedule, and makes sure that earlier runs have not influenced it. It is a dpor.Runner.
//
// Runs share a process to save time. A run that may have been influenced is repeated in a new process. That is so if it
// reads memory that an earlier run has written, or ends with an error and is not the first in its process.
func (r *scheduleRunner) run(schedule []dpor.Switch) (*dpor.Run, error) {
	const maxWords = 1 << 20 // limits the memory of r.written
	for {
		run, err := r.runOnce(schedule)
		failedInNewProcess := err != nil && r.runsEarlier == 0
		if r.isolated || failedInNewProcess { // no earlier run can have had an influence
			return run, err
		}
		if err != nil {
			r.abandonProcess()
			continue
		}
		readsEarlierWrite := r.written.Add(run)
		if readsEarlierWrite {
			r.abandonProcess()
			continue
		}
		r.runsEarlier++
		if len(r.written) > maxWords {
			r.stopProcess()
		}
		return run, nil
	}
}

// abandonProcess stops a process whose last run may have been influenced by earlier ones. That happens now and then
// just because the collector has reused an address. But if it happens to the second run of a process, it would probably
// happen to all, so from then on each run gets its own process.
func (r *scheduleRunner) abandonProcess() {
	if wasSecondRun := r.runsEarlier == 1; wasSecondRun {
		r.isolated = true
	}
	r.stopProcess()
}

// confirm checks that the failure of the last run is real, by replaying it in a new process of the usual test binary.
// It returns the replay if that fails too, and otherwise an error.
func (r *scheduleRunner) confirm() (*failedRun, error) {
	w, schedule := r.worker, r.config
	schedule.Modes &^= overlay.LogLibraries       // the usual binary has no instrumentation in libraries
	schedule.Switches = w.board.Record().Switches // the scheduling choices that the last run has made
	o := w.run(r.test, schedule)
	o = w.confirmAlone(r.test, schedule, o) // rules out interference from other tests
	switch {
	case o.stopped() || o.outOfTime:
		return nil, errRunTooLong
	case o.Failed:
		return &failedRun{schedule: schedule, outcome: o}, nil
	}
	return nil, dpor.ErrNondeterministic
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
	timeout := r.timeout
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
		return &round.Run, nil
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
	const exclusive = false
	_, unlock := r.test.Package.lockDir(exclusive)
	c, _ := r.worker.testCommand(r.test, "-test.count", times)
	c.Env = append(c.Env, r.env...)
	if r.config.Modes&overlay.LogLibraries != 0 {
		c.Path = r.test.Package.fullBinary // the binary in which libraries are instrumented too
	}
	// A new process has no state from earlier runs.
	r.written, r.runsEarlier = dpor.WrittenMemory{}, 0
	// r.wait waits for the process to exit, kills it after a grace period, and releases the lock.
	r.wait = func() {
		if c.Process != nil {
			kill := time.AfterFunc(grace, func() { _ = c.Process.Kill() })
			_ = c.Wait() // the runs have already reported their results
			kill.Stop()
			r.worker.chargeCPU(r.test.Package, c)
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

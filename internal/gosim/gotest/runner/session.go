package runner

import (
	"errors"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
)

// A Session runs one test under the schedules that package dpor asks for. It reuses one process for as long
// as no state survives from one run to the next.
type Session struct {
	worker   *Worker
	test     Test
	Config   overlay.RunConfig // the seed and the modes of all runs
	Env      []string          // additions to the environment of its processes
	Timeout  time.Duration     // the limit for one run, in real time
	Isolated bool              // each run gets its own process
	allLeaks bool              // see CheckAllLeaks
	Partial  bool              // the record of the last run is incomplete

	process     *overlay.Runner    // nil if none is running
	output      *LimitedBuffer     // that of the latest process
	wait        func()             // waits for the process and releases the package's directory
	written     dpor.WrittenMemory // what the earlier runs in the process have written
	runsEarlier int                // the number of those runs
}

// NewSession returns a runner for the interleavings of t, with modes added to the scheduler's options. With
// overlay.LogLibraries, it runs the fully instrumented binary.
func (w *Worker) NewSession(t Test, modes overlay.Modes) *Session {
	schedule := t.DefaultSchedule()
	schedule.Modes = schedule.Modes&^overlay.PreemptAllSync | overlay.Exhaustive | overlay.UniformSteps | modes
	schedule.Modes = t.withoutUsualLeaks(schedule.Modes)
	return &Session{worker: w, test: t, Config: t.withClock(schedule), Timeout: w.Timeout}
}

// CheckAllLeaks makes the session fail for every leak that its test does not tolerate. Only the output tells leaks
// apart, so each run then needs its own process.
func (r *Session) CheckAllLeaks() {
	r.Config.Modes = r.Config.Modes&^overlay.LockLeaksOnly | r.test.leakModes()
	r.allLeaks, r.Isolated = true, true
}

// Run runs one schedule, and makes sure that earlier runs have not influenced it. It is a dpor.Runner.
//
// Runs share a process to save time. A run that may have been influenced is repeated in a new process. That is so if it
// reads memory that an earlier run has written, or ends with an error and is not the first in its process.
func (r *Session) Run(schedule []dpor.Switch) (*dpor.Run, error) {
	const maxWords = 1 << 20 // limits the memory of r.written
	for {
		run, err := r.RunOnce(schedule)
		failedInNewProcess := err != nil && r.runsEarlier == 0
		if r.Isolated || failedInNewProcess { // no earlier run can have had an influence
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
			r.Stop()
		}
		return run, nil
	}
}

// abandonProcess stops a process whose last run may have been influenced by earlier ones. That happens now and then
// just because the collector has reused an address. But if it happens to the second run of a process, it would probably
// happen to all, so from then on each run gets its own process.
func (r *Session) abandonProcess() {
	if wasSecondRun := r.runsEarlier == 1; wasSecondRun {
		r.Isolated = true
	}
	r.Stop()
}

// Confirm checks that the failure of the last run is real, by replaying it in a new process of the usual test binary.
// It returns the replay if that fails too, and otherwise an error.
func (r *Session) Confirm() (*FailedRun, error) {
	w, schedule := r.worker, r.Config
	schedule.Modes &^= overlay.LogLibraries       // the usual binary has no instrumentation in libraries
	schedule.Switches = w.Board.Record().Switches // the scheduling choices that the last run has made
	o := w.Confirm(r.test, schedule)
	o = w.ConfirmAlone(r.test, schedule, o) // rules out interference from other tests
	switch {
	case o.Stopped() && len(o.FailuresBeforeStop()) == 0 || o.OutOfTime:
		return nil, errRunTooLong
	case o.Failed:
		return &FailedRun{Schedule: schedule, Outcome: o}, nil
	}
	return nil, dpor.ErrNondeterministic
}

// RunOnce runs one schedule, and starts a process first if there is none. A passing run that the search cannot
// use, because its record is incomplete or it did not finish, is returned as an error. A failing run is always
// returned.
func (r *Session) RunOnce(schedule []dpor.Switch) (*dpor.Run, error) {
	if r.process == nil {
		if err := r.startProcess(); err != nil {
			return nil, err
		}
	}
	timeout := r.Timeout
	if !r.worker.Deadline.IsZero() {
		timeout = min(timeout, time.Until(r.worker.Deadline)+time.Second)
	}
	if !r.worker.Cutoff.IsZero() {
		timeout = min(timeout, max(time.Until(r.worker.Cutoff), time.Millisecond))
	}
	round := r.process.Run(schedule, timeout)
	r.worker.Pool.Runs.Add(1)
	// The test process lists in shared memory what it could not simulate. round.Whole is false if its log overflowed.
	missing := r.worker.Board.Record().Unsupported
	r.Partial = len(missing) > 0 || !round.Whole
	if round.ProcessLost || r.Isolated {
		r.Stop()
	}
	if r.allLeaks && round.Failed && r.test.Target().HasOnlyUsualLeaks(r.output.String()) {
		round.Failed, round.ProcessLost = false, false
	}
	// The run has outlasted its time, but that does not undo what had gone wrong in it.
	if round.ProcessLost && len(r.test.Target().FailuresSoFar(r.output.String())) > 0 {
		round.Failed = true
	}
	switch {
	case r.worker.isInterrupted():
		return nil, errRunTooLong
	case round.Failed:
		return &round.Run, nil
	case len(missing) > 0:
		n := diagnose.ParseNote(missing[0])
		n.At = r.test.Package.DisplayPath(n.At)
		return nil, NoteError{n}
	case !round.Whole:
		return nil, ErrLogFull
	case round.ProcessLost:
		return nil, errRunTooLong
	}
	return &round.Run, nil
}

// startProcess starts the test binary so that it repeats the test indefinitely and asks for a schedule before each run.
// It holds a lock on the package's directory, usually a shared one, until Stop is called.
func (r *Session) startProcess() error {
	const times, grace = "1000000000", 2 * time.Second
	const exclusive = false
	_, unlock := r.worker.Pool.LockDir(r.test.Package, exclusive)
	c, output := r.worker.testCommand(r.test, "-test.count", times)
	r.output = output
	c.Env = append(c.Env, r.Env...)
	if r.Config.Modes&overlay.LogLibraries != 0 {
		c.Path = r.test.Package.FullBinary // the binary in which libraries are instrumented too
	}
	// A new process has no state from earlier runs.
	r.written, r.runsEarlier = dpor.WrittenMemory{}, 0
	// r.wait waits for the process to exit, kills it after a grace period, and releases the lock.
	spare := func() bool { return true }
	r.wait = func() {
		defer spare()
		if c.Process != nil {
			kill := time.AfterFunc(grace, func() { _ = c.Process.Kill() })
			_ = c.Wait() // the runs have already reported their results
			kill.Stop()
			r.worker.chargeCPU(r.test.Package, c)
		}
		unlock()
	}
	process, err := r.worker.Board.StartRunner(c, r.Config)
	r.process = process
	if err != nil {
		r.wait()
		return err
	}
	spare = r.worker.killWhenInterrupted(c)
	return nil
}

// Stop ends the test process, if there is one, and waits for it.
func (r *Session) Stop() {
	if r.process != nil {
		r.process.Close()
		r.wait()
		r.process = nil
	}
}

// HasProcess reports whether the next run can use a process that is already there.
func (r *Session) HasProcess() bool { return r.process != nil }

// The reasons why a passing run is of no use to package dpor. The runtime reports others, see NoteError.
var (
	ErrLogFull    = errors.New("a run has too many operations")
	errRunTooLong = errors.New("a run takes too long")
)

// A NoteError is an obstacle that the runtime has reported. Its position is ready to be printed.
type NoteError struct{ diagnose.Note }

func (e NoteError) Error() string {
	text := e.Text
	if e.Kind == diagnose.NotePolling {
		text = "it polls in a loop"
	}
	if e.At != "" {
		text += " at " + e.At
	}
	return text
}

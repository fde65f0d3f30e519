package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// gorace holds the options of the race detector. It must not sleep at exit, and must report a race again in every run
// of a process.
const gorace = "GORACE=atexit_sleep_ms=0 suppress_equal_stacks=0 suppress_equal_addresses=0 "

// A Worker runs one test process at a time.
type Worker struct {
	Board    *overlay.SharedMem
	Timeout  time.Duration
	Args     []string // extra arguments for the test binary
	Flags    Flags
	Number   int       // unique among the workers
	Repeat   int       // how often to run each seed
	Deadline time.Time // when to stop any run; zero for never
	// Cutoff, unless it is zero, is the time at which a run is stopped at once, and after which none begins. Deadline
	// spares short runs, so that a failure can still be confirmed.
	Cutoff time.Time
	// Interrupted, unless it is nil, has the effect of Cutoff once it ends.
	Interrupted context.Context
	Pool        *Pool
	Reporter    *progress.Reporter
	Coverage    build.CoverageSlot
	Inputs      *build.InputLog // if set, it learns what simulated runs read, in the place of the log of their package
	Probing     bool            // stop a run early if the test appears to need real time
	// BusyLimit, unless it is 0, takes the place of SlowLimit for a run that uses the clock and has long loops.
	BusyLimit time.Duration

	// OverBudget reports whether a run must be stopped that has used this much CPU time. It is nil if there is no limit.
	OverBudget func(running time.Duration) bool
	Account    *Account      // if set, it is charged in the place of the package
	Steps      uint64        // the cost of all its simulated processes so far
	CPU        time.Duration // the CPU time of all its processes so far
	Seen       Observations  // what they have shown since the caller last cleared this

	confirming bool // see Confirming
}

// Confirming suspends the worker's deadlines and its budget until done is called. It is for the few runs that decide
// whether a failure counts: if they were stopped, a failure that has been seen would pass. An interrupt still stops
// them.
func (w *Worker) Confirming() (done func()) {
	before := w.confirming
	w.confirming = true
	return func() { w.confirming = before }
}

// OutOfTime reports whether the worker's deadline has passed, or its budget of CPU time is used up.
func (w *Worker) OutOfTime() bool {
	return w.mustStop(0)
}

// mustStop is OutOfTime during a run that has used some CPU time.
func (w *Worker) mustStop(running time.Duration) bool {
	isOver := hasPassed(w.Deadline) || hasPassed(w.Cutoff) || w.OverBudget != nil && w.OverBudget(running)
	return isOver && !w.confirming || w.isInterrupted()
}

func (w *Worker) isInterrupted() bool { return w.Interrupted != nil && w.Interrupted.Err() != nil }

// killWhenInterrupted kills the started process of c if the worker is interrupted, until stop is called. stop reports
// false if that has happened.
func (w *Worker) killWhenInterrupted(c *exec.Cmd) (stop func() bool) {
	if w.Interrupted == nil {
		return func() bool { return true }
	}
	return context.AfterFunc(w.Interrupted, func() {
		build.KillProcessGroup(c.Process.Pid)
		_ = c.Process.Kill()
	})
}

func hasPassed(limit time.Time) bool { return !limit.IsZero() && time.Now().After(limit) }

// Run runs a test once under a schedule, in a new process. args are extra arguments for the test binary.
func (w *Worker) Run(t Test, o overlay.RunConfig, args ...string) diagnose.Outcome {
	if t.RealTime {
		return w.RunInRealTime(t, o.Seed, w.Timeout)
	}
	const exclusive = false
	wasAlone, unlock := w.Pool.LockDir(t.Package, exclusive)
	defer unlock()
	out := w.runProcess(t, o, args...)
	out.Alone = wasAlone()
	return out
}

// Confirm is Run for a schedule that has failed in a process which it has shared with others. See Confirming.
func (w *Worker) Confirm(t Test, schedule overlay.RunConfig) diagnose.Outcome {
	defer w.Confirming()()
	return w.Run(t, schedule)
}

// ConfirmAlone rules out that a run has failed only because concurrent tests used the same files. out is the outcome of
// that run under schedule. If it is a failure, ConfirmAlone repeats the run while no other test of the package runs,
// and returns the new outcome. If that passes, the package's tests run one at a time from then on.
func (w *Worker) ConfirmAlone(
	t Test, schedule overlay.RunConfig, out diagnose.Outcome, args ...string,
) diagnose.Outcome {
	// A test that only leaked has otherwise passed, so shared files have not disturbed it.
	if !out.Failed || out.Alone || out.OnlyLeaked() {
		return out
	}
	// Running alone would not help a test that was stopped because it appears to need real time.
	if needsRealTime := out.Stopped() && out.MayTalkToChild() || StoppedAsSlow(&out); needsRealTime {
		return out
	}
	const exclusive = true
	_, unlock := w.Pool.LockDir(t.Package, exclusive)
	defer unlock()
	defer w.Confirming()()
	out = w.runProcess(t, schedule, args...)
	if !out.Failed && !out.OutOfTime {
		w.Pool.dirOf(t.Package).serial.Store(true)
	}
	return out
}

// runOnce starts the test binary under a schedule, waits for it and classifies the result. The caller must hold the
// lock on the package's directory.
func (w *Worker) runOnce(t Test, schedule overlay.RunConfig, args ...string) diagnose.Outcome {
	if hasPassed(w.Cutoff) && !w.confirming || w.isInterrupted() {
		return diagnose.Outcome{OutOfTime: true}
	}
	schedule = t.withClock(schedule)
	c, output := w.testCommand(t, args...)
	w.Board.Attach(c, schedule) // the board is the memory that the worker shares with the process
	w.Pool.Runs.Add(1)
	err := w.supervise(t, c)
	w.chargeCPU(t.Package, c)
	const runsInProcess = 1
	w.chargeSteps(t.Package, runsInProcess)
	if errors.Is(err, errOutOfTime) {
		return t.outOfTime(output.String())
	}
	o := t.Target().Outcome(output.String(), err)
	if o.Stopped() && o.Ending != "" { // The watchdog has asked only for the stacks.
		stacks := registers.ReplaceAllString(o.Ending, "")
		o.Output, o.Verbose = strings.Replace(o.Output, o.Ending, stacks, 1), strings.Replace(o.Verbose, o.Ending, stacks, 1)
		o.Ending = stacks
	}
	// usedAfterEnd means that a goroutine used its testing.T after the test had completed.
	if o.UsedAfterEnd && schedule.Modes&overlay.CheckLeaks != 0 {
		// The leak check keeps goroutines running that would have ended with the process, so it may have caused this.
		schedule.Modes &^= overlay.CheckLeaks
		return w.runOnce(t, schedule, args...)
	}
	// Add what the runtime has recorded about the run, and classify the features that it could not simulate.
	o.Record = w.Board.Record()
	w.observe(t, &o.Record)
	if !schedule.Replay {
		w.Seen.Interleavings = append(w.Seen.Interleavings, Interleaving{schedule.Seed, o.Interleaving})
	}
	if t.Obstructed { // That explains none of the symptoms that count.
		o.Unsupported = nil
	}
	for _, line := range o.Unsupported {
		o.Notes = append(o.Notes, diagnose.ParseNote(line))
	}
	return o
}

// outOfTime returns the outcome of a simulated run of t that a limit has ended after it had printed output.
func (t Test) outOfTime(output string) diagnose.Outcome {
	return diagnose.Outcome{OutOfTime: true, Unconfirmed: t.Target().FailuresSoFar(output)}
}

// testCommand returns the command that runs a test with extraArgs, and the buffer that receives its output.
func (w *Worker) testCommand(t Test, extraArgs ...string) (*exec.Cmd, *LimitedBuffer) {
	// A test that uses testing/synctest runs under the timeout of package testing. If the whole process is simulated,
	// that timeout would fire in virtual time, so the worker's watchdog enforces it instead.
	timeout := w.Timeout.String()
	if t.WholeProcess {
		timeout = "0"
	}
	args := []string{
		"-test.run", t.RunPattern(), "-test.paniconexit0", "-test.timeout", timeout,
		"-test.benchtime", "100x", // otherwise testing.Benchmark would run for a second of virtual time
	}
	s := w.SettingOf(t)
	c := exec.Command(t.Package.Binary, slices.Concat(args, s.Flags.Simulated(t), extraArgs, t.Args(s.Args))...)
	c.Dir = cmp.Or(t.rapidDir, t.Package.Dir)
	tempDir := w.resetTempDir()
	if t.Package.OnlyTypes { // It cannot see the package.
		c.Dir = tempDir
	}
	if t.Input.Rapid != "" {
		c.Args = append(c.Args, t.RapidArgs(tempDir)...)
	}
	c.Env = append(slices.Clip(s.Env), "PWD="+c.Dir, gorace+s.getenv("GORACE"), "GOTRACEBACK=all", "GINKGO_NO_COLOR=1")
	if t.WholeProcess {
		// Give the process an empty temporary directory, and make it use Go's own DNS resolver instead of the C library's.
		c.Env = append(c.Env, sandbox.TempEnv+"="+tempDir,
			"GODEBUG="+strings.TrimPrefix(s.getenv("GODEBUG")+",netdns=go", ","))
	}
	c.SysProcAttr = build.OwnProcessGroup()
	c.WaitDelay = time.Second // a child of the test may hold its output open
	out := &LimitedBuffer{}
	c.Stdout, c.Stderr = out, out
	// Make the process record its coverage and, for the result cache, the inputs that it reads, if these are wanted.
	w.Coverage.Attach(c, t.Package, w.Number)
	cmp.Or(w.Inputs, t.Package.Inputs).Attach(c)
	if g := t.generator(); g != nil {
		g.Prepare(c)
	}
	return c, out
}

// resetTempDir empties the worker's temporary directory and returns it. The name is the same in every run, for
// determinism, and short, because the path of a Unix socket has at most 107 bytes.
func (w *Worker) resetTempDir() string {
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("%03d", w.Number))
	_ = os.RemoveAll(dir)
	_ = os.MkdirAll(dir, 0o777) // if this fails, the test reports it
	return dir
}

// RunCompiled runs a test binary that has the schedule of t compiled in, with args as its only arguments. It gets
// shared memory only for the watchdog and for the stacks of its failures. start is the virtual time at which it starts.
func (w *Worker) RunCompiled(t Test, binary string, start time.Time, args ...string) diagnose.Outcome {
	c, output := w.testCommand(t)
	c.Path, c.Args = binary, append([]string{binary, "-test.paniconexit0"}, args...)
	w.Board.Attach(c, overlay.RunConfig{StandaloneStart: start})
	err := w.supervise(t, c)
	return t.Target().Outcome(output.String(), err)
}

// RunInOneProcess runs the test with up to n seeds, starting at from, in a single process that exits at the first
// failure. It returns how many seeds passed, and the outcome of the last run. If all passed, that has only the hash of
// the last schedule. After a failure it has the output of the whole process.
//
// If it is not clear that the run which has ended the process is a failure, it repeats that run alone. If that passes,
// it goes on in a further process.
func (w *Worker) RunInOneProcess(t Test, from, n uint64) (passed uint64, last diagnose.Outcome) {
	if g := t.generator(); g != nil {
		return g.RunSeeds(process{t, w}, t.Input.Calls, from, n)
	}
	for passed < n {
		size := n - passed
		if t.toleratesLeaks() {
			size = min(size, leakyBatch)
		}
		more, last, isUnclear := w.runBatch(t, from+passed, size)
		passed += more
		if more == size && passed < n {
			continue
		}
		if !isUnclear {
			return passed, last
		}
		last = w.Confirm(t, t.SeededSchedule(from+passed))
		if last.Failed || last.OutOfTime {
			return passed, last
		}
		passed++
		if passed == n {
			return passed, last
		}
		t = t.Patient() // Its IdleLimit is too tight.
	}
	return passed, last
}

// leakyBatch is the most seeds that share a process if their test has tolerated leaks. To package testing each such run
// is a failure, so the process must go on after failures, and its runs after a real one are wasted.
const leakyBatch = 16

// runBatch is RunInOneProcess with one process.
func (w *Worker) runBatch(t Test, from, n uint64) (passed uint64, last diagnose.Outcome, isUnclear bool) {
	var args []string
	if !t.toleratesLeaks() {
		args = append(args, "-test.failfast")
	}
	output, err := w.executeBatch(t, from, n, args...)
	runs, tolerated := w.Board.Runs(), t.Target().ToleratedRuns(output)
	for ; passed < uint64(len(runs)) && (!runs[passed].Failed || tolerated > 0); passed++ {
		if runs[passed].Failed {
			tolerated--
		}
	}
	switch {
	case passed == n:
		last.Hash = runs[n-1].Hash
	case errors.Is(err, errOutOfTime): // The process may have been about to report a failure.
		isUnclear = passed < uint64(len(runs))
		if !isUnclear {
			last = t.outOfTime(output)
		}
	case w.Board.Uses().Has(overlay.UsedAllIdles), t.toleratesLeaks():
		isUnclear = true
	default:
		last = t.Target().Outcome(output, err)
	}
	return passed, last, isUnclear
}

// executeBatch runs a process with n seeds and further arguments, and charges its cost. It returns the output, and the
// error with which the process has ended.
func (w *Worker) executeBatch(t Test, from, n uint64, args ...string) (string, error) {
	var schedules []overlay.RunConfig
	for seed := from; seed < from+n; seed++ {
		schedules = append(schedules, t.withClock(t.SeededSchedule(seed)))
	}
	c, output := w.testCommand(t, append(args, "-test.count", fmt.Sprint(len(schedules)))...)
	w.Board.AttachBatch(c, schedules)
	const exclusive = false // other tests may use the package's directory meanwhile
	_, unlock := w.Pool.LockDir(t.Package, exclusive)
	err := w.supervise(t, c)
	unlock()
	// The process has written the result of each run to the shared memory.
	started := uint64(1)
	for i, run := range w.Board.Runs() {
		started = uint64(i) + 1
		if !run.Failed || t.toleratesLeaks() {
			w.Seen.Interleavings = append(w.Seen.Interleavings, Interleaving{from + uint64(i), run.Interleaving})
			started = min(started+1, n)
		}
	}
	w.Seen.Choices |= w.Board.Choices()
	// Charge the runs, including one that did not pass, to the budgets of the search.
	w.Pool.Runs.Add(started)
	w.chargeCPU(t.Package, c)
	w.chargeSteps(t.Package, started)
	return output.String(), err
}

// A test that cannot be simulated runs in real time, with the machine's clock, sockets and scheduler. A seed then only
// injects delays, and does not reproduce a run.

// RunInRealTime runs a test once with the real clock, sockets and scheduler. The seed only injects short delays.
// No other test of the package runs meanwhile, because they may use the same ports.
func (w *Worker) RunInRealTime(t Test, seed uint64, timeout time.Duration) diagnose.Outcome {
	const exclusive = true
	_, unlock := w.Pool.LockDir(t.Package, exclusive)
	defer unlock()
	w.Pool.Runs.Add(1)
	output, err := w.runBinary(t, t.Package.Binary, timeout, overlay.RealDelayEnv(seed), gorace+os.Getenv("GORACE"),
		"GINKGO_NO_COLOR=1")
	if !diagnose.ExitedByItself(err) {
		// The process was stopped by a signal. Drop the register dump that came with its stacks.
		output = registers.ReplaceAllString(output, "")
	}
	o := t.Target().Outcome(output, err)
	o.Alone = true
	if !diagnose.ExitedByItself(err) && w.OutOfTime() {
		// The run has not hung. But it cannot be repeated, so what has failed until now counts.
		o.Symptoms = o.FailuresBeforeStop()
		if len(o.Symptoms) == 0 || w.isInterrupted() {
			return diagnose.Outcome{OutOfTime: true}
		}
		o.StopReason, o.Output = errOutOfTime, strings.TrimSuffix(o.Output, o.Ending)
		if !o.Shows(o.Symptom) {
			o.Symptom = o.Symptoms[0].Name
		}
	}
	return o
}

// registers matches the signal and register dump that a process prints along with its stacks.
var registers = regexp.MustCompile(`(?m)^(SIG\w+: .*|PC=.*|\w+ +0x[0-9a-f]+)\n`)

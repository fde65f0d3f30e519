package gotest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A Test is a test function, fuzz test or example, together with what the search has learned about it.
type Test struct {
	Package      *Package
	Name         string
	Sub          string   // the subtests to run, as in -run; empty for all
	WholeProcess bool     // the test opens no synctest bubble, so its whole process is simulated
	After        string   // the earlier tests whose side effects it needs, as in -run; they run first in its process
	Together     []string // the tests that run in its process as under go test, itself included; nil if it runs alone
	failOnLeak   bool     // a leak is a failure even if it occurs under every schedule
	focus        string   // the name of the symptom that is being investigated; see Outcome.symptom

	plain bool // it runs as in the plain run of its package; see plainrun.go
	count int  // the value of -test.count in that run

	RealTime       bool   // the test cannot be simulated, and runs in real time
	RealTimeReason string // how it fails in virtual time, for the report

	AlwaysLeaks      bool            // the test leaks goroutines under every schedule, which is tolerated
	Leaked           []Leak          // where those goroutines are blocked
	LockInversions   []LockInversion // seen under the default schedule
	Nondeterministic bool            // the same seed gave different runs
	Exhaustive       *Exhaustive     // the result of the exhaustive search; nil without Config.All
	log              string          // the output under the default schedule, if that passed; see Log

	Seeds uint64        // the number of seeds that it has completed
	Took  time.Duration // the time that workers have spent on it
}

// isRepeatable reports whether -test.count can run the test many times in one process, each time under a new schedule.
// That excludes examples, fuzz tests and Ginkgo suites.
func (t Test) isRepeatable() bool { return strings.HasPrefix(t.Name, "Test") && !t.Package.ginkgo }

// runs reports whether the test or subtest with the given name belongs to t, and not to the tests that prepare it.
func (t Test) runs(name string) bool {
	return name != "" && (topLevel(name) == t.Name || slices.Contains(t.Together, topLevel(name)))
}

// An Outcome is the result of one run of a test.
type Outcome struct {
	Failed bool
	Output string
	diagnosis
	overlay.Record

	reports  overlay.Reports
	ending   string    // the part of Output that the runtime printed when it ended the process
	symptoms []symptom // everything that went wrong
	// symptom is the name of the symptom by which runs are compared: Test.focus if the run shows that one, and otherwise
	// the first. It is empty if the run did not fail.
	symptom string

	verbose    string // Output with the lines that -test.v adds
	notes      []note // Record.Missing, classified
	refused    string // what the process was refused because it ran offline, or empty
	stopReason error  // why Gyre stopped the process or could not start it; nil if it exited by itself
	exitErr    error  // how the process exited, if it failed without reporting a failure of the test
	alone      bool   // no other test of the package ran at the same time
	outOfTime  bool   // the worker's deadline passed during the run, which neither passed nor failed
}

// stopped reports whether the process did not exit by itself.
func (o *Outcome) stopped() bool { return o.stopReason != nil }

// newOutcome classifies a run of t that printed output and ended with err. err is nil for success, an *exec.ExitError
// if the process failed by itself, and otherwise the reason why it was stopped.
func (t Test) newOutcome(output string, err error) Outcome {
	// Separate what Gyre's runtime has printed from the output of the test.
	output, refused := overlay.CutRefusal(output)
	output, reports := overlay.CutReports(output)
	o := Outcome{Output: verboseLines.ReplaceAllString(output, ""), verbose: output, refused: refused, reports: reports}
	if err == nil || t.onlyEarlierFailed(&o) && exitedByItself(err) {
		return o
	}
	o.Failed, o.diagnosis = true, diagnose(output, &reports)
	o.DataRace = o.DataRace && t.Package.detectsRaces()
	if reports.End != overlay.NoEnd {
		o.ending = output[reports.EndAt:]
	}
	// If t is a group of tests, continue with the member that has failed.
	t = t.asVictim(&o)
	if !exitedByItself(err) {
		o.stopReason = err
	} else if !reports.Results[t.Name].Failed {
		o.exitErr = err
	}
	o.symptoms = t.symptomsOf(&o)
	// Runs are compared by one symptom: the one under investigation (t.focus) if it is present, or else the first.
	o.symptom = o.symptoms[0].name
	if slices.ContainsFunc(o.symptoms, func(s symptom) bool { return s.name == t.focus }) {
		o.symptom = t.focus
	}
	return o
}

// gorace holds the options of the race detector. It must not sleep at exit, and must report a race again in every run
// of a process.
const gorace = "GORACE=atexit_sleep_ms=0 suppress_equal_stacks=0 suppress_equal_addresses=0 "

// A worker runs one test process at a time.
type worker struct {
	board    *overlay.SharedMem
	timeout  time.Duration
	args     []string       // extra arguments for the test binary
	number   int            // unique among the workers
	repeat   int            // how often to run each seed
	deadline time.Time      // when to stop any run; zero for never
	runs     *atomic.Uint64 // counts the runs of all workers
	reporter *progressReporter
	coverage coverageSlot
	// checksGoTest makes it find out whether a failure under the default schedule always occurs under go test too, because
	// a flag would excuse it otherwise.
	checksGoTest bool
	probing      bool // stop a run early if the test appears to need real time

	firstSeed, seedCount uint64 // as Config.First and Config.Count

	// overBudget reports whether a run must be stopped that has used this much CPU time. It is nil if there is no limit.
	overBudget func(running time.Duration) bool
	account    *atomic.Int64 // if set, it is charged for CPU time in the place of the package
	steps      uint64        // the cost of all its simulated processes so far
	cpu        time.Duration // the CPU time of all its processes so far
}

// outOfTime reports whether the worker's deadline has passed, or its budget of CPU time is used up.
func (w *worker) outOfTime() bool {
	return !w.deadline.IsZero() && time.Now().After(w.deadline) || w.overBudget != nil && w.overBudget(0)
}

// run runs a test once under a schedule, in a new process. args are extra arguments for the test binary.
func (w *worker) run(t Test, o overlay.RunConfig, args ...string) Outcome {
	if t.RealTime {
		return w.runInRealTime(t, o.Seed, w.timeout)
	}
	const exclusive = false
	wasAlone, unlock := t.Package.lockDir(exclusive)
	defer unlock()
	out := w.runProcess(t, o, args...)
	out.alone = wasAlone()
	return out
}

// confirmAlone rules out that a run has failed only because concurrent tests used the same files. out is the outcome of
// that run under schedule. If it is a failure, confirmAlone repeats the run while no other test of the package runs,
// and returns the new outcome. If that passes, the package's tests run one at a time from then on.
func (w *worker) confirmAlone(t Test, schedule overlay.RunConfig, out Outcome, args ...string) Outcome {
	// A test that only leaked has otherwise passed, so shared files have not disturbed it.
	if !out.Failed || out.alone || out.onlyLeaked() {
		return out
	}
	// Running alone would not help a test that was stopped because it appears to need real time.
	if needsRealTime := out.stopped() && out.mayTalkToChild() || out.stoppedAsSlow(); needsRealTime {
		return out
	}
	const exclusive = true
	_, unlock := t.Package.lockDir(exclusive)
	defer unlock()
	out = w.runProcess(t, schedule, args...)
	if !out.Failed {
		t.Package.serial.Store(true)
	}
	return out
}

// lockDir waits until a test may run in the package's directory. Tests share the directory, unless exclusive is set or
// the package's tests must run one at a time (p.serial). It returns two functions: wasAlone reports whether the caller
// has had the directory to itself so far, and unlock releases it.
func (p *Package) lockDir(exclusive bool) (wasAlone func() bool, unlock func()) {
	if exclusive || p.serial.Load() {
		p.dirLock.Lock()
		return func() bool { return true }, p.dirLock.Unlock
	}
	p.dirLock.RLock()
	// The counters say how many tests have ever entered and left. The caller is alone as long as it is the only one to
	// have entered, apart from those that had left before it came. dirLeft is read first, so that a test which leaves in
	// between counts as present.
	left := p.dirLeft.Load()
	p.dirEntered.Add(1)
	wasAlone = func() bool { return p.dirEntered.Load() == left+1 }
	return wasAlone, func() {
		p.dirLeft.Add(1)
		p.dirLock.RUnlock()
	}
}

// runProcess starts the test binary under a schedule, waits for it and classifies the result. The caller must hold the
// lock on the package's directory.
func (w *worker) runProcess(t Test, schedule overlay.RunConfig, args ...string) Outcome {
	if t.WholeProcess {
		schedule.StandaloneStart = startTime(schedule)
	}
	c, output := w.testCommand(t, args...)
	w.board.Attach(c, schedule) // the board is the memory that the worker shares with the process
	w.runs.Add(1)
	err := w.supervise(c)
	w.chargeCPU(t.Package, c)
	const runsInProcess = 1
	w.chargeSteps(t.Package, runsInProcess)
	if errors.Is(err, errOutOfTime) {
		return Outcome{outOfTime: true}
	}
	o := t.newOutcome(output.String(), err)
	// usedAfterEnd means that a goroutine used its testing.T after the test had completed.
	if o.usedAfterEnd && schedule.Modes&overlay.CheckLeaks != 0 {
		// The leak check keeps goroutines running that would have ended with the process, so it may have caused this.
		schedule.Modes &^= overlay.CheckLeaks
		return w.runProcess(t, schedule, args...)
	}
	// Add what the runtime has recorded about the run, and classify the features that it could not simulate.
	o.Record = w.board.Record()
	for _, line := range o.Unsupported {
		o.notes = append(o.notes, parseNote(line))
	}
	return o
}

// testCommand returns the command that runs a test with extraArgs, and the buffer that receives its output.
func (w *worker) testCommand(t Test, extraArgs ...string) (*exec.Cmd, *limitedBuffer) {
	// A test that uses testing/synctest runs its subtests one at a time, under the timeout of package testing. If the
	// whole process is simulated, that timeout would fire in virtual time, so the worker's watchdog enforces it instead.
	parallel, timeout := "1", w.timeout.String()
	if t.WholeProcess {
		parallel, timeout = "8", "0"
	}
	args := []string{
		"-test.run", t.runPattern(), "-test.paniconexit0", "-test.timeout", timeout,
		"-test.benchtime", "100x", // otherwise testing.Benchmark would run for a second of virtual time
	}
	if !t.Package.ginkgo { // Ginkgo rejects this flag
		args = append(args, "-test.parallel", parallel)
	}
	c := exec.Command(t.Package.binary, slices.Concat(args, extraArgs, w.args)...)
	c.Dir = t.Package.Dir
	c.Env = append(os.Environ(), "PWD="+c.Dir, gorace+os.Getenv("GORACE"), "GOTRACEBACK=all", "GINKGO_NO_COLOR=1")
	if t.WholeProcess {
		// Give the process an empty temporary directory, and make it use Go's own DNS resolver instead of the C library's.
		c.Env = append(c.Env, sandbox.TempEnv+"="+w.resetTempDir(),
			"GODEBUG="+strings.TrimPrefix(os.Getenv("GODEBUG")+",netdns=go", ","))
	}
	c.SysProcAttr = ownProcessGroup()
	c.WaitDelay = time.Second // a child of the test may hold its output open
	out := &limitedBuffer{}
	c.Stdout, c.Stderr = out, out
	// Make the process record its coverage and, for the result cache, the inputs that it reads, if these are wanted.
	w.coverage.attach(c, t.Package, w.number)
	t.Package.inputs.attach(c)
	return c, out
}

// resetTempDir empties the worker's temporary directory and returns it. The name is the same in every run, for
// determinism, and short, because the path of a Unix socket has at most 107 bytes.
func (w *worker) resetTempDir() string {
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("%03d", w.number))
	_ = os.RemoveAll(dir)
	_ = os.MkdirAll(dir, 0o777) // if this fails, the test reports it
	return dir
}

// stallLimit is how much CPU time a run may use without a scheduling step. A run that is idle may last twice as
// long.
const stallLimit = 8 * time.Second

// The reasons for which the watchdog stops a run. See also timeoutError.
var (
	errOutOfTime    = errors.New("no time is left")
	errChildSockets = errors.New("it uses both sockets and a child process")
	errSlow         = errors.New("it computes for much longer than in real time")
	errSpins        = errors.New("a goroutine spins and lets no other run")
	errIdle         = errors.New("it waits for an external event that does not come")
)

// timeoutError returns the reason for stopping a run that exceeded a timeout.
func timeoutError(timeout time.Duration) error {
	return fmt.Errorf("it ran for longer than %s", timeout)
}

// supervise runs a command under the watchdog. It returns the watchdog's reason if that stopped the process, and
// otherwise the result of Wait. A process that hangs is asked for its stacks before it is killed.
func (w *worker) supervise(c *exec.Cmd) error {
	start := time.Now()
	if err := c.Start(); err != nil {
		return err
	}
	var stopReason error
	exited, watchDone := make(chan bool), make(chan bool)
	go func() {
		defer close(watchDone)
		stopReason = w.watch(c.Process.Pid, start, exited)
		// These reasons are not hangs, so the stacks are of no interest.
		if errors.Is(stopReason, errOutOfTime) || errors.Is(stopReason, errChildSockets) || errors.Is(stopReason, errSlow) {
			_ = c.Process.Kill()
		} else if stopReason != nil {
			_ = c.Process.Signal(overlay.StackDumpSignal) // not SIGQUIT, which a test may catch
			kill := time.AfterFunc(stallLimit, func() { _ = c.Process.Kill() })
			<-exited
			kill.Stop()
		}
	}()
	err := c.Wait()
	close(exited)
	<-watchDone
	// If the test started child processes, kill those that it left behind.
	if w.board.Uses().Has(overlay.UsedChild) {
		killProcessGroup(c.Process.Pid)
	}
	if stopReason != nil {
		return stopReason
	}
	if errors.Is(err, exec.ErrWaitDelay) { // the test has passed
		return nil
	}
	return err
}

// watch is the watchdog of a test process. It returns nil once exited is closed, or else the reason why the process
// must be stopped: it is out of time or has stalled. A run that is to find out whether the test can be simulated
// (w.probing) is also stopped as soon as the test appears to need real time.
func (w *worker) watch(pid int, start time.Time, exited chan bool) error {
	const (
		interval     = stallLimit / 16
		idleTime     = 2 * stallLimit // a test is idle if it takes no step for so long,
		idleCPU      = stallLimit / 8 // and uses less CPU time than this meanwhile
		childTimeout = stallLimit / 4 // while probing, for a test that has both a child process and a socket
	)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	// A reading is the state of the process at one tick. The test makes progress while its count of scheduling steps
	// grows.
	type reading struct {
		at    time.Time
		cpu   time.Duration
		steps uint64
	}
	previous, lastProgress := reading{at: start}, reading{at: start}
	var spent time.Duration // the time that counts against the timeout
	for {
		select {
		case <-exited:
			return nil
		case <-tick.C:
		}
		now := reading{time.Now(), overlay.CPUTime(pid), w.board.Progress()}
		spent += chargedTime(now.cpu-previous.cpu, now.at.Sub(previous.at))
		previous = now
		progressed, cpuSinceProgress := now.steps != lastProgress.steps, now.cpu-lastProgress.cpu
		hasBegun := now.steps > 0
		idle := hasBegun && now.at.Sub(lastProgress.at) > idleTime && cpuSinceProgress < idleCPU
		switch {
		case w.outOfTime() || w.overBudget != nil && w.overBudget(now.cpu):
			return errOutOfTime
		case w.probing && spent > childTimeout && w.board.Uses().Has(overlay.UsesChild|overlay.UsedPort):
			return errChildSockets // a child process cannot reach simulated sockets
		case spent > w.timeout:
			return timeoutError(w.timeout)
		case w.probing && now.cpu > stallLimit && progressed:
			return errSlow // it advances, but real time may be faster
		case progressed:
			lastProgress = now
		case cpuSinceProgress > stallLimit:
			return errSpins // it computes without ever reaching a scheduling step
		case idle:
			return errIdle
		}
	}
}

// chargedTime returns how much of an interval of wall time counts against the timeout of a process that has used cpu in
// it. While the process computes, only its CPU time counts, so that a busy machine does not make tests fail.
func chargedTime(cpu, wall time.Duration) time.Duration {
	if cpu < wall/20 { // below 5% it is idle, not merely short of CPU
		return wall
	}
	return cpu
}

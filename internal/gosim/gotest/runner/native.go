package runner

import (
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A nativeVerdict is the result of a test under plain go test.
type nativeVerdict int

// The results under plain go test.
const (
	NativePasses       nativeVerdict = iota
	NativeFails                      // it fails both alone and after the earlier tests
	NativeNeedsEarlier               // it fails alone, and passes after the earlier tests
	NativeRefused                    // it fails because it runs offline, which does not explain its failure in simulation
	NativeUnknown                    // it does not build or did not finish
)

// RunUnderGoTest runs a test as plain go test would, without simulation: first alone and, if it fails alone, after the
// tests that precede it. It returns the verdict and, unless the test passes, a line that says what went wrong.
func (w *Worker) RunUnderGoTest(t Test, timeout time.Duration) (nativeVerdict, string) {
	done := w.Reporter.StartActivity("compiling for go test, to see whether " + t.Name + " fails there")
	binary, err := t.Package.Native()
	done()
	if err != nil {
		return NativeUnknown, err.Error()
	}
	const exclusive = true // no other test of the package may run meanwhile
	_, unlock := w.Pool.LockDir(t.Package, exclusive)
	defer unlock()
	alone, err := w.runBinary(t, binary, timeout)
	alone, _ = overlay.CutReports(alone)
	alone, refused := overlay.CutRefusal(alone) // what the test was denied because it ran offline
	switch {
	case err == nil:
		return NativePasses, ""
	case refused != "":
		return NativeRefused, refused
	case !diagnose.ExitedByItself(err):
		return NativeUnknown, fmt.Sprintf("go test did not finish within %s; raise --timeout", timeout)
	// Earlier tests cannot be added if they ran already, if only subtests are selected, or if there are none.
	case t.After != "" || t.Sub != "" || t.EarlierTests() == "":
		return NativeFails, source.FirstError(alone)
	}
	return w.runAfterEarlierTests(t, binary, source.FirstError(alone))
}

// RunTogetherUnderGoTest runs the tests of a group as plain go test would. The verdict is NativeFails if the process
// fails, except if it only says that tests other than t.Name have. Unless they pass, a line says what went wrong.
func (w *Worker) RunTogetherUnderGoTest(t Test, timeout time.Duration) (nativeVerdict, string) {
	done := w.Reporter.StartActivity("compiling for go test, to see whether " + t.Package.Path + " fails there")
	binary, err := t.Package.Native()
	done()
	if err != nil {
		return NativeUnknown, err.Error()
	}
	_, unlock := w.Pool.LockDir(t.Package, true)
	defer unlock()
	output, err := w.runBinary(t, binary, timeout)
	output, refused := overlay.CutRefusal(output)
	switch {
	case errors.Is(err, errOutputHeldOpen):
		return NativeUnknown, err.Error()
	case err != nil && !diagnose.ExitedByItself(err):
		return NativeUnknown, fmt.Sprintf("go test did not finish within %s", timeout.Round(time.Millisecond))
	case err == nil || t.Name != GroupName && t.Target().PrintedOnlyEarlierFailures(output):
		return NativePasses, ""
	case refused != "":
		return NativeRefused, refused
	}
	return NativeFails, t.Package.RewritePaths(source.FirstError(output))
}

// runAfterEarlierTests finds out whether a test that fails alone, with the message failure, passes in binary after the
// tests that precede it. Its results are those of RunUnderGoTest.
func (w *Worker) runAfterEarlierTests(t Test, binary, failure string) (nativeVerdict, string) {
	t.After = t.EarlierTests()
	output, err := w.runBinary(t, binary, w.Timeout)
	output, _ = overlay.CutReports(output)
	switch {
	case !diagnose.ExitedByItself(err):
		return NativeUnknown, fmt.Sprintf("it fails alone, and the tests before it take over %s; raise --timeout", w.Timeout)
	case err == nil || t.Target().PrintedOnlyEarlierFailures(output):
		return NativeNeedsEarlier, failure
	}
	return NativeFails, failure
}

var errOutputHeldOpen = errors.New("a child process outlives the tests and holds their output open")

// runBinary runs a test in real time, with the flags and environment of go test plus env, and returns its output. The
// error is nil for success, an *exec.ExitError if the process failed by itself, and otherwise the reason why it was
// stopped or did not start. At the timeout the process is asked for its stacks, and killed a second later.
func (w *Worker) runBinary(t Test, binary string, timeout time.Duration, env ...string) (output string, err error) {
	limit := timeout
	if !w.Deadline.IsZero() {
		limit = min(limit, time.Until(w.Deadline))
	}
	s := w.SettingOf(t)
	c := exec.Command(binary, slices.Concat([]string{"-test.paniconexit0"},
		s.Flags.inRealTime(t, limit, binary == t.Package.Binary), []string{"-test.run=" + t.RunPattern()}, t.Args(s.Args))...)
	if t.Count > 1 && !t.Package.Ginkgo { // Ginkgo rejects this flag
		c.Args = slices.Insert(c.Args, 1, fmt.Sprint("-test.count=", t.Count))
	}
	if t.Plain && binary == t.Package.Binary { // The results tell which test was running if the process ends early.
		c.Args = slices.Insert(c.Args, 1, "-test.v")
	}
	c.Dir = t.Package.Dir
	c.Env = slices.Concat(s.Env, []string{"PWD=" + c.Dir, sandbox.TempEnv + "=" + sandbox.Temporary()}, env)
	c.SysProcAttr = build.OwnProcessGroup()
	c.WaitDelay = time.Second // a child of the test may hold its output open
	if t.Plain {              // go test fails if that goes on for a tenth of its timeout
		c.WaitDelay = min(max(w.Timeout/10, 5*time.Second), time.Minute)
	}
	out := &LimitedBuffer{}
	c.Stdout, c.Stderr = out, out
	w.Coverage.Attach(c, t.Package, w.Number)
	// This process does not report which files and variables it reads. In a plain run, the simulated ones have.
	if !t.Plain {
		t.Package.Inputs.AddUnknown()
	}
	if err := c.Start(); err != nil {
		return "", err
	}
	defer build.KillProcessGroup(c.Process.Pid)
	kill := time.AfterFunc(limit+time.Second, func() { _ = c.Process.Kill() })
	defer kill.Stop()
	dumpStacks := time.AfterFunc(limit, func() { _ = c.Process.Signal(overlay.StackDumpSignal) })
	spare := w.killWhenInterrupted(c)
	err = c.Wait()
	w.chargeCPU(t.Package, c)
	inTime := dumpStacks.Stop() // the timer has not fired
	switch {
	case !spare():
		return out.String(), errOutOfTime
	case t.Plain && errors.Is(err, exec.ErrWaitDelay):
		return out.String(), errOutputHeldOpen
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return out.String(), nil
	case !inTime:
		return out.String(), timeoutError(timeout)
	}
	return out.String(), err
}

package gotest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A nativeBinary is a test binary as plain go test builds it: without the overlay, and with cgo if that is
// available. It is built on first use.
type nativeBinary struct {
	build sync.Once
	file  string
	err   error

	interrupted <-chan struct{} // closing it stops the build
}

// buildNative returns the path of a test binary that behaves as under plain go test. On first use it builds one without
// Gyre's patches to the standard library.
//
// In offline mode there is no sandbox, and only those patches keep a test from the network. So there it returns the
// patched binary instead, which behaves like the plain one when it runs in real time, except that by default it is
// built without cgo.
func (p *Package) buildNative() (string, error) {
	if sandbox.Offline() {
		if dependency := p.cgoDependency(); dependency != "" {
			return "", fmt.Errorf("it builds %s with cgo, and needs --network without a sandbox", dependency)
		}
		return p.binary, nil
	}
	o := &p.native
	o.build.Do(func() {
		o.file = p.binary + ".ordinary"
		c := exec.Command("go", slices.Concat([]string{"test", "-c", "-vet=off", "-o", o.file}, p.Flags, p.Args)...)
		c.SysProcAttr = ownProcessGroup()
		var out bytes.Buffer
		c.Stdout, c.Stderr = &out, &out
		if err := runUntil(c, o.interrupted); err != nil {
			o.err = fmt.Errorf("go test cannot build it: %s", cmp.Or(firstError(out.String()), err.Error()))
		}
	})
	return o.file, o.err
}

// runUntil runs a command that has its own process group, and kills the group if interrupted is closed meanwhile.
func runUntil(c *exec.Cmd, interrupted <-chan struct{}) error {
	if err := c.Start(); err != nil {
		return err
	}
	exited := make(chan error, 1)
	go func() { exited <- c.Wait() }()
	select {
	case err := <-exited:
		return err
	case <-interrupted:
		killProcessGroup(c.Process.Pid)
		_ = c.Process.Kill() // Windows has no groups
		return <-exited
	}
}

// cgoDependency returns a dependency that go test builds with cgo and Gyre builds without, or "" if there is none.
// Such a package can explain why a test fails only under Gyre.
func (p *Package) cgoDependency() string {
	const format = "{{if not .Standard}}{{if .CgoFiles}}{{.ImportPath}}{{end}}{{end}}"
	if os.Getenv("CGO_ENABLED") != "" || p.detectsRaces() {
		return ""
	}
	c := exec.Command("go", slices.Concat([]string{"list", "-test", "-deps", "-f", format}, p.Flags, p.Args)...)
	out, _ := c.Output() // after an error there is no hint to give
	first, _, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	return first
}

// A nativeVerdict is the result of a test under plain go test.
type nativeVerdict int

const (
	nativePasses       nativeVerdict = iota
	nativeFails                      // it fails both alone and after the earlier tests
	nativeNeedsEarlier               // it fails alone, and passes after the earlier tests
	nativeRefused                    // it fails because it runs offline, which does not explain its failure in simulation
	nativeUnknown                    // it does not build or did not finish
)

// runUnderGoTest runs a test as plain go test would, without simulation: first alone and, if it fails alone, after the
// tests that precede it. It returns the verdict and, unless the test passes, a line that says what went wrong.
func (w *worker) runUnderGoTest(t Test, timeout time.Duration) (nativeVerdict, string) {
	done := w.reporter.startActivity("compiling for go test, to see whether " + t.Name + " fails there")
	binary, err := t.Package.buildNative()
	done()
	if err != nil {
		return nativeUnknown, err.Error()
	}
	const exclusive = true // no other test of the package may run meanwhile
	_, unlock := t.Package.lockDir(exclusive)
	defer unlock()
	alone, err := w.runBinary(t, binary, timeout)
	alone, _ = overlay.CutReports(alone)
	alone, refused := overlay.CutRefusal(alone) // what the test was denied because it ran offline
	switch {
	case err == nil:
		return nativePasses, ""
	case refused != "":
		return nativeRefused, refused
	case !exitedByItself(err):
		return nativeUnknown, fmt.Sprintf("go test did not finish within %s; raise --timeout", timeout)
	// Earlier tests cannot be added if they ran already, if only subtests are selected, or if there are none.
	case t.After != "" || t.Sub != "" || t.earlierTests() == "":
		return nativeFails, firstError(alone)
	}
	return w.runAfterEarlierTests(t, binary, firstError(alone))
}

// runTogetherUnderGoTest runs the tests of a group as plain go test would. The verdict is nativeFails if the process
// fails, except if it only says that tests other than t.Name have. Unless they pass, a line says what went wrong.
func (w *worker) runTogetherUnderGoTest(t Test, timeout time.Duration) (nativeVerdict, string) {
	done := w.reporter.startActivity("compiling for go test, to see whether " + t.Package.Path + " fails there")
	binary, err := t.Package.buildNative()
	done()
	if err != nil {
		return nativeUnknown, err.Error()
	}
	_, unlock := t.Package.lockDir(true)
	defer unlock()
	output, err := w.runBinary(t, binary, timeout)
	output, refused := overlay.CutRefusal(output)
	switch {
	case err != nil && !exitedByItself(err):
		return nativeUnknown, fmt.Sprintf("go test did not finish within %s", timeout.Round(time.Millisecond))
	case err == nil || t.Name != groupName && t.printedOnlyEarlierFailures(output):
		return nativePasses, ""
	case refused != "":
		return nativeRefused, refused
	}
	return nativeFails, t.Package.rewritePaths(firstError(output))
}

// alwaysFailsUnderGoTest reports whether a test fails in each of a few runs of plain go test. o is its failure under
// the default schedule.
func (w *worker) alwaysFailsUnderGoTest(t Test, o *Outcome) bool {
	for range plainRunRepeats {
		verdict, _ := w.runUnderGoTest(t, w.realTimeLimit(o))
		if verdict != nativeFails && (verdict != nativeUnknown || !o.mayHangEverywhere()) {
			return false
		}
	}
	return true
}

// runAfterEarlierTests finds out whether a test that fails alone, with the message failure, passes in binary after the
// tests that precede it. Its results are those of runUnderGoTest.
func (w *worker) runAfterEarlierTests(t Test, binary, failure string) (nativeVerdict, string) {
	t.After = t.earlierTests()
	output, err := w.runBinary(t, binary, w.timeout)
	output, _ = overlay.CutReports(output)
	switch {
	case !exitedByItself(err):
		return nativeUnknown, fmt.Sprintf("it fails alone, and the tests before it take over %s; raise --timeout", w.timeout)
	case err == nil || t.printedOnlyEarlierFailures(output):
		return nativeNeedsEarlier, failure
	}
	return nativeFails, failure
}

// runBinary runs a test in real time, with the flags and environment of go test plus env, and returns its output. The
// error is nil for success, an *exec.ExitError if the process failed by itself, and otherwise the reason why it was
// stopped or did not start. At the timeout the process is asked for its stacks, and killed a second later.
func (w *worker) runBinary(t Test, binary string, timeout time.Duration, env ...string) (output string, err error) {
	limit := timeout
	if !w.deadline.IsZero() {
		limit = min(limit, time.Until(w.deadline))
	}
	c := exec.Command(binary, slices.Concat([]string{
		"-test.paniconexit0", "-test.timeout=10m0s", "-test.run=" + t.runPattern(),
	}, w.args)...)
	if t.count > 1 && !t.Package.ginkgo { // Ginkgo rejects this flag
		c.Args = slices.Insert(c.Args, 1, fmt.Sprint("-test.count=", t.count))
	}
	if t.plain && binary == t.Package.binary { // The results tell which test was running if the process ends early.
		c.Args = slices.Insert(c.Args, 1, "-test.v")
	}
	c.Dir = t.Package.Dir
	c.Env = slices.Concat(os.Environ(), []string{"PWD=" + c.Dir, sandbox.TempEnv + "=" + sandbox.Temporary()}, env)
	c.SysProcAttr = ownProcessGroup()
	c.WaitDelay = time.Second // a child of the test may hold its output open
	out := &limitedBuffer{}
	c.Stdout, c.Stderr = out, out
	w.coverage.attach(c, t.Package, w.number)
	// This process does not report which files and variables it reads. In a plain run, the simulated ones have.
	if !t.plain {
		t.Package.inputs.addUnknown()
	}
	if err := c.Start(); err != nil {
		return "", err
	}
	defer killProcessGroup(c.Process.Pid)
	kill := time.AfterFunc(limit+time.Second, func() { _ = c.Process.Kill() })
	defer kill.Stop()
	dumpStacks := time.AfterFunc(limit, func() { _ = c.Process.Signal(overlay.StackDumpSignal) })
	err = c.Wait()
	w.chargeCPU(t.Package, c)
	inTime := dumpStacks.Stop() // the timer has not fired
	switch {
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return out.String(), nil
	case !inTime:
		return out.String(), timeoutError(timeout)
	}
	return out.String(), err
}

// exitedByItself reports whether a process that ended with err ran to its end, successfully or not.
func exitedByItself(err error) bool {
	_, failed := errors.AsType[*exec.ExitError](err)
	return err == nil || failed
}

// earlierTests returns the selected tests that go test runs before t, separated by | as in a -run pattern.
func (t Test) earlierTests() string { return testsBefore(t.Name, t.Package.selected) }

func testsBefore(name string, tests []string) string {
	return strings.Join(tests[:max(0, slices.Index(tests, name))], "|")
}

// runPattern returns the -run pattern that selects the test, with its subtests or the other tests that it needs.
func (t Test) runPattern() string {
	switch {
	case t.isGroup():
		return t.Package.patternFor(t.Together)
	case t.After != "":
		return "^(" + t.After + "|" + t.Name + ")$"
	case t.Sub != "":
		return "^" + t.Name + "$/" + t.Sub
	}
	return "^" + t.Name + "$"
}

// patternFor returns the -run pattern that selects some tests, or those of their subtests that the user has selected.
func (p *Package) patternFor(tests []string) string {
	var whole, partial []string
	for _, name := range tests {
		if sub := p.subtests[name]; sub != "" {
			partial = append(partial, "^"+name+"$/"+sub)
		} else {
			whole = append(whole, name)
		}
	}
	// The names of thousands of tests could exceed the system's limit on the length of an argument.
	const manyTests = 500
	if len(whole) == len(p.testNames) && len(whole) > manyTests {
		return "."
	}
	return strings.Join(append([]string{"^(" + strings.Join(whole, "|") + ")$"}, partial...), "|")
}

var errorLine = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: .*|^(panic|fatal error): .*`)

// firstError returns the first line of a test's output that reports an error, or else its first line, cut to 150
// characters.
func firstError(output string) string {
	line := strings.TrimSpace(errorLine.FindString(output))
	if line == "" {
		line, _, _ = strings.Cut(strings.TrimSpace(output), "\n")
	}
	return printable(fmt.Sprintf("%.150s", line))
}

package gotest

import (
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

// ordinary is the test binary of a package as go test builds it for its user: without the overlay, and with cgo if that
// is there.
type ordinary struct {
	build sync.Once
	file  string
	err   error
}

func (p *Package) ordinarily() (string, error) {
	o := &p.ordinary
	o.build.Do(func() {
		o.file = p.binary + ".ordinary"
		c := exec.Command("go", slices.Concat([]string{"test", "-c", "-vet=off", "-o", o.file}, p.Flags, p.Named)...)
		c.SysProcAttr = apart()
		if out, err := c.CombinedOutput(); err != nil {
			o.err = fmt.Errorf("go test does not build it: %s", complaint(string(out)))
		}
	})
	return o.file, o.err
}

// cgo returns a package that go test builds with cgo, and Gyre without, or nothing.
func (p *Package) cgo() string {
	const format = "{{if not .Standard}}{{if .CgoFiles}}{{.ImportPath}}{{end}}{{end}}"
	if os.Getenv("CGO_ENABLED") != "" || slices.Contains(p.Flags, "-race") {
		return ""
	}
	c := exec.Command("go", slices.Concat([]string{"list", "-test", "-deps", "-f", format}, p.Flags, p.Named)...)
	out, _ := c.Output() // without cgo there are none
	first, _, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	return first
}

// said is what go test itself says of a test.
type said int

const (
	passes  said = iota
	fails        // whether it runs alone or after the others
	lonely       // it fails alone, and passes after the others
	offline      // it fails because it needs a network
	unknown      // go test was not asked, or has not ended
)

// network matches what a test complains of if it needs a network other than loopback. There is none in the sandbox.
var network = regexp.MustCompile(`network is unreachable|no such host|server misbehaving|name resolution|` +
	`dial (tcp|udp)\S* .*(connection refused|i/o timeout|no route to host)`)

// native runs a test as go test does: first as gyre test has played it, and if it fails alone, after those before it.
// It also returns what the test complains of.
func (p *player) native(t Test, patience time.Duration) (said, string) {
	done := p.voice.during("compiling for go test, to see whether " + t.Name + " fails there")
	binary, err := t.Package.ordinarily()
	done()
	if err != nil {
		return unknown, err.Error()
	}
	_, leave := t.Package.enter(true)
	defer leave()
	out, ended, ok := p.ordinary(t, binary, t.pattern(), patience)
	switch {
	case ok:
		return passes, ""
	case !ended:
		return unknown, fmt.Sprintf("go test has not ended within %s (--timeout gives it more)", patience)
	case network.MatchString(out):
		return offline, complaint(out)
	case t.After != "" || t.Sub != "" || t.earlier() == "":
		return fails, complaint(out)
	}
	t.After = t.earlier()
	switch all, ended, ok := p.ordinary(t, binary, t.pattern(), p.timeout); {
	case !ended:
		return unknown, fmt.Sprintf("It fails alone, and the tests before it take over %s (--timeout)", p.timeout)
	case ok || t.others(all):
		return lonely, complaint(out)
	}
	return fails, complaint(out)
}

// ordinary runs tests of a binary as go test does, in the user's environment, for a while.
func (p *player) ordinary(t Test, binary, pattern string, patience time.Duration, env ...string) (
	output string, ended, ok bool,
) {
	if !p.until.IsZero() {
		patience = min(patience, time.Until(p.until))
	}
	c := exec.Command(binary, slices.Concat([]string{
		"-test.paniconexit0", "-test.timeout=10m0s", "-test.run=" + pattern,
	}, p.args)...)
	c.Dir = t.Package.Dir
	c.Env = slices.Concat(os.Environ(), []string{"PWD=" + c.Dir, "TMPDIR=" + sandbox.Temporary()}, env)
	c.SysProcAttr = apart()
	c.WaitDelay = time.Second // a child of the test may hold its output open
	out := &limited{}
	c.Stdout, c.Stderr = out, out
	if err := c.Start(); err != nil {
		return err.Error(), false, false
	}
	defer sweep(c.Process.Pid)
	defer time.AfterFunc(patience+time.Second, func() { _ = c.Process.Kill() }).Stop()
	late := time.AfterFunc(patience, func() { _ = c.Process.Signal(overlay.Stacks) })
	err := c.Wait()
	return out.String(), late.Stop(), err == nil || errors.Is(err, exec.ErrWaitDelay)
}

// earlier returns the tests that go test runs before a test of the same package, as in -run.
func (t Test) earlier() string {
	before, _, _ := strings.Cut("|"+strings.Join(t.Package.names, "|")+"|", "|"+t.Name+"|")
	return strings.Trim(before, "|")
}

// others reports whether a process failed only because of the tests that ran before this one.
func (t Test) others(output string) bool {
	return t.After != "" && strings.Contains(output, "--- FAIL: ") && !crashed.MatchString(output) &&
		!strings.Contains(output, "--- FAIL: "+t.Name+" ")
}

// pattern returns which tests run, as in -run.
func (t Test) pattern() string {
	switch {
	case t.After != "":
		return "^(" + t.After + "|" + t.Name + ")$"
	case t.Sub != "":
		return "^" + t.Name + "$/" + t.Sub
	}
	return "^" + t.Name + "$"
}

var complains = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: .*|^(panic|fatal error): .*`)

// complaint returns the first line of an output that says what is wrong.
func complaint(output string) string {
	line := strings.TrimSpace(complains.FindString(output))
	if line == "" {
		line, _, _ = strings.Cut(strings.TrimSpace(output), "\n")
	}
	return fmt.Sprintf("%.150s", line)
}

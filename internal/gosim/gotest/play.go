package gotest

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/gosim/overlay"
)

// A Test is a test function or an example of a package.
type Test struct {
	Package *Package
	Name    string
	Sub     string   // which subtests, as in -run; all if it is empty
	Whole   bool     // it opens no bubble of synctest, so its whole process is played
	Leaves  bool     // it leaves goroutines behind in every order, which is no failure
	Left    string   // what these wait for, in a line each
	Crossed []string // pairs of locks that it takes in two orders
	strict  bool     // it may leave none behind
	Varies  bool     // a seed did not give the same run again
	Every   *Every   // what is known of all its orders, if that was asked
	After   string   // tests that run before it in the same process, as in -run: it needs what they leave
	Real    string   // why it is played in real time; empty if it is not

	Seeds uint64        // that it was played with
	Took  time.Duration // in all
}

// An Outcome is what came of one run of a test.
type Outcome struct {
	Failed bool
	Stuck  bool // it had to be ended
	alone  bool // no other test of its package ran
	cut    bool // there was no time for the rest of the run
	Output string
	overlay.Record
}

// gorace are the options of the race detector: it does not wait before the end, and reports in each run of a process
// what it has reported in an earlier one.
const gorace = "GORACE=atexit_sleep_ms=0 suppress_equal_stacks=0 suppress_equal_addresses=0 "

// player runs tests, one at a time.
type player struct {
	board   *overlay.Board
	timeout time.Duration
	args    []string       // further arguments of the test binary
	number  int            // no other player has it
	repeat  int            // how often each seed is played
	until   time.Time      // when no run may go on, or none
	runs    *atomic.Uint64 // of all players
	voice   *voice
	probes  bool // it finds out whether a test can be simulated
}

// late reports whether the time for runs is over.
func (p *player) late() bool { return !p.until.IsZero() && time.Now().After(p.until) }

// play runs a test once. More arguments of the test binary may follow.
func (p *player) play(t Test, o overlay.Order, args ...string) Outcome {
	if t.Real != "" {
		return p.really(t, o.Seed, p.timeout)
	}
	alone, leave := t.Package.enter(false)
	defer leave()
	out := p.once(t, o, args...)
	out.alone = alone
	return out
}

// again plays a test that has failed once more, while no other of its package runs: they may use the same files. If it
// passes then, the tests of this package are played one at a time from now on.
func (p *player) again(t Test, o overlay.Order, out Outcome, args ...string) Outcome {
	if !out.Failed || out.alone || out.Stuck && out.talks() || out.slow() {
		return out
	}
	_, leave := t.Package.enter(true)
	defer leave()
	out = p.once(t, o, args...)
	if !out.Failed {
		t.Package.shares.Store(true)
	}
	return out
}

// enter waits until a test may run in the folder of the package. It reports whether it is alone there.
func (p *Package) enter(alone bool) (bool, func()) {
	if alone || p.shares.Load() {
		p.folder.Lock()
		return true, p.folder.Unlock
	}
	p.folder.RLock()
	return false, p.folder.RUnlock
}

func (p *player) once(t Test, o overlay.Order, args ...string) Outcome {
	if t.Whole {
		o.Alone = date(o)
	}
	c, out := p.command(t, args...)
	p.board.Give(c, o)
	p.runs.Add(1)
	err := p.wait(c)
	if errors.Is(err, errLate) {
		return Outcome{cut: true}
	}
	_, ended := errors.AsType[*exec.ExitError](err)
	text := chatter.ReplaceAllString(out.String(), "")
	if err != nil && o.Modes&overlay.Leaks != 0 && afterwards.MatchString(text) {
		o.Modes &^= overlay.Leaks // the search for leaks lets goroutines go on that would have ended with the process
		return p.once(t, o, args...)
	}
	if t.others(text) {
		err = nil
	}
	if header := "--- FAIL: " + t.Name; err != nil && !strings.Contains(text, header) {
		text = fmt.Sprintf("%s (%v)\n%s", header, err, text)
	}
	return Outcome{Failed: err != nil, Stuck: err != nil && !ended, Output: text, Record: p.board.Record()}
}

// afterwards matches a goroutine that uses its test after the end.
var afterwards = regexp.MustCompile(`(?m)^panic: \w+ in goroutine after \S+ has completed`)

// today is the day on which a search begins.
var today = sync.OnceValue(time.Now)

// date returns what is on the clock when a whole program begins: a moment of tomorrow, since certificates and licences
// that are valid today are so then, and files that other programs write are not from the future. Each seed has another
// one, and for some a day and a month end soon, because some tests fail only then.
func date(o overlay.Order) time.Time {
	const mix, day, month = 0x9e3779b97f4a7c15, 24 * time.Hour, 32
	z := (o.Seed + 1) * mix
	z = (z ^ z>>32) * mix
	if o.Modes&overlay.Clock == 0 { // an earlier release has stored the schedule
		return firstDay.Add(time.Duration(z>>1) % (360 * day))
	}
	tomorrow := o.Modes.Day().Add(day)
	if ends := time.Duration(z>>8) % (5 * time.Second); z%month == 0 {
		return time.Date(tomorrow.Year(), tomorrow.Month()+1, 1, 0, 0, 0, 0, time.UTC).Add(-ends)
	}
	return tomorrow.Add(time.Hour + time.Duration(z>>1)%(22*time.Hour))
}

var firstDay = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// command returns a command that runs a test.
func (p *player) command(t Test, more ...string) (*exec.Cmd, *limited) {
	parallel, timeout := "1", p.timeout.String()
	if t.Whole {
		parallel, timeout = "8", "0"
	}
	args := []string{
		"-test.run", t.pattern(), "-test.paniconexit0", "-test.timeout", timeout,
		"-test.benchtime", "100x", // tests may call testing.Benchmark, and would work until a second is over
	}
	if !t.Package.ginkgo {
		args = append(args, "-test.parallel", parallel)
	}
	c := exec.Command(t.Package.binary, slices.Concat(args, more, p.args)...)
	c.Dir = t.Package.Dir
	c.Env = append(os.Environ(), "PWD="+c.Dir, gorace+os.Getenv("GORACE"), "GOTRACEBACK=all", "GINKGO_NO_COLOR=1")
	if t.Whole {
		c.Env = append(c.Env, "TMPDIR="+p.temporary(),
			"GODEBUG="+strings.TrimPrefix(os.Getenv("GODEBUG")+",netdns=go", ","))
	}
	c.SysProcAttr = apart()
	c.WaitDelay = time.Second // a child of the test may hold its output open
	out := &limited{}
	c.Stdout, c.Stderr = out, out
	return c, out
}

// temporary returns an empty folder. Its name is the same in each run, and short: the path of a Unix socket may have
// 107 characters.
func (p *player) temporary() string {
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("%03d", p.number))
	_ = os.RemoveAll(dir)
	_ = os.MkdirAll(dir, 0o777) // the test says so if there is none
	return dir
}

// patience is how much processor time a run may take without anything else going on, and how long it may do nothing.
const patience = 8 * time.Second

// errLate says that a run was ended because the time for all runs is over.
var errLate = errors.New("no time is left")

// wait runs a command to its end, or ends it if it does not get on.
func (p *player) wait(c *exec.Cmd) error {
	start := time.Now()
	if err := c.Start(); err != nil {
		return err
	}
	var why error
	over, looked := make(chan bool), make(chan bool)
	go func() {
		defer close(looked)
		why = p.watch(c.Process.Pid, start, over)
		if errors.Is(why, errLate) || errors.Is(why, errTalks) || errors.Is(why, errSlow) {
			_ = c.Process.Kill()
		} else if why != nil {
			_ = c.Process.Signal(overlay.Stacks) // it prints the stacks of its goroutines; tests may catch SIGQUIT
			late := time.AfterFunc(patience, func() { _ = c.Process.Kill() })
			<-over
			late.Stop()
		}
	}()
	err := c.Wait()
	close(over)
	<-looked
	if p.board.Uses().Has(overlay.UsedChild) {
		sweep(c.Process.Pid)
	}
	if why != nil {
		return why
	}
	if errors.Is(err, exec.ErrWaitDelay) { // the test has passed
		return nil
	}
	return err
}

// watch returns an error if a process does not get on, and nil when it is over.
func (p *player) watch(pid int, start time.Time, over chan bool) error {
	tick := time.NewTicker(patience / 16)
	defer tick.Stop()
	turns, used, since := uint64(0), time.Duration(0), start
	var spent, before time.Duration // in all, and the processor time at the last tick
	for last := start; ; {
		select {
		case <-over:
			return nil
		case <-tick.C:
		}
		now, processor := p.board.Turns(), overlay.ProcessorTime(pid)
		took := processor - before
		if wall := time.Since(last); took < wall/20 { // it waits; else others may use the processor, too
			took = wall
		}
		spent, before, last = spent+took, processor, time.Now()
		switch {
		case p.late():
			return errLate
		case p.probes && spent > patience/4 && p.board.Uses().Has(overlay.UsesChild|overlay.UsedPort):
			return errTalks
		case spent > p.timeout:
			return fmt.Errorf("it takes longer than %s", p.timeout)
		case p.probes && processor > patience && now != turns:
			return errSlow
		case now != turns:
			turns, used, since = now, processor, time.Now()
		case processor-used > patience:
			return errSpins
		case now > 0 && time.Since(since) > 2*patience && processor-used < patience/8:
			return fmt.Errorf("it waits for something outside that does not come")
		}
	}
}

// limited keeps the first part of an output.
type limited struct{ bytes.Buffer }

const outputMax = 8 << 20

func (l *limited) Write(p []byte) (int, error) {
	l.Buffer.Write(p[:min(len(p), outputMax-l.Len())])
	return len(p), nil
}

var (
	chatter = regexp.MustCompile(`(?m)^(=== (RUN|PAUSE|CONT|NAME)|--- PASS:) .*\n`)     // of -test.v
	located = regexp.MustCompile(`(?m)^\s+(?:In \[\w+\] at: )?(\S+\.go:\d+)(?:: | @ )`) // the second form is Ginkgo's
	crashed = regexp.MustCompile(`(?m)^(panic|fatal error|goroutine leak): .*`)
	numbers = regexp.MustCompile(`0x[0-9a-f]+|\d+`)
)

// symptom says how a test failed, so that two failures can be compared: the line that complained first, or the panic.
// Numbers in a panic's text do not count.
func (o *Outcome) symptom() string {
	if !o.Failed {
		return ""
	}
	if m := crashed.FindString(o.Output); m != "" {
		return numbers.ReplaceAllString(m, "N")
	}
	if m := located.FindStringSubmatch(o.Output); m != nil {
		return m[1]
	}
	return "failed"
}

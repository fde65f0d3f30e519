package gotest

import (
	"context"
	"fmt"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

// This file has the package that a fakeBinary pretends to test, and the behaviors that tests give it.

const fakeSource = `package m

func TestA(t *testing.T) {
	first()
	second()
	third()
}

func TestB(t *testing.T) {
	go other()
}
`

// The causes of failsAt(4) and failsAt(5), and the names of their symptoms.
const (
	firstCause  = "failure in m.TestA: first(): wrong"
	secondCause = "failure in m.TestA: second(): wrong"
	inFirst     = firstCause + " in TestA"
	inSecond    = secondCause + " in TestA"
	needsDelay  = " (needs a delay)"
)

// checkIn returns the cause of a check that fails with the message "wrong".
func checkIn(function, code string, needs ...string) finding.Cause {
	return finding.Cause{
		Notation: finding.OfTest, Kind: kindFailure, Places: []finding.Place{{Function: function, Code: code}},
		Message: "wrong", Needs: needs,
	}
}

// checkAt returns the cause of failsAt(line).
func checkAt(line int, needs ...string) finding.Cause {
	return checkIn("m.TestA", shownAt(line).Code, needs...)
}

// legacyCause returns a cause as an earlier release has saved it.
func legacyCause(text string) finding.Cause {
	r, _, _ := finding.Split("cause: " + text)
	return r.Cause
}

// fakePackage returns a package whose file a_test.go has fakeSource, and makes its directory the working directory.
func fakePackage(t *testing.T) *Package {
	enterModule(t, "m", map[string]string{"a_test.go": fakeSource})
	dir, err := os.Getwd()
	must(t, err)
	return &Package{
		Path: "m", name: "m", modulePath: "m", Dir: dir, ModuleDir: dir, workDir: dir,
		testFiles: []string{filepath.Join(dir, "a_test.go")},
		testNames: []string{"TestA", "TestB"}, selected: []string{"TestA", "TestB"},
	}
}

// lineAt returns the position of a line of fakeSource, as a binary reports it.
func lineAt(line int) string { return fmt.Sprint("m/a_test.go:", line) }

// shownAt returns a line of fakeSource as reports show it.
func shownAt(line int) Location {
	return Location{fmt.Sprint("a_test.go:", line), strings.TrimSpace(strings.Split(fakeSource, "\n")[line-1])}
}

// failsAt returns the result of a run in which a check of TestA fails.
func failsAt(line int) fakeResult { return failsIn("TestA", line) }

func failsIn(test string, line int) fakeResult {
	message := fmt.Sprintf("a_test.go:%d: wrong", line)
	return failsWith(reportFailure(test, message, lineAt(line)) + reportResult(test, "fail") +
		"--- FAIL: " + test + " (0.00s)\n    " + message + "\n")
}

// These are the lines that overlay.CutReports reads.
const reportCrash, reportLeak = "\x00gyre: end\tcrash\n", "\x00gyre: end\tleak\n"

func reportFailure(test, message string, stack ...string) string {
	return fmt.Sprintf("\x00gyre: failure\t%s\tplain\t%q\t%s\n", test, message, strings.Join(stack, "\t"))
}

func reportResult(test, result string) string {
	return "\x00gyre: result\t" + test + "\t" + result + "\t0\n"
}

// panicWith returns what the runtime prints first for a panic, and fatal the same for a fatal error.
func panicWith(message string) string { return reportCrash + "panic: " + message + "\n" }
func fatal(message string) string     { return "fatal error: " + message + "\n" + reportCrash }

func failsWith(output string) fakeResult { return fakeResult{failed: true, output: output} }

// blockedIn returns the traceback of a goroutine that waits in line 6.
func blockedIn(id int, state string) string {
	return fmt.Sprintf("\ngoroutine %d [%s]:\nm.TestA()\n\t%s +0x1\n", id, state, lineAt(6))
}

func leaksIn(state string) fakeResult {
	return failsWith(reportLeak + "goroutine leak: 1 goroutine\n" + blockedIn(7, state))
}

var (
	deadlocks     = failsWith(fatal("all goroutines are asleep - deadlock!") + blockedIn(7, "chan send"))
	misusesSync   = failsWith(panicWith("close of closed channel"))
	usesTLate     = failsWith(panicWith("Log in goroutine after TestA has completed"))
	refusedSocket = failsWith("\x00gyre: offline\ta socket\n")
)

// outcomeOf returns the outcome of a run of t that has this result.
func (r fakeResult) outcomeOf(t Test) Outcome {
	var err error
	if r.failed {
		err = &exec.ExitError{}
	}
	o := t.newOutcome(r.output, err)
	o.Record = r.Record
	return o
}

// after returns r as the result of a run that has made these switches.
func (r fakeResult) after(switches ...overlay.Switch) fakeResult {
	r.Switches = switches
	return r
}

func passes(fakeRun) fakeResult { return fakeResult{} }

func always(r fakeResult) behavior { return func(fakeRun) fakeResult { return r } }

// inTurn gives the results one after the other, and then passes.
func inTurn(results ...fakeResult) behavior {
	return func(r fakeRun) fakeResult {
		if r.number < len(results) {
			return results[r.number]
		}
		return fakeResult{}
	}
}

// failsIf fails in line 4 if the condition holds.
func failsIf(condition func(fakeRun) bool) behavior {
	return func(r fakeRun) fakeResult {
		if condition(r) {
			return failsAt(4)
		}
		return fakeResult{}
	}
}

func failsWithSeeds(seeds ...uint64) behavior {
	return failsIf(func(r fakeRun) bool { return slices.Contains(seeds, r.Seed) })
}

// needs fails if the run makes all of the switches.
func needs(switches ...overlay.Switch) behavior {
	return failsIf(func(r fakeRun) bool {
		return !slices.ContainsFunc(switches, func(s overlay.Switch) bool { return !slices.Contains(r.Switches, s) })
	})
}

type switches = []overlay.Switch

func switchAt(goroutine, operation, next uint32) overlay.Switch {
	return overlay.Switch{Goroutine: goroutine, Operation: operation, Next: next}
}

// delayAt returns a delay of goroutine 1.
func delayAt(operation uint32, d time.Duration) overlay.Switch {
	return switchAt(1, operation, overlay.EncodeDelay(d, false))
}

// failureOf returns the failure of t in line 4 under a schedule with these switches.
func failureOf(t Test, switches ...overlay.Switch) *Failure {
	return &Failure{Test: t, Schedule: Schedule{Switches: switches}, Outcome: failsAt(4).after(switches...).outcomeOf(t)}
}

func anyFailure(o *Outcome) bool { return o.Failed }

func never() bool   { return false }
func already() bool { return true }

// logPoint returns the lines with which the runtime logs a point. frames is as for framesOf.
func logPoint(kind overlay.PointKind, goroutine, operation uint32, value uint64, frames string) string {
	stack := "stack\t1"
	for _, f := range framesOf(frames) {
		stack += "\t" + f.Function + "\t" + f.At
	}
	return fmt.Sprintf("%s\n%s\t%d\t%d\t1\t%d\n", stack, kind, goroutine, operation, value)
}

// logCall returns the log of a goroutine that calls a function of the runtime in a line, while goroutines 1 and 2 are
// runnable.
func logCall(goroutine, operation uint32, function string, line int) string {
	frames := "runtime.gyreLogPoint@runtime/a.go:1 runtime." + function + "@runtime/a.go:2 m.TestA@" + lineAt(line)
	return logPoint(overlay.PointChoice, goroutine, operation, 1<<1|1<<2, frames)
}

// logStart returns the log of the go statement in line 10.
func logStart(goroutine uint32) string {
	return logPoint(overlay.PointStart, goroutine, 0, 0, "runtime.newproc@runtime/a.go:3 m.TestB@"+lineAt(10))
}

// logDraw returns the log of a random number that goroutine 1 draws in a line.
func logDraw(draw uint32, state uint64, line int) string {
	return logPoint(overlay.PointDraw, 1, draw, state, "rand.Int@math/rand/a.go:1 m.TestA@"+lineAt(line))
}

// The operations at which racing can fail: a send, or a plain memory access.
const (
	atSend  uint32 = 2
	atPlain uint32 = 1<<31 | 2
)

// racing is a test in which goroutine 1 starts goroutine 2 and passes lines 4, 5 and 6. It fails if goroutine 1 is
// preempted or delayed in line 5, where it does the given operation.
func racing(operation uint32) behavior {
	return func(r fakeRun) (result fakeResult) {
		log := logStart(2) + logCall(1, 1, "chansend", 4)
		other, last := logCall(2, 1, "chanrecv", 10), logCall(1, 9, "closechan", 6)
		if operation == atSend {
			log += logCall(1, operation, "chansend", 5)
		} else if r.PointLog == overlay.LogAllPoints {
			log += logCall(1, operation, "msanwrite", 5)
		}
		i := slices.IndexFunc(r.Switches, func(s overlay.Switch) bool { return s.Goroutine == 1 && s.Operation == operation })
		if i < 0 {
			return fakeResult{log: log + last + other}
		}
		log += other
		if isDelay(r.Switches[i]) { // It passes one more point when it wakes.
			log += logCall(1, 8, "chansend", 5)
		}
		result = failsAt(4)
		result.log = log + last
		return result
	}
}

// logging returns a behavior that passes with the given log.
func logging(lines ...string) behavior { return always(fakeResult{log: strings.Join(lines, "")}) }

// newSearch returns a search of the named tests of p. The failures that it reports are appended to found.
func newSearch(c Config, p *Package, names ...string) (s *search, found *[]*Failure) {
	found = new([]*Failure)
	c.Workers, c.Found = 1, func(f *Failure) { *found = append(*found, f) }
	var tests []Test
	for _, name := range names {
		tests = append(tests, Test{Package: p, Name: name, WholeProcess: true})
	}
	return searchOf(&c, tests...), found
}

// searchOf returns a search of some tests of one package. It resets the state that the package holds for a search.
func searchOf(c *Config, tests ...Test) *search {
	p := tests[0].Package
	s := &search{Config: c, idle: make(chan *worker, c.Workers), listed: []*Package{p}, started: time.Now()}
	p.selected, p.states, p.hints, p.messages, p.ranPlainly = nil, nil, nil, nil, false
	p.defaultSymptoms.Clear()
	for _, t := range tests {
		p.selected = append(p.selected, t.Name)
		s.addTest(t)
	}
	return s
}

// search is newSearch for the package and the worker of f.
func (f *fakeBinary) search(c Config, names ...string) (s *search, found *[]*Failure) {
	s, found = newSearch(c, f.test.Package, names...)
	s.idle <- f.worker
	return s, found
}

// A partialSearch is a search with other stages than those of runStages.
type partialSearch struct {
	*search
	stages func(context.Context)
}

func (s partialSearch) Rounds(ctx context.Context) iter.Seq[round] {
	return func(yield func(round) bool) {
		s.propose = func(r round) { s.ended = s.ended || !yield(r) }
		s.stages(ctx)
	}
}

// drive runs the campaign of s with the given stages, and summarizes its report. It replays the saved schedules of
// those tests that are ready by then.
func (s *search) drive(t *testing.T, stages func(context.Context)) {
	t.Helper()
	s.campaign = s.newCampaign()
	s.campaign.Subject = partialSearch{s, stages}
	report, err := s.campaign.Run(t.Context())
	must(t, err)
	s.summarize(report)
}

// runRound has the campaign of s run one round.
func (s *search) runRound(t *testing.T, r round) {
	t.Helper()
	s.drive(t, func(context.Context) { s.propose(r) })
}

// startClock gives a search that has a time limit its deadline, as the campaign does after the replays.
func (s *search) startClock() {
	if s.For > 0 {
		s.ends.Store(new(time.Now().Add(s.For - time.Nanosecond)))
	}
}

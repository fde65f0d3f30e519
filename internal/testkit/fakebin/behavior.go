package fakebin

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

// FramesOf parses frames of the form function@position, the innermost first.
func FramesOf(text string) (frames []overlay.Frame) {
	for word := range strings.FieldsSeq(text) {
		function, at, _ := strings.Cut(word, "@")
		frames = append(frames, overlay.Frame{Function: function, At: at})
	}
	return frames
}

// DelayOf returns a delay, or a pause of the whole process.
func DelayOf(microseconds time.Duration, wholeProcess bool) overlay.Switch {
	next := overlay.EncodeDelay(microseconds*time.Microsecond, wholeProcess)
	return overlay.Switch{Goroutine: 1, Operation: 2, Next: next}
}

// Source is the file of tests that a fake binary pretends to run.
const Source = `package m

func TestA(t *testing.T) {
	first()
	second()
	third()
}

func TestB(t *testing.T) {
	go other()
}
`

// The causes of FailsAt(4) and FailsAt(5), and the names of their symptoms.
const (
	FirstCause  = "failure in m.TestA: first(): wrong"
	SecondCause = "failure in m.TestA: second(): wrong"
	InFirst     = FirstCause + " in TestA"
	InSecond    = SecondCause + " in TestA"
	NeedsDelay  = " (needs a delay)"
)

// LegacyCause returns a cause as an earlier release has saved it.
func LegacyCause(text string) finding.Cause {
	r, _, _ := finding.Split("cause: " + text)
	return r.Cause
}

// LineAt returns the position of a line of Source, as a binary reports it.
func LineAt(line int) string { return fmt.Sprint("m/a_test.go:", line) }

// FailsAt returns the result of a run in which a check of TestA fails.
func FailsAt(line int) Result { return FailsIn("TestA", line) }

// FailsIn returns the result of a run in which a check of the named test fails.
func FailsIn(test string, line int) Result {
	message := fmt.Sprintf("a_test.go:%d: wrong", line)
	return FailsWith(ReportFailure(test, message, LineAt(line)) + ReportResult(test, "fail") +
		"--- FAIL: " + test + " (0.00s)\n    " + message + "\n")
}

// These are the lines that overlay.CutReports reads.
const (
	ReportCrash = "\x00gyre: end\tcrash\n"
	ReportLeak  = "\x00gyre: end\tleak\n"
)

// ReportFailure returns the line with which the runtime reports a failed check.
func ReportFailure(test, message string, stack ...string) string {
	return fmt.Sprintf("\x00gyre: failure\t%s\tplain\t%q\t%s\n", test, message, strings.Join(stack, "\t"))
}

// ReportResult returns the line with which the runtime reports the end of a test.
func ReportResult(test, result string) string {
	return "\x00gyre: result\t" + test + "\t" + result + "\t0\n"
}

// PanicWith returns what the runtime prints first for a panic.
func PanicWith(message string) string { return ReportCrash + "panic: " + message + "\n" }

// Fatal returns what the runtime prints first for a fatal error.
func Fatal(message string) string { return "fatal error: " + message + "\n" + ReportCrash }

// FailsWith returns the result of a run that fails with some output.
func FailsWith(output string) Result { return Result{Failed: true, Output: output} }

// BlockedIn returns the traceback of a goroutine that waits in line 6.
func BlockedIn(id int, state string) string {
	return fmt.Sprintf("\ngoroutine %d [%s]:\nm.TestA()\n\t%s +0x1\n", id, state, LineAt(6))
}

// LeaksIn returns the result of a run that leaks a goroutine in the given state.
func LeaksIn(state string) Result {
	return FailsWith(ReportLeak + "goroutine leak: 1 goroutine\n" + BlockedIn(7, state))
}

// These are the results of runs that fail in other ways than by a check.
var (
	Deadlocks     = FailsWith(Fatal("all goroutines are asleep - deadlock!") + BlockedIn(7, "chan send"))
	MisusesSync   = FailsWith(PanicWith("close of closed channel"))
	UsesTLate     = FailsWith(PanicWith("Log in goroutine after TestA has completed"))
	RefusedSocket = FailsWith("\x00gyre: offline\ta socket\n")
)

// After returns r as the result of a run that has made these switches.
func (r Result) After(switches ...overlay.Switch) Result {
	r.Switches = switches
	return r
}

// Passes is the behavior of a test that always passes.
func Passes(Run) Result { return Result{} }

// Always gives the same result for each run.
func Always(r Result) Behavior { return func(Run) Result { return r } }

// InTurn gives the results one after the other, and then passes.
func InTurn(results ...Result) Behavior {
	return func(r Run) Result {
		if r.Number < len(results) {
			return results[r.Number]
		}
		return Result{}
	}
}

// FailsIf fails in line 4 if the condition holds.
func FailsIf(condition func(Run) bool) Behavior {
	return func(r Run) Result {
		if condition(r) {
			return FailsAt(4)
		}
		return Result{}
	}
}

// FailsWithSeeds fails in line 4 under the given seeds.
func FailsWithSeeds(seeds ...uint64) Behavior {
	return FailsIf(func(r Run) bool { return slices.Contains(seeds, r.Seed) })
}

// Needs fails if the run makes all of the switches.
func Needs(switches ...overlay.Switch) Behavior {
	return FailsIf(func(r Run) bool {
		return !slices.ContainsFunc(switches, func(s overlay.Switch) bool { return !slices.Contains(r.Switches, s) })
	})
}

// Switches is short for a list of switches.
type Switches = []overlay.Switch

// SwitchAt returns a switch from one goroutine to the next.
func SwitchAt(goroutine, operation, next uint32) overlay.Switch {
	return overlay.Switch{Goroutine: goroutine, Operation: operation, Next: next}
}

// DelayAt returns a delay of goroutine 1.
func DelayAt(operation uint32, d time.Duration) overlay.Switch {
	return SwitchAt(1, operation, overlay.EncodeDelay(d, false))
}

// LogPoint returns the lines with which the runtime logs a point. frames is as for FramesOf.
func LogPoint(kind overlay.PointKind, goroutine, operation uint32, value uint64, frames string) string {
	stack := "stack\t1"
	for _, f := range FramesOf(frames) {
		stack += "\t" + f.Function + "\t" + f.At
	}
	return fmt.Sprintf("%s\n%s\t%d\t%d\t1\t%d\n", stack, kind, goroutine, operation, value)
}

// LogCall returns the log of a goroutine that calls a function of the runtime in a line, while goroutines 1 and 2 are
// runnable.
func LogCall(goroutine, operation uint32, function string, line int) string {
	frames := "runtime.gyreLogPoint@runtime/a.go:1 runtime." + function + "@runtime/a.go:2 m.TestA@" + LineAt(line)
	return LogPoint(overlay.PointChoice, goroutine, operation, 1<<1|1<<2, frames)
}

// LogStart returns the log of the go statement in line 10.
func LogStart(goroutine uint32) string {
	return LogPoint(overlay.PointStart, goroutine, 0, 0, "runtime.newproc@runtime/a.go:3 m.TestB@"+LineAt(10))
}

// The operations at which racing can fail: a send, or a plain memory access.
const (
	AtSend  uint32 = 2
	AtPlain uint32 = 1<<31 | 2
)

// Racing is a test in which goroutine 1 starts goroutine 2 and passes lines 4, 5 and 6. It fails if goroutine 1 is
// preempted or delayed in line 5, where it does the given operation.
func Racing(operation uint32) Behavior {
	return func(r Run) (result Result) {
		log := LogStart(2) + LogCall(1, 1, "chansend", 4)
		other, last := LogCall(2, 1, "chanrecv", 10), LogCall(1, 9, "closechan", 6)
		if operation == AtSend {
			log += LogCall(1, operation, "chansend", 5)
		} else if r.PointLog == overlay.LogAllPoints {
			log += LogCall(1, operation, "msanwrite", 5)
		}
		i := slices.IndexFunc(r.Switches, func(s overlay.Switch) bool { return s.Goroutine == 1 && s.Operation == operation })
		if i < 0 {
			return Result{Log: log + last + other}
		}
		log += other
		if delay, _ := r.Switches[i].Delay(); delay > 0 { // It passes one more point when it wakes.
			log += LogCall(1, 8, "chansend", 5)
		}
		result = FailsAt(4)
		result.Log = log + last
		return result
	}
}

// Logging returns a behavior that passes with the given log.
func Logging(lines ...string) Behavior { return Always(Result{Log: strings.Join(lines, "")}) }

// EmptySchedule is a saved schedule without steps.
const EmptySchedule = "gyre.schedule/4\nseed 0\nmodes 0\nprocess whole\n"

// GoroutineA is the beginning of a saved schedule, up to its steps, which may name the main goroutine A.
const GoroutineA = EmptySchedule + "goroutine A at main[1]\n"

// Input returns an input of a test.
func Input(kind overlay.InputKind, name string) overlay.Input {
	return overlay.Input{Kind: kind, Name: name}
}

// EnterModule creates a module with these files in a temporary directory, and makes that the working directory.
func EnterModule(t *testing.T, name string, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	files["go.mod"] = "module " + name + "\n\ngo 1.26\n"
	for file, text := range files {
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// The parts of the schedule with which racing(AtSend) fails.
const (
	RacingGoroutines = "goroutine A at main[1]\ngoroutine B at go[1] in m.TestB \"go other()\"\n"
	RacingStep       = "preempt A for B at send[1] in m.TestA \"second()\"\n"
	RacingSchedule   = EmptySchedule + RacingGoroutines + RacingStep
)

// SavedPart returns a schedule file without its first lines, which say nothing about the switches.
func SavedPart(text string) string {
	_, rest, _ := strings.Cut(text, "\nstart ")
	_, rest, _ = strings.Cut(rest, "\n")
	return rest
}

// ChildAndSockets is the record of a run that has used a child process and a port.
var ChildAndSockets = overlay.Record{Uses: overlay.UsedChild | overlay.UsedPort}

// WrongInFirst is the first error in the output of FailsAt(4).
const WrongInFirst = "a_test.go:4: wrong"

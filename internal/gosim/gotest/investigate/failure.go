// Package investigate shrinks a failed run to the tests, preemptions and delays that it needs, and explains it.
package investigate

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/why"
	"gyre/internal/gosim/overlay"
)

// FewSwitches is the length up to which a schedule is worth reading even if it could be shorter.
const FewSwitches = 8

// A Failure is a test that fails under some schedule, with the results of investigating why.
type Failure struct {
	runner.Test
	schedule.Schedule
	diagnose.Outcome // of Schedule, which is the shortest failing schedule that was found

	Finding      finding.Finding   // as it stood when the failure was reported
	original     schedule.Schedule // the schedule before shrinking, as its seed
	Sampled      uint64            // the number of seeds that were run to measure the failure rate
	Failing      uint64            // how many of them failed in this way
	Reproducible bool              // replaying Schedule gave the same interleaving and symptom
	Diverged     bool              // a replay gave others; if time ran out, neither is set
	ByDefault    bool              // the default schedule fails, so reproducing the failure needs no seed
	UnderGoTest  bool              // the test fails under plain go test too
	Hinted       bool              // it was found by trying the place at which another test fails, and not by a seed
	Starved      bool              // it was found by delaying the start of a goroutine, and not by a seed

	TriedNoDelay bool // shrinking has had the time for all its attempts to do without delays

	SavedTo    string // the file that holds the schedule, or empty
	NewlySaved bool   // this search wrote that file
	Replayed   bool   // the failure came from that file
	Refreshed  bool   // this search has replaced the schedule in that file
	SaveErr    error  // why the file could not be written or refreshed
	// If a new file could not be written, these are its name and content, for the user to save.
	UnsavedFile, UnsavedText string

	ScheduleText string // the schedule as it is saved

	Explanation *explain.Explanation // the operations whose order decides; nil if no rerun has confirmed any
	Evidence    []why.Evidence       // for each of its claims
	// InBetween means that its delay only lets one operation of the code under test come in the middle of another.
	InBetween bool
	// WaitsInVain means that it needs a delay, but is a hang behind a timeout of the test. See TellRaceFromTiming.
	WaitsInVain bool
	// MayNeedNoDelay means that it has delays, and that time ran out before it was clear whether it is a timing
	// assumption. Until then it is not excused as one.
	MayNeedNoDelay bool
	// Unshrunk means that shrinking was cut short with more than FewSwitches left, of which most may be needless.
	Unshrunk bool
	// Unexplained means that time ran out before its schedule was short, or its deciding operations were known.
	Unexplained bool
	SameAs      string // the test of a failure that has been reported, and has the same deciding operations; or empty

	// Changed has the lines that the change has edited, among those of the deciding operations.
	Changed []finding.Hunk

	failingTrace []event
	passingTrace []event                  // that of the first passing schedule in Evidence
	waits        map[string]diagnose.Wait // by goroutine ID; see recordWaits
	timedOut     bool

	windows       []why.Window // see FindWindows
	soughtWindows bool
}

// Cause returns what identifies the finding of which f is an occurrence. That of a timing assumption says that it needs
// a delay, so that accepting it does not accept a later bug that makes the same line fail without one.
func (f *Failure) Cause() finding.Cause {
	cause := f.Described().Cause
	if f.Rank() == finding.Timing && !f.DemandsParallelism() {
		cause.Needs = []string{finding.NeedsDelay}
	}
	if f.MayNeedNoDelay {
		cause.Needs, cause.Unshrunk = nil, true
	}
	return cause
}

// Rank says what it takes to provoke the failure. A crash is a bug even if it needs a delay, and so are a leak and a
// race in the code under test.
func (f *Failure) Rank() finding.Rank {
	needsDelay := runner.TotalDelay(f.Outcome.Switches) > 0 && !f.MayNeedNoDelay
	needsTime := needsDelay && !f.InBetween && !f.WaitsInVain || f.DemandsParallelism()
	if s := f.Described(); !s.MayBeTiming || !needsTime {
		return s.Rank
	}
	return finding.Timing
}

// DemandsParallelism reports whether the check fails whenever goroutines run one after the other, and passes if they
// overlap. Like a timing assumption, that is a demand on the machine.
func (f *Failure) DemandsParallelism() bool { return slices.Contains(f.Serial, f.Symptom) }

// Delay returns the sum of the delays that a timing assumption needs to fail. It is 0 for any other failure.
func (f *Failure) Delay() time.Duration {
	if f.Rank() != finding.Timing || f.DemandsParallelism() {
		return 0
	}
	return runner.TotalDelay(f.Outcome.Switches)
}

// RacingAccesses returns the accesses of the data race that is the failure, or that has led to its panic. Each is
// followed by its caller.
func (f *Failure) RacingAccesses() (rows []source.Row) {
	race, _ := f.RaceAt(f.Described())
	for _, stack := range race.Stacks() {
		rows = append(rows, source.Row{Location: f.Package.Locate(stack[0])})
		if len(stack) < 2 || stack[1] == stack[0] {
			continue
		}
		if caller := f.Package.Locate(stack[1]); !caller.IsSignature() {
			rows = append(rows, source.Row{Location: caller, Note: "caller"})
		}
	}
	return rows
}

// Site returns the file and the line at which the test fails. The file is empty if that is not known.
func (f *Failure) Site() (file string, line int) {
	return source.SplitPosition(f.Package.DisplayPath(f.Described().At))
}

// Summary describes the failure in one line.
func (f *Failure) Summary() string {
	message := fmt.Sprintf("%.150s", source.Printable(f.Package.RewritePaths(f.Described().Message)))
	if file, line := f.Site(); file != "" {
		return fmt.Sprintf("%s:%d: %s", file, line, message)
	}
	return message
}

// RecordOrigin notes in f which part of the search has produced its failed run r.
func (f *Failure) RecordOrigin(r *runner.FailedRun) {
	f.Hinted, f.Starved, f.UnderGoTest = r.Hinted, r.Starved, r.UnderGoTest
	// A fixed schedule without preemptions is the default one, unless it came from a file or the exhaustive search.
	neverPreempts := r.Schedule.Replay && len(r.Schedule.Switches) == 0
	f.ByDefault = neverPreempts && !r.Saved && !f.FoundExhaustively()
}

// FailureRate runs a test with seeds 1 to 50, and returns how many it ran and how many showed the symptom t.focus. Each
// seed has its own process, so that runs are independent. A costly test gets fewer seeds.
func FailureRate(w *runner.Worker, t runner.Test, outOfTime func() bool) (sampled, failing uint64) {
	const minSeeds, maxSeeds, enough = 10, 50, uint64(10 * time.Second / runner.StepTime)
	start := w.Steps
	for sampled < maxSeeds && !outOfTime() && (sampled < minSeeds || w.Steps-start < enough) {
		o := w.Run(t, t.SeededSchedule(sampled+1))
		if o.OutOfTime {
			break
		}
		sampled++
		if o.Symptom == t.Focus {
			failing++
		}
	}
	return sampled, failing
}

// FoundExhaustively reports whether reversing races found the failure, in the exhaustive search or before the
// seeds, and not a seed.
func (f *Failure) FoundExhaustively() bool { return f.Modes&overlay.Exhaustive != 0 }

// Reproducer returns what it takes to save f.
func (f *Failure) Reproducer() *schedule.Reproducer {
	return &schedule.Reproducer{Test: f.Test, Schedule: f.Schedule, Original: f.original, Symptom: f.Symptom}
}

// FailedSubtests returns the verdicts of the subtests that have failed, each before that of its parent.
func (f *Failure) FailedSubtests() []diagnose.LogLine {
	return diagnose.FailedSubtests(f.Name, f.Output)
}

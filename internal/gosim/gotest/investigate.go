package gotest

import (
	"context"
	"fmt"
	"time"

	"gyre/internal/finding"
)

// A Failure is a test that fails under some schedule, with the results of investigating why.
type Failure struct {
	Test
	Schedule
	Outcome // of Schedule, which is the shortest failing schedule that was found

	Finding      finding.Finding // as it stood when the failure was reported
	original     Schedule        // the schedule before shrinking, as its seed
	Sampled      uint64          // the number of seeds that were run to measure the failure rate
	Failing      uint64          // how many of them failed in this way
	Reproducible bool            // replaying Schedule gave the same interleaving and symptom
	ByDefault    bool            // the default schedule fails, so reproducing the failure needs no seed
	Hinted       bool            // it was found by trying the place at which another test fails, and not by a seed
	Starved      bool            // it was found by delaying the start of a goroutine, and not by a seed

	SavedTo    string // the file that holds the schedule, or empty
	NewlySaved bool   // this search wrote that file
	Replayed   bool   // the failure came from that file
	Refreshed  bool   // this search has replaced the schedule in that file
	SaveErr    error  // why the file could not be written or refreshed
	// If a new file could not be written, these are its name and content, for the user to save.
	UnsavedFile, UnsavedText string

	file         *scheduleFile // the file whose replay failed, if any
	outdated     bool          // that file needs to be refreshed
	scheduleText string        // the schedule as it is saved

	failingTrace []event
	passingTrace []event             // the trace of a similar schedule that passes, if one was found
	lockWaits    map[string]lockWait // by goroutine ID, at the end of the failing run
}

// needsDelay ends the cause of a timing assumption. Accepting such a finding therefore does not accept a later bug that
// makes the same line fail without any delay.
const needsDelay = " (needs a delay)"

// Cause returns the text that identifies the finding of which f is an occurrence.
func (f *Failure) Cause() string {
	if f.Rank() == finding.Timing {
		return f.symptom + needsDelay
	}
	return f.symptom
}

// Rank says what it takes to provoke the failure. A crash is a bug even if it needs a delay, and so is a leak.
func (f *Failure) Rank() finding.Rank {
	if s := f.described(); !s.mayBeTiming || totalDelay(f.Outcome.Switches) == 0 {
		return s.rank
	}
	return finding.Timing
}

// Delay returns the sum of the delays that a timing assumption needs to fail. It is 0 for any other failure.
func (f *Failure) Delay() time.Duration {
	if f.Rank() != finding.Timing {
		return 0
	}
	return totalDelay(f.Outcome.Switches)
}

// Site returns the file and the line at which the test fails. The file is empty if that is not known.
func (f *Failure) Site() (file string, line int) {
	return splitPosition(f.Package.displayPath(f.described().at))
}

// Summary describes the failure in one line.
func (f *Failure) Summary() string {
	message := fmt.Sprintf("%.150s", printable(f.Package.rewritePaths(f.described().message)))
	if file, line := f.Site(); file != "" {
		return fmt.Sprintf("%s:%d: %s", file, line, message)
	}
	return message
}

// investigate turns the failed run r of a test into a Failure for the report. It shrinks the run's schedule, and
// formats the result for saving unless a file has it already. Unless the user has accepted or ignores the finding, it
// also records traces of the failure and measures how many seeds show it.
func (s *search) investigate(ctx context.Context, w *worker, t Test, r *failedRun) *Failure {
	const minSampleTime = 2 * time.Second
	shrinkEnd := s.shrinkDeadline()
	// A saved schedule is small already. If its failure is accepted and needs no delay, shrinking could tell nothing new,
	// so it gets no time.
	isSettled := r.hasCurrentFile() && s.isAccepted(r.outcome.symptom) && totalDelay(r.outcome.Switches) == 0
	getsNoTime := isSettled && !s.ExplainKnown
	outOfTimeAt := func(end time.Time) func() bool {
		return func() bool {
			return getsNoTime || time.Now().After(end) || ctx.Err() != nil || s.exceedsShrinkBudget(t.Package)
		}
	}

	// If several tests ran together, first drop those that the failure does not need.
	if t.isGroup() && r.file == nil {
		t, r = w.shrinkGroup(t, r, outOfTimeAt(shrinkEnd))
		t = s.asMember(t)
	}
	f := w.shrink(t, r, outOfTimeAt(shrinkEnd))
	f.recordOrigin(r)

	alreadySaved := r.hasCurrentFile() && finding.ID(r.file.Cause) == finding.ID(f.Cause())
	if !alreadySaved {
		f.scheduleText = w.formatSchedule(w.withMargin(t, f))
	}
	if !s.wantsDetails(f) {
		return f
	}

	w.recordTraces(t, f)
	// A hinted failure was found by preempting or delaying the test where another one fails. One such place can break
	// dozens of tests, whose rates would cost more than the search.
	if !f.Hinted {
		sampleEnd := time.Now().Add(max(time.Until(shrinkEnd), minSampleTime))
		f.Sampled, f.Failing = w.failureRate(t, outOfTimeAt(sampleEnd))
	}
	return f
}

// hasCurrentFile reports whether the schedule of r was loaded from a file that needs no refresh.
func (r *failedRun) hasCurrentFile() bool { return r.file != nil && !r.outdated }

// recordOrigin notes in f which part of the search has produced its failed run r.
func (f *Failure) recordOrigin(r *failedRun) {
	f.file, f.outdated, f.Hinted, f.Starved = r.file, r.outdated, r.hinted, r.starved
	// A fixed schedule without preemptions is the default one, unless it came from a file or the exhaustive search.
	neverPreempts := r.schedule.Replay && len(r.schedule.Switches) == 0
	f.ByDefault = neverPreempts && r.file == nil && !f.FoundExhaustively()
}

// wantsDetails reports whether f is worth tracing and measuring. It is not if it needs a delay and the user ignores
// such failures, or if the user has accepted it and did not ask to have known findings explained.
func (s *search) wantsDetails(f *Failure) bool {
	if ignored := f.Rank() == finding.Timing && s.Timing == finding.TimingOff; ignored {
		return false
	}
	return !s.isAccepted(f.Cause()) || s.ExplainKnown
}

// shrinkDeadline returns the time at which an investigation that begins now must end. If the search has a time limit,
// it gets only one test's share of that.
func (s *search) shrinkDeadline() time.Time {
	const minTime = 3 * time.Second // even if the search is nearly out of time
	limit := s.Shrink
	if s.For > 0 {
		limit = min(limit, max(time.Until(s.shareDeadline(len(s.tests))), minTime))
	}
	return time.Now().Add(limit)
}

// failureRate runs a test with seeds 1 to 50, and returns how many it ran and how many showed the symptom t.focus. Each
// seed has its own process, so that runs are independent.
func (w *worker) failureRate(t Test, outOfTime func() bool) (sampled, failing uint64) {
	const maxSeeds = 50
	for sampled < maxSeeds && !outOfTime() {
		sampled++
		if o := w.run(t, t.seededSchedule(sampled)); o.symptom == t.focus {
			failing++
		}
	}
	return sampled, failing
}

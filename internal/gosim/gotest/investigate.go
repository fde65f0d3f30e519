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
	UnderGoTest  bool            // the test fails under plain go test too
	Hinted       bool            // it was found by trying the place at which another test fails, and not by a seed
	Starved      bool            // it was found by delaying the start of a goroutine, and not by a seed

	SavedTo    string // the file that holds the schedule, or empty
	NewlySaved bool   // this search wrote that file
	Replayed   bool   // the failure came from that file
	Refreshed  bool   // this search has replaced the schedule in that file
	SaveErr    error  // why the file could not be written or refreshed
	// If a new file could not be written, these are its name and content, for the user to save.
	UnsavedFile, UnsavedText string

	scheduleText string // the schedule as it is saved

	failingTrace []event
	passingTrace []event             // the trace of a similar schedule that passes, if one was found
	lockWaits    map[string]lockWait // by goroutine ID, at the end of the failing run
}

// Cause returns what identifies the finding of which f is an occurrence. That of a timing assumption says that it needs
// a delay, so that accepting it does not accept a later bug that makes the same line fail without one.
func (f *Failure) Cause() finding.Cause {
	cause := f.described().cause
	if f.Rank() == finding.Timing {
		cause.Needs = []string{finding.NeedsDelay}
	}
	return cause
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

// shrinkCase shrinks the schedule of a failed run, and formats the result for saving. It sets c.failure.
func (s *search) shrinkCase(ctx context.Context, c *testCase) {
	w, release := s.acquireWorker(c.state, time.Time{})
	defer release()
	c.shrinkEnd = s.shrinkDeadline()
	t, r, outOfTime := c.test, c.run, s.investigationEnds(ctx, c.test.Package, c.shrinkEnd)
	// If several tests ran together, first drop those that the failure does not need.
	if t.isGroup() && !r.saved {
		t, r = w.shrinkGroup(t, r, outOfTime)
		t = s.asMember(t)
	}
	c.failure = w.shrink(t, r, outOfTime)
	c.failure.recordOrigin(c.run)
	c.failure.scheduleText = w.formatSchedule(w.withMargin(t, c.failure))
}

// explainCase records traces of a failure that has been shrunk, and measures how many seeds show it.
func (s *search) explainCase(ctx context.Context, c *testCase) {
	const minSampleTime = 2 * time.Second
	f := c.failure
	if c.run.underGoTest && (c.run.constant || f.RealTime) && f.crash != crashHang { // no schedule is to blame
		return
	}
	w, release := s.acquireWorker(c.state, time.Time{})
	defer release()
	w.recordTraces(f.Test, f)
	// A hinted failure was found by preempting or delaying the test where another one fails. One such place can break
	// dozens of tests, whose rates would cost more than the search.
	if !f.Hinted {
		sampleEnd := time.Now().Add(max(time.Until(c.shrinkEnd), minSampleTime))
		f.Sampled, f.Failing = w.failureRate(f.Test, s.investigationEnds(ctx, f.Package, sampleEnd))
	}
}

// investigationEnds returns a function that reports whether the investigation of a failure in p must end.
func (s *search) investigationEnds(ctx context.Context, p *Package, end time.Time) func() bool {
	return func() bool { return time.Now().After(end) || ctx.Err() != nil || s.exceedsShrinkBudget(p) }
}

// recordOrigin notes in f which part of the search has produced its failed run r.
func (f *Failure) recordOrigin(r *failedRun) {
	f.Hinted, f.Starved, f.UnderGoTest = r.hinted, r.starved, r.underGoTest
	// A fixed schedule without preemptions is the default one, unless it came from a file or the exhaustive search.
	neverPreempts := r.schedule.Replay && len(r.schedule.Switches) == 0
	f.ByDefault = neverPreempts && !r.saved && !f.FoundExhaustively()
}

// shrinkDeadline returns the time at which an investigation that begins now must end. If the search has a time limit,
// it gets only one test's share of that.
func (s *search) shrinkDeadline() time.Time {
	const minTime = 3 * time.Second // even if the search is nearly out of time
	limit := s.Config.Shrink
	if !s.deadline().IsZero() {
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

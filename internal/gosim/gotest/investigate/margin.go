package investigate

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/why"
)

// A schedule is saved with twice the delays that its failure needs, so that it survives edits. After a fix, that margin
// alone may exceed a timeout of the test. This file adds the margin, and tells such a failure from the saved one.

// WithMargin returns the failure whose schedule is saved for f. Its delays are twice as long, if the test still fails
// then. With the shortest delays, any edit that takes a microsecond of virtual time could make the schedule pass.
func WithMargin(w *runner.Worker, t runner.Test, f *Failure) *Failure {
	saved := *f
	saved.Test = t
	if runner.TotalDelay(f.Switches) > 0 {
		shrinker{w: w}.trySwitches(&saved, scaleDelays(f.Switches, func(int) bool { return true }, 2))
	}
	return &saved
}

// DiscountMargin corrects r, the result of replaying a file on code that has changed since it was saved. If all that
// fails there is a timing assumption, and the saved failure does not occur with the delays that it needed, it returns
// the result for those delays. replay replays a variant of the file.
func DiscountMargin(
	w *runner.Worker, file *schedule.File, r schedule.Result, replay func(*schedule.File) schedule.Result,
	outOfTime func() bool,
) schedule.Result {
	late := slices.DeleteFunc(append(slices.Clone(r.Others), r.Failure), func(run *runner.FailedRun) bool {
		return run == nil || runner.TotalDelay(run.Outcome.Switches) == 0
	})
	savedMayBeLate := r.Failure == nil || slices.Contains(late, r.Failure) && r.Failure.Outcome.Described().MayBeTiming
	if !file.Schedule.HasDelays() || len(late) == 0 || !savedMayBeLate {
		return r
	}
	wasTiming := slices.Contains(file.Cause.Needs, finding.NeedsDelay)
	isTiming := func(run *runner.FailedRun) bool { return isTimingAssumption(w, r.Test, run, outOfTime) }
	variant := func(s schedule.Saved) schedule.Result { return replay(&schedule.File{Saved: file.Saved, Schedule: s}) }

	// An edit may raise the need a little, so up to half as much again is tried. A race is told from a timing assumption
	// that lies within this range by what it is, and another timing assumption is not.
	short := variant(file.Schedule.WithDelaysBetween(0.5, 0.75))
	if short.Failure != nil && short.Searched && !wasTiming && isTiming(short.Failure) {
		short = variant(file.Schedule.WithDelaysBetween(0.5, 0.5))
	}
	if short.Failure != nil && r.Failure == nil { // The other failure has hidden it.
		short.Outdated = true
		return short
	}
	if short.Verdict != schedule.Passes || r.Failure != nil && lacksMargin(w, r) {
		return r
	}
	for _, run := range late {
		if !isTiming(run) {
			return r
		}
	}
	for _, other := range r.Others {
		if !slices.Contains(late, other) {
			short.Others = append(short.Others, other)
		}
	}
	short.Detail += fmt.Sprintf("; only a delay of %s, which is more than it needed, breaks a timing assumption",
		runner.TotalDelay(late[len(late)-1].Outcome.Switches).Round(time.Microsecond))
	return short
}

// lacksMargin reports whether the schedule of r may have been saved with just the delays that it needs. WithMargin does
// that if twice as much passes.
func lacksMargin(w *runner.Worker, r schedule.Result) bool {
	config := r.Failure.Schedule
	config.Switches = scaleDelays(r.Failure.Outcome.Switches, func(int) bool { return true }, 2)
	return !w.Run(r.Test, config).Failed
}

// isTimingAssumption reports whether each symptom of a run proves to be a timing assumption once it is shrunk and
// explained.
func isTimingAssumption(w *runner.Worker, t runner.Test, r *runner.FailedRun, outOfTime func() bool) bool {
	for _, s := range r.Outcome.Symptoms {
		if s.Consequence {
			continue
		}
		if !s.MayBeTiming {
			return false
		}
		run := *r
		t.Focus, run.Outcome.Symptom = s.Name, s.Name
		f := Shrink(w, t, &run, outOfTime)
		if f.Delay() == 0 {
			return false
		}
		f.Explanation, f.Evidence = why.Explain(w, f.Test, f.Schedule, f.Symptom, outOfTime)
		TellRaceFromTiming(w, f)
		if f.Explanation == nil || f.Rank() != finding.Timing || outOfTime() {
			return false
		}
	}
	return true
}

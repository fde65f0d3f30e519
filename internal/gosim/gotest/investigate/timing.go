package investigate

import (
	"slices"
	"strconv"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/why"
	"gyre/internal/gosim/overlay"
)

// ExtraWait is how much longer a test is made to wait, to see whether its timeout was merely too short. It is far more
// than any delay of a seed, and less than the minute after which a wait for a lock counts as a deadlock.
const ExtraWait = 10 * time.Second

// TellRaceFromTiming finds out whether f, a failed check that needs a delay and has been explained, is more than a
// timing assumption. It sets f.InBetween or f.WaitsInVain if so.
func TellRaceFromTiming(w *runner.Worker, f *Failure) {
	f.InBetween = slices.ContainsFunc(f.Evidence, func(e why.Evidence) bool { return e.InBetween })
	f.WaitsInVain = !f.InBetween && f.Reproducible && waitsInVain(w, f)
}

// waitsInVain reports whether the test fails at a timeout of its own, and a longer one would not help. Without that
// timeout the failure would be a deadlock.
//
// The experiment delays the test just before it sets its timer. The test must then still fail, and must pass once the
// other delays are gone, or else it is the experiment that makes it fail.
func waitsInVain(w *runner.Worker, f *Failure) bool {
	set, ok := timerOfLastWait(w, f)
	if !ok {
		return false
	}
	longer, ok := runWithExtraWait(w, f, slices.Clone(f.Switches), set)
	if !ok || longer.Symptom != f.Symptom {
		return false
	}
	control, ok := runWithExtraWait(w, f, slices.DeleteFunc(slices.Clone(f.Switches), overlay.Switch.IsDelay), set)
	return ok && !control.Failed && !control.OutOfTime
}

// runWithExtraWait runs the test of f with the given switches, and delays it just before it sets a timer as in the step
// set. It reports false unless the test uses the clock exactly once in that line: a loop may pass the line several
// times, and it is not known which of these matters.
func runWithExtraWait(
	w *runner.Worker, f *Failure, switches []overlay.Switch, set overlay.Step,
) (o diagnose.Outcome, ok bool) {
	config := f.WithSwitches(switches).RunConfig()
	config.PointLog = overlay.LogClockPoints
	w.Run(f.Test, config)
	var waits []overlay.Switch
	for _, p := range w.Board.PointLog() {
		if p.Kind != overlay.PointClock || strconv.Itoa(int(p.Goroutine)) != set.Number {
			continue
		}
		if owner, _ := f.Package.OwnerFrame(p.Stack.Frames); p.Stack.Frames[owner].At == diagnose.Innermost(set.At) {
			delay := overlay.EncodeDelay(ExtraWait, false)
			waits = append(waits, overlay.Switch{Goroutine: p.Goroutine, Operation: p.Operation, Next: delay})
		}
	}
	if len(waits) != 1 {
		return o, false
	}
	return w.Run(f.Test, f.WithSwitches(append(switches, waits[0])).RunConfig()), true
}

// timerOfLastWait returns the step that sets the timer after which the check of f fails. It reports false unless the
// test does nothing but wait in a select from then on, since a delay there would also put off whatever else it does.
func timerOfLastWait(w *runner.Worker, f *Failure) (set overlay.Step, ok bool) {
	config := f.RunConfig()
	config.Trace = true
	o := w.Run(f.Test, config)
	steps := w.Board.Trace()
	failure := o.StepOfFailure(steps)
	_, timeout := diagnose.LastTimers(&f.Package.Tree, steps[:failure])
	if o.Symptom != f.Symptom || failure == len(steps) || timeout == nil {
		return set, false
	}
	set = steps[timeout.Set]
	wait := diagnose.Waits(steps[:timeout.Fired])[set.ID]
	if steps[failure].ID != set.ID || wait.Reason != diagnose.WaitSelect {
		return set, false
	}
	return set, !slices.ContainsFunc(steps[timeout.Set:timeout.Fired], func(s overlay.Step) bool {
		at := diagnose.Innermost(s.At)
		return s.ID == set.ID && at != diagnose.Innermost(set.At) && !f.Package.IsInSelect(at, diagnose.Innermost(wait.At))
	})
}

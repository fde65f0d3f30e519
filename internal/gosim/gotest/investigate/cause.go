package investigate

import (
	"slices"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// One bug often breaks many tests, and a long schedule takes hundreds of runs to shrink. So the place at which an
// earlier failure is interrupted is tried first.

// longSchedule is the number of switches from which that is worth its runs.
const longSchedule = 30

// TryCauseOf returns a run of t that fails as r does, and whose only switch interrupts a goroutine where the schedule
// of an earlier failure does. It returns nil if it finds none. The run has no delay.
func TryCauseOf(
	w *runner.Worker, earlier *Failure, t runner.Test, r *runner.FailedRun, outOfTime func() bool,
) *runner.FailedRun {
	if len(r.Outcome.Switches) < longSchedule || t.RealTime || t.IsGenerated() || outOfTime() {
		return nil
	}
	hints := earlier.Hints()
	if len(hints) == 0 {
		return nil
	}
	base, candidates := schedule.PlaceHints(w, t, hints)
	switches := slices.Concat(candidates...)
	return shrinker{w, outOfTime}.findAgain(seedSearch{
		test: t, symptom: r.Outcome.Symptom, seeds: uint64(len(switches)),
		schedule: func(i uint64) overlay.RunConfig {
			only := switches[i]
			if only.IsDelay() {
				only.Next = overlay.Hold
			}
			return base.WithSwitches([]overlay.Switch{only}).RunConfig()
		},
	})
}

// Hints returns the places at which the saved schedule of f interrupts a goroutine.
func (f *Failure) Hints() []schedule.Hint {
	saved, err := schedule.Parse(f.ScheduleText)
	if err != nil {
		return nil
	}
	return saved.AppendHints(nil)
}

package triage

import (
	"slices"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// serialSymptoms returns the names of the failed checks in o, the run of t under the default schedule, that only demand
// real parallelism, as one does that wants to have seen contention. Such a check fails in whatever order the goroutines
// take turns, and passes whenever they are preempted often. A race condition needs a preemption or a certain order.
func serialSymptoms(w *runner.Worker, t runner.Test, o *diagnose.Outcome) (names []string) {
	const seeds, often = 8, 0.5
	for _, s := range o.Symptoms {
		if s.MayBeTiming {
			names = append(names, s.Name)
		}
	}
	config := t.DefaultSchedule()
	config.Replay = false
	for config.Seed = 1; config.Seed <= seeds; config.Seed++ {
		for _, config.PreemptProb = range []float64{often, 0} {
			if len(names) == 0 {
				return nil
			}
			again := w.Run(t, config)
			names = slices.DeleteFunc(names, func(name string) bool {
				// A run that has ended early may not have got to the check.
				isCut := again.OutOfTime || again.Stopped() || again.Reports.End == overlay.Crashed
				return isCut || again.Shows(name) != (config.PreemptProb == 0)
			})
		}
	}
	return names
}

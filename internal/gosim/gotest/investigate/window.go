package investigate

import (
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// A seed preempts a stress test thousands of times, and removing one switch renumbers the operations of all later ones.
// But the bug needs few, and those close together. So it is quicker to find it again with seeds that keep to the
// default schedule except in a short window.

// findInWindow returns a run that fails as r does and has switches only in a window, or nil if it finds none. It tries
// the steps before the failure most often, and otherwise windows throughout the run.
func (s shrinker) findInWindow(t runner.Test, r *runner.FailedRun) *runner.FailedRun {
	const tries, otherWindows = 120, 40
	if r.Schedule.Replay || len(r.Outcome.Switches) <= schedule.MaxSavedSwitches {
		return nil
	}
	undisturbed := r.Schedule
	undisturbed.Replay = true
	length := min(s.w.Run(t, undisturbed).Points, r.Outcome.Points)
	inWindow := func(seed uint64) overlay.RunConfig {
		n := seed - r.Schedule.Seed
		size, end := [...]uint64{50, 200, 1000, 200}[n%4], length+1
		if n%3 == 2 {
			end = length * (n/3 + 1) / otherWindows
		}
		config := overlay.Seeded(seed)
		config.PreemptProb = [...]float64{0.5, 0.1}[n/4%2]
		config.Modes, config.Window = r.Schedule.Modes, overlay.Window{From: end - min(end, size), To: max(end, 1)}
		return config
	}
	return s.findAgain(seedSearch{
		test: t, symptom: r.Outcome.Symptom, from: r.Schedule.Seed, seeds: tries, schedule: inWindow, mustReplay: true,
	})
}

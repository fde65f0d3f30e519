package triage

import (
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// A child process has the real clock and real sockets, while its test has simulated ones. This file decides whether
// that difference may have caused a failure.

// mayNoticeRealChild reports whether a run has used something that it does not share with its child. Otherwise the same
// run is possible under go test, and its failure counts even if it never recurs.
func mayNoticeRealChild(o *diagnose.Outcome) bool {
	return o.Choices&overlay.ChoseClock != 0 || o.MayTalkToChild() || len(o.Unsupported) > 0
}

// scheduleDecides reports whether t fails repeatedly under the schedule of r, and passes each time under another one.
// The failure may recur rarely, because the moment at which a child ends can shift the schedule. If the worker runs out
// of time, the failure stands.
func scheduleDecides(w *runner.Worker, t runner.Test, r *runner.FailedRun) bool {
	const recurrences, controlRuns, minRounds, maxRounds, budget = 3, 3, 10, 100, 20 * time.Second
	control, ok := passingSchedule(w, t, r.Schedule)
	if !ok {
		return false
	}
	// One extra step changes all later choices of a seed, but moves only the recorded switches of its own goroutine.
	recorded := r.Schedule
	recorded.Replay, recorded.Switches = true, r.Outcome.Switches
	failed, start := 0, time.Now()
	for round := 0; round < minRounds || round < maxRounds && time.Since(start) < budget; round++ {
		o := w.Run(t, r.Schedule)
		if !o.Failed && len(recorded.Switches) > 0 {
			o = w.Run(t, recorded)
		}
		if o.Failed {
			failed++
		}
		if o.OutOfTime {
			return true
		}
		// The control gets more runs, so that a failure which strikes at random is unlikely to spare it.
		for range controlRuns {
			if w.Run(t, control).Failed {
				return false
			}
		}
		if failed == recurrences {
			return true
		}
	}
	return false
}

// passingSchedule looks for a schedule without delays under which t passes. It begins with the seed of the failing one,
// but that seed alone may cause the failure, for example through the order of a map or through what a sync.Pool drops.
func passingSchedule(w *runner.Worker, t runner.Test, failing overlay.RunConfig) (overlay.RunConfig, bool) {
	candidates := []overlay.RunConfig{{Seed: failing.Seed, Modes: failing.Modes, Replay: true}, t.DefaultSchedule()}
	for seed := range uint64(trialSeeds) {
		candidates = append(candidates, t.SeededSchedule(seed+1))
	}
	for _, schedule := range candidates {
		schedule.Modes &^= runner.DelayModes
		if !w.Run(t, schedule).Failed {
			return schedule, true
		}
	}
	return overlay.RunConfig{}, false
}

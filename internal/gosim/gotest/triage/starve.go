package triage

import (
	"slices"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// Go lets a goroutine run for 10 ms, or about a million operations, before another one must get a turn. No seed does:
// it preempts far more often, and the scheduler takes a goroutine that passes very many points for one that spins, and
// puts it to sleep. So seeds miss the bugs in which a goroutine starts only after another has finished a long loop.
// This file tries those schedules.

const (
	// After spinPoints scheduling points, a goroutine sleeps for spinSleep. See gyreSchedPoint in the patched runtime.
	spinPoints = 10_000
	spinSleep  = time.Millisecond

	maxStarvedPoints = 1_000_000
	maxStarved       = 8 // goroutines of one test
)

// starvationDelays returns delays with which to starve a goroutine: each holds back its start for as long as the others
// can stay busy. There is one for the first goroutine of each go statement in the module under test, up to maxStarved.
// trace is the beginning of a run, and points the number of scheduling points in the whole run. A short run gets none.
func starvationDelays(p *source.Tree, trace []overlay.Step, points uint64) (delays []overlay.Switch) {
	if points < spinPoints {
		return nil
	}
	// The runtime makes a busy goroutine sleep for spinSleep after every spinPoints points. Outlast all those sleeps.
	const wholeProcess = false
	sleeps := 1 + min(points, maxStarvedPoints)/spinPoints
	delay := overlay.EncodeDelay(time.Duration(sleeps)*spinSleep, wholeProcess)
	var statements []string
	for _, s := range trace {
		at := diagnose.Innermost(s.At)
		if s.Event == overlay.EventGo && len(delays) < maxStarved && p.InModule(at) && !slices.Contains(statements, at) {
			statements = append(statements, at)
			// s.Object is the new goroutine. Delay it at its first scheduling point.
			delays = append(delays, overlay.Switch{Goroutine: uint32(s.Object), Operation: 1, Next: delay})
		}
	}
	return delays
}

package search

import (
	"context"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/runner"
)

// runsApart returns the round that gives seeds to the subtests and specs which need real time, and which the simulated
// runs of their tests leave out.
func (s *Search) runsApart(ctx context.Context) Round {
	const maxSeeds, maxTime = 100, 10 * time.Second // for each test, as for one that runs in real time as a whole
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *State) bool {
		return len(t.Apart) == 0 || !t.IsReady() || t.IsStopped() || t.Unaffected
	})
	return Round{Count: uint64(len(tests)), Run: func(n uint64) Step {
		t := tests[n]
		w, release := s.Acquire(t, s.ShareDeadline(len(s.tests)))
		defer release()
		seeds, start := s.Count, time.Now()
		if !s.namesSeeds() && (seeds == 0 || seeds > maxSeeds) {
			seeds = maxSeeds
		}
		isOver := func() bool { return ctx.Err() != nil || w.OutOfTime() || s.Budget > 0 && time.Since(start) > maxTime }
		r := &jobResult{test: t.RealTimeParts()}
		for ; r.seeds < seeds && !r.hangs && !isOver(); r.seeds++ {
			config := r.test.SeededSchedule(s.First + r.seeds)
			for range w.Repeat {
				t.addFailure(r, config, w.Run(r.test, config))
			}
		}
		return s.resultOf(t, r, nil)
	}}
}

// isWhollySimulated reports whether the test can run with others in a process that is simulated as a whole.
func isWhollySimulated(t runner.Test) bool { return t.WholeProcess && !t.RealTime && len(t.Apart) == 0 }

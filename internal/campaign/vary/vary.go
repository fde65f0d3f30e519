// Package vary changes the timing of a saved scenario, to look for its bug nearby.
package vary

import (
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// Steps returns a copy of the timed steps of a scenario, in the same order, with some gaps and durations changed at
// random. A shrunk scenario barely fails, so a harmless change of timing in the code under test can make it pass while
// a similar scenario still fails.
//
// No fault grows beyond longest, and no delay beyond half of it. These are the bounds of generated faults, and the
// system under test need not survive more.
func Steps(rng *sim.Stream, steps []harness.Directive, longest sim.Duration) []harness.Directive {
	varied := slices.Clone(steps)
	var oldPrevious, newPrevious sim.Time // the time of the previous step, before and after it was moved
	for i := range varied {
		d := &varied[i]
		at := newPrevious.Add(varyGap(rng, d.At.Sub(oldPrevious)))
		oldPrevious, newPrevious = d.At, at
		// In a repeating directive, Span is the period.
		if repeats := d.Until > 0; repeats {
			d.Until = d.Until.Add(at.Sub(d.At))
		} else {
			d.Span = varyDuration(rng, d.Span, longest/2)
		}
		d.At, d.For = at, varyDuration(rng, d.For, longest)
	}
	return varied
}

// varyGap keeps a gap half of the time. Otherwise it adds or subtracts up to four seconds, with all orders of
// magnitude from a millisecond on equally likely.
func varyGap(rng *sim.Stream, gap sim.Duration) sim.Duration {
	if rng.Chance(1, 2) {
		return gap
	}
	change := harness.RoundDown(rng.Between(sim.Millisecond, sim.Millisecond<<rng.Below(13)))
	if rng.Chance(1, 2) {
		return max(0, gap-change)
	}
	return gap + change
}

// varyDuration keeps a duration half of the time, and otherwise scales it by a factor from 1/2 to 4, up to limit. The
// sign stays, and so does zero, which means that the option is absent.
func varyDuration(rng *sim.Stream, d, limit sim.Duration) sim.Duration {
	if d < 0 {
		return -varyDuration(rng, -d, limit)
	}
	if d == 0 || rng.Chance(1, 2) {
		return d
	}
	scaled := max(harness.RoundDown(rng.Between(d/2, 4*d)), sim.Millisecond)
	return min(scaled, max(d, limit))
}

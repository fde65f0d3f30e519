package generate

import (
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// Neighbor returns the i-th variant of p, for testing whether a bug is fixed or merely missed. All variants have the
// faults of p in the same order. For an even i the faults are shifted in time, by between milliseconds and seconds. For
// an odd i the variant has another seed and, except in the first few, shifted faults as well.
func Neighbor(p *scenario.Plan, i int) *scenario.Plan {
	const (
		unshifted  = 8 // below this i, a variant with another seed keeps the times of its faults
		maxShift   = 8 * sim.Second
		magnitudes = 12 // the limit of the shift halves with every second variant, and starts over after so many values
	)
	variant, rng := p.Clone(), (p.Seed + sim.Seed(i)).Stream("neighbor")
	reseeded := i%2 == 1 || len(p.Steps) == 0 // without faults there is nothing to shift
	if reseeded {
		variant.Seed += sim.Seed(i + 1)
	}
	if reseeded && i < unshifted {
		return variant
	}

	shiftSteps(&rng, variant.Steps, maxShift>>(i/2%magnitudes))
	// If a fault has left the period in which the scenario allows it, change only the seed.
	if p.HasOnlyAllowedFaults() && !variant.HasOnlyAllowedFaults() {
		variant.Steps, variant.Seed = p.Steps, p.Seed+sim.Seed(i+1)
	}
	return variant
}

// shiftSteps moves all steps together by a random time of up to limit, in either direction, and delays each by up to a
// quarter of limit more. It moves them by whole milliseconds, and keeps their order.
func shiftSteps(rng *sim.Stream, steps []harness.Directive, limit sim.Duration) {
	shift, previous := rng.Between(0, 2*limit)-limit, sim.Time(0)
	for k := range steps {
		d := &steps[k]
		offset := shift + rng.Between(0, limit/4)
		offset = offset / sim.Millisecond * sim.Millisecond
		d.At = max(previous, d.At.Add(offset))
		previous = d.At
	}
}

package drift

import (
	"context"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// nearbyEventsMax bounds the work of Expected, so that a large scenario gets fewer seeds on every machine.
const nearbyEventsMax = 30_000_000

// Expected compares a run with the expect blocks of its scenario. A violation that the run lacks is no mismatch if one
// of the next judge.NearbySeeds has it, or an experiment on the run shows it. Those runs are returned as nearby. run
// makes the run of o with another seed.
func Expected(o *play.Outcome, run func(sim.Seed) (*play.Outcome, error)) (
	mismatches []play.Mismatch, nearby []*play.Outcome, err error,
) {
	isLost := func(m play.Mismatch) bool { return plan.Line{Text: m.Want}.Verdict() == verdict.Violated.String() }
	mismatches = play.Mismatches(o)
	take := func(other *play.Outcome) {
		isFound := func(m play.Mismatch) bool { return isLost(m) && other.Breaks(m.Property) }
		if slices.ContainsFunc(mismatches, isFound) {
			mismatches, nearby = slices.DeleteFunc(mismatches, isFound), append(nearby, other)
		}
	}
	if slices.ContainsFunc(mismatches, isLost) {
		for _, other := range judge.About(context.Background(), judge.Case{}, o).Refutations() {
			take(other)
		}
	}
	var events uint64
	for n := sim.Seed(1); n <= judge.NearbySeeds && events < nearbyEventsMax; n++ {
		if !slices.ContainsFunc(mismatches, isLost) {
			break
		}
		other, err := run(o.Seed + n)
		if err != nil {
			return nil, nil, err
		}
		events += other.Events
		take(other)
	}
	return mismatches, nearby, nil
}

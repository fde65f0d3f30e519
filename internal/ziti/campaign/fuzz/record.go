package fuzz

import (
	"context"
	"errors"
	"slices"
	"sync"

	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// RecordedSeeds is the number of generated scenarios in a baseline.
const RecordedSeeds = 5000

// RecordGenerated runs the first scenarios that a campaign on a release generates from scratch. It returns their counts
// by kind, and the numbers of those that violate a property. It calls progress after each.
func RecordGenerated(
	ctx context.Context, release model.Algorithm, count int, progress func(),
) (map[string]baseline.Tally, []int, error) {
	c := Config{Algorithms: []model.Algorithm{release}, onlyRates: true}
	if err := c.validate(); err != nil {
		return nil, nil, err
	}
	seeds, tallies := recordedSeeds(count), map[string]baseline.Tally{}
	var failed []int
	for runs, err := range parallel.Try(count, func(i int) (seedResult, error) { return c.runSeed(seeds[i], nil) }) {
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, nil, err
		}
		record := runs.record()
		if len(record.Violations) > 0 {
			failed = append(failed, tallies[ratedKinds[0]].Runs)
		}
		for _, g := range c.generatedGroups(runs.plan) {
			t := tallies[g.Kind]
			t.Add(record.signs(release.Name, g))
			tallies[g.Kind] = t
		}
		progress()
	}
	return tallies, failed, nil
}

// recordedSeeds returns the first seeds whose scenarios a default campaign generates from scratch.
func recordedSeeds(count int) (seeds []sim.Seed) {
	for seed := sim.Seed(1); len(seeds) < count; seed++ {
		if isGenerated(seed) {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

var baselineSeeds = sync.OnceValue(func() []sim.Seed { return recordedSeeds(RecordedSeeds) })

// recordedRun implements regression.Maker.Generated.
func (c *Config) recordedRun(n int, kind, sign string) (*plan.Plan, string, error) {
	recording := Config{
		Algorithms: []model.Algorithm{c.release()}, Strategy: "portfolio", runPlan: c.runPlan, onlyRates: true,
	}
	if n >= len(baselineSeeds()) {
		return nil, "", nil
	}
	seed := baselineSeeds()[n]
	if !slices.Contains(c.generatedGroups(recording.planFor(seed, nil)), baseline.Group{Kind: kind}) {
		return nil, "", nil
	}
	runs, err := recording.runSeed(seed, nil)
	record := runs.record()
	for _, v := range record.Violations {
		if v.Property == sign || v.Bug == sign {
			return runs.plan, v.Property, err
		}
	}
	return nil, "", err
}

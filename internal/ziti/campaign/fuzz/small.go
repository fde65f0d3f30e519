package fuzz

import (
	"slices"

	"gyre/internal/ziti/campaign/small"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// The seeds of a campaign divide the scenarios of package small among them, so shards and workers need not agree on
// anything else. The first seeds take few, because drills and bursts find most mistakes sooner. Once the pairs are
// done, the rest of the search gets most of the time again.
const earlySeeds, earlyPairsPerSeed, pairsPerSeed, triplesPerSeed = 50, 8, 50, 8

// shareOf returns which scenarios of the exhaustive search the n-th seed of a campaign runs.
func shareOf(n, pairs, triples int) (from, to int) {
	const early = earlySeeds * earlyPairsPerSeed
	seedsOfPairs := earlySeeds + (pairs-early+pairsPerSeed-1)/pairsPerSeed
	before := func(n int) int {
		if n >= seedsOfPairs {
			return pairs + min(triples, (n-seedsOfPairs)*triplesPerSeed)
		}
		return min(n, earlySeeds)*earlyPairsPerSeed + max(0, n-earlySeeds)*pairsPerSeed
	}
	return before(n), before(n + 1)
}

// kindSmall is Violation.Extra for the scenarios of the exhaustive search.
const kindSmall = "small"

// smallAlgorithms returns the algorithms that run the exhaustive search, if the campaign has one.
func (c *Config) smallAlgorithms() []model.Algorithm {
	switch {
	case c.Strategy == "small":
		return c.Algorithms
	case c.hasExtras() && !c.predatesSmall:
		return c.withExtras()
	}
	return nil
}

// runSmall adds the share of a seed in the exhaustive search to its result.
func (c *Config) runSmall(r *seedResult) error {
	algorithms := c.smallAlgorithms()
	if algorithms == nil {
		return nil
	}
	from, to := shareOf(int(r.seed-c.First), small.Pairs(), small.Triples())
	if from < small.Pairs() {
		r.small.Pairs = to - from
	} else {
		r.small.Triples = to - from
	}
	for n := from; n < to; n++ {
		if err := c.runInEach(r, algorithms, small.Nth(c.First, n)); err != nil {
			return err
		}
	}
	return nil
}

// CoveredBy returns what the shards with these journals have covered of the exhaustive search. Of several campaigns, it
// takes the one that has come furthest, since their scenarios overlap.
func CoveredBy(journals []string) (most small.Coverage) {
	type part struct {
		first         sim.Seed
		shard, shards int
	}
	sums, counted := map[part]small.Coverage{}, map[part]bool{}
	for _, path := range journals {
		j, err := ReadJournal(path)
		if err != nil || counted[part{j.header.First, j.header.Shard, j.header.Shards}] {
			continue
		}
		counted[part{j.header.First, j.header.Shard, j.header.Shards}] = true
		whole := part{first: j.header.First, shards: j.header.Shards}
		sum := sums[whole]
		for i := range j.seeds {
			sum.Add(j.seeds[i].Small)
		}
		sums[whole] = sum
		if sum.Pairs+sum.Triples > most.Pairs+most.Triples {
			most = sum
		}
	}
	return most
}

// runInEach runs p, unless it is nil, with each of the algorithms that supports it.
func (c *Config) runInEach(r *seedResult, algorithms []model.Algorithm, p *plan.Plan) error {
	for _, a := range algorithms {
		if p == nil || p.Plays(a) != nil {
			continue
		}
		run, err := c.runAlgorithm(c.applySettings(p), a, p.Seed)
		if err != nil {
			return err
		}
		r.addExtra(kindSmall, run)
		r.small.Runs++
	}
	return nil
}

// drawSupported returns the first of a seed's drawn scenarios that the campaign's algorithms support. The
// portfolio has none of them, because the checks still flag a few wrongly (see docs/measurements.md).
func (c *Config) drawSupported(seed sim.Seed) *plan.Plan {
	rng := seed.Stream("supported")
	for p := small.Draw(seed); ; p = small.Draw(sim.Seed(rng.Next() >> 1)) {
		isRun := func(a model.Algorithm) bool { return p.Plays(a) == nil }
		if c.supports(p) && slices.ContainsFunc(c.Algorithms, isRun) {
			return p
		}
	}
}

package fuzz

import (
	"gyre/internal/ziti/campaign/small"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// The seeds of a campaign divide the scenarios of package small among them, so shards and workers need not agree on
// anything else. In the portfolio the first seeds take none, because drawn scenarios find most bugs sooner. Once the
// pairs are done, the rest of the search gets most of the time again.
const seedsBeforePairs, pairsPerSeed, triplesPerSeed = 1000, 50, 8

// shareOf returns which scenarios of the exhaustive search the n-th of its seeds runs.
func shareOf(n, pairs, triples int) (from, to int) {
	seedsOfPairs := (pairs + pairsPerSeed - 1) / pairsPerSeed
	before := func(n int) int {
		if n >= seedsOfPairs {
			return pairs + min(triples, (n-seedsOfPairs)*triplesPerSeed)
		}
		return n * pairsPerSeed
	}
	return before(n), before(n + 1)
}

// kindSmall is Violation.Extra for the scenarios of the exhaustive search.
const kindSmall = "small"

// exhaustiveShare returns the algorithms that run the exhaustive search, and which of its scenarios a seed has.
func (c *Config) exhaustiveShare(seed sim.Seed) (algorithms []model.Algorithm, from, to int) {
	switch n := int(seed - c.First); {
	case c.Strategy == "small":
		algorithms = c.Algorithms
		from, to = shareOf(n, small.Pairs(), small.Triples())
	case c.hasExtras() && n >= seedsBeforePairs:
		algorithms = c.withExtras()
		from, to = shareOf(n-seedsBeforePairs, small.Pairs(), small.Triples())
	}
	return algorithms, from, to
}

// runSmall adds the share of a seed in the exhaustive search to its result.
func (c *Config) runSmall(r *seedResult) error {
	algorithms, from, to := c.exhaustiveShare(r.seed)
	if algorithms == nil {
		return nil
	}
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

package fuzz

import (
	"slices"

	"gyre/internal/ziti/campaign/small"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// The seeds of a campaign divide the scenarios of package small among them, so shards and workers need not agree on
// anything else. Once the pairs are done, the rest of the search gets most of the time.
const pairsPerSeed, triplesPerSeed = 40, 8

// The values of Violation.Extra for the scenarios of package small.
const kindSmall, kindDrawn = "small", "drawn"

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

// runSmall adds the share of a seed in the exhaustive search to its result, and a longer scenario.
func (c *Config) runSmall(r *seedResult) error {
	algorithms := c.smallAlgorithms()
	if algorithms == nil {
		return nil
	}
	n, pairs := int(r.seed-c.First), small.Pairs()
	from, to := n*pairsPerSeed, min((n+1)*pairsPerSeed, pairs)
	r.small.Pairs = max(0, to-from)
	if from >= pairs {
		from = pairs + (n-(pairs+pairsPerSeed-1)/pairsPerSeed)*triplesPerSeed
		r.small.Triples = max(0, min(triplesPerSeed, pairs+small.Triples()-from))
	}
	for i := range r.small.Pairs + r.small.Triples {
		if err := c.runInEach(r, kindSmall, algorithms, small.Nth(c.First, from+i)); err != nil {
			return err
		}
	}
	if c.Strategy == "small" { // The seed's own scenario is such a one.
		return nil
	}
	r.small.Drawn = 1
	return c.runInEach(r, kindDrawn, algorithms, small.Draw(r.seed))
}

// runInEach runs p, unless it is nil, with each of the algorithms that supports it.
func (c *Config) runInEach(r *seedResult, kind string, algorithms []model.Algorithm, p *plan.Plan) error {
	for _, a := range algorithms {
		if p == nil || p.Plays(a) != nil {
			continue
		}
		run, err := c.runAlgorithm(c.applySettings(p), a, p.Seed)
		if err != nil {
			return err
		}
		r.addExtra(kind, run)
		r.small.Runs++
	}
	return nil
}

// drawSupported returns the first of a seed's drawn scenarios that the campaign's algorithms support.
func (c *Config) drawSupported(seed sim.Seed) *plan.Plan {
	rng := seed.Stream("supported")
	for p := small.Draw(seed); ; p = small.Draw(sim.Seed(rng.Next() >> 1)) {
		isRun := func(a model.Algorithm) bool { return p.Plays(a) == nil }
		if c.supports(p) && slices.ContainsFunc(c.Algorithms, isRun) {
			return p
		}
	}
}

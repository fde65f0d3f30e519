package fuzz

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/plan"
)

// CompareShards adds up the runs in the journals of a campaign's shards, and compares their rates with c.Baseline. A
// rise may be clear in the sum and in none of the shards. It saves a regression test in c.Corpus for each regression
// that it returns. Of c, it uses only these two fields, Known and Note.
//
// It leaves out the journals of undivided campaigns, which have made this comparison themselves, and those of
// campaigns whose runs are not like the baseline's.
func CompareShards(ctx context.Context, c Config, journals []string) (all []*baseline.Regression, err error) {
	campaigns, err := readShards(journals)
	for _, shards := range campaigns {
		regressions, compareErr := compareCampaign(ctx, c, shards)
		all, err = append(all, regressions...), errors.Join(err, compareErr)
	}
	return all, err
}

func compareCampaign(ctx context.Context, c Config, shards []*Journal) ([]*baseline.Regression, error) {
	if err := c.adopt(shards[0].header); err != nil {
		return nil, fmt.Errorf("%s: %w", shards[0].Path, err)
	}
	s := newSubject(&c)
	s.isMerge = true
	known, err := corpus.ReadAll(c.Known)
	if err == nil {
		err = s.openBaseline(known)
	}
	if err != nil || s.result.Baseline == nil {
		return nil, err
	}
	for _, j := range shards {
		for i := range j.seeds {
			// The scenarios of this strategy depend on earlier runs, and belong to no group.
			if strategy, _ := c.strategyOf(j.seeds[i].Seed); strategy != "coverage" {
				s.observe(&j.seeds[i], c.planFor(j.seeds[i].Seed, pool{}))
			}
		}
	}
	r, err := s.run(ctx)
	return r.Regressions, err
}

// readShards reads the journals that are comparable with a baseline, and groups them by campaign. It returns one
// journal for each shard, so that no seed counts twice.
func readShards(paths []string) (campaigns [][]*Journal, err error) {
	for _, path := range paths {
		j, err := ReadJournal(path)
		if err != nil {
			return nil, err
		}
		h := j.header
		isRepeated := func(other *Journal) bool { return other.header.Shard == h.Shard }
		if h.Shards <= 1 || h.Holds != "" || h.FaultFree || len(h.Without)+len(h.Set) > 0 {
			continue
		}
		i := slices.IndexFunc(campaigns, func(shards []*Journal) bool { return h.isShardOf(shards[0].header) })
		if i < 0 {
			campaigns = append(campaigns, []*Journal{j})
		} else if !slices.ContainsFunc(campaigns[i], isRepeated) {
			campaigns[i] = append(campaigns[i], j)
		}
	}
	return campaigns, nil
}

func (h header) isShardOf(other header) bool {
	h.Shard = other.Shard
	return h.equivalent(other)
}

// adopt makes c generate the scenarios of the campaign with the given header, for all its shards.
func (c *Config) adopt(h header) (err error) {
	c.First, c.Strategy, c.Events, c.NoJournal = h.First, h.Strategy, h.Events, true
	for _, name := range h.Algorithms {
		a, err := plan.Algorithm(name)
		if err != nil {
			return err
		}
		c.Algorithms = append(c.Algorithms, a)
	}
	if h.Scenario != "" {
		if c.Scenario, err = plan.Parse(h.Scenario, h.Text); err != nil {
			return err
		}
	}
	return c.validate()
}

package fuzz

import (
	"context"
	"iter"
	"os"
	"time"

	"gyre/internal/campaign/reach"
	"gyre/internal/gitbase"
	"gyre/internal/ziti/campaign/checkout"
)

// shardsTime is the time after which no further shard of a night is repeated.
const shardsTime = 2 * time.Minute

// A nightRepetition repeats the first seeds of each shard of a campaign.
type nightRepetition struct {
	repetition
	shards []*Journal
}

// ReachOfShards returns which statements that have changed since base the campaign with these journals has reached, or
// nil if the model has none. c has the corpora, the baseline and the workers.
func ReachOfShards(ctx context.Context, c Config, journals []string, base *gitbase.Base) (*reach.Report, error) {
	x := &nightRepetition{repetition: repetition{config: &c, result: new(Result)}}
	if c.Baseline != nil {
		x.result.Baseline = &Compared{Path: c.Baseline.Path}
	}
	for _, path := range journals {
		j, err := ReadJournal(path)
		if err != nil {
			return nil, err
		}
		x.shards, x.result.Seeds = append(x.shards, j), x.result.Seeds+uint64(j.Seeds)
	}
	var err error
	if x.root, err = checkout.Root(); err != nil {
		return nil, err
	}
	change, err := base.Change(ctx)
	if err != nil {
		return nil, err
	}
	if x.temp, err = os.MkdirTemp("", "gyre-reach"); err != nil {
		return nil, err
	}
	defer os.RemoveAll(x.temp)
	r := reach.Measure(ctx, change, x)
	return r, context.Cause(ctx)
}

// Repeat implements reach.Subject. The shards share the time that the repetition of one campaign gets.
func (x *nightRepetition) Repeat(ctx context.Context, changed []reach.Statement) iter.Seq2[reach.Coverage, error] {
	return func(yield func(reach.Coverage, error) bool) {
		if err := x.build(ctx, changed); err != nil {
			yield(reach.Coverage{}, err)
			return
		}
		if first := x.shards[0]; first.Seeds > sampleSeeds && !yield(x.repeat(ctx, first, sampleSeeds, sampleTime)) {
			return
		}
		repeated, start := uint64(0), time.Now()
		limit := max(repeatTime/time.Duration(len(x.shards)), time.Second)
		for _, j := range x.shards {
			covered, err := x.repeat(ctx, j, j.Seeds, limit, x.savedRuns()...)
			repeated += covered.Repeated
			covered.Repeated = repeated
			if !yield(covered, err) || time.Since(start) > shardsTime {
				return
			}
		}
	}
}

// repeat runs the first seeds of the shard with the journal j.
func (x *nightRepetition) repeat(
	ctx context.Context, j *Journal, seeds int, limit time.Duration, flags ...string,
) (reach.Coverage, error) {
	c, h := *x.config, j.header
	if err := c.adopt(h); err != nil {
		return reach.Coverage{}, err
	}
	c.Shard, c.Shards, c.Holds.Name, c.Set = h.Shard, h.Shards, h.Holds, h.Set
	c.Generate.Without, c.Generate.FaultFree = h.Without, h.FaultFree
	return x.run(ctx, &c, uint64(seeds), limit, flags...)
}

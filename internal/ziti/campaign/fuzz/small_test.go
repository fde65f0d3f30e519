package fuzz

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/generate"
)

func TestSeedsDivideTheExhaustiveSearchWithoutGapOrOverlap(t *testing.T) {
	const pairs, triples = 5003, 101
	next := 0
	for n := range 2000 {
		from, to := shareOf(n, pairs, triples)
		if from != next || from < pairs && to > pairs {
			t.Fatalf("seed %d has the scenarios from %d to %d, after %d", n, from, to, next)
		}
		next = to
	}
	check.Equal(t, "scenarios", next, pairs+triples)
}

func smallSearch(t *testing.T, seeds uint64) Config {
	c := config(t, model.Newest().Name, seeds)
	c.Strategy, c.Generate = "small", generate.Config{}
	return c
}

func TestExhaustiveSearchDependsOnNeitherWorkersNorShards(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	c := smallSearch(t, 6)
	whole := run(t, c)
	check.Equal(t, "pairs", whole.Small.Pairs, 6*pairsPerSeed)
	c.Workers = 1
	check.Equal(t, "the result with one worker", digest(run(t, c)), digest(whole))
	var journals []string
	c.Corpus = t.TempDir()
	for c.Shards, c.Shard = 2, 1; c.Shard <= c.Shards; c.Shard++ {
		run(t, c)
		journals = append(journals, c.journalPath(), c.journalPath())
	}
	check.Equal(t, "the sum of the shards, each counted once", CoveredBy(journals), whole.Small)
}

func TestExhaustiveSearchReportsABugThatHasNoName(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign")
	c := smallSearch(t, 4)
	c.runPlan = plantest.WithHiddenBugs(model.BugsOf(model.B13))
	for _, f := range run(t, c).Findings {
		if f.Extra == kindSmall {
			return
		}
	}
	t.Error("no small scenario has shown the bug")
}

func TestDefaultSearchReachesThePairsAfterItsFirstSeeds(t *testing.T) {
	longtest.BeforeMerge(t, "it lists the pairs")
	c := timedConfig(t, 0)
	check.Must(t, c.validate())
	early, _, _ := c.exhaustiveShare(c.First + seedsBeforePairs - 1)
	check.Equal(t, "algorithms of an early seed", len(early), 0)
	algorithms, from, to := c.exhaustiveShare(c.First + seedsBeforePairs)
	check.Equal(t, "algorithms, and the first share", [3]int{len(algorithms), from, to}, [3]int{1, 0, pairsPerSeed})
}

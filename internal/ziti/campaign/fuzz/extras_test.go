package fuzz

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/drill"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func timedConfig(t *testing.T, seeds uint64) Config {
	t.Helper()
	c := config(t, model.Newest().Name, seeds)
	c.Generate, c.Strategy, c.For = generate.Config{}, "portfolio", time.Hour
	return c
}

func TestExtrasLeaveTheScenariosOfTheSeedsAlone(t *testing.T) {
	const seeds = 3
	c := timedConfig(t, seeds)
	timed := run(t, c)
	c.For = 0
	counted := run(t, c)
	check.Equal(t, "fresh drills", timed.Drills, seeds*(drillsPerSeed+2))
	if timed.Extras < seeds*shortPerSeed {
		t.Errorf("%d extra scenarios, want at least %d", timed.Extras, seeds*shortPerSeed)
	}
	check.Equal(t, "extras without a limit of time", counted.Drills+counted.Extras, 0)
	check.Equal(t, "events of the seeds' own scenarios", timed.Events, counted.Events)
	check.Equal(t, "findings", len(timed.Findings), 0)
}

func TestFreshDrillThatFailsIsSavedWithoutABaseline(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks drills")
	c := timedConfig(t, 3)
	c.Corpus = t.TempDir()
	// Routers wait 20s before each create. That violates no property, so only a drill can notice it.
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if o.Events == drill.MaxEvents {
			o.Set = append(slices.Clone(o.Set), "settle-time=20s")
		}
		return play.Run(p, o)
	}
	run(t, c)
	files, err := filepath.Glob(filepath.Join(c.Corpus, "*.trace"))
	check.Must(t, err)
	if !slices.ContainsFunc(files, func(file string) bool {
		text, err := os.ReadFile(file)
		check.Must(t, err)
		return strings.Contains(string(text), "recovers-in-time") && strings.Contains(string(text), "regression test")
	}) {
		t.Errorf("none of %v is a regression test for the slow recovery", files)
	}
}

func TestLaterSeedsOfAShardHaveFewerDrills(t *testing.T) {
	c := timedConfig(t, 0)
	c.Shards = 4
	c.runPlan = func(*plan.Plan, play.Options) (*play.Outcome, error) { return nil, errors.New("a drill has begun") }
	const seeds = 400
	count := func(from sim.Seed) (n int) {
		for seed := range sim.Seed(seeds) {
			if c.runDrills(&seedResult{seed: from + seed}, model.Newest()) != nil {
				n++
			}
		}
		return n
	}
	late := c.First + 4*seedsWithDrills
	check.Equal(t, "early seeds with drills", count(late-seeds), seeds)
	if n, want := count(late), seeds/laterDrillsEvery; n < want/2 || n > 2*want {
		t.Errorf("%d later seeds have drills, want about %d", n, want)
	}
}

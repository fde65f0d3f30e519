package fuzz

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/sim"
)

// notProvoked lists the bugs whose own scenario violates nothing if only they are switched on. Campaigns find B29
// and B30 in other scenarios, and docs/suspects.md names the rest.
var notProvoked = []model.Bug{
	model.B05, model.B06, model.B10, model.B16, model.B19, model.B25, model.B30, model.B34, model.B41, model.B52,
	model.B11, model.B29, model.B33, model.B46, model.B49, model.B55,
}

// TestRegressionsAreNew switches on each catalogued bug of the newest release. The default campaign must report it as
// new, although the corpus has a file of it. To save time, the test runs only those of the campaign's seeds that vary
// the bug's own scenario.
func TestRegressionsAreNew(t *testing.T) {
	bugs := slices.DeleteFunc(model.Catalogue(), func(b model.BugInfo) bool {
		return !b.HasSwitch(model.Ziti210) || b.Cure || slices.Contains(notProvoked, b.Bug)
	})
	files, err := corpus.ReadAll([]string{"../../../corpus"})
	if err != nil {
		t.Fatal(err)
	}
	var index corpus.Index
	for _, f := range files {
		index.Add(f)
	}
	for _, bug := range longtest.Every(10, bugs) {
		c := Config{}
		a, _ := model.LookupAlgorithm("ziti-2.1.0+" + bug.Bug.String())
		c.Algorithms = append(c.Algorithms, a)
		if err := c.validate(); err != nil {
			t.Fatal(err)
		}
		isNew := func(v attribution.Violation) bool {
			_, known := index.Lookup(v)
			return v.Bug == bug.Bug.String() && !known
		}
		found := slices.IndexFunc(seedsThatVary(&c, bug.Scenario), func(seed sim.Seed) bool {
			run, err := c.runAlgorithm(c.planFor(seed, nil), a, seed)
			if err == nil && slices.ContainsFunc(run.violations, isNew) {
				t.Logf("%s is new with seed %s", bug.Bug, seed)
				return true
			}
			return false
		})
		if found < 0 {
			t.Errorf("%s is not reported as new", bug.Bug)
		}
	}
}

// seedsThatVary returns those of the first 5000 seeds for which a campaign mutates the named built-in scenario.
func seedsThatVary(c *Config, name string) (seeds []sim.Seed) {
	for seed := sim.Seed(1); seed <= 5000; seed++ {
		strategy, rng := strategyOf(c.Strategy, seed)
		if strategy == "stories" && strings.TrimSuffix(c.baseScenario(&rng).Name, ".txt") == name {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

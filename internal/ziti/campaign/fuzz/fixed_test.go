package fuzz

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/drill"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var firstUpgrade = flag.Uint64("gyre.upgrades-from", 1, "the first seed in which BenchmarkUpgradesToFixed looks")

func fixedConfig(t testing.TB) *Config {
	t.Helper()
	c := &Config{Algorithms: []model.Algorithm{model.Fixed()}}
	if err := c.validate(); err != nil {
		t.Fatal(err)
	}
	return c
}

// isUpgrade reports whether the scenario of a seed is an upgrade. To save time, it leaves out the sweeps, which have to
// run their scenarios to draw them.
func isUpgrade(c *Config, seed sim.Seed) bool {
	strategy, _ := c.strategyOf(seed)
	return strategy != "sweep" && slices.Contains(c.kindsOf(c.planFor(seed, nil)), kindUpgrade)
}

// searchUpgrades runs ziti-fixed in the first count upgrades that a campaign generates from a seed on. It returns how
// many of them an old node or client has excused, and the seed after the last.
func searchUpgrades(t testing.TB, c *Config, seed sim.Seed, count int) (excused int, next sim.Seed) {
	t.Helper()
	for ; count > 0; seed++ {
		if !isUpgrade(c, seed) {
			continue
		}
		count--
		result, err := c.runSeed(seed, nil)
		if err != nil {
			t.Fatal(err)
		}
		violations := result.record().Violations
		if i := slices.IndexFunc(violations, func(v attribution.Violation) bool { return !v.IsKnown() }); i >= 0 {
			t.Errorf("%s: gyre fuzz -a ziti-fixed --seeds %d..%[2]d", violations[i].Cause(), seed)
		} else if len(violations) > 0 {
			excused++
		}
	}
	return excused, seed
}

func TestUpgradesToFixedFailOnlyForOldNodes(t *testing.T) {
	longtest.BeforeMerge(t, "old nodes flood their controllers")
	night, _ := longtest.NightNumber()
	searchUpgrades(t, fixedConfig(t), sim.Seed(night)<<32+1, longtest.OrAtNight(10, 300))
}

func BenchmarkUpgradesToFixed(b *testing.B) {
	c, excused, seed := fixedConfig(b), 0, sim.Seed(*firstUpgrade)
	for b.Loop() {
		var n int
		n, seed = searchUpgrades(b, c, seed, 1)
		excused += n
	}
	b.ReportMetric(float64(excused), "excused")
	b.ReportMetric(float64(seed)-float64(*firstUpgrade), "seeds")
}

func TestFixedReleasePassesTheSearchThatTheReleaseFails(t *testing.T) {
	c := config(t, model.Fixed().Name, longtest.Or[uint64](40, 300))
	c.Generate, c.Algorithms = generate.Config{}, append(c.Algorithms, model.Newest())
	r := run(t, c)
	check.Equal(t, "findings", len(r.Findings), 0)
	check.Equal(t, "the release has a known failure", slices.ContainsFunc(r.Known, func(k *KnownFinding) bool {
		return k.First.Algorithm == model.Newest().Name
	}), true)
	for _, k := range r.Known {
		if k.First.Algorithm == model.Fixed().Name && strings.HasPrefix(k.First.Bug, "S") {
			t.Errorf("%s excuses ziti-fixed, which has its fix", k.First.Bug)
		}
	}
}

func TestDrillThatOnlyFixedReleaseFailsIsItsRegressionTest(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks drills")
	c := timedConfig(t, 3)
	c.Corpus, c.Algorithms = t.TempDir(), append(c.Algorithms, model.Fixed())
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if o.Events == drill.MaxEvents && o.Algorithm.Name == model.Fixed().Name {
			o.Set = append(slices.Clone(o.Set), "settle-time=20s")
		}
		return play.Run(p, o)
	}
	r := run(t, c)
	check.Equal(t, "fresh drills", r.Drills, 2*3*(drillsPerSeed+2))
	check.Equal(t, "some drill has failed", len(r.Regressions) > 0, true)
	for _, regression := range r.Regressions {
		text, err := os.ReadFile(regression.File)
		check.Must(t, err)
		check.Equal(t, regression.File+" names ziti-fixed", strings.Contains(string(text), "algorithm  ziti-fixed\n"), true)
	}
}

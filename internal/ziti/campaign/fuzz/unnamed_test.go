package fuzz

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// unnamedOutage is an outage that only the fix of S31 removes, although that bug is not documented to cause one.
const unnamedOutage = "cluster controllers=1 routers=1\nservice web on rtr1\nset reachable-within=15s\n" +
	"1m lag ctl1 by=8s for=1m\n1m touch web\n1m touch-identity rtr1\nsettle 45m\n"

// alwaysRunning returns a campaign whose seeds all run one scenario. withFixes makes the runs that have all fixes.
func alwaysRunning(t *testing.T, text string, withFixes func(*plan.Plan, play.Options) (*play.Outcome, error)) Config {
	c, same := config(t, "ziti-2.1.0", 2), plantest.Parse(t, text)
	c.Strategy, c.Corpus, c.Scenario = "uniform", t.TempDir(), same
	c.runPlan = func(_ *plan.Plan, o play.Options) (*play.Outcome, error) {
		if o.Algorithm.Switches() == model.Fixed().Switches() {
			return withFixes(same, o)
		}
		return play.Run(same, o)
	}
	return c
}

func withoutFixes(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	o.Algorithm, _ = o.Algorithm.WithSwitches(model.Switches{})
	return play.Run(p, o)
}

func TestKnownFailureWithoutANameIsSavedOnceAndExcusesNothing(t *testing.T) {
	c := alwaysRunning(t, unnamedOutage, play.Run)
	for _, c.Resume = range []bool{false, false, true} {
		r := expectOutcome(t, c, cli.Holds)
		files, err := corpus.Find([]string{c.Corpus})
		check.Must(t, err)
		if len(r.Known) != 1 || !r.Known[0].First.IsUnnamed || !slices.Equal(files, []string{r.Known[0].File}) {
			t.Fatalf("the files are %q, and the known findings %+v", files, r.Known)
		}
		for _, known := range [][]string{nil, {t.TempDir()}} {
			s, err := replay.All(t.Context(), files, replay.Options{Known: known})
			check.Must(t, err)
			check.Equal(t, "the replay", s.Verdict.Outcome(), cli.Holds)
		}
	}
	wrongFix := alwaysRunning(t, unnamedOutage, withoutFixes)
	wrongFix.Known = []string{c.Corpus}
	expectOutcome(t, wrongFix, cli.Violated)
}

func TestAcceptanceCoversNoFailureWithoutAName(t *testing.T) {
	accepted := alwaysRunning(t, unnamedOutage, withoutFixes)
	accepted.Accept = "A wrong fix"
	file := expectOutcome(t, accepted, cli.Holds).Findings[0].File
	c := alwaysRunning(t, unnamedOutage, play.Run)
	c.Known = []string{accepted.Corpus}
	if k := expectOutcome(t, c, cli.Holds).Known[0]; !k.First.IsUnnamed || k.File == file {
		t.Errorf("got %+v", k)
	}
}

func TestUnresolvedComparisonLeavesNoVerdictAlsoWhenResumed(t *testing.T) {
	c := alwaysRunning(t, unnamedOutage, func(p *plan.Plan, _ play.Options) (*play.Outcome, error) {
		return &play.Outcome{Plan: p, Limit: &sim.Limit{}}, nil
	})
	unbuilt := alwaysRunning(t, unnamedOutage, play.Run)
	unbuilt.Base = brokenBase
	for want, c := range map[string]Config{"without all known causes": c, "it does not build": unbuilt} {
		for _, c.Resume = range []bool{false, true} {
			if got := expectOutcome(t, c, cli.Inconclusive).Verdict.Problems[0].Detail; !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

func TestSharesOfSeedsLeaveOutTheExtras(t *testing.T) {
	timed := timedConfig(t, 6)
	plain := timed
	plain.For = 0
	with, without := run(t, timed), run(t, plain)
	runs := func(r *Result) (n uint64) {
		for _, k := range r.Known {
			n += k.Count
		}
		return n
	}
	check.Equal(t, "the extras meet known bugs", runs(with) > runs(without), true)
	check.Equal(t, "excused seeds", with.Excused, without.Excused)
}

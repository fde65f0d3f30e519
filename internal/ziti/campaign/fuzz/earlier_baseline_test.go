package fuzz

import (
	"slices"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
)

// oldBaselines returns parts of the baselines of earlier releases, and the committed one as later releases will see it.
func oldBaselines(t *testing.T) map[string]*baseline.Baseline {
	all := map[string]*baseline.Baseline{}
	add := func(name, path string) *baseline.Baseline {
		b, err := baseline.Read(path)
		check.Must(t, err)
		all[name] = b
		return b
	}
	for _, release := range []string{"1661b26c", "bccf8b92", "4ebbdf26"} {
		add(release, "testdata/baseline-"+release)
	}
	add("another generator", baseline.EarlierPath(committedBaseline, "ziti-2.1.0")).Generator = "0"
	other := add("another release", baseline.EarlierPath(committedBaseline, "ziti-2.1.0"))
	other.Algorithm = "ziti-1.8.0"
	return all
}

func TestOldBaselineCatchesABugThatComesBack(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for name, b := range oldBaselines(t) {
		c := guarded(t, "early-remove", 1)
		c.Baseline, c.StopFirst = b, true
		if r := expectOutcome(t, c, cli.Holds); r.Baseline.Runs == 0 || r.Baseline.LeftOut == nil {
			t.Errorf("%s: %+v", name, r.Baseline)
		}
		c.runPlan = plantest.WithHiddenBugs(model.BugsOf(model.B24))
		check.Equal(t, name+": regressions", len(expectOutcome(t, c, cli.Violated).Regressions) > 0, true)
	}
}

// The counts are changed, as a correction of a check or of the model would leave them.
func TestWrongCountsOfAnOldBaselineDecideNothing(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for name, change := range map[string]func(*baseline.Entry){
		"too low": func(e *baseline.Entry) {
			e.Seeds.Hits, e.Variations.Hits, e.Shifted.Hits, e.Usual["creates"] = nil, nil, nil, 0
		},
		"too high": func(e *baseline.Entry) { e.Seeds.Hits["no-orphan"] = e.Seeds.Runs },
		"absent":   func(e *baseline.Entry) { e.Hash = "0" },
	} {
		c := guarded(t, "new-ids", 2)
		c.Baseline.Generator = "0"
		change(c.Baseline.Entry(baseline.Hash(c.Scenario)))
		expectOutcome(t, c, cli.Holds)
		c.Base = baseWith(play.Run)
		check.Equal(t, name+": it is compared", expectOutcome(t, c, cli.Holds).Baseline.Runs > 0, true)
	}
}

func TestUneditedModelStandsInForCountsThatDoNotFit(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for name, change := range map[string]func(*baseline.Baseline, *baseline.Entry){
		"old counts would hide the bug": func(b *baseline.Baseline, e *baseline.Entry) {
			b.Generator, e.Seeds.Hits["no-orphan"] = "0", e.Seeds.Runs
		},
		"the scenario has changed": func(_ *baseline.Baseline, e *baseline.Entry) { e.Hash = "0" },
	} {
		c := guarded(t, "early-remove", 1)
		change(c.Baseline, c.Baseline.Entry(baseline.Hash(c.Scenario)))
		stored := c.Baseline.String()
		c.Corpus, c.StopFirst = t.TempDir(), true
		c.Base, c.runPlan = baseWith(play.Run), plantest.WithHiddenBugs(model.BugsOf(model.B24))
		test := expectOutcome(t, c, cli.Violated).Regressions[0].Test
		reverted, err := regression.Check(test, play.Run)
		check.Must(t, err)
		check.Equal(t, name+": the failure of its test without the bug", reverted.Sign, "")
		check.Equal(t, name+": the baseline", c.Baseline.String(), stored)

		c.Corpus, c.Base, c.runPlan = t.TempDir(), brokenBase, play.Run
		expectOutcome(t, c, cli.Inconclusive)
	}
}

func TestOldBaselineLosesNoBuiltInScenarioAndNoDrill(t *testing.T) {
	all, err := baseline.Scenarios(nil)
	check.Must(t, err)
	for name, b := range oldBaselines(t) {
		c := config(t, model.Newest().Name, 1)
		c.Baseline = b
		check.Must(t, c.validate())
		s := newSubject(&c)
		check.Must(t, s.openBaseline(nil))
		check.Equal(t, name+": problems", len(s.watch.problems), 0)
		check.Equal(t, name+": all are checked", slices.EqualFunc(s.watch.fixed, all, func(a, b baseline.Scenario) bool {
			return a.Hash == b.Hash
		}), true)
	}
}

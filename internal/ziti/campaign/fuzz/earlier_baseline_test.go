package fuzz

import (
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
)

// guardedBy is like guarded, with a part of the baseline that an earlier release has recorded.
func guardedBy(t *testing.T, release, scenario string) Config {
	t.Helper()
	c := guarded(t, scenario, 1)
	var err error
	c.Baseline, err = baseline.Read("testdata/baseline-" + release)
	check.Must(t, err)
	return c
}

func TestBaselineOfAnEarlierReleaseIsStillCompared(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for _, release := range []string{"bccf8b92", "4ebbdf26"} {
		c := guardedBy(t, release, "early-remove")
		if r := expectOutcome(t, c, cli.Holds); r.Baseline.Runs == 0 {
			t.Errorf("%s: nothing was compared", release)
		}
		c.runPlan, c.StopFirst = plantest.WithHiddenBugs(model.BugsOf(model.B24)), true
		if r := expectOutcome(t, c, cli.Violated); len(r.Regressions) == 0 {
			t.Errorf("%s: the planted bug is no regression", release)
		}
	}
}

// The baseline is changed to say that each run violates a property, as it might before a correction of that check.
func TestOnlyTheCountsThatACorrectionCanChangeAreLeftOut(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for _, x := range []struct {
		scenario, property, leftOut string
	}{
		{"restart-behind", "reachable", "reachable in restart-behind"},
		{"restart-behind", "no-orphan", ""},
		{"sdk-denied", "no-orphan", "sdk-denied (a correction"}, // with deny in place of unbind
	} {
		c := guardedBy(t, "4ebbdf26", x.scenario)
		e := c.Baseline.Entry(baseline.Hash(c.Scenario))
		for i, d := range c.Scenario.Steps {
			if d.Verb == "unbind" && c.Scenario.SDKs != nil {
				c.Scenario.Steps[i].Verb = "deny"
			}
		}
		e.Hash = baseline.Hash(c.Scenario)
		e.Seeds.Hits[x.property] = e.Seeds.Runs
		if x.leftOut == "" {
			expectOutcome(t, c, cli.Inconclusive)
		} else if named := strings.Join(expectOutcome(t, c, cli.Holds).Baseline.LeftOut, "; "); !strings.Contains(named, x.leftOut) {
			t.Errorf("%s of %s: the campaign names %q", x.property, x.scenario, named)
		}
	}
}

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
	"gyre/scenarios/plan"
	"gyre/sim"
)

// guardedBy is like guarded, with a part of the baseline that an earlier release has recorded.
func guardedBy(t *testing.T, release, scenario string) Config {
	t.Helper()
	c := guarded(t, scenario, 1)
	var err error
	c.Baseline, err = baseline.Read("testdata/baseline-" + release)
	check.Must(t, err)
	c.Baseline.Algorithm = model.Newest().Name // A campaign compares only the newest release.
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

// Releases before bccf8b92 had its generator, but other checks.
func TestBaselineThatIsOlderThanItsChecksGivesNoVerdict(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign")
	c := guardedBy(t, "1661b26c", "early-remove")
	c.runPlan = plantest.WithHiddenBugs(model.BugsOf(model.B24))
	if r := run(t, c); len(r.Regressions) > 0 || r.Verdict.Outcome() == cli.Holds {
		t.Errorf("the outcome is %v, with %d regressions", r.Verdict.Outcome(), len(r.Regressions))
	}
}

// The baseline is changed to say that each run violates a property, as it might before a correction of that check.
func TestOnlyTheCountsThatACorrectionCanChangeAreLeftOut(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for _, x := range []struct {
		scenario, addedStep, property, leftOut string
	}{
		{"restart-behind", "", "reachable", ""},
		{"restart-behind", "call", "reachable", "reachable in restart-behind"},
		{"restart-behind", "call", "no-orphan", ""},
		{"sdk-denied", "deny", "no-orphan", "sdk-denied (a correction"},
	} {
		c := guardedBy(t, "4ebbdf26", x.scenario)
		e := c.Baseline.Entry(baseline.Hash(c.Scenario))
		if nodes := map[string]string{"call": "ctl1", "deny": "sdk1"}[x.addedStep]; nodes != "" { // It is now a user's own.
			last := c.Scenario.Steps[len(c.Scenario.Steps)-1].At
			c.Scenario.Steps = append(c.Scenario.Steps,
				plan.Directive{At: last.Add(20 * sim.Minute), Verb: x.addedStep, Service: "web", Nodes: []string{nodes}})
			e.Hash = baseline.Hash(c.Scenario)
		}
		e.Seeds.Hits[x.property] = e.Seeds.Runs
		if x.leftOut == "" {
			expectOutcome(t, c, cli.Inconclusive)
		} else if named := strings.Join(expectOutcome(t, c, cli.Holds).Baseline.LeftOut, "; "); !strings.Contains(named, x.leftOut) {
			t.Errorf("%s of %s: the campaign names %q", x.property, x.scenario, named)
		}
	}
}

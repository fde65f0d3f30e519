package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func TestEachCaseIsFoundByItsName(t *testing.T) {
	all := Cases(3)
	for _, c := range append(all[:8:8], all[len(all)-1]) {
		if got, ok := Lookup(c.Name); !ok || got != c {
			t.Errorf("%s: got %+v", c.Name, got)
		}
	}
	for _, name := range []string{"drill-0", "generated-x", "7"} {
		if _, ok := Lookup(name); ok {
			t.Errorf("there is a scenario %s", name)
		}
	}
}

// TestProposedFixesWork guards each row of model.Proposals. At night, a fix must also break nothing in the whole suite.
func TestProposedFixesWork(t *testing.T) {
	for _, p := range model.Proposals() {
		fix := model.Proposed(p.Number)
		if err := checkFix(t, fix, p); err != nil {
			t.Errorf("%v\nTo see it: gyre compare %s --without %s", err, p.Scenario, fix)
		}
		if longtest.OrAtNight(false, true) {
			if r := compareWith(t, fix, Cases(DefaultSize)); r.Outcome() != cli.Holds {
				t.Errorf("gyre compare --without %s:\n%s", fix, r.Text(false))
			}
		}
	}
}

func TestGuardNeedsAFixThatWorks(t *testing.T) {
	longtest.BeforeMerge(t, "it makes a few hundred runs")
	p := model.Proposal{Cures: "reachable", Scenario: "scenarios/suspects/S33-allowed-too-late.txt"}
	check.Must(t, checkFix(t, 33, p))
	if checkFix(t, 11, p) == nil {
		t.Error("the fix for another bug has passed")
	}
}

func checkFix(t *testing.T, fix model.Suspect, p model.Proposal) error {
	c, ok := Lookup(p.Scenario)
	if !ok {
		text, err := os.ReadFile(filepath.Join("../../../..", p.Scenario))
		if err != nil {
			return fmt.Errorf("%s needs a scenario that is in the checkout: %w", fix, err)
		}
		scenario, err := plan.Parse(p.Scenario, string(text))
		if e, otherErr := corpusfile.Parse(p.Scenario, string(text)); otherErr == nil {
			scenario, err = e.Plan, nil
		}
		check.Must(t, err)
		c = compare.NewCase(p.Scenario, compare.Named, scenario)
	}
	c.Kind = compare.Named
	r := compareWith(t, fix, c.Seeds(16))
	improved := slices.Concat(r.With(compare.Cured), r.With(compare.Saves))
	if r.Outcome() != cli.Holds || !slices.ContainsFunc(improved, func(row compare.Row) bool { return row.Measure == p.Cures }) {
		return fmt.Errorf("%s must improve %s in %s, and break nothing:\n%s", fix, p.Cures, p.Scenario, r.Text(false))
	}
	return nil
}

func compareWith(t *testing.T, fix model.Suspect, cases []compare.Case) *compare.Result {
	fixed, err := model.Newest().WithSwitches(model.SwitchesOf(fix))
	check.Must(t, err)
	waived := slices.DeleteFunc(slices.Clone(drill.LimitNames), func(check string) bool {
		return !campaign.Waiver{File: "../../../../gyre.waivers", Name: fixed.Name, Kind: check}.IsGranted()
	})
	r, err := compare.Run(t.Context(), compare.Config{
		Old: judge.InProcess(model.Newest(), play.Run), New: judge.InProcess(fixed, play.Run), Cases: cases, Waived: waived,
	})
	check.Must(t, err)
	return r
}

package doubt

import (
	"reflect"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/play"
)

const routerRestarts = "cluster controllers=1 routers=1\nservice web on rtr1\n10s restart rtr1\nsettle 45m\n"

func TestExhaustedBudgetIsNoPass(t *testing.T) {
	o := runAs(t, plantest.Parse(t, routerRestarts), "2.0.3")
	converges := o.Report.Verdict("converges")
	if got := Status(&converges, About(o)); got != verdict.Holds {
		t.Fatalf("with a budget: %s", got)
	}
	o.Trials = emptyBudget(o)
	if got := Status(&converges, About(o)); got != verdict.Unknown {
		t.Errorf("without a budget: %s", got)
	}
}

func TestExhaustedBudgetIsNoExcuse(t *testing.T) {
	o := runAs(t, plantest.Builtin(t, "no-goodbye"), "2.0.3")
	budget := emptyBudget(o)
	o.Trials = budget
	if doubts := About(o); !budget.Exhausted() || !Violates(o, doubts) {
		t.Errorf("exhausted: %t, doubts: %v", budget.Exhausted(), doubts)
	}
}

func TestUnreachedRaceTakesNoRerun(t *testing.T) {
	o := runAs(t, plantest.Parse(t, routerRestarts), "1.4.3")
	budget := emptyBudget(o)
	o.Trials = budget
	if latentBugs(o.Plan, "v1.4.3") == nil || Races(o.Plan, o, "v1.4.3") != nil || budget.Exhausted() {
		t.Errorf("a race was rerun, or the version has none; consulted: %s", o.Consulted)
	}
}

func TestSharedRunsHaveTheDoubtsOfSeparateOnes(t *testing.T) {
	longtest.BeforeMerge(t, "it runs four scenarios with every version")
	for _, lines := range []string{
		"service web on rtr1\n1m crash ctl1 for=2m\n1m5s restart rtr1\nsettle 30m",
		"service web on rtr1\n1m half-open rtr1->ctl1\n2m break rtr1<->ctl1\nsettle 30m",
		"sdk web via rtr1\n1m pause sdk1\nsettle 45m without=sdk1",
		"service web on rtr1\nversion ctl1 1.1.15\n1m upgrade ctl1 1.4.3\nsettle 30m",
	} {
		p := plantest.Parse(t, "cluster controllers=1 routers=1\n"+lines+"\n")
		trials, doubted := NewTrials(), 0
		for _, versions := range model.AllVersions() {
			a, _, _ := model.ForVersion(versions.Last)
			options := play.Options{Algorithm: a, Seed: &p.Seed, Set: model.SettingsOf(a.Version), NoDigest: true}
			separate, err := play.Run(p, options)
			if err != nil {
				continue
			}
			separate.Trials = trial.NewBudget(separate, play.Run)
			for _, row := range model.SwitchTable(model.KnownBug, model.UpstreamFix) { // Every race is rerun.
				separate.Consulted = separate.Consulted.With(row.Switch)
			}
			options.Lean, options.Hush, options.Record = true, true, true
			shared, err := trials.Run(p, options)
			if err != nil {
				t.Fatal(err)
			}
			got, want := About(shared), About(separate)
			if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(shared.Violated(), separate.Violated()) {
				t.Errorf("%s, %s:\ngot  %v\nwant %v", lines, a.Version, got, want)
			}
			doubted += len(want)
		}
		if doubted == 0 {
			t.Errorf("%s: no version has a doubt", lines)
		}
	}
}

func emptyBudget(o *play.Outcome) *trial.Budget {
	b := trial.NewBudget(o, play.Run)
	b.Left = 0
	return b
}

package advice

import (
	"fmt"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/sim"
)

func TestScalingDownKeepsWhatIsHarmedAndThenWhatStepsName(t *testing.T) {
	var restarts strings.Builder
	for minute := 1; minute <= 30; minute++ {
		fmt.Fprintf(&restarts, "%dm restart rtr%d\n", minute, minute)
	}
	const large = "cluster controllers=3 routers=30\nservices 50 on routers terminators=4\n"
	for name, c := range map[string]struct {
		scenario string
		to       size
		want     string
	}{
		"the harmed terminator": {large + "1m restart rtr9\n2m touch svc7\n3m touch svc20\n", size{1, 1, 1},
			"cluster controllers=3 routers=1\nservices 1 on routers terminators=1\n3m touch svc1\n"},
		"those that steps name": {large + "1m restart rtr9,rtr25\n2m touch svc7\n", size{3, 2, 1},
			"cluster controllers=3 routers=3\nservices 2 on routers terminators=2\n1m restart rtr1,rtr3\n2m touch svc2\n"},
		"the steps around the violation": {large + restarts.String(), size{0, 0, 1},
			large + "1m restart rtr25\n2m restart rtr26\n"},
	} {
		p := plantest.Parse(t, c.scenario+"settle 45m\n")
		v := verdict.Verdict{At: sim.Time(25 * sim.Minute), Subject: verdict.Subject{Router: p.Node("rtr17"), Service: 20}}
		check.Equal(t, name, scaledDown(p, v, c.to).String(), plantest.Parse(t, c.want+"settle 45m\n").String())
	}
}

func TestLargeSpinGetsItsAdviceWithinTheQuickBudget(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many versions")
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservices 100 on rtr1\nseed 3\nset latency=50ms\n"+
		"link rtr1<->ctl1 latency=1ms\n1m restart rtr1\nsettle 45m\n")
	got := (&Adviser{Plan: p, FirstSeed: p.Seed, Budget: QuickBudget(p, 0)}).Advise(failureOf(t, p, "1.2.2", "no-spin"))
	check.Equal(t, "scenario", got.DescribeSmaller(), "a smaller failing scenario: 1 router, 1 service, 1 step")
	check.Equal(t, "bug", got.Bugs[0].Name, "B01")
	check.Equal(t, "fix", got.Upgrade.Text, "upgrade to 1.3.2, controllers first. It passes with 10 seeds of a smaller "+
		"scenario and 1 of this one. An upgrade to 1.3.0-1.3.1 ends in an outage (ziti#2692)")
}

const manyOfOne = "cluster controllers=1 routers=3\nservices 3 on routers terminators=3\nseed 1\nsettle 45m\n"

func TestVersionThatFailsOnlyTheWholeScenarioIsNotAdvised(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many versions")
	p := plantest.Parse(t, manyOfOne)
	a, f := &Adviser{Plan: p}, failureOf(t, p, "1.6.8", "no-missing")
	check.Equal(t, "version", (&Adviser{Plan: p}).Advise(f).Upgrade.To, "1.6.10")
	inWhole := *f.Outcome
	inWhole.Algorithm, _, _ = model.ForVersion("1.6.10")
	d, err := policy.Judge(t.Context(), judge.Case{Outcome: &inWhole})
	check.Must(t, err)
	a.Learn(d, nil)
	got := a.Advise(f).Upgrade
	if got.To != "1.6.15" || !strings.Contains(got.Text, "1.6.10 passes a smaller scenario, but violates") {
		t.Errorf("got %+v", got)
	}
}

// The fix of S01 removes this outage for the first three seeds, but only that of S34 does so for all.
func TestBugThatFewSeedsHaveNamedIsOnlyInferred(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many fixes")
	p := plantest.Parse(t, "cluster controllers=5 routers=1\nservice web on rtr1\nset latency=200ms\n"+
		"10m host db on rtr1\n10m3s crash leader for=1m\nsettle 45m\n")
	f := failureOf(t, p, "ziti-2.1.0", "reachable")
	for budget, want := range map[uint64]string{QuickBudget(p, 0): "S34 ", 120_000: "S01 " + errFewSeeds.Error()} {
		got := ""
		for _, bug := range (&Adviser{Plan: p, Budget: budget}).Advise(f).Bugs {
			got += bug.Name + " " + bug.Inferred
		}
		check.Equal(t, fmt.Sprint("the bug with a budget of ", budget), got, want)
	}
}

func TestTrialsStayWithinTheBudget(t *testing.T) {
	p := plantest.Parse(t, manyOfOne)
	a := &Adviser{Plan: p, Budget: 5000}
	got := a.Advise(failureOf(t, p, "1.6.8", "no-missing"))
	if a.spent > a.Budget || got.Upgrade.To != "" || !got.Upgrade.IsCutShort {
		t.Errorf("got %+v for %d events", got.Upgrade, a.spent)
	}
}

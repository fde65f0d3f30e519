package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/play"
)

// In each scenario, an exemption keeps the deadlines from applying, and the newest release suffers far more than
// ziti-fixed.
var excessiveHarms = []struct{ name, property, says, text string }{
	{"a row is lost while the cluster becomes read-only", "reachable", "could not reach web for 10m",
		"service web on rtr1\n6m delete web on rtr1\n6m20s read-only on for=10m\n16m20s restart rtr1\n"},
	{"a delete is repeated behind a slow leader", "no-storm", "times without a change",
		"service web on rtr1\n6m lag ctl1 by=6s for=3m\n6m10s retire web on rtr1\n"},
}

func TestFaultExcusesOnlyTheHarmOfACorrectAlgorithm(t *testing.T) {
	for _, c := range excessiveHarms {
		p := plantest.Parse(t, "cluster controllers=1 routers=1\n"+c.text+"settle 45m\n")
		alone := steering.With(play.Options{Lean: true, Hush: true}, steering.Options{NoComparison: true})
		check.Equal(t, c.name+", by the deadlines", passes(plantest.Play(t, p, model.Newest().Name, alone)), true)
		check.Equal(t, c.name+", with all fixes", passes(runQuickly(t, p, "ziti-fixed")), true)
		v := runQuickly(t, p, model.Newest().Name).Report.Verdict(c.property)
		if v.Status != verdict.Violated || v.Problem != verdict.Excess || !strings.Contains(v.Text, c.says) {
			t.Errorf("%s: %s is %s: %s", c.name, c.property, v.Status, v.Text)
		}
	}
}

// A router waits for a random time before it dials again, so two runs can differ by minutes.
func TestHarmThatACorrectAlgorithmSharesIsTolerated(t *testing.T) {
	const text = "cluster controllers=3 routers=1\nservice web on rtr1\nseed %d\n6m %s for=30m\n7m restart rtr1\nsettle 45m\n"
	for _, fault := range []string{"cut rtr1<->controllers", "crash controllers"} {
		for seed := range 10 {
			o := runQuickly(t, plantest.Parse(t, fmt.Sprintf(text, seed, fault)), model.Newest().Name)
			if v := o.Report.Verdict("reachable"); v.Problem == verdict.Excess || o.ComparedEvents == 0 {
				t.Errorf("%s, seed %d, after %d events of ziti-fixed: %s", fault, seed, o.ComparedEvents, v.Text)
			}
		}
	}
}

func TestScenarioMayAllowALongerOutageThanACorrectAlgorithmHas(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nset reachable-within=15m\n"+excessiveHarms[0].text+"settle 45m\n")
	check.Equal(t, "passes", passes(runQuickly(t, p, model.Newest().Name)), true)
}

func TestHarmlessRunIsNotCompared(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\n6m restart rtr1\nsettle 45m\n")
	check.Equal(t, "further events", runQuickly(t, p, model.Newest().Name).ComparedEvents, 0)
}

package regression

import (
	"strings"
	"testing"

	"gyre/internal/campaign/rate"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
	"gyre/sim"
)

const corpusDir = "../../../../corpus"

// makerWith returns a Maker for ziti-2.1.0, whose scenario early-remove shows B24.
func makerWith(t *testing.T, run trial.RunFunc) *Maker {
	t.Helper()
	m, err := NewMaker(corpusDir, plantest.Algorithm(t, "ziti-2.1.0"))
	if err != nil {
		t.Fatal(err)
	}
	m.Run = run
	return m
}

// failsOnlyWith checks that the test, read back from its text, fails with a bug and passes without it.
func failsOnlyWith(t *testing.T, e *corpusfile.Entry, buggy trial.RunFunc) {
	t.Helper()
	read, err := corpus.Parse("test", e.String())
	if err != nil || !read.IsTest() || read.String() != e.String() {
		t.Fatalf("%v in:\n%s", err, e)
	}
	if r, err := Check(read, buggy); err != nil || r.Sign != e.Property || r.Text == "" {
		t.Errorf("with the bug: %+v, %v\n%s", r, err, e)
	}
	if r, err := Check(read, play.Run); err != nil || r != (Result{}) {
		t.Errorf("without the bug: %+v, %v\n%s", r, err, e)
	}
}

func TestEachRiseOfAScenarioBecomesATestOfItsBug(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a scenario with many seeds")
	for _, c := range []struct {
		bug      model.Bug
		scenario string
		sign     string // one that must rise
	}{
		{model.B24, "early-remove", "no-orphan"},
		{model.B24, "early-remove", "more-orphan-ms"},
	} {
		m := makerWith(t, plantest.WithHiddenBugs(model.BugsOf(c.bug)))
		s := m.scenario(baseline.Group{Scenario: c.scenario})
		check, err := m.Check(*s, m.Baseline.Entry(s.Hash))
		if err != nil {
			t.Fatal(err)
		}
		found := false
		for _, r := range baseline.Regressions(m.Algorithm.Name, check.Rises) {
			if r.Sign() != c.sign {
				continue
			}
			e, err := m.Test(r)
			if err != nil {
				t.Fatal(err)
			}
			failsOnlyWith(t, e, m.Run)
			found = true
		}
		if !found {
			t.Errorf("%s in %s: no test for %s", c.bug, c.scenario, c.sign)
		}
	}
}

func TestScenarioThatHasAlwaysFailedAtTimesGetsAThreshold(t *testing.T) {
	m := makerWith(t, plantest.WithHiddenBugs(model.BugsOf(model.B24)))
	g := baseline.Group{Scenario: "early-remove"}
	e, err := m.ofRise(baseline.Rise{
		Group: g, Sign: "no-orphan", Now: rate.Count{Hits: 16, Runs: 16}, Before: rate.Count{Hits: 10, Runs: 128},
		Example: baseline.Example{Plan: m.scenario(g).Plan},
	})
	if err != nil || !strings.Contains(e.Limits, "seeds=16") {
		t.Fatalf("%v:\n%s", err, e)
	}
	failsOnlyWith(t, e, m.Run)
}

func TestVariationIsOneThatPassedInTheBaseline(t *testing.T) {
	m := makerWith(t, plantest.WithHiddenBugs(model.BugsOf(model.B24)))
	g := baseline.Group{Scenario: "early-remove", Varied: true}
	rise := baseline.Rise{Group: g, Sign: "no-orphan", Before: rate.Count{Hits: 1, Runs: 64}}
	l := limits{sign: rise.Sign, seeds: 1, events: baseline.RunEvents}
	first, err := m.firstThatPassed(rise, &l)
	if first == nil {
		t.Fatalf("no variation has the bug (%v)", err)
	}
	for n := 0; m.scenario(g).Run(g, max(n-1, 0)).Seed != first.Seed || n == 0; n++ {
		m.Runs[m.scenario(g).VariedRuns()] = append(m.Runs[m.scenario(g).VariedRuns()], n)
	}
	if second, err := m.firstThatPassed(rise, &l); second == nil || second.Seed == first.Seed {
		t.Errorf("the variation with seed %s has always failed, but: %v, %v", first.Seed, second, err)
	}
}

func TestDrillIsShrunkWithItsLimits(t *testing.T) {
	m := makerWith(t, plantest.WithHiddenBugs(model.BugsOf(model.B18)))
	for seed := sim.Seed(1); seed <= 300; seed++ {
		d := drill.FromSeed(seed)
		if len(d.Plan.Steps) < 4 {
			continue
		}
		if r, _ := checkDrill(d, m.Algorithm, m.Run); r.Sign == "" {
			continue
		}
		m.Stop = func() bool { return true }
		whole, err := m.OfDrill(d, "a test")
		if err != nil {
			t.Fatal(err)
		}
		m.Stop = nil
		small, err := m.Shrink(whole)
		if err != nil || len(small.Plan.Steps) >= len(whole.Plan.Steps) {
			t.Fatalf("%v:\n%s\nbecame\n%s", err, whole.Plan, small.Plan)
		}
		failsOnlyWith(t, whole, m.Run)
		failsOnlyWith(t, small, m.Run)
		return
	}
	t.Fatal("no drill shows the bug")
}

func TestDamagedLimitsAreAnError(t *testing.T) {
	p := plantest.Parse(t, "# idle\ncluster controllers=1 routers=1\nsettle 1s\n")
	for _, c := range []struct{ sign, limits, want string }{
		{"no-orphan", "budget", `they begin with "budget"`},
		{"no-orphan", "baseline colour=red", "no such limit"},
		{"no-orphan", "baseline seeds=many", "want a number"},
		{"no-orphan", "baseline seeds=4 allowed=4", "could never fail"},
		{"no-orphan", "baseline seeds=1000000", "from 1 to"},
		{"no-orfan", "baseline", "neither a property nor a cost"},
		{"more-creates", "baseline", "needs its usual amount"},
		{"asks-once", "drill deletes=1", "needs a time"},
		{"asks-once", "drill recovery=5s provokes=S99", "provokes=S99"},
	} {
		_, err := Check(&corpusfile.Entry{Algorithm: "ziti-2.1.0", Property: c.sign, Limits: c.limits, Plan: p}, play.Run)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %q: %v, want %q", c.sign, c.limits, err, c.want)
		}
	}
}

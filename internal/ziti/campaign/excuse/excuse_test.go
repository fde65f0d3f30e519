package excuse_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// In lateHosting, ziti-2.1.0 hosts web almost three minutes late (S33).
const lateHosting = `cluster controllers=3 routers=1
service mail on rtr1
link rtr1<->ctl3 latency=60ms
8m transfer ctl1
10m bind web on rtr1
10m10s allow web on rtr1
settle 45m`

const clockSteps = "9m skew ctl1 by=1ms for=30s every=1m until=15m"

// scenario parses a scenario, and adds lines of steps at their times.
func scenario(tb testing.TB, text string, lines ...string) *plan.Plan {
	tb.Helper()
	p := plantest.Parse(tb, text)
	for _, line := range lines {
		bare := p.Clone()
		bare.Steps, bare.SettleAt = nil, 0
		p.Steps = append(p.Steps, plantest.Parse(tb, strings.Replace(bare.String(), "settle ", line+"\nsettle ", 1)).Steps...)
	}
	p.Sort()
	return p
}

func test(t *testing.T, p *plan.Plan, algorithm string, run trial.RunFunc) *excuse.Result {
	t.Helper()
	return gravest(results(t, p, algorithm, run))
}

// results runs a scenario that has to pass by its deadlines, and makes the experiments.
func results(t *testing.T, p *plan.Plan, algorithm string, run trial.RunFunc) []*excuse.Result {
	t.Helper()
	options := play.Options{Algorithm: plantest.Algorithm(t, algorithm), NoDigest: true, Lean: true, Hush: true}
	steering.Of(&options).NoComparison = true
	o, err := play.Run(p, options)
	check.Must(t, err)
	if o.Violated() != nil {
		t.Fatalf("the checks find %v by themselves in:\n%s", o.Violated(), p)
	}
	return excuse.Test(o, options, run)
}

// gravest returns the first result that is refuted, or else unresolved, or else the first. It is nil if there is none.
func gravest(all []*excuse.Result) *excuse.Result {
	for _, outcome := range []excuse.Outcome{excuse.Refuted, excuse.Unresolved, excuse.Stands} {
		if i := slices.IndexFunc(all, func(r *excuse.Result) bool { return r.Outcome == outcome }); i >= 0 {
			return all[i]
		}
	}
	return nil
}

func TestStepThatExplainsNothingIsRefuted(t *testing.T) {
	r := test(t, scenario(t, lateHosting, clockSteps), "ziti-2.1.0", play.Run)
	check.Equal(t, "outcome", r.Outcome, excuse.Refuted)
	check.Equal(t, "steps", r.Steps, []string{"9m skew ctl1 by=1ms for=30s (7 times)"})
	check.Equal(t, "property", r.Property, "reachable")
	t.Log(r.Text, r.Runs)

	// The evidence is a scenario that fails by itself.
	again := plantest.Play(t, plantest.Parse(t, r.Without.Plan.String()), "ziti-2.1.0", play.Options{})
	if !again.Breaks("reachable") || strings.Contains(again.Plan.String(), "skew") {
		t.Errorf("the scenario violates %v:\n%s", again.Violated(), again.Plan)
	}
}

func TestTwoStepsThatExcuseTheSameHarmAreBothRefuted(t *testing.T) {
	r := test(t, scenario(t, lateHosting, clockSteps, "9m5s skew ctl1 by=2ms for=20s every=40s until=15m"), "ziti-2.1.0", play.Run)
	if r.Outcome != excuse.Refuted || len(r.Steps) != 2 {
		t.Errorf("%s, with the steps %q: %s", r.Outcome, r.Steps, r.Text)
	}
}

func TestLongerExcusedOutageOfAnotherServiceHidesNothing(t *testing.T) {
	text := strings.Replace(lateHosting, "routers=1\n", "routers=2\nservice db on rtr2\n", 1)
	p := scenario(t, text, "5m crash rtr2 for=20m", clockSteps)
	check.Equal(t, "outcome", test(t, p, "ziti-2.1.0", play.Run).Outcome, excuse.Refuted)
}

func TestTrueExcuseStands(t *testing.T) {
	const cluster = "cluster controllers=3 routers=1\nservice web on rtr1\n"
	for name, c := range map[string]struct{ steps, reason string }{
		"the only router is down":                    {"5m crash rtr1 for=10m\n", "the reference suffers too"},
		"each restart replaces the terminator":       {"5m restart rtr1 every=2m until=40m\n", "no step"},
		"a repair needs a write, unlike a reference": {"5m crash ctl1,ctl2 for=8m\n5m restart rtr1\n", "no step"},
	} {
		all := results(t, scenario(t, cluster+c.steps+"settle 45m"), "ziti-2.1.0", play.Run)
		hasReason := slices.ContainsFunc(all, func(r *excuse.Result) bool { return strings.Contains(r.Text, c.reason) })
		if !hasReason || gravest(all).Outcome != excuse.Stands {
			t.Errorf("%s: %+v", name, gravest(all))
		}
	}
}

func TestLittleHarmCostsNoRun(t *testing.T) {
	text := "cluster controllers=3 routers=1\nservice web on rtr1\n5m restart rtr1\n6m touch web every=10s until=10m\nsettle 45m"
	if r := test(t, scenario(t, text), "ziti-2.1.0", nil); r != nil {
		t.Errorf("%+v", r)
	}
}

// Whichever run is the first to be refused, the result claims no more than the runs before it have shown.
func TestExperimentsThatAreCutShortNeverLetAnExcuseStand(t *testing.T) {
	p := scenario(t, lateHosting, clockSteps, "9m5s skew ctl1 by=2ms for=20s every=40s until=15m")
	outcomes := map[excuse.Outcome]int{}
	for allowed := range test(t, p, "ziti-2.1.0", play.Run).Runs {
		r := test(t, p, "ziti-2.1.0", func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
			if allowed == 0 {
				return nil, trial.ErrExhausted
			}
			allowed--
			return play.Run(p, o)
		})
		outcomes[r.Outcome]++
		if r.Outcome == excuse.Refuted && !r.Without.Breaks(r.Property) ||
			r.Outcome != excuse.Refuted && !strings.Contains(r.Text, "budget") {
			t.Errorf("%s: %s", r.Outcome, r.Text)
		}
	}
	if outcomes[excuse.Stands] > 0 || outcomes[excuse.Unresolved] == 0 || outcomes[excuse.Refuted] == 0 {
		t.Errorf("the outcomes are %v", outcomes)
	}
}

// Without allow, web is not wanted and cannot spin. Only once deny is out can allow be left out too.
func TestStepThatUndoesAnotherIsLeftOutAfterIt(t *testing.T) {
	p := scenario(t, twoRouters+"90m lookup web at ctl1\nsettle 45m")
	noise := scenario(t, twoRouters+"1m deny web on rtr1\n70s allow web on rtr1\n80s allow web on rtr1\nsettle 45m")
	for _, d := range noise.Steps {
		d.Line = noiseLine
		p.Steps = append(p.Steps, d)
	}
	p.Sort()
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0+B05+B06"), NoDigest: true, Lean: true, Hush: true}
	o, err := excusingAll(p, options)
	check.Must(t, err)
	r := gravest(excuse.Test(o, options, excusingAll))
	check.Equal(t, "outcome", r.Outcome, excuse.Refuted)
	check.Equal(t, "steps", len(r.Steps), 2)
}

func TestTenTimesTheStepsTakeFewMoreRuns(t *testing.T) {
	runs := func(n int) int {
		text := strings.Replace(lateHosting, "routers=1", "routers=2", 1)
		var lines []string
		for i := range n {
			lines = append(lines, fmt.Sprintf("%dms host app%d on rtr2", 612_000+i*160_000/n, i))
		}
		p := scenario(t, text, clockSteps, strings.Join(lines, "\n"))
		r := test(t, p, "ziti-2.1.0", play.Run)
		check.Equal(t, "outcome", r.Outcome, excuse.Refuted)
		return r.Runs
	}
	if few, many := runs(10), runs(100); many > 2*few+4 {
		t.Errorf("10 further steps take %d runs, and 100 take %d", few, many)
	}
}

func TestHarmsThatAreAlikeShareTheirRuns(t *testing.T) {
	runs := func(n int) int {
		text := "cluster controllers=3 routers=1\nservice web on rtr1\n"
		for i := range n {
			text += fmt.Sprintf("%dm restart rtr1 down=%ds\n", 10+10*i, 50+i)
		}
		r := test(t, scenario(t, text+"settle 45m"), "ziti-2.1.0", play.Run)
		check.Equal(t, "outcome", r.Outcome, excuse.Stands)
		return r.Runs
	}
	if few, many := runs(12), runs(longtest.Or(24, 120)); many > 2*few {
		t.Errorf("12 restarts take %d runs, and more take %d", few, many)
	}
}

func TestExcuseIsUntestedIfTheCorrectAlgorithmCannotRun(t *testing.T) {
	r := test(t, scenario(t, lateHosting, clockSteps), "ziti-2.1.0", func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if o.Algorithm.Name == "reference" {
			return nil, errors.New("no such directive")
		}
		return play.Run(p, o)
	})
	check.Equal(t, r.Text, r.Outcome, excuse.Unresolved)
}

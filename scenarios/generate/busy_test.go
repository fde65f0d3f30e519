package generate_test

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// addedSteps counts, by verb, the directives that Config.Busy adds to a scenario. It must keep all others.
func addedSteps(t *testing.T, seed sim.Seed, c generate.Config) map[string]int {
	t.Helper()
	quiet := generate.Plan(seed, c).Steps
	c.Busy = true
	added := map[string]int{}
	for _, step := range generate.Plan(seed, c).Steps {
		if len(quiet) > 0 && quiet[0].At == step.At && plan.Text(&quiet[0]) == plan.Text(&step) {
			quiet = quiet[1:]
		} else {
			added[step.Verb]++
		}
	}
	if len(quiet) > 0 {
		t.Errorf("seed %d: the busy scenario lacks %s", seed, plan.Text(&quiet[0]))
	}
	return added
}

func TestBusyScenariosAddCallsEditsAndFaults(t *testing.T) {
	const seeds = 30
	repeated := 0
	for seed := range sim.Seed(seeds) {
		added := addedSteps(t, seed, generate.Config{SDKs: true})
		if added["call"] < 3 || added["touch"] < 1 {
			t.Errorf("seed %d adds only %v", seed, added)
		}
		if len(added) > 2 {
			repeated++
		}
		if added := addedSteps(t, seed, generate.Config{FaultFree: true, Without: []string{"call", "touch"}}); len(added) > 0 {
			t.Errorf("seed %d adds %v, which the configuration forbids", seed, added)
		}
	}
	if repeated < seeds/2 {
		t.Errorf("%d of %d scenarios repeat a fault", repeated, seeds)
	}
}

func TestBusyScenariosSkipOnlyCalls(t *testing.T) {
	for seed := range longtest.OrAtNight[sim.Seed](5, 200) {
		p := generate.Plan(seed, generate.Config{Controllers: 3, Routers: 3, Services: 3, Busy: true})
		p.Settle = 70 * sim.Second
		o := plantest.Play(t, p, "ziti-2.1.0", play.Options{NoChecks: true, NoDigest: true})
		if skipped := slices.DeleteFunc(o.Skipped, func(s string) bool { return strings.Contains(s, " call") }); len(skipped) > 0 {
			t.Errorf("seed %d: %v", seed, skipped)
		}
	}
}

package generate_test

import (
	"slices"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestProgramsUseDifferentRoutersAndRebindOverAHalfOpenConnection(t *testing.T) {
	const seeds = 100
	rebinds := 0
	for seed := range sim.Seed(seeds) {
		p := generate.Hosts(seed, generate.Config{SDKs: true})
		check.Equal(t, "the same seed again", generate.Hosts(seed, generate.Config{SDKs: true}).String(), p.String())
		if a, b := p.SDKs[0], p.SDKs[1]; a.Service != b.Service || a.Via[0] == b.Via[0] {
			t.Errorf("the programs do not host one service through different routers:\n%s", p)
		}
		for i, d := range p.Steps[1:] {
			fault := p.Steps[i]
			if fault.Verb == "half-open" && d.Verb == "rebind" && d.At == fault.At && d.Nodes[0] == fault.Pairs[0].From {
				rebinds++
			}
		}
	}
	if rebinds < seeds/20 {
		t.Errorf("%d scenarios have %d rebinds over a half-open connection, want one in twenty", seeds, rebinds)
	}
}

func TestCorrectAlgorithmsPassHosts(t *testing.T) {
	for seed := range sim.Seed(longtest.OrAtNight(longtest.Or(20, 200), 3000)) {
		p := generate.Hosts(seed+1, generate.Config{})
		for _, algorithm := range []string{"reference", "ideal"} {
			o := plantest.Play(t, p, algorithm, play.Options{NoDigest: true, Lean: true, Hush: true})
			if violated := o.Violated(); violated != nil {
				t.Errorf("%s violates %v in\n%s", algorithm, violated, p)
			}
		}
	}
}

func TestScenariosWithProgramsHaveNoDirectiveThatIsRuledOut(t *testing.T) {
	faults := []string{"break", "crash", "cut", "half-open", "lag", "pause", "read-only", "restart", "slow", "stall"}
	for name, draw := range map[string]func(sim.Seed, generate.Config) *plan.Plan{
		"Plan": generate.Plan, "Hosts": generate.Hosts,
	} {
		for _, c := range []struct {
			config   generate.Config
			ruledOut []string
		}{
			{generate.Config{SDKs: true, FaultFree: true}, faults},
			{generate.Config{SDKs: true, Without: []string{"rebind", "listen"}}, []string{"rebind", "listen"}},
		} {
			for seed := range sim.Seed(100) {
				p := draw(seed, c.config)
				if slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return slices.Contains(c.ruledOut, d.Verb) }) {
					t.Fatalf("%s has one of %v in\n%s", name, c.ruledOut, p)
				}
			}
		}
	}
}

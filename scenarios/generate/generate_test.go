package generate_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A generated scenario reads back as itself, depends on the seed only, and runs to its end.
func TestGeneratedScenarioIsValidAndDeterministic(t *testing.T) {
	seeds, played := longtest.OrAtNight(longtest.Or(100, 500), 5000), longtest.OrAtNight(longtest.Or(4, 10), 100)
	for i := range seeds {
		seed := sim.Seed(i)
		c := generate.Config{}
		if i%4 == 3 {
			c.Depth = 3
		}
		p := generate.Plan(seed, c)
		text := p.String()
		q, err := plan.Parse(p.Name, text)
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", i, err, text)
		}
		for k := range min(len(p.Steps), len(q.Steps)) {
			q.Steps[k].Line = p.Steps[k].Line
		}
		if !reflect.DeepEqual(p, q) {
			t.Fatalf("seed %d reads back as another scenario:\n%s", i, text)
		}
		if again := generate.Plan(seed, c).String(); again != text {
			t.Fatalf("seed %d: the plan differs from\n%s\nit is\n%s", i, text, again)
		}
		if i >= played {
			continue
		}
		p.Settle = 70 * sim.Second
		a, _ := model.LookupAlgorithm("ziti-2.1.0")
		o, err := play.Run(p, play.Options{Algorithm: a, NoChecks: true, NoDigest: true})
		if err != nil {
			t.Fatal(err)
		}
		if o.Fault != nil || o.Limit != nil {
			t.Errorf("seed %d: %v %v\n%s", i, o.Fault, o.Limit, text)
		}
	}
}

func TestScenariosKeepToTheirConfiguration(t *testing.T) {
	faults := []string{
		"break", "clone", "crash", "cut", "elect", "half-open", "join", "lag", "leave", "overload", "pause", "read-only",
		"restart", "restore", "skew", "slow", "stall", "transfer", "upgrade", "wipe",
	}
	without := []string{"rebind", "listen", "start", "connect", "call", "touch", "slow"}
	for _, c := range []struct {
		config   generate.Config
		ruledOut []string
	}{
		{generate.Config{FaultFree: true, Controllers: 3, Routers: 2, Services: 1, Cards: 14}, faults},
		{generate.Config{Without: without, Controllers: 1, Routers: 1, Services: 4, Cards: 14}, without},
		{generate.Config{OneRelease: true, Controllers: 5, Routers: 2, Services: 12, Cards: 1}, []string{"upgrade"}},
	} {
		for seed := range sim.Seed(300) {
			config := c.config
			config.SDKs, config.Busy, config.Shared, config.Depth = seed%2 == 0, seed%3 == 0, seed%5 == 0, int(seed%7/6)
			p, services := generate.Plan(seed, config), 0
			for _, s := range p.Services {
				services += max(1, s.Count)
			}
			isRuledOut := func(d plan.Directive) bool { return slices.Contains(c.ruledOut, d.Verb) }
			isTooLarge := p.Controllers+p.Spares > config.Controllers || p.Routers > config.Routers || services > config.Services
			if slices.ContainsFunc(p.Steps, isRuledOut) || isTooLarge || !config.SDKs && len(p.SDKs)+len(p.Twins) > 0 {
				t.Fatalf("%+v gives\n%s", config, p)
			}
		}
	}
}

func TestScenariosOfOneClusterHaveTheSameNodes(t *testing.T) {
	first := generate.Plan(1, generate.Config{Cluster: 9, SDKs: true})
	for seed := range sim.Seed(20) {
		p := generate.Plan(seed, generate.Config{Cluster: 9, SDKs: true})
		if !reflect.DeepEqual(p.Names().Nodes, first.Names().Nodes) || !reflect.DeepEqual(p.Services, first.Services) {
			t.Fatalf("these differ:\n%s\n%s", first, p)
		}
	}
}

func TestEveryHostOfASharedServiceGetsItsSteps(t *testing.T) {
	const seeds = 100
	both := 0
	for seed := range sim.Seed(seeds) {
		p := generate.Plan(seed, generate.Config{Shared: true})
		if on := p.Services[0].On; len(on) < 2 {
			t.Fatalf("only %v hosts the service in\n%s", on, p)
		}
		hits := func(router string) bool {
			return slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return strings.Contains(plan.Text(&d), router) })
		}
		if hits("rtr1") && hits("rtr2") {
			both++
		}
	}
	if both < seeds*2/3 {
		t.Errorf("%d of %d scenarios have steps for both hosts", both, seeds)
	}
}

func TestScenariosComeInAllSizes(t *testing.T) {
	longtest.BeforeMerge(t, "it generates 3,000 scenarios")
	d := &generate.Distribution{}
	for seed := range sim.Seed(3000) {
		d.Add(generate.Plan(seed, generate.Config{SDKs: true}))
	}
	for n := 1; n <= plan.ControllersMax; n++ {
		if d.Controllers[n] == 0 {
			t.Errorf("no plan has %d controllers", n)
		}
	}
	if min(d.Routers[3], d.Services[3], d.Steps[3]) == 0 {
		t.Errorf("blind spots:\n%s", d)
	}
}

func TestScenariosBreakTheReleaseAndNoCorrectAlgorithm(t *testing.T) {
	seeds, broken := longtest.OrAtNight(longtest.Or(40, 500), 3000), 0
	options := play.Options{NoDigest: true, Lean: true, Hush: true}
	for seed := range sim.Seed(seeds) {
		p := generate.Plan(seed+1, generate.Config{Controllers: 3, Routers: 2, Services: 3, OneRelease: true})
		for _, algorithm := range []string{"reference", "ideal"} {
			if violated := plantest.Play(t, p, algorithm, options).Violated(); violated != nil {
				t.Errorf("%s violates %v in\n%s", algorithm, violated, p)
			}
		}
		if plantest.Play(t, p, "ziti-2.1.0", options).Violated() != nil {
			broken++
		}
	}
	if broken < seeds/10 {
		t.Errorf("ziti-2.1.0 fails in %d of %d scenarios, want a tenth at least", broken, seeds)
	}
}

// Mutate returns a valid scenario.
func TestMutateReturnsValidScenario(t *testing.T) {
	pool := []*plan.Plan{generate.Plan(1, generate.Config{}), generate.Plan(2, generate.Config{}), generate.Plan(3, generate.Config{})}
	same, times := 0, longtest.OrAtNight(200, 2000)
	for i := range times {
		p, other := pool[i%len(pool)], pool[(i+1)%len(pool)]
		q := generate.Mutate(p, other, sim.Seed(i), "m")
		if _, err := plan.Parse("m", q.String()); err != nil {
			t.Fatal(err)
		}
		if again := generate.Mutate(p, other, sim.Seed(i), "m"); again.String() != q.String() {
			t.Fatalf("seed %d differs", i)
		}
		if len(q.Steps) == len(p.Steps) && q.Seed == p.Seed {
			same++
		}
		pool = append(pool, q)
	}
	t.Log(same, "of", times, "with as many directives")
}

// The scout records transitions and does not change the run.
func TestScoutDoesNotChangeRun(t *testing.T) {
	f, _ := scenarios.Load("leader-crash")
	p := plantest.Parse(t, f.Text)
	p.Settle = 5 * sim.Minute
	s := survey.NewScout(p)
	first := plantest.Play(t, p, "ziti-2.1.0", play.Options{Observers: []sim.Observer[model.Msg]{s}})
	if again := plantest.Play(t, p, "ziti-2.1.0", play.Options{}); again.Digest != first.Digest {
		t.Error("a scout changes the run")
	}
	n := 0
	s.Seen.Each(func(int) { n++ })
	if n != s.Seen.Count() || n < 10 {
		t.Errorf("%d transitions, counted %d", n, s.Seen.Count())
	}
	t.Log(n, "transitions")
}

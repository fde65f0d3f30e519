package generate_test

import (
	"reflect"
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

// A generated scenario reads back as itself, depends on the seed only, and has no directive that is skipped.
func TestGeneratedScenarioIsValidAndDeterministic(t *testing.T) {
	seeds, played := longtest.OrAtNight(longtest.Or(100, 500), 5000), longtest.OrAtNight(longtest.Or(4, 10), 100)
	skipped := 0
	for i := range seeds {
		seed := sim.Seed(i)
		c := generate.Config{}
		if i%4 == 3 {
			c.Depth = 3
		}
		p := generate.Plan(seed, c)
		text := p.String()
		q, err := plan.Parse(p.Name, text)
		if err != nil || !reflect.DeepEqual(p, q) {
			t.Fatalf("seed %d: %v\n%s", i, err, text)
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
		if len(o.Skipped) > 0 {
			skipped++
			t.Errorf("seed %d: %v\n%s", i, o.Skipped, text)
		}
	}
}

// A fault-free scenario has writes of the operator and nothing else, whatever the strategy.
func TestGenerateFaultFree(t *testing.T) {
	orders := map[string]bool{}
	for _, verb := range []string{"host", "retire", "bind", "unbind", "allow", "deny", "toggle", "delete", "touch",
		"touch-identity", "lookup", "connect", "disconnect"} {
		orders[verb] = true
	}
	for i := range 1000 {
		p := generate.Plan(sim.Seed(i), generate.Config{FaultFree: true, Depth: i % 2 * 3})
		for k := range p.Steps {
			if verb := p.Steps[k].Verb; !orders[verb] {
				t.Fatalf("seed %d: %s is a fault\n%s", i, verb, p)
			}
		}
	}
}

// Every directive is drawn sooner or later, and the likely ones often.
func TestEveryDirectiveIsGenerated(t *testing.T) {
	longtest.BeforeMerge(t, "it generates 2,000 scenarios")
	d := &generate.Distribution{}
	for i := range 2000 {
		d.Add(generate.Plan(sim.Seed(i), generate.Config{SDKs: true}))
	}
	t.Logf("\n%s", d)
	if missing := d.Missing(); len(missing) > 0 {
		t.Errorf("never drawn: %v", missing)
	}
	for verb, n := range d.Verbs {
		if n < 20 {
			t.Errorf("%s is in %d of %d plans only", verb, n, d.Plans)
		}
	}
	for n := 1; n <= plan.ControllersMax; n++ {
		if d.Controllers[n] == 0 {
			t.Errorf("no plan has %d controllers", n)
		}
	}
	if min(d.Routers[3], d.Services[3], d.Steps[3]) == 0 || d.Several < 1500 || d.Latency < 800 || d.Toggles < 800 {
		t.Errorf("blind spots:\n%s", d)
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

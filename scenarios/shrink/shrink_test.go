package shrink

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// pad adds n directives that do nothing to a spin, in a fixed order that looks random.
func pad(p *plan.Plan, n int, draw func(below int) int) *plan.Plan {
	p = p.Clone()
	p.Routers++
	for i := range 3 {
		p.Services = append(p.Services, plan.Service{Name: fmt.Sprint("pad-", i+1), On: []string{plan.GroupRouters}})
	}
	for i := range n {
		at := sim.Time(draw(200_000)) * sim.Time(sim.Millisecond)
		node := []string{"ctl1", "ctl2", "rtr1", "rtr2"}[draw(4)]
		service := fmt.Sprint("pad-", 1+draw(3))
		d := plan.Directive{At: at, Nodes: []string{"rtr2"}, Service: service}
		switch draw(9) {
		case 0:
			d.Verb, d.Nodes = "touch", nil
		case 1:
			d.Verb, d.Service = "touch-identity", ""
		case 2:
			d.Verb, d.Nodes = "lookup", []string{"ctl1"}
		case 3:
			d.Verb, d.Service = "host", fmt.Sprint("extra-", i)
		case 4:
			d.Verb = "retire"
		case 5:
			d.Verb = "host"
		case 6:
			d = plan.Directive{At: at, Verb: "skew", Nodes: []string{node}, Span: sim.Duration(draw(3_000_000))}
		case 7:
			d = plan.Directive{At: at, Verb: "overload", Nodes: []string{node}, Count: 1 + draw(3)}
		default:
			d = plan.Directive{At: at, Verb: "slow", Pairs: []plan.Pair{{From: "rtr2", To: "ctl2", Both: true}}, Span: sim.Duration(draw(30_000))}
		}
		p.Steps = append(p.Steps, d)
	}
	slices.SortStableFunc(p.Steps, func(a, b plan.Directive) int { return int(a.At - b.At) })
	return p
}

// lcg draws numbers below a bound.
func lcg(seed uint64) func(below int) int {
	return func(below int) int {
		seed = seed*6364136223846793005 + 1442695040888963407
		return int(seed>>33) % below
	}
}

// A finding with 30 directives shrinks to at most 6, which show how the spin begins. The sample has 10 directives.
func TestShrinkReachesFewDirectives(t *testing.T) {
	for seed := range longtest.Or[uint64](1, 4) {
		padded := pad(plantest.Builtin(t, longtest.Or("spin-high-latency", "leader-spin")), longtest.Or(9, 30), lcg(seed))
		o := plantest.Play(t, padded, "ziti-1.0.0", play.Options{})
		if !o.Breaks("no-spin") {
			t.Errorf("seed %d: the padded scenario does not spin:\n%s", seed, padded)
		}
		for _, b := range o.Explain().Buckets {
			if b.Property != "no-spin" {
				continue
			}
			best, stats, err := Plan(padded, Options{Bucket: b})
			if err != nil {
				t.Fatal(err)
			}
			t.Logf("%+v\n%s", stats, best)
			switch {
			case len(best.Steps) > 6 || best.Routers > 1 || !stats.Complete || stats.To != len(best.Steps):
				t.Errorf("seed %d: not small: %+v\n%s", seed, stats, best)
			case !slices.Contains(plantest.Play(t, best, b.Algorithm, play.Options{}).Explain().Buckets, b):
				t.Errorf("seed %d: does not violate %q any more:\n%s", seed, b, best)
			}
		}
	}
}

// The shrunk scenario still fails in the same way, is no larger, skips no more directives, reads back to itself, is the
// same each time, and can be shrunk further from any intermediate scenario.
func TestShrinkKeepsFailing(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks many plans")
	planted.FixSeed(t)
	plantest.Few(t, 3)
	flagships := []struct{ scenario, algorithm string }{
		{"leader-spin", "ziti-1.0.0"}, {"spin-high-latency", "ziti-1.0.0"}, {"minority-leader", "ziti-1.1.8"},
	}
	rapid.Check(t, func(rt *rapid.T) {
		f := rapid.SampledFrom(flagships).Draw(rt, "flagship")
		n := rapid.IntRange(0, 12).Draw(rt, "padding")
		p := pad(plantest.Builtin(t, f.scenario), n, lcg(rapid.Uint64().Draw(rt, "kinds")))
		p.Seed = sim.Seed(rapid.Uint64Range(0, 1<<20).Draw(rt, "seed"))
		first := plantest.Play(t, p, f.algorithm, play.Options{})
		found := first.Explain().Buckets
		if len(found) == 0 {
			rt.Skip("it does not fail, so there is nothing to shrink")
		}
		b := rapid.SampledFrom(found).Draw(rt, "bucket")
		o := Options{Bucket: b, Budget: rapid.IntRange(1, 30).Draw(rt, "budget")}
		var last *plan.Plan
		o.Progress = func(_, _ int, p *plan.Plan) { last = p }
		best, stats, err := Plan(p, o)
		if err != nil {
			rt.Fatal(err)
		}
		again := plantest.Play(t, best, f.algorithm, play.Options{})
		read, err := plan.Parse(best.Name, best.String())
		switch {
		case !slices.Contains(again.Explain().Buckets, b):
			rt.Errorf("it no longer violates %q, but %q:\n%s", b, again.Explain().Buckets, best)
		case len(best.Steps) > len(p.Steps) || len(again.Skipped) > len(first.Skipped) || stats.Tried > o.Budget:
			rt.Errorf("not smaller: %+v, skipped %q", stats, again.Skipped)
		case err != nil || read.String() != best.String():
			rt.Errorf("it does not read back: %v\n%s", err, best)
		case stats.Kept > 0 && last.String() != best.String():
			rt.Errorf("progress told of\n%s\nbut it came to\n%s", last, best)
		}
		if twin, _, _ := Plan(p, o); twin.String() != best.String() {
			rt.Errorf("twice, it differs:\n%s\n%s", best, twin)
		}
		o.Budget = 10
		if _, _, err := Plan(best, o); err != nil {
			rt.Errorf("shrinking cannot continue from it: %v", err)
		}
	})
}

// Seed and settings of the options become part of the scenario.
func TestShrinkFoldsOptions(t *testing.T) {
	p, seed := plantest.Builtin(t, "spin-high-latency"), sim.Seed(99)
	o := play.Options{Algorithm: plantest.Algorithm(t, "ziti-1.0.0"), Seed: &seed, Set: []string{"latency=20ms", "jitter=0s"}}
	out, err := play.Run(p, o)
	if err != nil {
		t.Fatal(err)
	}
	best, _, err := Plan(p, Options{Options: o, Bucket: out.Explain().Buckets[0], Budget: 1})
	if err != nil {
		t.Fatal(err)
	}
	if best.Seed != seed || !slices.Contains(best.Settings, plan.Setting{Name: "latency", Value: "20ms"}) || len(best.Settings) != 2 {
		t.Errorf("seed and settings are not in the plan:\n%s", best)
	}
	if same := plantest.Play(t, best, "ziti-1.0.0", play.Options{}); same.Digest != out.Digest {
		t.Errorf("the plan with the options in it runs otherwise")
	}
}

func TestShrinkRefusesPassingScenario(t *testing.T) {
	p := plantest.Builtin(t, "spin-high-latency")
	_, _, err := Plan(p, Options{Bucket: verdict.Bucket{Property: "no-orphan", Rung: "deadline", Algorithm: "ziti-2.1.0"}})
	want := `spin-high-latency does not violate "ziti-2.1.0 no-orphan deadline": there is nothing to shrink for (it violates nothing)`
	if err == nil || err.Error() != want {
		t.Errorf("have %v, want %s", err, want)
	}
	if _, _, err := Plan(p, Options{}); err == nil {
		t.Error("no algorithm, and no error")
	}
	stopped := 0
	b := plantest.Play(t, p, "ziti-1.0.0", play.Options{}).Explain().Buckets[0]
	best, stats, err := Plan(p, Options{Bucket: b, Stop: func() bool { stopped++; return stopped > 3 }})
	if err != nil || stats.Complete || stats.Tried > 4 || best == nil {
		t.Errorf("stopped: %+v, %v", stats, err)
	}
}

// Faults of one kind have one class, whatever numbers they name.
func TestFaultClassIgnoresNumbers(t *testing.T) {
	one := (&play.Outcome{Fault: &sim.Fault{Text: "node 7: index 1203 after 1200\nstack"}}).Explain().Buckets
	two := (&play.Outcome{Fault: &sim.Fault{Text: "node 12: index 3 after 1"}}).Explain().Buckets
	if len(one) != 1 || one[0] != two[0] || one[0].Property != verdict.Fault || one[0].Class != "node-N:-index-N-after-N" {
		t.Errorf("%+v, %+v", one, two)
	}
}

// dense drops empty lines.
func dense(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) != "" {
			b.WriteString(line)
		}
	}
	return b.String()
}

// Checks each pass that changes the topology by itself.
func TestEachPassShrinksTopology(t *testing.T) {
	text := `# shape: all there is.

cluster controllers=3 routers=3 voters=2 spares=1
service web on rtr2,rtr3
services 4 on routers each=2
seed 1
link ctl2<->rtr2 latency=5ms

1s       cut ctl1,rtr1 | ctl2,rtr2
2s       break rtr1->ctl1,rtr3->ctl3
3s       retire svc4 on rtr1
4s       crash ctl2
5s       join ctl4
settle 1m
`
	for _, c := range []struct {
		name   string
		change func(p *plan.Plan)
		want   []string // lines of the header and timeline
	}{
		{"first router", func(p *plan.Plan) { p.DropRouters(0, 1) }, []string{
			"cluster controllers=3 routers=2 voters=2 spares=1", "service web on rtr1,rtr2", "services 4 on routers each=2",
			"seed 1", "link ctl2<->rtr1 latency=5ms", "1s       cut ctl1 | ctl2,rtr1", "2s       break rtr2->ctl3",
			"4s       crash ctl2", "5s       join ctl4", "settle 1m"}},
		{"second controller", func(p *plan.Plan) { p.DropControllers(1, 2) }, []string{
			"cluster controllers=2 routers=3 spares=1", "service web on rtr2,rtr3", "services 4 on routers each=2", "seed 1",
			"1s       cut ctl1,rtr1 | rtr2", "2s       break rtr1->ctl1,rtr3->ctl2", "3s       retire svc4 on rtr1",
			"5s       join ctl3", "settle 1m"}},
		{"member and spare", func(p *plan.Plan) { p.DropControllers(2, 4) }, []string{
			"cluster controllers=2 routers=3", "service web on rtr2,rtr3", "services 4 on routers each=2", "seed 1",
			"link ctl2<->rtr2 latency=5ms", "1s       cut ctl1,rtr1 | ctl2,rtr2", "2s       break rtr1->ctl1",
			"3s       retire svc4 on rtr1", "4s       crash ctl2", "settle 1m"}},
		{"family", func(p *plan.Plan) { truncateFamily(p, 1, 1) }, []string{
			"cluster controllers=3 routers=3 voters=2 spares=1", "service web on rtr2,rtr3", "services 1 on routers each=1",
			"seed 1", "link ctl2<->rtr2 latency=5ms", "1s       cut ctl1,rtr1 | ctl2,rtr2",
			"2s       break rtr1->ctl1,rtr3->ctl3", "3s       retire svc1 on rtr1", "4s       crash ctl2", "5s       join ctl4",
			"settle 1m"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p, err := plan.Parse("shape", text)
			if err != nil {
				t.Fatal(err)
			}
			before := p.String()
			q := p.Clone()
			c.change(q)
			if p.String() != before {
				t.Errorf("the original changed:\n%s", p)
			}
			want := "# shape: all there is.\n"
			for _, line := range c.want {
				want += line + "\n"
			}
			if have := dense(q.String()); have != want {
				t.Errorf("have\n%s\nwant\n%s", have, want)
			}
			if _, err := plan.Parse("shape", q.String()); err != nil {
				t.Error(err)
			}
		})
	}
}

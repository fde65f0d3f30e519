package shrink

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestEditedScenarioRoundTrips edits a scenario again and again, as people, campaigns and the shrinker do. After every
// edit the scenario must print and read back as itself, and an edit of a copy must not change the original.
func TestEditedScenarioRoundTrips(t *testing.T) {
	plantest.Few(t, longtest.Or(5, 40))
	rapid.Check(t, editProperty(editor{(*plan.Plan).Clone, (*plan.Plan).String, generate.Mutate}))
}

// TestEditCheckFindsPlantedBugs checks that TestEditedScenarioRoundTrips finds a mistake in each of these.
func TestEditCheckFindsPlantedBugs(t *testing.T) {
	plantest.Few(t, 40)
	shallow := func(p *plan.Plan) *plan.Plan { q := *p; return &q }
	for what, e := range map[string]editor{
		"a copy shares its steps":    {shallow, (*plan.Plan).String, generate.Mutate},
		"a copy shares its services": {func(p *plan.Plan) *plan.Plan { q := p.Clone(); q.Services = p.Services; return q }, (*plan.Plan).String, generate.Mutate},
		"a copy shares the links of a step": {func(p *plan.Plan) *plan.Plan {
			q := p.Clone()
			for i := range q.Steps {
				q.Steps[i].Pairs = p.Steps[i].Pairs
			}
			return q
		}, (*plan.Plan).String, generate.Mutate},
		"a setting is not printed": {(*plan.Plan).Clone, func(p *plan.Plan) string {
			q := p.Clone()
			q.Settings = q.Settings[:max(0, len(q.Settings)-1)]
			return q.String()
		}, generate.Mutate},
		"the last step is not printed": {(*plan.Plan).Clone, func(p *plan.Plan) string {
			q := p.Clone()
			q.Steps = q.Steps[:max(0, len(q.Steps)-1)]
			return q.String()
		}, generate.Mutate},
		"a mutation has a node that is not there": {(*plan.Plan).Clone, (*plan.Plan).String,
			func(p, other *plan.Plan, seed sim.Seed, name string) *plan.Plan {
				q := generate.Mutate(p, other, seed, name)
				q.Routers = 1
				return q
			}},
		"a mutation takes a step away from the other": {(*plan.Plan).Clone, (*plan.Plan).String,
			func(p, other *plan.Plan, seed sim.Seed, name string) *plan.Plan {
				other.Steps = other.Steps[:max(0, len(other.Steps)-1)]
				return generate.Mutate(p, other, seed, name)
			}},
	} {
		planted.Found(t, what, editProperty(e))
	}
}

func TestRenamedServiceKeepsItsSDKs(t *testing.T) {
	p := plantest.Parse(t, "# a\ncluster controllers=1 routers=1\nservice edge on rtr1\nsdk edge via rtr1\n"+
		"seed 1\nsettle 1s\n")
	renameService(p, "edge", "web")
	if have := p.Names().Services[1:]; !slices.Equal(have, []string{"web"}) {
		t.Errorf("the services are %q:\n%s", have, p)
	}
}

// editor has the functions under test.
type editor struct {
	clone  func(p *plan.Plan) *plan.Plan
	print  func(p *plan.Plan) string
	mutate func(p, other *plan.Plan, seed sim.Seed, name string) *plan.Plan
}

// editProperty returns a rapid property that applies random edits to a random scenario, and checks each with
// editCopy.
func editProperty(e editor) func(*rapid.T) {
	return func(rt *rapid.T) {
		p, other := plantest.Plan(rt), plantest.Plan(rt)
		within := func(rt *rapid.T, n int) (from, to int) {
			from = rapid.IntRange(0, n-1).Draw(rt, "from")
			return from, rapid.IntRange(from+1, n).Draw(rt, "to")
		}
		edit := func(what string, change func(rt *rapid.T, q *plan.Plan)) func(*rapid.T) {
			return func(rt *rapid.T) { p = e.editCopy(rt, p, what, change) }
		}
		rt.Repeat(map[string]func(*rapid.T){
			"mutate": edit("mutate", func(rt *rapid.T, q *plan.Plan) {
				was := other.String()
				defer func() {
					if now := other.String(); now != was {
						rt.Fatalf("a mutation changes the plan it takes from:\n%s\nwas\n%s", now, was)
					}
				}()
				*q = *e.mutate(q, other, sim.Seed(rapid.Uint64().Draw(rt, "seed")), "edited")
			}),
			"add": edit("add", func(rt *rapid.T, q *plan.Plan) {
				q.Steps = append(q.Steps, plantest.Step(rt, q, sim.Time(rapid.IntRange(0, int(sim.Minute)).Draw(rt, "at"))))
				q.Sort()
			}),
			"drop": edit("drop", func(rt *rapid.T, q *plan.Plan) {
				if len(q.Steps) > 0 {
					from, to := within(rt, len(q.Steps))
					q.Steps = slices.Delete(q.Steps, from, to)
				}
			}),
			"turn": edit("turn", func(rt *rapid.T, q *plan.Plan) { // in place, as the shrinker does with names
				for i := range q.Steps {
					if pairs := q.Steps[i].Pairs; len(pairs) > 0 {
						pairs[0].From, pairs[0].To = pairs[0].To, pairs[0].From
						return
					}
				}
			}),
			"seed": edit("seed", func(rt *rapid.T, q *plan.Plan) { q.Seed = sim.Seed(rapid.Uint64().Draw(rt, "seed")) }),
			"routers": edit("routers", func(rt *rapid.T, q *plan.Plan) {
				if from, to := within(rt, q.Routers); to-from < q.Routers {
					q.DropRouters(from, to)
				}
			}),
			"controllers": edit("controllers", func(rt *rapid.T, q *plan.Plan) {
				if from, to := within(rt, q.Controllers); to-from < q.Controllers {
					q.DropControllers(from, to)
				}
			}),
			"rename": edit("rename", func(_ *rapid.T, q *plan.Plan) { renameService(q, "s-0", "renamed") }),
		})
	}
}

// editCopy edits a copy of a scenario and returns the copy as it reads back. If the edit made an invalid scenario, it
// returns the old scenario, because the shrinker would refuse the new one. Mutate always returns a valid scenario.
func (e editor) editCopy(rt *rapid.T, p *plan.Plan, what string, change func(*rapid.T, *plan.Plan)) *plan.Plan {
	before := p.String()
	q := e.clone(p)
	change(rt, q)
	if after := p.String(); after != before {
		rt.Fatalf("%s of a copy changes the original:\n%s\nwas\n%s", what, after, before)
	}
	text := e.print(q)
	read, err := plan.Parse(q.Name, text)
	if err != nil {
		if what == "mutate" || what == "seed" {
			rt.Fatalf("%s: %v\n%s", what, err, text)
		}
		return p
	}
	lines := cmpopts.IgnoreFields
	if diff := cmp.Diff(q, read, lines(plan.Directive{}, "Line"), lines(plan.Expectation{}, "Line"), lines(plan.Line{}, "Line"),
		cmpopts.EquateEmpty()); diff != "" || read.String() != text {
		rt.Fatalf("%s: %s\nreads back as\n%s\n%s", what, text, read, diff)
	}
	return read
}

// TestRandomScenariosRunDeterministically lets rapid draw whole scenarios and shrink those that fail. No assertion may
// fail, and a run must be the same with the wheel and with the heap, including the texts of the verdicts.
func TestRandomScenariosRunDeterministically(t *testing.T) {
	plantest.Few(t, longtest.Or(30, 60))
	rapid.Check(t, func(rt *rapid.T) {
		p := drawRun(rt)
		a := rapid.SampledFrom(p.Algorithms()).Draw(rt, "algorithm")
		a.Source, a.Belief, a.Known = "", "", "" // a failure prints what was drawn
		one, two := anyPlay(rt, p, a, false), anyPlay(rt, p, a, true)
		switch {
		case one.Digest != two.Digest || one.Events != two.Events || one.Virtual != two.Virtual:
			rt.Fatalf("%s: %d events, digest %016x, then %d, %016x\n%s", a.Name, one.Events, one.Digest, two.Events, two.Digest, p)
		case len(one.Skipped) != len(two.Skipped):
			rt.Fatalf("skipped %q, then %q", one.Skipped, two.Skipped)
		}
		for i := range one.Report.Verdicts {
			if v, w := &one.Report.Verdicts[i], &two.Report.Verdicts[i]; v.Status != w.Status || v.Text != w.Text {
				rt.Fatalf("%s: %s is %s, then %s", a.Name, v.Property, v.Text, w.Text)
			}
		}
	})
}

// drawRun draws a scenario that runs fast and from which rapid can remove directives.
func drawRun(t *rapid.T) *plan.Plan {
	n := func(high int, label string) int { return rapid.IntRange(1, high).Draw(t, label) }
	p := &plan.Plan{Name: "drawn", Story: []string{"a story"}, Controllers: n(5, "controllers"), Routers: n(3, "routers")}
	p.Voters, p.Seed, p.Settle = p.Controllers, sim.Seed(n(1000, "seed")), sim.Minute
	p.Services = []plan.Service{{Name: "web", On: []string{"rtr1"}}}
	p.Steps = rapid.SliceOfN(rapid.Custom(func(t *rapid.T) plan.Directive {
		return plantest.Step(t, p, sim.Time(rapid.IntRange(0, int(2*sim.Minute)).Draw(t, "at")))
	}), 0, 10).Draw(t, "steps")
	p.Sort()
	return p
}

// anyPlay runs a scenario. A failed assertion fails the test.
func anyPlay(rt *rapid.T, p *plan.Plan, a model.Algorithm, heap bool) *play.Outcome {
	o, err := play.Run(p, steering.With(play.Options{Algorithm: a, Events: 50_000}, steering.Options{Heap: heap}))
	if err != nil {
		rt.Fatal(err)
	}
	if o.Fault != nil {
		rt.Fatalf("%s, step %d: %s\n%s", a.Name, o.Events, o.Fault.Text, p)
	}
	return o
}

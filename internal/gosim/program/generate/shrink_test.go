package generate

import (
	"reflect"
	"slices"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestReplacingStepTakesTheTimeOfTheDroppedOne(t *testing.T) {
	steps := []harness.Directive{{At: 1, Verb: "a"}, {At: 2, Verb: "b"}, {At: 3, Verb: "c"}}
	for indexes, want := range map[[2]int][]harness.Directive{
		{0, 2}: {{At: 1, Verb: "c"}, {At: 2, Verb: "b"}}, {2, 0}: {{At: 2, Verb: "b"}, {At: 3, Verb: "a"}},
	} {
		if got := replaceStep(steps, indexes[0], indexes[1]); !reflect.DeepEqual(got, want) {
			t.Errorf("%d: got %+v, want %+v", indexes, got, want)
		}
	}
}

func TestAlternativeTimesPrecedeTheStepOrTheViolation(t *testing.T) {
	const step, violation, other = sim.Time(sim.Minute), sim.Time(sim.Hour), sim.Time(2 * sim.Hour)
	times := alternativeTimes(step, violation, []harness.Directive{{At: other}})
	for _, want := range []sim.Time{step.Add(-sim.Second), violation.Add(-sim.Second), other} {
		if !slices.Contains(times, want) {
			t.Errorf("%v is not among %v", want, times)
		}
	}
}

func TestRetimingMovesAFaultToTheTimeOfAnother(t *testing.T) {
	p := programtest.PlanWithVerbs("pause cut crash")
	p.Steps[1].At, p.Steps[2].At = 1, 2
	search := harness.Search[*scenario.Plan]{
		Best: p, Clone: (*scenario.Plan).Clone, Over: func() bool { return false },
		Fails: func(p *scenario.Plan) (*scenario.Plan, bool) {
			if p.Steps[0].At < 0 {
				t.Errorf("a candidate begins at %v", p.Steps[0].At)
			}
			return p, len(p.Steps) == 2 && p.Steps[0].Verb == "crash"
		},
	}
	retimeSteps(&search, func() sim.Time { return 0 })
	if want := []harness.Directive{{Verb: "crash"}, {At: 1, Verb: "cut"}}; !reflect.DeepEqual(search.Best.Steps, want) {
		t.Errorf("got %+v, want %+v", search.Best.Steps, want)
	}
}

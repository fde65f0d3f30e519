package harness_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/harness"
	"gyre/sim"
)

// sketch is a plan without hosts.
type sketch struct{ steps []harness.Directive }

// String formats the plan compactly: each directive's verb and time, and its nonzero count, duration and end.
func (p *sketch) String() string {
	var words []string
	for _, d := range p.steps {
		word := fmt.Sprintf("%s@%s", d.Verb, d.At)
		if d.Count > 0 {
			word += fmt.Sprint(" x", d.Count)
		}
		if d.For > 0 {
			word += fmt.Sprint(" for ", d.For)
		}
		if d.Until > 0 {
			word += fmt.Sprint(" until ", d.Until)
		}
		words = append(words, word)
	}
	return strings.Join(words, ", ")
}

// TestSearchShrinksPlans makes plans smaller. has says what they need to fail.
func TestSearchShrinksPlans(t *testing.T) {
	at := func(seconds int) sim.Time { return sim.Time(0).Add(sim.Duration(seconds) * sim.Second) }
	step := func(p *sketch, verb string) harness.Directive {
		i := slices.IndexFunc(p.steps, func(d harness.Directive) bool { return d.Verb == verb })
		if i < 0 {
			return harness.Directive{}
		}
		return p.steps[i]
	}
	some := []harness.Directive{
		{Verb: "a", At: at(3), Count: 7}, {Verb: "b", At: at(100), For: 3723 * sim.Second}, {Verb: "c", At: at(1117)},
		{Verb: "d", At: at(2000), Span: 10 * sim.Second, Until: at(2095)}, {Verb: "e", At: at(9000)},
	}
	for _, c := range []struct {
		name  string
		fails func(p *sketch) bool
		want  string
	}{
		{"anything fails", func(*sketch) bool { return true }, ""},
		{"one directive", func(p *sketch) bool { return step(p, "c").Verb != "" }, "c@0s"},
		{"two that are apart", func(p *sketch) bool { return step(p, "e").At > step(p, "a").At && step(p, "a").Verb != "" },
			"a@0s, e@1s"},
		{"a count", func(p *sketch) bool { return step(p, "a").Count >= 4 }, "a@0s x5"},
		{"a long fault", func(p *sketch) bool { return step(p, "b").For > sim.Hour }, "b@0s for 1h2m"},
		{"a gap", func(p *sketch) bool {
			return step(p, "c").At.Sub(step(p, "b").At) > 16*sim.Minute && step(p, "b").For > 0
		},
			"b@0s for 1h, c@16m50s"},
		{"turns", func(p *sketch) bool { return step(p, "d").Until.Sub(step(p, "d").At) >= 20*sim.Second }, "d@0s until 20s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			played := map[string]bool{}
			s := harness.Search[*sketch]{
				Best: &sketch{some}, Clone: func(p *sketch) *sketch { return &sketch{slices.Clone(p.steps)} },
				Steps: func(p *sketch) *[]harness.Directive { return &p.steps }, Over: func() bool { return false },
			}
			s.Fails = func(p *sketch) (*sketch, bool) {
				if played[p.String()] {
					t.Errorf("%q was run before", p)
				}
				played[p.String()] = true
				return p, c.fails(p)
			}
			s.DropSteps()
			s.Numbers(harness.Roundings)
			s.Times(nil)
			if got := s.Best.String(); got != c.want {
				t.Errorf("have %q, want %q", got, c.want)
			}
		})
	}
}

package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A script is the text of a scenario that is being generated from tables of steps.
type script struct {
	rng    sim.Stream
	header []string
	steps  []timedStep
}

type timedStep struct {
	at   sim.Duration
	text string
}

// add appends a line to the header.
func (s *script) add(format string, args ...any) {
	s.header = append(s.header, fmt.Sprintf(format, args...))
}

// addAt adds a step. That is a directive, or several that are separated by semicolons and come span apart.
func (s *script) addAt(at, span sim.Duration, step string) {
	for directive := range strings.SplitSeq(step, "; ") {
		s.steps = append(s.steps, timedStep{at, directive})
		at += span
	}
}

// parse returns the scenario, with a settle phase that suits the release.
func (s *script) parse(name string, release model.Release) *plan.Plan {
	slices.SortStableFunc(s.steps, func(x, y timedStep) int { return cmp.Compare(x.at, y.at) })
	lines := slices.Clone(s.header)
	for _, step := range s.steps {
		lines = append(lines, fmt.Sprint(step.at, " ", step.text))
	}
	text := strings.Join(lines, "\n") + "\nsettle 1h"
	p, err := plan.Parse(name, text)
	sim.Assert(err == nil, "%s: what was generated is no plan: %v\n%s", name, err, text)
	p.Settle = settleDuration(p, release)
	return p
}

func oneOf[T any](rng *sim.Stream, values ...T) T { return values[rng.Below(uint64(len(values)))] }

package program

import (
	"cmp"
	"context"
	"slices"
	"time"

	"gyre/harness"
	"gyre/sim"
)

// otherSeeds is how often shrinking tries to leave out with another seed what the first seed needs. Some faults only
// bring the programs to where another one hurts, and luck does that as well.
const otherSeeds = 4

// Reduce makes the plan of a finding smaller, as long as it violates the same expectation, until nothing is left.
func (s *Search) Reduce(ctx context.Context, f *Finding) {
	property, began := f.Violation.Property, time.Now()
	if s.play == nil {
		s.play = func(p *Plan) (*Outcome, error) { return Run(p) }
	}
	over := func() bool {
		return ctx.Err() != nil || s.Shrink > 0 && time.Since(began) > s.Shrink || s.Budget > 0 && f.Plays >= s.Budget
	}
	search := harness.Search[*Plan]{
		Best: f.Plan, Clone: (*Plan).clone, Over: over,
		Steps: func(p *Plan) *[]harness.Directive { return &p.Steps },
		Fails: func(p *Plan) (*Plan, bool) {
			f.Plays++
			o, err := s.play(p)
			fails := err == nil && o.Violation != nil && o.Violation.Property == property
			if fails {
				f.Outcome, f.Plan = o, p
			}
			if s.Smaller != nil {
				s.Smaller(f)
			}
			return p, fails
		},
	}
	for before := ""; before != search.Best.String() && !over(); {
		before = search.Best.String()
		search.DropSteps()
		for n := sim.Seed(1); s.Reseed && n <= otherSeeds; n++ {
			search.Drop(func(p *Plan) int { return len(p.Steps) }, func(p *Plan, from, to int) {
				p.Steps = slices.Delete(p.Steps, from, to)
				p.Seed += n
			})
		}
		alone(&search, f)
		search.Numbers(harness.Roundings)
		search.Times(nil)
	}
	f.Plan, f.Stopped = search.Best, over()
}

// alone looks for one fault that is enough at another time. Without that, those stay that only delay something until
// the one that matters.
func alone(search *harness.Search[*Plan], f *Finding) {
	steps := slices.Clone(search.Best.Steps)
	if len(steps) < 2 {
		return
	}
	for _, d := range slices.Backward(steps) {
		var moments []sim.Time
		for _, before := range []sim.Duration{1, 2, 3, 5, 7, 10, 20} { // than it is now
			moments = append(moments, d.At.Add(-before*sim.Second))
		}
		for _, before := range []sim.Duration{1000, 3000, 300, 10_000} { // than the violation
			moments = append(moments, f.Violation.At.Add(-before*sim.Millisecond))
		}
		for _, other := range steps {
			moments = append(moments, other.At)
		}
		for _, at := range moments {
			d.At = at
			if at >= 0 && search.Try(func(p *Plan) { p.Steps = []harness.Directive{d} }) {
				return
			}
		}
	}
	for i := range steps { // or one can take the place of another
		for k := range steps {
			if i != k && search.Try(func(p *Plan) { p.Steps = instead(steps, i, k) }) {
				return
			}
		}
	}
}

// instead returns the steps without number i, in whose place number k is.
func instead(steps []harness.Directive, i, k int) []harness.Directive {
	all := slices.Clone(steps)
	all[k].At = all[i].At
	all = slices.Delete(all, i, i+1)
	slices.SortStableFunc(all, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return all
}

package harness

import (
	"fmt"
	"slices"

	"gyre/sim"
)

// Search is a shrinker: it looks for a smaller plan that still fails in the same way. It is greedy, and applies
// one change at a time to the best plan so far.
type Search[P fmt.Stringer] struct {
	Best  P
	Clone func(p P) P
	Steps func(p P) *[]Directive
	// Fails runs a candidate. It reports whether the candidate fails in the same way as the original plan, and returns
	// the plan to keep.
	Fails func(p P) (P, bool)
	// Over reports whether it is time to stop.
	Over func() bool

	seen map[string]bool
}

// Try is one step of shrinking. It applies change to a copy of s.Best, the smallest failing scenario so far. If the
// copy still fails, it becomes s.Best and Try reports true. A candidate that was tried before is not run again.
func (s *Search[P]) Try(change func(p P)) bool {
	if s.Over() {
		return false
	}
	if s.seen == nil {
		s.seen = map[string]bool{s.Best.String(): true}
	}
	p := s.Clone(s.Best)
	change(p)
	text := p.String()
	if s.seen[text] {
		return false
	}
	s.seen[text] = true
	kept, ok := s.Fails(p)
	if ok {
		s.Best = kept
	}
	return ok
}

// Drop removes items of the best plan in chunks of halving size, as delta debugging does. Later items go first,
// because they may depend on earlier ones.
func (s *Search[P]) Drop(count func(p P) int, drop func(p P, from, to int)) {
	for size := count(s.Best); size >= 1; size /= 2 {
		for to := count(s.Best); to > 0 && !s.Over(); to = min(to, count(s.Best)) {
			from := max(0, to-size)
			s.Try(func(p P) { drop(p, from, to) })
			to = from
		}
	}
}

// DropSteps removes directives.
func (s *Search[P]) DropSteps() {
	s.Drop(func(p P) int { return len(*s.Steps(p)) }, func(p P, from, to int) {
		*s.Steps(p) = slices.Delete(*s.Steps(p), from, to)
	})
}

// Lower replaces a number by the smallest round number with which the plan still fails.
func (s *Search[P]) Lower(number func(p P) *int) {
	for _, less := range Below(*number(s.Best)) {
		if s.Try(func(p P) { *number(p) = less }) {
			return
		}
	}
}

// Below returns round numbers less than n, ascending from 0.
func Below(n int) []int {
	all := []int{0, 1, 2, 3, 5, 10, 20, 30, 50, 100, 200, 300, 500, 1000}
	return slices.DeleteFunc(all, func(m int) bool { return m >= n })
}

// Round replaces a duration by the first candidate from plainer with which the plan still fails.
func (s *Search[P]) Round(span func(p P) *sim.Duration, plainer func(sim.Duration) []sim.Duration) {
	for _, less := range plainer(*span(s.Best)) {
		if s.Try(func(p P) { *span(p) = less }) {
			return
		}
	}
}

// Roundings returns the distinct nonzero results of rounding d towards 0, first to hours and then to ever smaller
// units. They are the simpler values that a shrinker tries in place of d.
func Roundings(d sim.Duration) []sim.Duration {
	sign := sim.Duration(1)
	if d < 0 {
		sign, d = -1, -d
	}
	var list []sim.Duration
	for _, unit := range []sim.Duration{
		sim.Hour, 10 * sim.Minute, sim.Minute, 10 * sim.Second, sim.Second, 100 * sim.Millisecond,
		10 * sim.Millisecond, sim.Millisecond,
	} {
		if rounded := d / unit * unit; rounded > 0 && rounded < d && !slices.Contains(list, sign*rounded) {
			list = append(list, sign*rounded)
		}
	}
	return list
}

// Shortest returns the durations of the series 10ms, 20ms, 50ms, 100ms and so on that are closer to 0 than d, shortest
// first and with the sign of d. A shrinker tries them in place of d. The list is long, so it suits scenarios that run
// fast.
func Shortest(d sim.Duration) []sim.Duration {
	sign := sim.Duration(1)
	if d < 0 {
		sign, d = -1, -d
	}
	var list []sim.Duration
	for unit := 10 * sim.Millisecond; unit < d; unit *= 10 {
		for _, n := range []sim.Duration{1, 2, 5} {
			if n*unit < d {
				list = append(list, sign*n*unit)
			}
		}
	}
	return list
}

// Numbers lowers the counts of all directives, and simplifies their durations with the candidates from plainer.
func (s *Search[P]) Numbers(plainer func(sim.Duration) []sim.Duration) {
	for i := range *s.Steps(s.Best) {
		step := func(p P) *Directive { return &(*s.Steps(p))[i] }
		s.Lower(func(p P) *int { return &step(p).Count })
		s.Lower(func(p P) *int { return &step(p).State })
		s.Lower(func(p P) *int { return &step(p).Times })
		s.Round(func(p P) *sim.Duration { return &step(p).Span }, plainer)
		s.Round(func(p P) *sim.Duration { return &step(p).For }, plainer)
	}
}

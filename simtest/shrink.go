package simtest

import (
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// shrinkPlan looks for a smaller plan for which fails is still true. It drops directives, jitter and shuffling,
// and simplifies links, numbers and times, until nothing changes or budget runs are used up. Candidates are
// printed and parsed again, so the result is valid for Replay. It also returns the number of runs.
func shrinkPlan[M sim.Canonical](p *Plan, b *Bed[M], budget int, fails func(p *Plan) bool) (*Plan, int) {
	runs := 0
	// Each pass of s changes a copy of s.Best, the smallest failing plan so far, and keeps the copy if it fails too.
	s := harness.Search[*Plan]{
		Best: p, Clone: (*Plan).clone, Over: func() bool { return runs >= budget },
		Steps: func(p *Plan) *[]harness.Directive { return &p.Steps },
		Fails: func(p *Plan) (*Plan, bool) {
			again, err := readPlan(p.String(), b)
			if err != nil {
				return nil, false
			}
			runs++
			again.rules, again.holdsLoops = p.rules, p.holdsLoops
			return again, fails(again)
		},
	}
	for !s.Over() {
		before := s.Best.String()
		s.DropSteps()
		s.Try(func(p *Plan) { p.Jitter = 0 })
		s.Try(func(p *Plan) { p.Shuffle = false })
		tryFewerHosts(&s)
		tryOneDirection(&s)
		s.Numbers(harness.Shortest) // lowers counts and shortens durations
		s.Times(nil)                // closes the gaps between directives
		if s.Best.String() == before {
			break
		}
	}
	return s.Best, runs
}

// tryFewerHosts is a shrinking step. It tries to leave out each host and link of a fault that has several.
func tryFewerHosts(s *harness.Search[*Plan]) {
	for i := range s.Best.Steps {
		dropElements(s, 1, func(p *Plan) *[]string { return &p.Steps[i].Nodes })
		dropElements(s, 1, func(p *Plan) *[]harness.Pair { return &p.Steps[i].Pairs })
		dropElements(s, 2, func(p *Plan) *[][]string { return &p.Steps[i].Groups })
		for g := range s.Best.Steps[i].Groups {
			dropElements(s, 1, func(p *Plan) *[]string { return &p.Steps[i].Groups[g] })
		}
	}
}

// dropElements tries to remove each element of a list in the plan, while it has more than keep.
func dropElements[T any](s *harness.Search[*Plan], keep int, list func(*Plan) *[]T) {
	for i := len(*list(s.Best)) - 1; i >= 0 && len(*list(s.Best)) > keep; i-- {
		s.Try(func(p *Plan) { *list(p) = slices.Delete(slices.Clone(*list(p)), i, i+1) })
	}
}

// tryOneDirection is a shrinking step. It tries to restrict each two-way link fault that has a duration to one
// direction, and keeps the change if the plan still fails.
func tryOneDirection(s *harness.Search[*Plan]) {
	for i, d := range s.Best.Steps {
		twoWay := len(d.Pairs) > 0 && d.Pairs[0].Both
		if !twoWay || d.For == 0 {
			continue
		}
		there := harness.Pair{From: d.Pairs[0].From, To: d.Pairs[0].To}
		back := harness.Pair{From: there.To, To: there.From}
		if !s.Try(func(p *Plan) { p.Steps[i].Pairs[0] = there }) {
			s.Try(func(p *Plan) { p.Steps[i].Pairs[0] = back })
		}
	}
}

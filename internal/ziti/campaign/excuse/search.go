package excuse

import (
	"slices"

	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A search leaves out steps of a scenario while a harm stays, until a run has what it looks for.
type search struct {
	*experiments
	stays    func(left group, o *play.Outcome) bool
	isTarget func(o *play.Outcome) bool
	span     span // of the harm

	left   []group // the steps that the harm does not need
	needed []group
	found  *play.Outcome
}

// union has each step once. A part of a group may be left out before the whole is.
func union(groups []group) group {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(groups...))))
}

// try reports whether the harm stays without some more steps, and then keeps them out.
func (s *search) try(groups ...group) bool {
	left := slices.Concat(s.left, groups)
	steps := union(left)
	o := s.runWithout(steps)
	switch {
	case o != nil && s.isTarget(o):
		s.found = o
	case o == nil || !s.stays(steps, o):
		return false
	}
	s.left = left
	return true
}

// halve leaves out as many of the groups as it can: all of them, or else as many as it can of each half.
func (s *search) halve(groups []group) {
	switch {
	case s.found != nil || len(groups) == 0 || s.try(groups...):
	case len(groups) == 1:
		s.needed = append(s.needed, groups[0])
	case s.isLoad(groups):
		s.shed(groups)
	default:
		s.halve(groups[:len(groups)/2])
		s.halve(groups[len(groups)/2:])
	}
}

// manyGroups is how many groups with one verb count as a load. If a harm needs 500 of 1,000 new services, it does not
// matter which, and finding each of them would take 1,000 runs.
const manyGroups = 32

func (s *search) isLoad(groups []group) bool {
	verb := s.plan.Steps[groups[0][0]].Verb
	return len(groups) >= manyGroups &&
		!slices.ContainsFunc(groups, func(g group) bool { return s.plan.Steps[g[0]].Verb != verb })
}

// shed leaves out one half of a load, and goes on with the other. If the harm needs both, they stay.
func (s *search) shed(groups []group) {
	switch first, second := groups[:len(groups)/2], groups[len(groups)/2:]; {
	case s.try(first...):
		s.halve(second)
	case s.try(second...):
		s.halve(first)
	}
}

// bisect leaves out the steps of a needed group that act during the harm, for as long as one half of them can go.
func (s *search) bisect(g group) {
	during := slices.DeleteFunc(slices.Clone(g), func(i int) bool { return !s.span.meets(&s.plan.Steps[i]) })
	for len(during) > 1 && s.found == nil {
		earlier, later := during[:len(during)/2], during[len(during)/2:]
		switch {
		case s.try(later):
			during = earlier
		case s.try(earlier):
			during = later
		default:
			return
		}
	}
}

// run begins with the first group, and then halves the rest. It returns the run that it looks for, or nil.
func (s *search) run(groups []group) *play.Outcome {
	first := min(1, len(groups))
	s.halve(groups[:first])
	rest := groups[first:] // They have the cause of the harm, so it is no use to try them all at once.
	s.halve(rest[:len(rest)/2])
	s.halve(rest[len(rest)/2:])
	// A group may have been needed only beside steps that have been left out since, as allow is beside deny. So each is
	// tried again, which takes no run if there are none.
	needed := slices.SortedFunc(slices.Values(s.needed), slices.Compare)
	s.needed = nil
	for i := range needed {
		s.halve(needed[i : i+1])
	}
	for _, g := range s.needed {
		s.bisect(g)
	}
	if s.found != nil {
		s.takeBack(slices.Clone(s.left))
		s.widen()
	}
	return s.found
}

// widen also leaves out the other repetitions of the steps that are out, if that gives the same result. Users think of
// a repeated step as one line.
func (s *search) widen() {
	isLeftOut := map[string]bool{}
	for _, i := range union(s.left) {
		isLeftOut[plan.Text(&s.whole.Steps[i])] = true
	}
	var all group
	for i := range s.plan.Steps {
		if isLeftOut[plan.Text(&s.whole.Steps[i])] {
			all = append(all, i)
		}
	}
	if o := s.runWithout(all); o != nil && s.isTarget(o) {
		s.left, s.found = []group{all}, o
	}
}

// takeBack puts back those of the groups that need not be left out, by halves.
func (s *search) takeBack(groups []group) {
	left := slices.DeleteFunc(slices.Clone(s.left), func(g group) bool { return g.isAmong(groups) })
	if o := s.runWithout(union(left)); o != nil && s.isTarget(o) {
		s.left, s.found = left, o
	} else if len(groups) > 1 {
		s.takeBack(groups[:len(groups)/2])
		s.takeBack(groups[len(groups)/2:])
	}
}

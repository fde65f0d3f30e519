package blame

import (
	"fmt"

	"gyre/internal/finding"
)

// A solution is the result of a search that has found guilty hunks.
type solution struct {
	finding.Blame
	search *search
	rest   set     // the hunks with which the floor passes, which are all but the guilty ones
	causes int     // the number of parts of the guilty hunks that fail by themselves
	commit *commit // nil unless Commit is set
}

// cure tries whether reverting the hunks that are guilty of another failure cures this one too, and returns nil if
// not. One mistake often has many findings. This takes no build, and few runs: the hunks are known to be a mistake, so
// it suffices that fresh seeds do not contradict the saved case.
func (q *inquiry) cure() *solution {
	for _, known := range q.e.solutions {
		s := q.open(known.search.change)
		s.tests, s.floor = known.search.tests, known.search.floor
		all := union(s.suspects, s.tests)
		if known.causes > 1 || !s.fails(all) || !s.lacksFailure(known.rest) {
			continue
		}
		c, err := s.compareUpTo(DecisiveSeeds, all, known.rest)
		if err != nil || !c.isClear() && c.fewer.Hits > 0 {
			continue
		}
		cured := *known
		cured.search = s
		cured.Evidence = fmt.Sprintf("These hunks cause another failure, and reverting them cures this one too. "+
			"Of fresh seeds, %v fail with them, and %v without.", c.more, c.fewer)
		return &cured
	}
	return nil
}

// explain returns the solution as it is reported, with the first difference between the runs.
func (found *solution) explain() *finding.Blame {
	b, s := found.Blame, found.search
	all, rest := union(s.suspects, s.tests), union(s.floor, found.rest)
	if differ, ok := s.c.(Differ); ok && s.build(all) {
		without := s.version(rest)
		if without.Change != s.Change { // Its lines may be in other places.
			without = s.subset(rest)
		}
		b.SetEvent(differ.FirstDifference(s.ctx, s.version(all), without, b.Hunks))
	}
	return &b
}

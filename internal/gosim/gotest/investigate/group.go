package investigate

import (
	"math"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/harness"
)

// memberList is a group's members as a candidate for harness.Search.
type memberList struct{ names []string }

func (m *memberList) String() string { return strings.Join(m.names, " ") }

// ShrinkGroup finds out which members of a group (tests that run together in one process) are needed for its failed run
// r. It returns the member that fails and a failed run of it. If that member needs others in order to fail, its field
// Together lists them all.
func ShrinkGroup(
	w *runner.Worker, group runner.Test, r *runner.FailedRun, outOfTime func() bool,
) (runner.Test, *runner.FailedRun) {
	search := harness.Search[*memberList]{
		Best:  &memberList{group.Together},
		Clone: func(m *memberList) *memberList { return &memberList{slices.Clone(m.names)} },
		Fails: func(m *memberList) (*memberList, bool) {
			fewer := group
			fewer.Together = m.names
			found := shrinker{w, outOfTime}.findSameFailure(fewer, r)
			if found != nil {
				r = found // keep the run of the smallest group that fails
			}
			return m, found != nil
		},
		Over: outOfTime,
	}
	// Try the failing member by itself first, since it often needs no others. Otherwise remove members in ever smaller
	// chunks.
	victim := group.AsVictim(&r.Outcome).Name
	if !search.Try(func(m *memberList) { m.names = []string{victim} }) {
		search.Drop(func(m *memberList) int { return len(m.names) }, func(m *memberList, from, to int) {
			m.names = slices.Delete(m.names, from, to)
		})
	}
	group.Together = search.Best.names
	t := group.AsVictim(&r.Outcome)
	if failsAlone := len(t.Together) == 1; failsAlone {
		t.Together = nil
	}
	return t, r
}

// findSameFailure looks for a run of a group of tests that fails with the same symptom as r, a run of a larger group.
// It returns nil if it finds none. With fewer tests the schedule of r may mean something else, so it also tries other
// seeds. Small groups get more of them, because they are cheap, and because their verdict is the one that is reported.
func (s shrinker) findSameFailure(group runner.Test, r *runner.FailedRun) *runner.FailedRun {
	const processes, testsPerProcess = 8, 100
	// A single test may use this many steps. If it fails by itself, all further runs are far cheaper than the group's.
	const stepsAlone = 4_000_000
	if len(group.Together) == 0 {
		return nil
	}
	q := seedsAfter(group, r, math.MaxUint32)
	if found := s.runFor(q, r.Schedule); found != nil || group.RealTime {
		return found
	}
	q.batch, q.processes = uint64(max(1, testsPerProcess/len(group.Together))), processes
	if len(group.Together) == 1 {
		q.steps = stepsAlone
	}
	return s.findAgain(q)
}

package search

import (
	"slices"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
)

// This file repeats the runs of a search that has been concluded, with another build of their package. That changes
// nothing in the search.

// Repeatable returns the tests and groups of p that have been run, and neither hang nor lack a verdict. Those that a
// change can affect come first.
func (s *Search) Repeatable(p *build.Package) []*State {
	var affected, others []*State
	for _, t := range slices.Concat(s.tests, s.groups) {
		switch {
		case t.Package != p, !t.ready && !t.runsOnce, t.closed.Load() && !t.skipsItself:
		case t.Unaffected:
			others = append(others, t)
		default:
			affected = append(affected, t)
		}
	}
	return append(affected, others...)
}

// SeedsRun returns the number of different seeds that t has had, whether they count or not.
func (t *State) SeedsRun() uint64 { return max(t.completed, t.previewed) }

// In returns t as it is run now, but from another build of its package.
func (t *State) In(p *build.Package) runner.Test {
	test := t.Current()
	test.Package = p
	return test
}

// RepeatFirstRun runs t from the build p under the default schedule.
func (s *Search) RepeatFirstRun(w *runner.Worker, t *State, p *build.Package) {
	test := t.In(p)
	w.Run(test, test.DefaultSchedule())
	if len(test.Apart) > 0 {
		w.Run(test.RealTimeParts(), test.DefaultSchedule())
	}
}

// RepeatSeeds runs the seeds of t from the build p, from its from-th up to but not including its to-th. It stops when w
// is out of time, and returns how many it has run. They share processes unless the search has seen that this matters.
func (s *Search) RepeatSeeds(w *runner.Worker, t *State, p *build.Package, from, to uint64) uint64 {
	n := from
	for n < to && !w.OutOfTime() {
		done, _ := s.RepeatInOneProcess(w, t, p, n, to)
		n += done
	}
	return n - from
}

// RepeatInOneProcess is like RepeatSeeds, but runs only as many seeds as one process takes, and at least one. It also
// returns the outcome of the last. The others have passed.
func (s *Search) RepeatInOneProcess(
	w *runner.Worker, t *State, p *build.Package, from, to uint64,
) (done uint64, last diagnose.Outcome) {
	test := t.In(p)
	first, _ := s.seedsOf(t)
	if !t.canBatch() || from < t.freshSeeds && t.leftovers != leftoverNone {
		return 1, w.Run(test, test.SeededSchedule(first+from))
	}
	size := min(to-from, t.maxBatch())
	passed, last := w.RunInOneProcess(test, first+from, size)
	return min(passed+1, size), last
}

// CPU returns the CPU time that the runs of the search have taken.
func (s *Search) CPU() (total time.Duration) {
	for _, p := range s.Packages() {
		total += time.Duration(s.pool.CPU(p).Load())
	}
	return total
}

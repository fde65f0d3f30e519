package gotest

import (
	"maps"
	"slices"

	"gyre/internal/gosim/overlay"
)

// A pointRole says which kinds of step can act at a point. Each role counts its own occurrences.
type pointRole int

const (
	roleRunning pointRole = iota // the goroutine could continue, and may be preempted or delayed
	roleStopped                  // it blocks, yields or exits, and another one must be chosen
	roleSelect                   // in an exhaustive search, its select has several ready cases
	roleDraw                     // it draws a random number
)

// An anchoredPoint is a point of a run, both as the runtime numbers it and as a schedule file describes it.
type anchoredPoint struct {
	overlay.Point
	anchor
	role pointRole
}

// An anchoredRun is a run of a test with the anchors of its points and goroutines.
type anchoredRun struct {
	schedule   Schedule
	outcome    Outcome
	points     []anchoredPoint   // in chronological order
	origins    map[uint32]anchor // where each goroutine was started
	goroutines []uint32          // the keys of origins, sorted
}

// clockGoroutine is the runtime's number for the goroutine that fires timers.
const clockGoroutine = 0

// runAnchored runs a test under a schedule whose switches are listed, and describes the points that it passes.
func (w *worker) runAnchored(t Test, s Schedule, logging overlay.PointLogging) *anchoredRun {
	config := s.runConfig()
	config.PointLog = logging
	r := &anchoredRun{schedule: s, outcome: w.run(t, config), origins: map[uint32]anchor{}}
	if !r.outcome.outOfTime {
		r.describe(w.board.PointLog(), t.Package)
	}
	return r
}

// describe translates the runtime's log of scheduling points into terms of the source, so that a saved schedule
// survives edits. It fills in two kinds of anchors, each of which is a place in the source (site) with a count:
//
//   - r.points says for each point where it is, and how often its goroutine has been there.
//   - r.origins says for each goroutine where it was started, and how many have been started there.
func (r *anchoredRun) describe(log []overlay.Point, pkg *Package) {
	type place struct {
		role pointRole // what the goroutine does there
		site site
	}
	type series struct { // the points that are counted together
		goroutine uint32
		place     place
	}
	places := map[*overlay.Stack]place{} // a cache, since many points share a stack
	visits := map[series]int{}
	starts := map[site]int{}
	r.origins[clockGoroutine] = anchor{siteClock, 1}
	for _, p := range log {
		isStart, firesTimers := p.Kind == overlay.PointStart, p.Goroutine == clockGoroutine
		at, known := places[p.Stack]
		if !known {
			at = place{roleOf(p), pkg.siteOf(p.Stack.Frames, isStart)}
			places[p.Stack] = at
		}
		switch {
		case isStart:
			starts[at.site]++
			r.origins[p.Goroutine] = anchor{at.site, starts[at.site]}
			continue
		case firesTimers && !p.SeveralMayRun():
			continue // There is no choice, and counting it would make later anchors depend on every sleep.
		case firesTimers:
			at.site = siteClock
		}
		// A goroutine whose start is not in the log is the main one.
		if _, known := r.origins[p.Goroutine]; !known {
			r.origins[p.Goroutine] = anchor{siteMain, 1}
		}
		s := series{p.Goroutine, at}
		visits[s]++
		r.points = append(r.points, anchoredPoint{p, anchor{at.site, visits[s]}, at.role})
	}
	r.goroutines = slices.Sorted(maps.Keys(r.origins))
}

func roleOf(p overlay.Point) pointRole {
	switch {
	case p.Kind == overlay.PointDraw:
		return roleDraw
	case p.Stack.ChoosesCase():
		return roleSelect
	case p.Stack.IsRunning():
		return roleRunning
	}
	return roleStopped
}

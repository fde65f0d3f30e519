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
// survives edits. Each point in r.points gets an anchor: its place in the source (site), and how often its goroutine
// has been there. Each goroutine gets one in r.origins: the site that started it, and how many that site has started.
func (r *anchoredRun) describe(log []overlay.Point, pkg *Package) {
	type series struct { // the points that are counted together
		goroutine uint32
		role      pointRole
		site
	}
	described := map[*overlay.Stack]series{} // a cache, since many points share a stack
	passed := map[series]int{}               // the number of points so far in each series
	started := map[site]int{}                // the number of goroutines that each site has started
	r.origins[clockGoroutine] = anchor{siteClock, 1}
	for _, p := range log {
		s, known := described[p.Stack]
		if !known {
			s = series{role: roleOf(p), site: pkg.siteOf(p.Stack.Frames, p.Kind == overlay.PointStart)}
			described[p.Stack] = s
		}
		if p.Kind == overlay.PointStart {
			started[s.site]++
			r.origins[p.Goroutine] = anchor{s.site, started[s.site]}
			continue
		}
		if p.Goroutine == clockGoroutine {
			// Most timers wake one goroutine. Counting those would tie an anchor to every sleep in the program.
			if !p.SeveralMayRun() {
				continue
			}
			s.site = siteClock
		}
		// A goroutine whose start is not in the log is the main one.
		if _, known := r.origins[p.Goroutine]; !known {
			r.origins[p.Goroutine] = anchor{siteMain, 1}
		}
		s.goroutine = p.Goroutine
		passed[s]++
		r.points = append(r.points, anchoredPoint{p, anchor{s.site, passed[s]}, s.role})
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

package schedule

import (
	"maps"
	"slices"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// An anchor is a moment of a run: the nth time that a goroutine is at a site. The anchor of a goroutine is the nth
// time that a site starts one.
type anchor struct {
	source.Site
	occurrence int // from 1
}

// The origins of goroutines that are not in the source.
var (
	siteMain  = source.Site{Op: "main"}  // the main goroutine
	siteClock = source.Site{Op: "clock"} // the goroutine that fires timers, and its choice among those that they wake
)

// A pointRole says which kinds of step can act at a point. Each role counts its own occurrences.
type pointRole int

// The roles of a point.
const (
	RoleRunning pointRole = iota // the goroutine could continue, and may be preempted or delayed
	roleStopped                  // it blocks, yields or exits, and another one must be chosen
	roleSelect                   // in an exhaustive search, its select has several ready cases
	roleDraw                     // it draws a random number
)

// An anchoredPoint is a point of a run, both as the runtime numbers it and as a schedule file describes it.
type anchoredPoint struct {
	overlay.Point
	anchor
	Role pointRole
}

// An anchoredRun is a run of a test with the anchors of its points and goroutines.
type anchoredRun struct {
	schedule   Schedule
	outcome    diagnose.Outcome
	Points     []anchoredPoint   // in chronological order
	origins    map[uint32]anchor // where each goroutine was started
	goroutines []uint32          // the keys of origins, sorted
}

// ClockGoroutine is the runtime's number for the goroutine that fires timers.
const ClockGoroutine = 0

// RunAnchored runs a test under a schedule whose switches are listed, and describes the points that it passes.
func RunAnchored(w *runner.Worker, t runner.Test, s Schedule, logging overlay.PointLogging) *anchoredRun {
	config := s.RunConfig()
	config.PointLog = logging
	r := &anchoredRun{schedule: s, outcome: w.Run(t, config), origins: map[uint32]anchor{}}
	if !r.outcome.OutOfTime {
		log := locatePoints(w.Board.PointLog(), &t.Package.Tree)
		r.anchorGoroutines(log)
		r.anchorPoints(log)
	}
	return r
}

// A locatedPoint is an entry of the runtime's log of scheduling points, with its place in the source.
type locatedPoint struct {
	overlay.Point
	place
}

// A place is a line of source code, and what a goroutine does there.
type place struct {
	role pointRole
	site source.Site
}

// locatePoints finds the place in the source of pkg for each point in the runtime's log. The goroutine that fires
// timers has no place of its own. Its points are dropped if they offer no choice, because counting them would make
// a saved schedule depend on every sleep.
func locatePoints(log []overlay.Point, pkg *source.Tree) []locatedPoint {
	located := make([]locatedPoint, 0, len(log))
	places := map[*overlay.Stack]place{} // a cache, since many points share a stack
	for _, p := range log {
		isStart := p.Kind == overlay.PointStart
		at, cached := places[p.Stack]
		if !cached {
			at = place{roleOf(p), pkg.SiteOf(p.Stack.Frames, isStart)}
			places[p.Stack] = at
		}
		if p.Goroutine == ClockGoroutine && !isStart {
			if !p.SeveralMayRun() {
				continue
			}
			at.site = siteClock
		}
		located = append(located, locatedPoint{p, at})
	}
	return located
}

// anchorGoroutines identifies each goroutine of the log as the n-th that a certain go statement has started. Unlike the
// runtime's numbers, that stays valid when other code is edited.
func (r *anchoredRun) anchorGoroutines(log []locatedPoint) {
	r.origins[ClockGoroutine] = anchor{siteClock, 1}
	starts := map[source.Site]int{}
	for _, p := range log {
		_, isKnown := r.origins[p.Goroutine]
		switch {
		case p.Kind == overlay.PointStart:
			starts[p.site]++
			r.origins[p.Goroutine] = anchor{p.site, starts[p.site]}
		case !isKnown: // Only the start of the main goroutine is not in the log.
			r.origins[p.Goroutine] = anchor{siteMain, 1}
		}
	}
	r.goroutines = slices.Sorted(maps.Keys(r.origins))
}

// anchorPoints identifies each scheduling point of the log as its goroutine's n-th visit to a place in the source.
// Unlike the runtime's numbers, that stays valid when other code is edited.
func (r *anchoredRun) anchorPoints(log []locatedPoint) {
	type visitor struct {
		goroutine uint32
		place     place
	}
	visits := map[visitor]int{}
	r.Points = make([]anchoredPoint, 0, len(log))
	for _, p := range log {
		if p.Kind == overlay.PointStart {
			continue
		}
		v := visitor{p.Goroutine, p.place}
		visits[v]++
		r.Points = append(r.Points, anchoredPoint{p.Point, anchor{p.site, visits[v]}, p.role})
	}
}

func roleOf(p overlay.Point) pointRole {
	switch {
	case p.Kind == overlay.PointDraw:
		return roleDraw
	case p.Stack.ChoosesCase():
		return roleSelect
	case p.Stack.IsRunning():
		return RoleRunning
	}
	return roleStopped
}

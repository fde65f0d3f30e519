package gotest

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"gyre/internal/gosim/overlay"
)

// This file describes the switches of a run by places, which a test binary can recognize without a driver. An anchor
// is matched loosely, by trying many runs. A place must match exactly in one run, but it survives what people do while
// they debug: other flags of go test, and added lines.

// A ReplayStop is a step of a Replay at which a debugger should stop.
type ReplayStop struct {
	Step int    // its index in the test binary
	What string // such as "preemption"
	Location
}

// A placer derives the steps of a replay from the log of a run.
type placer struct {
	pkg     *Package
	log     []overlay.Point
	replay  *overlay.Replay
	indexes map[uint32]int // of each goroutine in replay.Goroutines

	// A choice among runnable goroutines, or a preemption in t.Parallel and the like, usually only sets the stage.
	decisive  []ReplayStop // the delays and the other preemptions
	preparing []ReplayStop
}

// placeSteps returns a copy of the numbered replay that has steps in the place of its switches and reseeds, and the
// steps to stop at. It returns false if the log does not reach the last switch.
func (w *worker) placeSteps(t Test, numbered overlay.Replay) (*overlay.Replay, []ReplayStop, bool) {
	const maxStops = 10
	config := numbered.Config
	config.PointLog = overlay.LogSyncPoints
	if slices.ContainsFunc(config.Switches, overlay.Switch.IsPlain) {
		config.PointLog = overlay.LogAllPoints
	}
	// The outcome lists the switches that were really made, in the order of the points.
	switches := w.run(t, config).Switches
	if len(switches) > maxSavedSwitches {
		return nil, nil, false
	}
	placed := numbered
	placed.Config.PointLog, placed.Config.Switches, placed.Config.Reseeds = config.PointLog, nil, nil
	p := &placer{pkg: t.Package, log: w.board.PointLog(), replay: &placed, indexes: map[uint32]int{}}
	for i, point := range p.log {
		isNextSwitch := point.Kind == overlay.PointChoice && len(switches) > 0 &&
			point.Goroutine == switches[0].Goroutine && point.Operation == switches[0].Operation
		reseed := overlay.Reseed{Goroutine: point.Goroutine, Draw: point.Operation, State: point.State()}
		if isNextSwitch {
			p.addSwitch(i, switches[0])
			switches = switches[1:]
		} else if point.Kind == overlay.PointDraw && slices.Contains(config.Reseeds, reseed) {
			step, _ := p.newStep(i, "random number")
			step.Random = reseed.State
			placed.Steps = append(placed.Steps, step)
		}
	}
	stops := p.decisive
	if len(stops) == 0 {
		stops = p.preparing
	}
	return &placed, stops[max(0, len(stops)-maxStops):], len(switches) == 0
}

// addSwitch adds the step for a switch that was made at point i of the log.
func (p *placer) addSwitch(i int, s overlay.Switch) {
	delay, wholeProcess := s.Delay()
	what, stops := "reordering", &p.preparing
	switch {
	case wholeProcess:
		what, stops = fmt.Sprintf("pause of %s", delay), &p.decisive
	case delay > 0:
		what, stops = fmt.Sprintf("delay of %s", delay), &p.decisive
	case s.Selects():
		what = fmt.Sprintf("select case %d", s.Case())
	case p.log[i].Stack.IsRunning():
		what = "preemption"
		if !strings.HasPrefix(p.pkg.siteOf(p.log[i].Stack.Frames, false).operation, "testing.") {
			stops = &p.decisive
		}
	}
	step, shownAt := p.newStep(i, what)
	if delay > 0 || s.Selects() {
		step.Choice = s.Next
	} else {
		step.RunsOther, step.Other = true, p.goroutineIndex(s.Next)
	}
	if shownAt.Position != "" {
		*stops = append(*stops, ReplayStop{len(p.replay.Steps), what, shownAt})
	}
	p.replay.Steps = append(p.replay.Steps, step)
}

// newStep returns a step without an effect at point i of the log, and the line at which to show it. That is the
// innermost one in the module under test, or else outside the standard library. It is unknown if there is none.
func (p *placer) newStep(i int, what string) (step overlay.ReplayStep, shownAt Location) {
	frames := p.log[i].Stack.Frames
	step = overlay.ReplayStep{Goroutine: p.goroutineIndex(p.log[i].Goroutine), At: p.placeOf(i)}
	switch {
	case len(frames) == 0:
		step.Text = what + " at the exit of a goroutine"
	case step.At.File == "":
		step.Text = what + " in " + p.pkg.siteOf(frames, false).function
	default:
		inModule := slices.IndexFunc(frames, func(f overlay.Frame) bool { return p.pkg.inModule(f.At) })
		step.StopFrame = max(inModule, len(step.At.Callees))
		shownAt = p.pkg.locate(frames[step.StopFrame].At)
		step.Text = fmt.Sprintf("%s at %s: %s", what, shownAt.Position, shownAt.Code)
	}
	return step, shownAt
}

// goroutineIndex returns the index of a goroutine in the replay, and adds it if necessary.
func (p *placer) goroutineIndex(id uint32) int {
	if index, known := p.indexes[id]; known {
		return index
	}
	g := overlay.ReplayGoroutine{Started: true, ID: id} // the main goroutine and the clock have no origin
	isStart := func(point overlay.Point) bool { return point.Kind == overlay.PointStart && point.Goroutine == id }
	if start := slices.IndexFunc(p.log, isStart); start >= 0 {
		g = overlay.ReplayGoroutine{Origin: p.placeOf(start)}
	}
	p.indexes[id] = len(p.replay.Goroutines)
	p.replay.Goroutines = append(p.replay.Goroutines, g)
	return p.indexes[id]
}

// placeOf describes point i of the log by its innermost line outside the standard library, and the functions that this
// line has called. If there is no such line, all functions of the stack describe it.
func (p *placer) placeOf(i int) overlay.Place {
	point := p.log[i]
	place, callees := overlay.Place{Kind: point.Kind}, point.Stack.Frames
	if owner, isStandard := p.pkg.ownerFrame(callees); !isStandard {
		var line int
		place.File, line = splitPosition(callees[owner].At)
		place.Code, place.Lines = sameLines(p.pkg.absPath(place.File), line)
		callees = callees[:owner]
	}
	for _, f := range callees {
		place.Callees = append(place.Callees, f.Function)
	}
	matches := map[*overlay.Stack]bool{}
	for _, earlier := range p.log[:i+1] {
		if earlier.Kind != point.Kind || point.Kind != overlay.PointStart && earlier.Goroutine != point.Goroutine {
			continue
		}
		if _, known := matches[earlier.Stack]; !known {
			matches[earlier.Stack] = place.Matches(earlier)
		}
		if matches[earlier.Stack] {
			place.Occurrence++
		}
	}
	return place
}

// sameLines returns the text of a line and the numbers of all lines of the file with that text, as gyreFindLines in the
// patched package testing finds them. The text is empty if it is not known.
func sameLines(file string, line int) (code string, numbers []int) {
	text, _ := os.ReadFile(file) // generated code may name a file that does not exist
	lines := strings.Split(string(text), "\n")
	if line < 1 || line > len(lines) || strings.TrimSpace(lines[line-1]) == "" {
		return "", []int{line}
	}
	code = strings.TrimSpace(lines[line-1])
	for i, other := range lines {
		if strings.TrimSpace(other) == code {
			numbers = append(numbers, i+1)
		}
	}
	return code, numbers
}

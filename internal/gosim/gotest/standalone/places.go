package standalone

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file describes the switches of a run by places, which a test binary can recognize without a driver. An anchor
// is matched loosely, by trying many runs. A place must match exactly in one run, but it survives what people do while
// they debug: other flags of go test, and added lines.

// A Stop is a step of a Replay at which a debugger should stop.
type Stop struct {
	Step int    // its index in the test binary
	What string // such as "preemption"
	source.Location
}

// A placer derives the steps of a replay from the log of a run.
type placer struct {
	pkg     *source.Tree
	log     []overlay.Point
	replay  *overlay.Replay
	indexes map[uint32]int // of each goroutine in replay.Goroutines

	// A choice among runnable goroutines, or a preemption in t.Parallel and the like, usually only sets the stage.
	decisive  []Stop // the delays and the other preemptions
	preparing []Stop
}

// placeSteps translates a replay so that it survives edits of the code. In numbered, each scheduling decision (switch)
// and each fixed random number (reseed) is identified by a count of operations. In the result it is a step at a source
// line. placeSteps finds these lines by running the test once with a log.
//
// It also returns the last few steps at which a debugger should stop. It reports false if there are too many switches,
// or if the log does not reach the last one.
func placeSteps(w *runner.Worker, t runner.Test, numbered overlay.Replay) (*overlay.Replay, []Stop, bool) {
	const maxStops = 10
	config := numbered.Config
	config.PointLog = overlay.LoggingFor(config.Switches)
	// The outcome lists the switches that were really made, in the order of the points.
	switches := w.Run(t, config).Switches
	if len(switches) > schedule.MaxSavedSwitches {
		return nil, nil, false
	}
	placed := numbered
	placed.Config.PointLog, placed.Config.Switches, placed.Config.Reseeds = config.PointLog, nil, nil
	p := &placer{pkg: &t.Package.Tree, log: w.Board.PointLog(), replay: &placed, indexes: map[uint32]int{}}
	foundAll := p.addSteps(switches, config.Reseeds)
	// Stop at the delays and preemptions, or if there are none, at the steps that usually only set the stage.
	stops := p.decisive
	if len(stops) == 0 {
		stops = p.preparing
	}
	return &placed, stops[max(0, len(stops)-maxStops):], foundAll
}

// addSteps walks the log, and adds a step to the replay for each entry at which one of the switches was made or one of
// the reseeds was used. switches must be in the order of the log. It reports whether the log has all of them.
func (p *placer) addSteps(switches []overlay.Switch, reseeds []overlay.Reseed) (foundAll bool) {
	for i, point := range p.log {
		isNextSwitch := point.Kind == overlay.PointChoice && len(switches) > 0 &&
			point.Goroutine == switches[0].Goroutine && point.Operation == switches[0].Operation
		reseed := overlay.Reseed{Goroutine: point.Goroutine, Draw: point.Operation, State: point.State()}
		switch {
		case isNextSwitch:
			p.addSwitch(i, switches[0])
			switches = switches[1:]
		case point.Kind == overlay.PointDraw && slices.Contains(reseeds, reseed):
			step, _ := p.newStep(i, "random number")
			step.Random = reseed.State
			p.replay.Steps = append(p.replay.Steps, step)
		}
	}
	return len(switches) == 0
}

// addSwitch adds a step to the replay for the scheduling decision s, which was made at entry i of the log. If the step
// has a source line, it also becomes a candidate for a stop in the debugger: in p.decisive if it is likely to cause the
// failure, and in p.preparing if it probably only sets the stage.
func (p *placer) addSwitch(i int, s overlay.Switch) {
	what, isDecisive := p.classifySwitch(i, s)
	step, shownAt := p.newStep(i, what)
	// s.Next is either a hold, an encoded delay or select case, or the ID of the goroutine that runs next.
	if delay, _ := s.Delay(); delay > 0 || s.Selects() || s.Next == overlay.Hold {
		step.Choice = s.Next
	} else {
		step.RunsOther, step.Other = true, p.goroutineIndex(s.Next)
	}
	if shownAt.Position != "" {
		stop := Stop{len(p.replay.Steps), what, shownAt}
		if isDecisive {
			p.decisive = append(p.decisive, stop)
		} else {
			p.preparing = append(p.preparing, stop)
		}
	}
	p.replay.Steps = append(p.replay.Steps, step)
}

// classifySwitch describes the scheduling decision s, which was made at entry i of the log, and reports whether it is
// likely to cause the failure. Delays and preemptions are, except for a preemption in t.Parallel or the like.
func (p *placer) classifySwitch(i int, s overlay.Switch) (what string, isDecisive bool) {
	delay, wholeProcess := s.Delay()
	switch {
	case wholeProcess:
		return fmt.Sprintf("pause of %s", delay), true
	case delay > 0:
		return fmt.Sprintf("delay of %s", delay), true
	case s.Next == overlay.Hold:
		return "hold", true
	case s.Selects():
		return fmt.Sprintf("select case %d", s.Case()), false
	case p.log[i].Stack.IsRunning():
		const wholeCall = false
		operation := p.pkg.SiteOf(p.log[i].Stack.Frames, wholeCall).Op
		return "preemption", !strings.HasPrefix(operation, "testing.")
	}
	return "reordering", false
}

// newStep returns a step of the replay for entry i of the log, described as what, such as "preemption". The caller
// fills in what the step does. fakerun.ShownAt is the line at which a debugger should show it: the innermost one in the
// module under test, or else the innermost one outside the standard library. It is zero if there is neither.
func (p *placer) newStep(i int, what string) (step overlay.ReplayStep, shownAt source.Location) {
	frames := p.log[i].Stack.Frames
	step = overlay.ReplayStep{Goroutine: p.goroutineIndex(p.log[i].Goroutine), At: p.placeOf(i)}
	switch {
	case len(frames) == 0:
		step.Text = what + " at the exit of a goroutine"
	case step.At.File == "": // the whole stack is in the standard library
		const wholeCall = false
		step.Text = what + " in " + p.pkg.SiteOf(frames, wholeCall).Function
	default:
		step.StopFrame = slices.IndexFunc(frames, func(f overlay.Frame) bool { return p.pkg.InModule(f.At) })
		// The stack begins with the frames in the standard library, which are the callees of the place.
		if firstOutsideStd := len(step.At.Callees); step.StopFrame < firstOutsideStd {
			step.StopFrame = firstOutsideStd
		}
		shownAt = p.pkg.Locate(frames[step.StopFrame].At)
		step.Text = fmt.Sprintf("%s at %s: %s", what, shownAt.Position, shownAt.Code)
	}
	return step, shownAt
}

// goroutineIndex returns the index in p.replay.Goroutines of the goroutine with the given ID, and adds it if necessary.
// The replay recognizes a goroutine by the place that starts it (Origin). The main goroutine and the clock have no
// start in the log, so they are recognized by their IDs.
func (p *placer) goroutineIndex(id uint32) int {
	if index, known := p.indexes[id]; known {
		return index
	}
	g := overlay.ReplayGoroutine{Started: true, ID: id}
	isStart := func(point overlay.Point) bool { return point.Kind == overlay.PointStart && point.Goroutine == id }
	if start := slices.IndexFunc(p.log, isStart); start >= 0 {
		g = overlay.ReplayGoroutine{Origin: p.placeOf(start)}
	}
	p.indexes[id] = len(p.replay.Goroutines)
	p.replay.Goroutines = append(p.replay.Goroutines, g)
	return p.indexes[id]
}

// placeOf describes entry i of the log so that a replay can recognize the same moment: by the innermost line of its
// stack outside the standard library, the functions that this line has called, and how often the run has been there. If
// there is no such line, all functions of the stack describe it.
func (p *placer) placeOf(i int) overlay.Place {
	point := p.log[i]
	place, callees := overlay.Place{Kind: point.Kind}, point.Stack.Frames
	if owner, isStandard := p.pkg.OwnerFrame(callees); !isStandard {
		var line int
		place.File, line = source.SplitPosition(callees[owner].At)
		place.Code, place.Lines = sameLines(p.pkg.AbsPath(place.File), line)
		callees = callees[:owner]
	}
	for _, f := range callees {
		place.Callees = append(place.Callees, f.Function)
	}

	// Count the visits to the place, up to and including this one. Starts of goroutines are counted over all goroutines,
	// and other points within their own. Many points share a stack, so the comparisons are cached.
	matches := map[*overlay.Stack]bool{}
	for _, earlier := range p.log[:i+1] {
		countedTogether := point.Kind == overlay.PointStart || earlier.Goroutine == point.Goroutine
		if earlier.Kind != point.Kind || !countedTogether {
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

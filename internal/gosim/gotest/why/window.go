package why

import (
	"slices"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// A Window is two steps of a goroutine. The test fails if a preemption comes anywhere between them, and passes if it
// comes just before the first or just after the second.
type Window struct {
	Opens, Closes []explain.Frame
	Spawns        bool // the first step starts a goroutine
}

// Windows moves each preemption of a failing schedule along its goroutine, and returns the windows that this shows.
//
// It moves them one operation at a time. The bisection of Explain could jump over the few harmless points that lie
// between the windows of two bugs, and then take those for one.
func Windows(
	w *runner.Worker, t runner.Test, failing schedule.Schedule, symptom string, outOfTime func() bool,
) (windows []Window) {
	const maxSwitches = 4
	if t.RealTime || failing.FromSeed || len(failing.Switches) == 0 || len(failing.Switches) > maxSwitches {
		return nil
	}
	t.Focus = symptom
	s := &search{worker: w, test: t, outOfTime: outOfTime, catalog: newCatalog(&t.Package.Tree)}
	s.record(failing)
	if !s.failure.fails() {
		return nil
	}
	s.failure = s.refine(s.failure)
	for _, sw := range s.failure.schedule.Switches {
		if opens, closes := s.windowAround(sw); opens != nil {
			at := opens.shown().own
			isSpawned := func(st step) bool { return st.actor.parent == opens.actor && slices.Equal(st.actor.origin.own, at) }
			spawns := slices.ContainsFunc(s.failure.steps, isSpawned)
			windows = append(windows, Window{s.frames(at), s.frames(closes.shown().own), spawns})
		}
	}
	return windows
}

// windowAround returns the steps that bound the window of a switch, or nil if it is no preemption, or has no bound on
// one side.
func (s *search) windowAround(sw overlay.Switch) (opens, closes *step) {
	isHere := func(st step) bool { return isAt(sw, st.at) && st.begin.running }
	if sw.IsDelay() || sw.Selects() || !slices.ContainsFunc(s.failure.steps, isHere) {
		return nil, nil
	}
	// The run without the switch shows which steps the goroutine takes if nothing comes between them.
	undisturbed := s.run(s.failure.without(pointOf(sw)))
	isOthers := func(st step) bool { return st.g != sw.Goroutine || st.asks }
	steps := slices.DeleteFunc(slices.Clone(undisturbed.steps), isOthers)
	at := slices.IndexFunc(steps, isHere)
	if at < 0 {
		return nil, nil
	}
	first, ok := s.slide(undisturbed, steps, at, -1, sw.Next)
	if !ok {
		return nil, nil
	}
	last, ok := s.slide(undisturbed, steps, at, +1, sw.Next)
	if !ok {
		return nil, nil
	}
	return &steps[first-1], &steps[last]
}

// slide returns the farthest of the steps in a direction from steps[at] before which a switch to next makes r fail,
// with no harmless point on the way. isBounded reports whether it has come to a harmless point.
func (s *search) slide(r *run, steps []step, at, direction int, next uint32) (farthest int, isBounded bool) {
	farthest = at
	for i := at + direction; 0 <= i && i < len(steps) && !s.spent(); i += direction {
		st := &steps[i]
		switch {
		case !st.begin.running || st.at.Operation == 0 || r.ignoresSwitchAt(st.at):
			continue
		case st.begin == steps[farthest].begin: // The rounds of a loop with one operation count as one.
			farthest = i
			continue
		}
		// The log takes most of the time of a run, and is needed only if the test passes.
		moved := r.with(st.at, next)
		if o := s.start(moved.RunConfig()); o.Symptom == s.test.Focus {
			farthest = i
		} else if logged := s.run(moved); !logged.passes() || !logged.queuesBefore(st) {
			return farthest, logged.passes()
		}
	}
	// After the last step of the goroutine, a switch is the same as none.
	return farthest, direction > 0 && !s.spent() && r.passes()
}

// queuesBefore reports whether another goroutine begins to wait for a mutex while st is preempted in r. That
// says nothing about the end of the window, of which the mutex may protect only a part.
func (r *run) queuesBefore(st *step) bool {
	for i := r.index(st) - 1; i >= 0 && r.steps[i].actor != st.actor; i-- {
		if r.steps[i].asks {
			return true
		}
	}
	return false
}

package why

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file names the timer that overtakes a delayed goroutine. The log of points has no timers, so it reads traces.

// A timer is a timer that fires, or a sleep that ends.
type timer struct {
	stack   []string      // the positions of the call that has set it, innermost first
	length  time.Duration // 0 for a sleep
	sleeper string        // the name of the goroutine that has slept, if any
}

func (t timer) sameCall(other timer) bool { return slices.Equal(t.stack, other.stack) }

// findTimer looks for the timer that makes the test fail if it fires while the late step is held, and has the
// race confirmed. It bisects the length of the hold, so that a timer that merely fires meanwhile is not blamed.
func (s *search) findTimer(l lateStep) {
	const parts = 32
	prompt, late, h := l.prompt, l.step(), l.hold
	runHeld := func(length time.Duration) (*run, []timer) {
		if length < time.Microsecond {
			return s.runTraced(prompt.schedule), nil
		}
		r := s.runTraced(prompt.with(late.at, hold{length, h.pauses}.encode()))
		from, to := r.standsAt(late)
		return r, timersIn(r.trace, from, to)
	}
	failing, fired := runHeld(h.length)
	if len(fired) == 0 {
		return
	}
	shortest := h.length
	bisect(parts-1, func(n int) bool {
		length := h.length * time.Duration(n+1) / parts
		r, timers := runHeld(length)
		if r.fails() {
			shortest, failing, fired = length, r, timers
		}
		return !r.fails()
	})
	passing, harmless := runHeld(shortest - h.length/parts - schedule.TimerJitter)
	extra := fired
	for _, t := range harmless {
		if i := slices.IndexFunc(extra, t.sameCall); i >= 0 {
			extra = slices.Delete(extra, i, i+1)
		}
	}
	if len(extra) == 0 {
		return
	}
	// Of several timers, prefer one that has not fired before without harm, as a ticker has.
	culprit := extra[max(0, slices.IndexFunc(extra, func(t timer) bool {
		return !slices.ContainsFunc(harmless, t.sameCall)
	}))]
	if s.agreesOnTimer(culprit, late) {
		passing.actors = prompt.actors
		s.confirm(claim{timer: &culprit, late: late, delayed: true, failing: failing, passing: passing,
			inBetween: s.racesWithTimer(l, culprit)})
	}
}

// agreesOnTimer reports whether t also fires before the step late in the run that is explained. That run may lack the
// timer, if its deadline passes there before it is set.
func (s *search) agreesOnTimer(t timer, late *step) bool {
	trace := s.traced.trace
	end, isSet := len(trace), false
	if i := s.failure.index(late); i >= 0 {
		_, end = s.traced.standsAt(&s.failure.steps[i])
	}
	for i, e := range trace {
		isSet = isSet || e.Event == overlay.EventTimerSet && slices.Equal(e.At, t.stack) && !diagnose.SetsDelay(trace, i)
	}
	return !isSet || slices.ContainsFunc(timersIn(trace, 0, end), t.sameCall)
}

// standsAt returns the range of the trace during which a goroutine is about to take the step st.
func (r *run) standsAt(st *step) (from, to int) {
	number, operations := strconv.Itoa(int(st.g)), 0
	sleeps := slices.ContainsFunc(r.schedule.Switches, func(s overlay.Switch) bool {
		length, pauses := s.Delay()
		return isAt(s, st.at) && length > 0 && !pauses
	})
	from = len(r.trace)
	for i, e := range r.trace {
		switch {
		case e.Number != number:
		case i > from && sleeps: // These events belong to the delay.
			sleeps = e.Event != overlay.EventBlock
		case i > from:
			return from, i
		case e.Event == overlay.EventOperation:
			operations++
			if operations == st.traceIndex {
				from = i
			}
		}
	}
	return from, len(r.trace)
}

// timersIn returns the timers that fire between two indices of a trace, except those that end a delay.
func timersIn(trace []overlay.Step, from, to int) (fired []timer) {
	for _, f := range diagnose.Firings(trace[:to]) {
		switch set := trace[f.Set]; {
		case f.Fired < from || diagnose.SetsDelay(trace, f.Set):
		case diagnose.SetsSleep(trace, f.Set):
			fired = append(fired, timer{stack: set.At, sleeper: source.GoroutineName(set.ID)})
		default:
			fired = append(fired, timer{stack: set.At, length: cmp.Or(f.Length, set.After)})
		}
	}
	return fired
}

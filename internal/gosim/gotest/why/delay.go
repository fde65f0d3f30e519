package why

import (
	"math"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// This file finds races that take a delay. A sleeping goroutine cannot be run earlier, so the search moves the delay to
// find the step that comes too late, and then delays the others to find the one that overtakes it.

// searchDelays looks for the race that a delay of the failing schedule decides. Delays add up, so it takes the one that
// makes the test fail when added to those before it.
func (s *search) searchDelays() {
	f := s.failure
	delays := slices.DeleteFunc(slices.Clone(f.schedule.Switches), func(sw overlay.Switch) bool {
		return !sw.IsDelay() || !s.mayChange(sw)
	})
	var prompt *run
	last := bisect(len(delays), func(n int) bool {
		dropped := map[overlay.Switch]bool{}
		for _, sw := range delays[n:] {
			dropped[sw] = true
		}
		isDropped := func(sw overlay.Switch) bool { return dropped[sw] }
		r := s.run(*f.schedule.WithSwitches(slices.DeleteFunc(slices.Clone(f.schedule.Switches), isDropped)))
		if r.passes() {
			prompt = r
		}
		return r.passes()
	})
	if last >= 0 {
		s.isolateDelay(prompt, delays[last])
	}
}

// A hold is a way to make a step late.
type hold struct {
	length time.Duration
	pauses bool // the whole process, and not only the goroutine
}

func (h hold) encode() uint32 { return overlay.EncodeDelay(min(h.length, overlay.MaxDelay), h.pauses) }

// addMargin returns the failing run r with slightly longer delays, if that fails too. Shrinking has left the shortest
// that fail, with which any change of the schedule could let the test pass by the jitter of its timers.
func (s *search) addMargin(r *run) *run {
	if s.delay == 0 {
		return r
	}
	switches := slices.Clone(r.schedule.Switches)
	for i, sw := range switches {
		if length, pauses := sw.Delay(); length > 0 {
			switches[i].Next = hold{length + length/8 + schedule.TimerJitter, pauses}.encode()
		}
	}
	if longer := s.run(*r.schedule.WithSwitches(switches)); longer.fails() {
		return longer
	}
	return r
}

// isolateDelay finds the race that the delay sw decides, and has it confirmed. prompt is the passing run without it.
func (s *search) isolateDelay(prompt *run, sw overlay.Switch) {
	i := slices.IndexFunc(prompt.steps, func(st step) bool { return isAt(sw, st.at) })
	if i < 0 {
		return
	}
	// One of many delays may be too short to tell from jitter. A pause cannot show which goroutine overtakes.
	length, pauses := sw.Delay()
	total := runner.TotalDelay(s.failure.schedule.Switches)
	for _, h := range slices.Compact([]hold{{total, false}, {total, pauses}, {length, pauses}}) {
		l := lateStep{prompt: prompt}
		if !s.tryHold(&l, i, h) {
			continue
		}
		s.postpone(&l)
		s.findOvertaker(l)
		// The step may only use up time that another goroutine lacks later, as one between a deadline and its timer does.
		fails := func(j int) bool { return s.tryHold(&l, j, l.hold) }
		if len(s.claims) == 0 && slices.ContainsFunc(prompt.wokenBy(l.index, prompt.endOfTurn(l.index)), fails) {
			s.postpone(&l)
			s.findOvertaker(l)
		}
		s.findClockUses(l)
		return
	}
}

// A lateStep is a step of a passing run that makes the test fail if it is held.
type lateStep struct {
	prompt, delayed *run // without and with the hold
	index           int  // in prompt
	hold            hold
}

func (l lateStep) step() *step { return &l.prompt.steps[l.index] }

// tryHold reports whether the test fails if step i of l.prompt is held, and if so makes that the late step.
func (s *search) tryHold(l *lateStep, i int, h hold) bool {
	r := s.run(l.prompt.with(l.prompt.steps[i].at, h.encode()))
	if r.fails() {
		l.delayed, l.index, l.hold = r, i, h
	}
	return r.fails()
}

// anyGoroutine stands for all goroutines in a call of delayable.
const anyGoroutine = math.MaxUint32

// delayable returns the indices in [from, to) of the steps of goroutine g before which a switch can delay it.
func (r *run) delayable(g uint32, from, to int) (indices []int) {
	for i := from; i < to; i++ {
		st := &r.steps[i]
		isPlain := overlay.Switch{Operation: st.at.Operation}.IsPlain()
		hasAsked := len(indices) > 0 && r.steps[indices[len(indices)-1]].at == st.at
		isSelected := st.g == g || g == anyGoroutine
		if isSelected && st.begin.running && st.at.Operation != 0 && !isPlain && !hasAsked && !r.ignoresSwitchAt(st.at) {
			indices = append(indices, i)
		}
	}
	return indices
}

// postpone moves l to the last step whose delay makes the test fail. If a step only wakes another goroutine, it goes on
// with that one.
func (s *search) postpone(l *lateStep) {
	const maxReruns = 2 * MaxReruns / 3 // The others are needed to find what overtakes the step.
	r := l.prompt
	fails := func(i int) bool { return s.reruns < maxReruns && s.tryHold(l, i, l.hold) }
	// Any goroutine may be running when all are paused, so look for one that makes the test fail if it alone is late.
	failsAlone := func(i int) bool { return s.tryHold(l, i, hold{length: l.hold.length}) }
	if l.hold.pauses && !slices.ContainsFunc(r.firstDelayable(l.index, func(uint32) bool { return true }), failsAlone) {
		all := r.delayable(anyGoroutine, l.index+1, len(r.steps))
		bisect(len(all), func(n int) bool { return fails(all[n]) })
		return
	}
	for moved := true; moved; {
		own := r.delayable(l.step().g, l.index+1, len(r.steps))
		bisect(len(own), func(n int) bool { return fails(own[n]) })
		// The steps up to the next point for a delay are all late together.
		end := r.endOfTurn(l.index)
		if next := r.delayable(l.step().g, l.index+1, end); len(next) > 0 {
			end = next[0]
		}
		moved = slices.ContainsFunc(r.wokenBy(l.index, end), fails)
	}
}

// endOfTurn returns the index of the first step after i that another goroutine takes.
func (r *run) endOfTurn(i int) int {
	end := i + 1
	for end < len(r.steps) && r.steps[end].g == r.steps[i].g {
		end++
	}
	return end
}

// wokenBy returns the first step that can be delayed of each goroutine that the steps in [i, end) wake or start.
func (r *run) wokenBy(i, end int) []int {
	if end == len(r.steps) || r.steps[end].timePassed {
		return nil
	}
	return r.firstDelayable(end, func(g uint32) bool {
		return g != r.steps[i].g && r.steps[end].decision.MayRun(g) && !r.steps[i].decision.MayRun(g)
	})
}

// firstDelayable returns, for the next few of the selected goroutines, the first step from i on that can be delayed.
func (r *run) firstDelayable(i int, selected func(g uint32) bool) (indices []int) {
	const maxGoroutines = 4
	seen := map[uint32]bool{}
	for _, j := range r.delayable(anyGoroutine, i, len(r.steps)) {
		if g := r.steps[j].g; !seen[g] && selected(g) && len(indices) < maxGoroutines {
			seen[g], indices = true, append(indices, j)
		}
	}
	return indices
}

// findOvertaker finds what gets ahead of the late step, and has the race confirmed.
func (s *search) findOvertaker(l lateStep) {
	late, delayed := l.step(), l.delayed
	sleeps, wakes := 0, delayed.rank(late)
	if previous := delayed.previous(late); previous != nil {
		sleeps = delayed.rank(previous) + 1
	}
	// What runs before any time has passed is most likely just setting the timer that matters.
	timePasses := sleeps
	for timePasses < wakes && !delayed.steps[timePasses].timePassed {
		timePasses++
	}
	s.holdOthers(l, timePasses, wakes)
	if len(s.claims) == 0 && !s.hasWindow() { // It counts the operations in a trace from the start.
		s.findTimer(l)
	}
	if len(s.claims) == 0 {
		s.holdOthers(l, sleeps, timePasses)
	}
	// The late step may set a timer, which then fires too late.
	if len(s.claims) == 0 {
		s.holdOthers(l, wakes, len(delayed.steps))
	}
}

// holdOthers looks among the steps in [from, to) of the delayed run for the last whose delay lets the goroutine of the
// late step catch up, so that the test passes.
func (s *search) holdOthers(l lateStep, from, to int) {
	const maxGoroutines = 4
	late, delayed := l.step(), l.delayed
	catchUp := hold{length: 2 * l.hold.length}.encode()
	tried := map[*actor]bool{late.actor: true}
	for j := to - 1; j >= from && len(tried) <= maxGoroutines && len(s.claims) == 0; j-- {
		st := &delayed.steps[j]
		if tried[st.actor] || len(st.begin.own) == 0 || len(delayed.delayable(st.g, j, j+1)) == 0 {
			continue
		}
		tried[st.actor] = true
		own := delayed.delayable(st.g, from, to)
		c := claim{delayed: true, failing: delayed}
		passes := func(n int) bool {
			r := s.run(delayed.with(delayed.steps[own[n]].at, catchUp))
			if r.passes() {
				c.early, c.passing = &delayed.steps[own[n]], r
			}
			return r.passes()
		}
		if !passes(0) {
			continue
		}
		bisect(len(own)-1, func(n int) bool { return passes(n + 1) })
		c.late = c.overtaken(late)
		if c.late != nil {
			c.inBetween = s.comesInBetween(l, c)
			s.confirm(c)
		}
	}
}

// overtaken returns the first step of a goroutine, from the given one on, that comes before c.early only in the passing
// run, or nil.
func (c claim) overtaken(from *step) *step {
	for i := c.passing.rank(from); i < c.passing.rank(c.early); i++ {
		if st := &c.passing.steps[i]; st.actor == from.actor && c.failing.precedes(c.early, st) {
			return st
		}
	}
	return nil
}

package why

import (
	"math"
	"slices"

	"gyre/internal/gosim/overlay"
)

// A delay need not let anything get ahead. It may only be measured, by code that reads the clock before and after it.
// A reading is no scheduling point, so the late step is then an innocent operation that happens to precede it. This
// file finds the two uses of the clock, by moving the delay to just before and just after each.

// findClockUses looks for the uses of the clock between which the delay of l makes the test fail. If it confirms them,
// they take the place of the claim that has been found so far, unless that is about a race in the code under test.
func (s *search) findClockUses(l lateStep) {
	if s.hasWindow() || s.spent() || len(s.claims) > 0 && s.claims[0].inBetween {
		return
	}
	prompt := s.execute(l.prompt.schedule, overlay.LogClockPoints)
	if !prompt.passes() {
		return
	}
	g := l.step().g
	// If another goroutine has begun the measurement, the time must pass for all.
	delayAt := func(p overlay.Point) *run {
		return s.run(prompt.with(p, hold{l.hold.length, l.hold.pauses || p.Goroutine != g}.encode()))
	}

	c := claim{clock: true, delayed: true}
	candidates := l.clockUses(prompt, len(s.claims) == 0)
	n := bisect(len(candidates), func(n int) bool {
		r := delayAt(prompt.clocks[candidates[n]].at)
		if r.fails() {
			c.failing = r
		}
		return r.fails()
	})
	if n < 0 {
		return
	}
	c.late = &prompt.clocks[candidates[n]]
	c.passing = delayAt(c.late.at.AfterClock())
	if !c.passing.passes() {
		return
	}
	c.early = beginningOfMeasurement(prompt.clocks[:candidates[n]], delayAt)
	if c.early == nil {
		return
	}
	others := s.claims
	s.claims = nil
	s.confirm(c)
	if len(s.claims) == 0 {
		s.claims = others
	}
}

// clockUses returns the indices in r.clocks of the uses that are late together with the late step, because no other
// point for a delay lies between. r is l.prompt with a log of the clock.
func (l lateStep) clockUses(r *run, withTimers bool) (indices []int) {
	late, end := l.step(), uint32(math.MaxUint32)
	if next := l.prompt.delayable(late.g, l.index+1, len(l.prompt.steps)); len(next) > 0 {
		end = l.prompt.steps[next[0]].at.Operation
	}
	for i := range r.clocks {
		use := &r.clocks[i]
		follows := use.at.LastOperation() >= late.at.Operation && use.at.LastOperation() < end
		if use.g == late.g && follows && (withTimers || !use.setsTimer()) {
			indices = append(indices, i)
		}
	}
	return indices
}

// beginningOfMeasurement returns a use of the clock such that a delay just before it is harmless, and one just after
// it makes the test fail, or nil. A test may measure several times, so it searches from the last of the uses outwards.
func beginningOfMeasurement(uses []step, delayAt func(overlay.Point) *run) *step {
	passesBefore := func(i int) bool { return delayAt(uses[i].at).passes() }
	for stride, end := 1, len(uses); end > 0; stride *= 2 {
		from := max(0, end-stride)
		if !passesBefore(from) {
			end = from
			continue
		}
		first := &uses[from+1+bisect(end-from-1, func(n int) bool { return passesBefore(from + 1 + n) })]
		if !delayAt(first.at.AfterClock()).fails() {
			return nil
		}
		return first
	}
	return nil
}

// setsTimer reports whether a use of the clock sets a timer, and does not only read it.
func (st *step) setsTimer() bool {
	return slices.ContainsFunc(st.at.Stack.Frames, func(f overlay.Frame) bool { return f.Function == "time.when" })
}

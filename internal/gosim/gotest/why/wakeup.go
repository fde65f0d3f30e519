package why

import (
	"slices"

	"gyre/internal/gosim/gotest/schedule"
)

// This file explains a failure by a wait that never ends: one for a sync.Cond whose signal has come too early. The
// search in order.go starts from the switches instead, and ends at the first operations whose order avoids the failure.
// Here those only decide whether the goroutine has to wait at all.

// searchLostWakeup looks for a Signal or Broadcast that comes before a Wait that nothing ends.
func (s *search) searchLostWakeup() {
	const maxTries, maxSignals = 30, 2 // The rest of the runs is for the other searches.
	f, end := s.failure, s.reruns+maxTries
	for _, wait := range f.endlessWaits() {
		signals := 0
		for i := wait - 1; i >= 0 && signals < maxSignals && len(s.claims) == 0 && s.reruns < end; i-- {
			if st := &f.steps[i]; st.actor != f.steps[wait].actor && st.calls("Signal", "Broadcast") {
				signals++
				s.tryWakeup(st, &f.steps[wait])
			}
		}
	}
}

// calls reports whether the step begins with a call from the module to one of some methods of sync.Cond.
func (st *step) calls(methods ...string) bool {
	return st.begin.kind == beforeOp && len(st.begin.own) > 0 && slices.ContainsFunc(methods, func(method string) bool {
		return st.begin.op == "Cond."+method && st.begin.opFrame.Function == "sync.(*Cond)."+method
	})
}

// endlessWaits returns the indices of the calls of Cond.Wait from which r does not return, the latest first.
func (r *run) endlessWaits() (waits []int) {
	inWait := map[*actor]bool{} // for each goroutine that has a later step, whether all of those are in its last Wait
	for i := range slices.Backward(r.steps) {
		st := &r.steps[i]
		if _, hasLater := inWait[st.actor]; !hasLater {
			inWait[st.actor] = st.end != nil && st.end.kind == blocked && st.end.op == "Cond.Wait"
		}
		if inWait[st.actor] && st.calls("Wait") {
			waits, inWait[st.actor] = append(waits, i), false
		}
	}
	return waits
}

// tryWakeup claims that signal is lost if the test passes with wait before it. That run differs in more than this
// order, so it must fail again once only the last steps up to wait are put after signal.
func (s *search) tryWakeup(signal, wait *step) {
	passing := s.overtake(s.failure, signal, wait)
	if !passing.passes() {
		return
	}
	if failing := s.overtake(passing, wait, signal); failing.fails() {
		s.confirm(claim{early: signal, late: wait, isLostWakeup: true, failing: failing, passing: passing})
	}
}

// overtake returns a run like r in which late comes before early, or one without a verdict. It stops the goroutine of
// early as near to that step as it can. It has to stop it earlier if it holds a lock that the other one needs.
func (s *search) overtake(r *run, early, late *step) *run {
	const maxStepsBack, maxSwitches = 4, 4
	for stop, back := early, 0; stop != nil && back <= maxStepsBack; stop, back = r.previous(stop), back+1 {
		for moved, n := r, 0; n < maxSwitches; n++ {
			i := moved.index(stop)
			g := moved.leadsTo(late.actor, i)
			if g == schedule.ClockGoroutine {
				break
			}
			moved = s.run(moved.runAt(i, g))
			if moved.precedes(late, early) {
				return moved
			}
		}
	}
	return new(run)
}

// leadsTo returns the goroutine a if it can run in the place of step i, or else the one that has yet to start it.
// Failing both, it returns the goroutine of the clock.
func (r *run) leadsTo(a *actor, i int) uint32 {
	for ; a != nil && i >= 0; a = a.parent {
		if g := r.numberOf(a); r.canRunAt(i, g) {
			return g
		}
		if slices.ContainsFunc(r.steps[:i], func(st step) bool { return st.actor == a }) {
			break
		}
	}
	return schedule.ClockGoroutine
}

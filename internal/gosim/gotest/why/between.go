package why

import (
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// A failure that takes a delay may be the test's fault, whose sleep or deadline is too short. Then it fails whenever
// the delayed work is late enough. Or it is a race in the code under test, and the delay only lets one operation come
// in the middle of another. Then the test passes with that other operation wholly before it, and also wholly after it.

const muchLater = 10 * time.Second

// comesInBetween reports whether the claim c about the late step l is a race of the second kind.
func (s *search) comesInBetween(l lateStep, c claim) bool {
	if l.hold.pauses || !isInProduct(c.early.shown()) || !isInProduct(c.late.shown()) {
		return false
	}
	// Delay the whole operation, and not only its rest. What has overtaken that must then still happen, and come first.
	if first := l.prompt.beginningOfOperation(l.index); first != l.index {
		begins := &l.prompt.steps[first]
		if r := s.run(l.prompt.with(begins.at, l.hold.encode())); r.passes() && r.precedes(c.early, begins) {
			return true
		}
	}
	// The operation may have begun when a timer fired, which cannot be delayed. Its rest must then be harmless later on.
	return s.passesMuchLater(l, l.index) || s.overlapsTimeout(l)
}

// racesWithTimer is comesInBetween for the claim that t fires ahead of the late step. That is a race if the test also
// passes when t fires ahead of the whole operation.
func (s *search) racesWithTimer(l lateStep, t timer) bool {
	if l.hold.pauses || !isInProduct(l.step().shown()) {
		return false
	}
	begins := &l.prompt.steps[l.prompt.beginningOfOperation(l.index)]
	r := s.runTraced(l.prompt.with(begins.at, hold{length: l.hold.length + muchLater}.encode()))
	from, to := r.standsAt(begins)
	return r.passes() && slices.ContainsFunc(timersIn(r.trace, from, to), t.sameCall) || s.overlapsTimeout(l)
}

// passesMuchLater reports whether the test passes if step i of l.prompt is delayed far longer than l is.
func (s *search) passesMuchLater(l lateStep, i int) bool {
	return s.run(l.prompt.with(l.prompt.steps[i].at, hold{length: l.hold.length + muchLater}.encode())).passes()
}

// overlapsTimeout reports whether the late step belongs to a call that waits with a timeout, and the test accepts both
// of its outcomes: it passes if the call comes after what it waits for, and if that comes too late for the call. No
// choice of the timeout would then remove the failure, which needs the two to coincide.
func (s *search) overlapsTimeout(l lateStep) bool {
	r := l.prompt
	call := r.callOf(l.index)
	wait := slices.IndexFunc(call, func(i int) bool { return r.steps[i].begin.kind == blocked })
	if wait < 0 || !s.passesWithLateCall(l, call[:wait]) {
		return false
	}
	// Find the last step before which the call still waited.
	g, waker := l.step().g, call[wait]-1
	for waker > 0 && r.steps[waker].g != g && r.steps[waker].decision.MayRun(g) {
		waker--
	}
	hasTimedOut := r.steps[waker+1].timePassed
	return hasTimedOut || s.passesWithLateCall(l, r.callOf(waker))
}

// passesWithLateCall reports whether the test passes if a call, given by its steps in l.prompt, begins much later.
func (s *search) passesWithLateCall(l lateStep, call []int) bool {
	first := slices.IndexFunc(call, func(i int) bool { return len(l.prompt.delayable(anyGoroutine, i, i+1)) > 0 })
	return first >= 0 && s.passesMuchLater(l, call[first])
}

// callOf returns the steps of the call from a test to the code under test to which step i belongs, if there is one.
func (r *run) callOf(i int) (call []int) {
	caller := framesInTests(r.steps[i].begin)
	for j := range r.steps {
		switch st := &r.steps[j]; {
		case st.actor != r.steps[i].actor:
		case len(caller) > 0 && isInProduct(st.begin) && slices.Equal(framesInTests(st.begin), caller):
			call = append(call, j)
		case j > i:
			return call
		case j == i:
			return nil
		default:
			call = nil
		}
	}
	return call
}

// beginningOfOperation returns the index of the first step that can be delayed of the operation to which step i
// belongs. That begins where a test calls the code under test, or where the goroutine has last waited for an event.
func (r *run) beginningOfOperation(i int) (first int) {
	first = i
	for j := i - 1; j >= 0; j-- {
		st := &r.steps[j]
		if st.actor != r.steps[i].actor {
			continue
		}
		if st.begin.kind == blocked || !isInProduct(st.begin) ||
			!slices.Equal(framesInTests(st.begin), framesInTests(r.steps[i].begin)) {
			break
		}
		if len(r.delayable(st.g, j, j+1)) > 0 {
			first = j
		}
	}
	return first
}

func isInTestFile(f overlay.Frame) bool { return strings.Contains(f.At, "_test.go:") }

// isInProduct reports whether the innermost line of the module at a place is outside its tests.
func isInProduct(at *place) bool { return len(at.own) > 0 && !isInTestFile(at.own[0]) }

func framesInTests(at *place) []overlay.Frame {
	return slices.DeleteFunc(slices.Clone(at.own), func(f overlay.Frame) bool { return !isInTestFile(f) })
}

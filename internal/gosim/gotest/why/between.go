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

// comesInBetween reports whether the claim c about the late step l is a race of the second kind.
func (s *search) comesInBetween(l lateStep, c claim) bool {
	const muchLater = 10 * time.Second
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
	return s.run(l.prompt.with(l.step().at, hold{length: l.hold.length + muchLater}.encode())).passes()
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

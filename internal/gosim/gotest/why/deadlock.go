package why

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file explains a deadlock of nested locks by the order in which they were taken. Once goroutines queue for such
// locks, nearly every later round deadlocks too, so the other searches may find no passing run to compare with.

// A lockWait is a goroutine that waits for a lock for ever, and the reason.
type lockWait struct {
	request *step
	blocker *step // another goroutine gets the lock, or asks to write while the requesting one reads
	holds   *step // for a reader that waits behind a writer, its earlier read lock
}

// A lockCycle is some goroutines that wait for each other's locks.
type lockCycle struct {
	waits   []lockWait
	decides lockWait // its goroutine gets the lock if its request comes before the blocker
	other   *run     // the run in which it does
}

// searchLockCycle returns the cycle with which the failing run ends, if a rerun confirms an order that avoids it.
func (s *search) searchLockCycle() *lockCycle {
	const maxTries = 12 // The rest of the runs is for the other searches.
	f, end := s.failure, s.reruns+maxTries
	waits := f.lockCycle(diagnose.Waits(s.traceOfEnd()))
	slices.SortStableFunc(waits, func(a, b lockWait) int { return cmp.Compare(f.rank(b.blocker), f.rank(a.blocker)) })
	for _, w := range waits {
		if s.reruns >= end || !f.precedes(w.blocker, w.request) {
			continue
		}
		if r := s.overtake(f, w.blocker, w.request); r.verdict != unknown && r.getsPast(w.request) {
			return &lockCycle{waits, w, r}
		}
	}
	return nil
}

// traceOfEnd returns a trace that has the end of the failing run, if that is a deadlock. The trace of a long run is cut
// off earlier than its steps are.
func (s *search) traceOfEnd() []overlay.Step {
	const points = 10_000
	f := s.failure
	if len(f.stuckAt) == 0 || f.points <= points || s.hasWindow() {
		return s.traced.trace
	}
	s.window = overlay.Window{From: f.points - points, To: f.points + 1}
	defer func() { s.window = overlay.Window{} }()
	trace := s.runTraced(f.schedule).trace
	f.nameGoroutines(trace)
	return trace
}

// lockCycle returns the waits of one cycle among those at the end of r, or nil.
func (r *run) lockCycle(waits map[string]diagnose.Wait) []lockWait {
	for _, id := range slices.Sorted(maps.Keys(waits)) {
		var path []string
		for len(waits[id].Holders) > 0 && !slices.Contains(path, id) {
			path, id = append(path, id), waits[id].Holders[0].Goroutine
		}
		if i := slices.Index(path, id); i >= 0 {
			return r.stepsOfCycle(path[i:], waits)
		}
	}
	return nil
}

// stepsOfCycle finds the steps for the goroutines with the given IDs, each of which waits for the next. It returns nil
// if r lacks one, or if a goroutine only waits for itself, which no order can help.
func (r *run) stepsOfCycle(ids []string, waits map[string]diagnose.Wait) (cycle []lockWait) {
	for _, id := range ids {
		holder := waits[id].Holders[0]
		w := lockWait{request: r.lastStep(id, func(*step) bool { return true })}
		w.blocker = r.lastStep(holder.Goroutine, func(st *step) bool {
			return st.takesLockAt(holder.At) && !st.asks && st.end != nil && st.end.kind != blocked
		})
		if waits[id].IsBehindWriter() {
			w.holds = r.beginningOfCall(w.blocker) // A reader counts from then on, even if an earlier writer holds it up.
			w.blocker = r.waitingWriter(holder, waits)
		}
		if w.request == nil || w.blocker == nil || w.blocker.actor == w.request.actor {
			return nil
		}
		cycle = append(cycle, w)
	}
	return cycle
}

func (st *step) takesLockAt(position string) bool {
	isThere := func(f overlay.Frame) bool { return f.At == position }
	return st.begin.kind != afterOp && slices.ContainsFunc(st.begin.own, isThere)
}

// beginningOfCall returns the first step of the call to which st belongs, or nil if st is nil.
func (r *run) beginningOfCall(st *step) *step {
	for st != nil {
		previous := r.previous(st)
		if previous == nil || !previous.begin.isSameCall(st.begin) {
			break
		}
		st = previous
	}
	return st
}

// waitingWriter returns the last step of the goroutine that waits for a reader to leave. Further writers queue for a
// mutex behind that one.
func (r *run) waitingWriter(reader diagnose.LockRequest, waits map[string]diagnose.Wait) *step {
	for _, id := range slices.Sorted(maps.Keys(waits)) {
		if w := waits[id]; slices.Contains(w.Holders, reader) && !w.IsBehindWriter() {
			if st := r.lastStep(id, func(*step) bool { return true }); st != nil && !st.asks {
				return st
			}
		}
	}
	return nil
}

// lastStep returns the last step that matches of the goroutine with an ID in tracebacks, or nil.
func (r *run) lastStep(id string, matches func(*step) bool) *step {
	for i := range slices.Backward(r.steps) {
		if st := &r.steps[i]; st.actor.name == source.GoroutineName(id) && matches(st) {
			return st
		}
	}
	return nil
}

// getsPast reports whether the goroutine of st comes to another line after it.
func (r *run) getsPast(st *step) bool {
	i := r.index(st)
	return i >= 0 && slices.ContainsFunc(r.steps[i:], func(later step) bool {
		return later.actor == st.actor && later.end != nil && !slices.Equal(later.end.own, st.begin.own)
	})
}

// isShownBy reports whether two claims are about goroutines of the cycle. One would lack the outer lock.
func (c *lockCycle) isShownBy(claims []claim) bool {
	has := func(st *step) bool {
		return st != nil && slices.ContainsFunc(c.waits, func(w lockWait) bool {
			return w.request.actor == st.actor || w.blocker.actor == st.actor
		})
	}
	isOther := func(other claim) bool { return !has(other.early) || !has(other.late) }
	return len(slices.DeleteFunc(slices.Clone(claims), isOther)) > 1
}

// explainLockCycle lists the steps of a cycle. There is evidence only if the run in the other order passes.
func (s *search) explainLockCycle(c *lockCycle) (*explain.Explanation, []Evidence) {
	var steps []*step
	s.claims = nil
	for _, w := range c.waits {
		steps = append(steps, w.request, w.blocker)
		s.claims = append(s.claims, claim{early: w.blocker, late: w.request})
		if w.holds != nil {
			steps = append(steps, w.holds)
		}
	}
	s.nameActors()
	slices.SortFunc(steps, func(a, b *step) int { return cmp.Compare(s.failure.rank(a), s.failure.rank(b)) })
	steps = slices.Compact(steps)
	e := &explain.Explanation{Summary: "Nested locks are taken in an order that deadlocks", Reruns: s.reruns}
	for i, st := range steps {
		described := s.describe(st, i+1)
		described.Text = ""
		isStuck := func(w lockWait) bool { return w.request == st || w.holds != nil && w.blocker == st }
		if slices.ContainsFunc(c.waits, isStuck) {
			described.Note = "(does not get the lock in the failing run)"
		}
		e.Steps = append(e.Steps, described)
	}
	early, late := slices.Index(steps, c.decides.blocker)+1, slices.Index(steps, c.decides.request)+1
	order := fmt.Sprintf("if %d comes before %d", late, early)
	e.Passing = &explain.Passing{Condition: "The test passes " + order}
	if !c.other.passes() {
		e.Passing.Condition = fmt.Sprintf("Step %d gets the lock %s, but the test then fails later", late, order)
		return e, nil
	}
	return e, []Evidence{{Early: early, Late: late, Failing: s.failure.schedule, Passing: c.other.schedule}}
}

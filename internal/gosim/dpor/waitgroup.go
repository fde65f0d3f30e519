package dpor

import "slices"

// Calls of Add and Done on one WaitGroup commute as long as the counter cannot become negative, and cannot be zero
// at a moment that a Wait could seize. This file checks that for all runs that are equivalent to a given one.

// A counterOp is an operation on a WaitGroup.
type counterOp struct {
	op    Op // Adds, Dones or Waits
	step  *step
	delta int // not negative
}

// A task is a part of the counter: it is there from an Add until a Done that happens after it.
type task struct {
	add   *step
	done  *step // nil if the task never ends
	count int
}

// isUsedInRounds reports whether a WaitGroup is used in the usual way, in rounds of Adds, Dones and a Wait, so that its
// operations have the same results in every order that happens-before allows. ops is in the order of the run. There are
// three conditions:
//
//   - Each Done has its own Add that happens before it. The time between the two is a task.
//   - No Add could overtake a Wait that precedes it in the run.
//   - If a Wait could overtake an Add, that Add is made during some task, so that the Wait would block anyway.
func isUsedInRounds(ops []counterOp) bool {
	tasks, ok := matchTasks(ops)
	if !ok {
		return false
	}
	for i, wait := range ops {
		if wait.op != Waits {
			continue
		}
		for k, add := range ops {
			if add.op != Adds {
				continue
			}
			addIsLater := k > i && wait.step.index < add.step.index
			addCouldOvertake := addIsLater && !add.step.before.includes(wait.step)
			if addCouldOvertake {
				return false
			}
			waitIsLater := k < i
			waitCouldOvertake := waitIsLater && !wait.step.before.includes(add.step)
			if waitCouldOvertake && !slices.ContainsFunc(tasks, spans(add.step)) {
				return false
			}
		}
	}
	return true
}

// spans returns a function that reports whether a task begins before s and ends after it.
func spans(s *step) func(task) bool {
	return func(t task) bool { return s.before.includes(t.add) && (t.done == nil || t.done.clock.includes(s)) }
}

// matchTasks pairs each Done of a WaitGroup with an Add that happens before it, and reports whether it found one for
// each. The result has a task for each pair, and one without an end for each Add that is left over. Any such pairing
// proves that the counter cannot become negative. It prefers the latest Add of another goroutine, which usually is the
// one that was meant.
func matchTasks(ops []counterOp) (tasks []task, ok bool) {
	var open []task // the Adds that no Done has used up yet
	for _, o := range ops {
		if o.op == Adds {
			open = append(open, task{add: o.step, count: o.delta})
		}
		if o.op != Dones {
			continue
		}
		// A decrement by more than one may use up several Adds.
		for missing := o.delta; missing > 0; {
			i := bestAdd(open, o.step)
			if i < 0 {
				return nil, false
			}
			n := min(missing, open[i].count)
			tasks = append(tasks, task{open[i].add, o.step, n})
			missing -= n
			open[i].count -= n
			if open[i].count == 0 {
				open = slices.Delete(open, i, i+1)
			}
		}
	}
	return append(tasks, open...), true
}

// bestAdd returns the index in open of the WaitGroup's Add to which the Done in the given step should be attributed, or
// -1 if none happens before it. It prefers the latest such Add of another goroutine, and otherwise takes the earliest
// of the same goroutine.
func bestAdd(open []task, done *step) int {
	own := -1
	for i, t := range slices.Backward(open) {
		switch {
		case t.add.thread == done.thread:
			own = i
		case done.before.includes(t.add):
			return i
		}
	}
	return own
}

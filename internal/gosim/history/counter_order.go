package history

import (
	"cmp"
	"fmt"
	"slices"
)

// This file decides whether the history of a counter is linearizable, by just-in-time linearization (Lowe, "Testing for
// linearizability", 2017). It goes through the calls and returns, and keeps every configuration that is possible so
// far. An operation takes effect as late as it can: when it returns, or when another's result needs it.
//
// Increments commute, so few orders matter. Porcupine cannot use that, and would try them all.

// The steps that the search may take for one counter. Steps instead of time keep the verdict the same on each machine.
const (
	counterSteps      = 2_000_000
	counterStepsPerOp = 2000
)

// A configuration says which of the pending operations have taken effect.
type configuration struct {
	applied string // has a byte for each pending operation: isApplied or notApplied
	value   int64
}

const (
	notApplied = "-"
	isApplied  = "+"
)

// A counterSearch is the state of the search at some line of the history.
type counterSearch struct {
	pending   []counterOp // called and not returned, in the order of their returns
	possible  []configuration
	stepsLeft int
}

// checkOrder checks that the operations on a counter are linearizable, and returns a violation for the first read that
// no order of them explains. ops is in the order of the calls, and has no aborted operation. If the search runs out of
// steps, gaveUpAt is the operation that it had reached.
func checkOrder(ops []counterOp) (v *Violation, gaveUpAt *Op) {
	// A configuration is the value of the counter and the set of pending operations that have taken effect. The search
	// keeps all that are possible, starting from the empty one. search.pending is in the order of the returns.
	search := counterSearch{possible: []configuration{{}}, stepsLeft: counterSteps + counterStepsPerOp*len(ops)}
	var recent []*Op // context for a violation: the last read that has returned, and the increments since
	// Handle the calls and returns in the order in which they happened. Unanswered operations stay pending for ever.
	for len(ops) > 0 || len(search.pending) > 0 && search.pending[0].Status == Completed {
		callIsNext := len(ops) > 0 && (len(search.pending) == 0 || ops[0].Call.Line < search.pending[0].Return.Line)
		if callIsNext {
			search.call(ops[0])
			ops = ops[1:]
			continue
		}
		o := search.pending[0]
		search.completeFirst() // o returns, so only configurations in which it has taken effect remain
		switch {
		case search.stepsLeft < 0:
			return nil, o.Op
		case len(search.possible) == 0:
			others := recent
			for _, concurrent := range search.pending {
				others = append(others, concurrent.Op)
			}
			text := fmt.Sprintf("%s returned %d, which no order of the operations explains", o.call(), o.value)
			return newViolation("impossible count", text, o.Op, others...), nil
		case o.isRead:
			recent = append(recent[:0], o.Op)
		default:
			recent = append(recent, o.Op)
		}
	}
	return nil, nil
}

// call adds an operation to the pending ones.
func (s *counterSearch) call(o counterOp) {
	i, _ := slices.BinarySearchFunc(s.pending, o, func(a, b counterOp) int {
		return cmp.Or(byReturn(a.Op, b.Op), cmp.Compare(a.Call.Line, b.Call.Line))
	})
	s.pending = slices.Insert(s.pending, i, o)
	for k, c := range s.possible {
		s.possible[k].applied = c.applied[:i] + notApplied + c.applied[i:]
	}
	s.stepsLeft -= len(s.possible) * len(s.pending)
}

// completeFirst keeps the configurations in which the first pending operation has taken effect, and removes that
// operation.
func (s *counterSearch) completeFirst() {
	e := expansion{counterSearch: s, visited: map[visit]bool{}, reached: map[configuration]bool{}}
	for _, c := range s.possible {
		e.explore(c, true)
	}
	s.pending, s.possible = s.pending[1:], e.results
}

// An expansion searches for the ways in which the first pending operation can take effect.
type expansion struct {
	*counterSearch
	visited map[visit]bool
	reached map[configuration]bool
	results []configuration // without the first operation
}

type visit struct {
	configuration
	justified bool
}

// explore searches for the ways in which e.pending[0], the counter operation that returns next, can take effect. It
// starts from c, a value of the counter with the set of pending operations that have taken effect, and may apply other
// pending operations first. Each configuration in which the operation has taken effect goes to e.keep.
//
// justified means that each increment applied so far was needed to explain some read. An increment that is not needed
// can as well take effect later.
func (e *expansion) explore(c configuration, justified bool) {
	if e.visited[visit{c, justified}] || e.stepsLeft < 0 {
		return
	}
	e.visited[visit{c, justified}] = true
	e.stepsLeft -= len(e.pending)
	c, anyRead := e.applyFittingReads(c)
	justified = justified || anyRead
	if !c.lacks(0) { // The first operation has taken effect.
		e.keep(c)
		return
	}
	// An increment that returns no value can take effect at any time, so it may do so here.
	if first := e.pending[0]; !first.isRead && justified {
		e.keep(c.with(0, first))
	}
	// Applying other operations first is useful only if that can explain a read.
	if e.mayReachRead(c) {
		e.exploreIncrements(c)
	}
}

// applyFittingReads applies to c the pending reads that returned its value and add nothing, and reports whether there
// were any. Such a read changes nothing, so it is never better to postpone it.
func (e *expansion) applyFittingReads(c configuration) (_ configuration, applied bool) {
	for i, o := range e.pending {
		if c.lacks(i) && o.isRead && o.delta == 0 && o.value == c.value {
			c, applied = c.with(i, o), true
		}
	}
	return c, applied
}

// exploreIncrements continues explore from c with each pending increment that can take effect next. One that returned
// the new value can do so only if that value fits.
func (e *expansion) exploreIncrements(c configuration) {
	// Of the increments that add the same and return nothing, the one that returns first is the best to use.
	var tried []int64
	for i, o := range e.pending {
		switch {
		case !c.lacks(i): // it has taken effect already
		case o.isRead && o.value == c.value+o.delta:
			e.explore(c.with(i, o), true) // this read justifies the increments before it
		case !o.isRead && !slices.Contains(tried, o.delta):
			tried = append(tried, o.delta)
			if i > 0 { // explore has applied the first one itself
				e.explore(c.with(i, o), false) // no read has needed this increment yet
			}
		}
	}
}

// mayReachRead reports whether some pending read that has not taken effect in c returned a value that the remaining
// increments could reach from c.value. It compares only the bounds.
func (e *expansion) mayReachRead(c configuration) bool {
	least, most := c.value, c.value
	for i, o := range e.pending {
		if c.lacks(i) {
			least, most = least+min(o.delta, 0), most+max(o.delta, 0)
		}
	}
	for i, o := range e.pending {
		if c.lacks(i) && o.isRead && least <= o.value && o.value <= most {
			return true
		}
	}
	return false
}

func (e *expansion) keep(c configuration) {
	c.applied = c.applied[1:]
	if !e.reached[c] {
		e.reached[c] = true
		e.results = append(e.results, c)
	}
}

func (c configuration) lacks(i int) bool { return c.applied[i:i+1] == notApplied }

// with returns c after the pending operation o, which has index i.
func (c configuration) with(i int, o counterOp) configuration {
	return configuration{c.applied[:i] + isApplied + c.applied[i+1:], c.value + o.delta}
}

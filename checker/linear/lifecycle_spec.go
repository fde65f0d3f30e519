package linear

import "slices"

// This file has the specification of the life cycle of one terminator, under whichever ids, in two forms:
// lifeCycleStep for porcupine, and lifeCycle, which needs no search. Both use the judge's clock.

// A lifeCycleState divides the rows of a terminator by their Op.since.
type lifeCycleState struct {
	newest   int64 // of all rows so far
	outdated int64 // the rows up to this one may be deleted

	creates, edits int64 // that have taken effect
}

// lifeCycleStep is the sequential specification. It reports whether o is legal in state s, and returns the next state.
//
// A cause takes effect once, at some moment between its call and its return. It outdates the rows that exist or are
// being created at that moment, and only an outdated row may be deleted. A row that is still hosted at an expiry
// counts as new from then on. A late update outdates nothing, and needs a cause that has taken effect since the third
// one before it.
//
// Creates are taken in the order of their calls, and so are edits, which also return in that order. That loses no
// linearization, and spares porcupine all subsets of them.
func lifeCycleStep(s lifeCycleState, o *Op, _ Reading) (bool, lifeCycleState) {
	switch o.Act {
	case actCreate:
		s.newest, s.creates = max(s.newest, o.since), s.creates+1
		return o.ordinal == s.creates, s
	case expiry:
		s.newest = o.since
	case actCause:
		s.outdated = max(s.outdated, min(s.newest, o.Return)) // A segment can begin after the return.
		if o.cause.edit != 0 {
			s.edits++
			return o.ordinal == s.edits, s
		}
	case actRewrite:
		s.newest = max(s.newest, o.Call)
		return o.since <= s.outdated, s
	case actRemove:
		return o.since <= s.outdated, s
	}
	return true, s
}

// A lifeCycle decides lifeCycleStep while the operations occur. A cause outdates more rows the later it takes effect.
// So each takes effect only when it returns, or when a delete needs it. Such a delete takes the cause that returns
// first, which leaves the most for later deletes.
type lifeCycle struct {
	open     []openCause // in the order in which they will return
	outdated int64       // when a cause has last taken effect
	by       cause       // that cause
}

// An openCause has been called, and has not returned.
type openCause struct {
	cause
	isUsed bool // it has taken effect
}

// returnFirst lets the first n open causes return at the given time.
func (x *lifeCycle) returnFirst(n int, at int64) {
	for i := range x.open[:n] {
		x.takeEffect(&x.open[i], at)
	}
	x.open = slices.Delete(x.open, 0, n)
}

// remove reports whether a row with the given Op.since may be deleted at the given time.
func (x *lifeCycle) remove(since, at int64) bool {
	for i := 0; since > x.outdated && i < len(x.open); i++ {
		x.takeEffect(&x.open[i], at)
	}
	return since <= x.outdated
}

func (x *lifeCycle) takeEffect(c *openCause, at int64) {
	if !c.isUsed {
		c.isUsed, x.outdated, x.by = true, max(x.outdated, at), c.cause
	}
}

// unused counts the open causes that can still take effect.
func (x *lifeCycle) unused() (n int) {
	for i := range x.open {
		if !x.open[i].isUsed {
			n++
		}
	}
	return n
}

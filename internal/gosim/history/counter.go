package history

import (
	"fmt"
	"slices"
	"sort"
	"strconv"

	"gyre/internal/display"
)

// maxIncrement keeps the sum of MaxOps increments within an int64.
const maxIncrement = 1_000_000_000_000

// A counterOp is an increment, a read, or an increment that returned the new value and so is both.
type counterOp struct {
	*Op
	delta  int64
	value  int64
	isRead bool
}

// parseCounterOp parses "incr KEY NUMBER" or "count KEY" with its result. A completed operation counts as a read of the
// counter unless it is an increment that was merely acknowledged.
func parseCounterOp(o *Op) (c counterOp, err error) {
	c.Op = o
	resultUsage := "return NUMBER"
	if o.Verb == verbIncr {
		c.delta, err = strconv.ParseInt(o.Args[1], 10, 64)
		if err != nil || c.delta > maxIncrement || c.delta < -maxIncrement {
			return c, o.errorf("the increment must be an integer of at most 12 digits")
		}
		resultUsage = "return, or return NUMBER with the new value, or return aborted"
	}
	acknowledged := o.Verb == verbIncr && o.checkAcknowledgment() == nil
	c.isRead = o.Status == Completed && !acknowledged
	if c.isRead {
		if c.value, err = strconv.ParseInt(o.Result, 10, 64); err != nil {
			return c, o.resultError(resultUsage)
		}
	}
	return c, nil
}

// checkCounters checks that each read lies between the least and the greatest sum that the increments allow, as
// Jepsen's counter checker does. Unless the counter is eventually consistent, its history must also be linearizable.
// The cheaper checks come first, because they explain a violation better.
func checkCounters(c *Checker, ops []*Op) (Result, error) {
	var result Result
	anyTested := false
	for _, ofKey := range groupByKey(ops) {
		all, increments, reads, err := parseCounterOps(ofKey)
		if err != nil {
			return Result{}, err
		}
		v, tested := checkBounds(c, increments, reads)
		mustBeLinearizable := c.within == 0 // otherwise the counter is eventually consistent
		onlyGrows := !slices.ContainsFunc(increments, func(o counterOp) bool { return o.delta < 0 })
		if mustBeLinearizable && onlyGrows {
			v = earlier(v, checkGrowth(reads))
		}
		if mustBeLinearizable && v == nil {
			var gaveUpAt *Op
			v, gaveUpAt = checkOrder(all)
			if gaveUpAt != nil {
				result.Omitted = fmt.Sprintf("too many operations on %s overlap or are unanswered, so from %s on only the "+
					"bounds of its reads were checked", gaveUpAt.Args[0], display.Time(gaveUpAt.Return.At))
			}
		}
		result.add(v)
		anyTested = anyTested || tested
	}
	if result.Violation == nil && !anyTested { // No read had to include an increment, so the pass proves nothing.
		return c.noEvidence(verbCount), nil
	}
	return result, nil
}

// parseCounterOps parses the operations on one counter. It returns the increments that may have taken effect, the
// reads, and all of these together. The reads are in the order of their returns, and the others in that of their calls.
func parseCounterOps(ops []*Op) (all, increments, reads []counterOp, err error) {
	for _, o := range ops {
		parsed, err := parseCounterOp(o)
		if err != nil {
			return nil, nil, nil, err
		}
		mayAdd := o.Verb == verbIncr && o.Status != Aborted
		if mayAdd {
			increments = append(increments, parsed)
		}
		if parsed.isRead {
			reads = append(reads, parsed)
		}
		if mayAdd || parsed.isRead {
			all = append(all, parsed)
		}
	}
	slices.SortFunc(reads, func(a, b counterOp) int { return byReturn(a.Op, b.Op) })
	return all, increments, reads, nil
}

// prefixSums returns the sums of the positive and of the negative deltas among the first i increments, for each i.
func prefixSums(increments []counterOp) (up, down []int64) {
	up, down = make([]int64, len(increments)+1), make([]int64, len(increments)+1)
	for i, o := range increments {
		up[i+1], down[i+1] = up[i]+max(o.delta, 0), down[i]+min(o.delta, 0)
	}
	return up, down
}

// checkBounds returns a violation for the first read of a counter that is below the least or above the greatest sum
// that the increments allow. called has the increments in the order of their calls. tested reports whether some read
// had to include an increment.
func checkBounds(c *Checker, called, reads []counterOp) (v *Violation, tested bool) {
	acknowledged := slices.DeleteFunc(slices.Clone(called), func(o counterOp) bool { return o.Status != Completed })
	slices.SortFunc(acknowledged, func(a, b counterOp) int { return byReturn(a.Op, b.Op) })
	// Up[i] and Down[i] are the sums of the positive and of the negative deltas among the first i increments.
	calledUp, calledDown := prefixSums(called)
	certainUp, certainDown := prefixSums(acknowledged)
	for _, r := range reads {
		// The read must include acknowledged[:certain], and may include called[:possible].
		certain := c.countVisible(len(acknowledged), func(i int) Moment { return acknowledged[i].Return }, r.Op)
		possible := sort.Search(len(called), func(i int) bool { return called[i].Call.Line > r.Return.Line })
		// The value is least if it has only the additions that are certain, but every subtraction that is possible, and
		// greatest the other way round. An increment that returns the new value is certain to include its own delta.
		least := certainUp[certain] + calledDown[possible] + max(r.delta, 0)
		most := certainDown[certain] + calledUp[possible] + min(r.delta, 0)
		tested = tested || certain > 0
		returned := fmt.Sprintf("%s returned %d, but the increments add up to", r.call(), r.value)
		switch {
		case r.value < least:
			text := fmt.Sprintf("%s at least %d", returned, least)
			return newViolation("count too low", text, r.Op, lastFew(acknowledged[:certain])...), true
		case r.value > most:
			text := fmt.Sprintf("%s at most %d", returned, most)
			return newViolation("count too high", text, r.Op, lastFew(called[:possible])...), true
		}
	}
	return nil, tested
}

// lastFew returns the increments that a report shows. A sum does not say which one is wrong, but the latest are the
// likeliest, since all earlier reads were right.
func lastFew(increments []counterOp) (ops []*Op) {
	for _, o := range increments[max(0, len(increments)-3):] {
		ops = append(ops, o.Op)
	}
	return ops
}

// checkGrowth checks the reads of a counter that only grows, which are in the order of their returns. An increment that
// returns the new value is a read too. No read may see less than one that returned before it was called, and no two
// increments may return the same value.
func checkGrowth(reads []counterOp) *Violation {
	greatest := make([]counterOp, len(reads)) // greatest[i] has the greatest value among reads[:i+1]
	reachedBy := map[int64]*Op{}              // the increment that returned each value
	for i, r := range reads {
		// reads[:preceding] returned before r was called.
		preceding := sort.Search(i, func(k int) bool { return reads[k].Return.Line > r.Call.Line })
		seen := r.value - r.delta // the value before r's own increment, if any
		if preceding > 0 && seen < greatest[preceding-1].value {
			highest := greatest[preceding-1]
			text := fmt.Sprintf("%s returned %d, after the counter had reached %d", r.call(), r.value, highest.value)
			return newViolation("count too low", text, r.Op, highest.Op)
		}
		if r.delta > 0 {
			if other := reachedBy[r.value]; other != nil {
				return newViolation(classLostUpdate, fmt.Sprintf("two increments both returned %d", r.value), r.Op, other)
			}
			reachedBy[r.value] = r.Op
		}
		greatest[i] = r
		if i > 0 && greatest[i-1].value > r.value {
			greatest[i] = greatest[i-1]
		}
	}
	return nil
}

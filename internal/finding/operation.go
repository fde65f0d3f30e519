package finding

import "slices"

// An Operation is one of those whose order decides a failure.
type Operation struct {
	Stack []string // the positions of the operation and of its callers, innermost first
	// Depth is the number of positions that say where the bug is. The other callers only lead there.
	Depth int
	// RacesIn is set for an access of a data race, which needs no callers to tell it from another. It is its function.
	RacesIn string
	// FixIn has the functions that need a fix for the failure, if that is known. They may be callers of the operation.
	// Involved has all that take part in the failure.
	FixIn, Involved []string
}

// needsOtherFix reports whether a fix of the failure that o decides leaves that of other as it is.
func (o Operation) needsOtherFix(other Operation) bool {
	reached := other.Involved
	if len(other.FixIn) > 0 {
		reached = other.FixIn
	}
	isReached := func(function string) bool { return slices.Contains(reached, function) }
	return len(o.FixIn) > 0 && len(reached) > 0 && !slices.ContainsFunc(o.FixIn, isReached)
}

// Same reports whether o and other are the same side of a race, perhaps reached through different callers.
func (o Operation) Same(other Operation) bool {
	depth := max(o.Depth, other.Depth, 1)
	if o.RacesIn != "" || other.RacesIn != "" {
		depth = 1
	}
	return slices.Equal(o.Stack[:min(depth, len(o.Stack))], other.Stack[:min(depth, len(other.Stack))])
}

// SameBug reports whether two sets of deciding operations are those of one bug. That is so if they are equal, or one
// has both sides of a race and the other only some more. It is also so for two data races in which one access meets
// two lines of one function. It is never so if their failures need different fixes, as when two functions each misuse
// one correct type.
func SameBug(a, b []Operation) bool {
	if len(a) == 0 || len(b) == 0 || a[0].needsOtherFix(b[0]) || b[0].needsOtherFix(a[0]) {
		return false
	}
	includes := func(all, some []Operation) bool {
		return !slices.ContainsFunc(some, func(o Operation) bool { return !slices.ContainsFunc(all, o.Same) })
	}
	hasBothSides := func(operations []Operation) bool { return !includes(operations[:1], operations) }
	aInB, bInA := includes(b, a), includes(a, b)
	if aInB && bInA || aInB && hasBothSides(a) || bInA && hasBothSides(b) {
		return true
	}
	for i := range a {
		for j := range b {
			// A data race has two accesses, or one that races with itself.
			x, y := a[len(a)-1-i], b[len(b)-1-j]
			if x.RacesIn != "" && x.RacesIn == y.RacesIn && a[i].Same(b[j]) {
				return true
			}
		}
	}
	return false
}

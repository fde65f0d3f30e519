package finding

import "slices"

// An Operation is one of those whose order decides a failure.
type Operation struct {
	Stack []string // the positions of the operation and of its callers, innermost first
	// Depth is the number of positions that say where the bug is. The other callers only lead there.
	Depth int
	// RacesIn is set for an access of a data race, which needs no callers to tell it from another. It is its function.
	RacesIn string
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
// two lines of one function.
func SameBug(a, b []Operation) bool {
	if len(a) == 0 || len(b) == 0 {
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

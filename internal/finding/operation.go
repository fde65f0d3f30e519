package finding

import "slices"

// An Operation is one of those whose order decides a failure.
type Operation struct {
	Stack []string // the positions of the operation and of its callers, innermost first
	// Depth is the number of positions that say where the bug is. The other callers only lead there.
	Depth int
}

// Same reports whether o and other are the same side of a race, perhaps reached through different callers.
func (o Operation) Same(other Operation) bool {
	depth := max(o.Depth, other.Depth, 1)
	return slices.Equal(o.Stack[:min(depth, len(o.Stack))], other.Stack[:min(depth, len(other.Stack))])
}

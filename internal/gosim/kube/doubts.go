package kube

import (
	"fmt"
	"slices"
)

// Doubts returns a note for each owner whose highest number of children differs among the runs without faults. The
// check for extra children allows the highest of these, so it cannot see duplicates that need no fault.
func (r *Reference) Doubts() (notes []string) {
	for group, most := range r.peaks {
		if fewest := r.lowestPeaks[group]; fewest < most {
			notes = append(notes, fmt.Sprintf("without faults, the number of %s of %s reaches %d in one run and %d in "+
				"another; if it should not vary, the operator creates duplicates", group.resource, group.parent, fewest, most))
		}
	}
	slices.Sort(notes)
	return notes
}

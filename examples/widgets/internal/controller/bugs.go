package controller

import (
	"fmt"
	"slices"
)

// A Bug is a mistake that the reconciler makes on request. The zero value is none.
type Bug string

// The mistakes.
const (
	Fight     Bug = "fight"     // it replaces all labels, including those of another controller
	Default   Bug = "default"   // it compares a spec with one that the server has filled with defaults
	Timestamp Bug = "timestamp" // it writes the time into the status in every pass
	Twice     Bug = "twice"     // it counts pods in its cache, and creates the missing ones with generated names
	Finalizer Bug = "finalizer" // its cleanup fails if it has been done already
	Status    Bug = "status"    // it drops a failed update of the status, and ignores the event that would repair that
	Stale     Bug = "stale"     // it avoids conflicts by updating its cached copy without a resource version
)

func (b *Bug) String() string { return string(*b) }

// Set implements flag.Value.
func (b *Bug) Set(name string) error {
	*b = Bug(name)
	if all := []Bug{Fight, Default, Timestamp, Twice, Finalizer, Status, Stale}; !slices.Contains(all, *b) {
		return fmt.Errorf("there is no such bug (have %v)", all)
	}
	return nil
}

package lease

import (
	"fmt"

	"gyre/simtest"
)

// Without fencing, a leader that has lost its lease still writes to the store.
func Example() {
	for _, fencing := range []bool{false, true} {
		report := simtest.Run(simtest.Config{Seeds: 100, Faults: []string{"pause"}}, World(fencing))
		fmt.Println("fencing:", fencing, "fails:", report.Finding != nil)
	}
	// Output:
	// fencing: false fails: true
	// fencing: true fails: false
}

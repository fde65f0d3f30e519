package informer

import (
	"fmt"

	"gyre/simtest"
)

// The naive controller trusts its cache and creates too many pods. Expectations fix that.
func Example() {
	for _, remedy := range []Remedy{Naive, Expecting} {
		report := simtest.Run(simtest.Config{Seeds: 20}, World(remedy))
		fmt.Println("fails:", report.Finding != nil)
	}
	// Output:
	// fails: true
	// fails: false
}

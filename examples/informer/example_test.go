package informer_test

import (
	"fmt"

	"gyre/examples/informer"
	"gyre/simtest"
)

// The naive controller trusts its cache and creates too many pods. Expectations fix that.
func Example() {
	for _, remedy := range []informer.Remedy{informer.Naive, informer.Expecting} {
		report := simtest.Run(simtest.Config{Seeds: 20}, informer.World(remedy))
		fmt.Println("fails:", report.Finding != nil)
	}
	// Output:
	// fails: true
	// fails: false
}

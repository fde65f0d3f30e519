package cluster_test

import (
	"fmt"
	"strings"

	"gyre/internal/zitibase/cluster"
)

// Forms lists what the timeline of a scenario can do to a cluster.
func ExampleForms() {
	for _, form := range cluster.Forms() {
		if strings.HasPrefix(string(form.Usage), "TIME delete ") {
			fmt.Println(form.Usage)
		}
	}
	// Output:
	// TIME delete SERVICE on ROUTERS
}

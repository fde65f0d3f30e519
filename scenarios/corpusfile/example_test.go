package corpusfile_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A violation is saved as text. Replaying the file shows the violation in the old release, and that the new one has
// fixed it.
func Example() {
	p, err := plan.Parse("spin", `
		# spin: a router starts in a cluster with three controllers.
		cluster controllers=3 routers=1
		service web on rtr1
		1s elect ctl1
		1s crash rtr1
		1m start rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-1.0.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	entry, err := corpusfile.New(outcome, outcome.Explain("no-spin").Buckets[0], "written for this example")
	if err != nil {
		log.Fatal(err)
	}

	saved, err := corpusfile.Parse("spin.trace", entry.String())
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"ziti-1.0.0", "ziti-2.1.0"} {
		algorithm, _ := model.LookupAlgorithm(name)
		replayed, err := saved.Replay(play.Options{Algorithm: algorithm})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(name, "violates", saved.Property, replayed.Violated)
	}
	// Output:
	// ziti-1.0.0 violates no-spin true
	// ziti-2.1.0 violates no-spin false
}

package releases_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/hosting/releases"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// New picks the generation of the registry that a release has. The old one spins in this scenario, and the new one does
// not.
func Example() {
	p, err := plan.Parse("start", `
		# start: a router starts in a cluster with three controllers.
		cluster controllers=3 routers=1
		service web on rtr1
		1s elect ctl1
		1s crash rtr1
		1m start rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"ziti-1.0.0", "ziti-2.1.0"} {
		algorithm, _ := model.LookupAlgorithm(name)
		outcome, err := play.Run(p, play.Options{Algorithm: algorithm, Registry: releases.New})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(name, "no-spin", outcome.Report.Verdict("no-spin").Status)
	}
	// Output:
	// ziti-1.0.0 no-spin violated
	// ziti-2.1.0 no-spin holds
}

package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/hosting/loop"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The run loop needs no sessions, so the start of a router that makes ziti-1.0.0 spin costs it one create.
func ExampleRun_loopRegistry() {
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
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm, Registry: loop.New})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("no-spin", outcome.Report.Verdict("no-spin").Status)
	fmt.Println("creates:", outcome.Report.Creates)
	// Output:
	// no-spin holds
	// creates: 1
}

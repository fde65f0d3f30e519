package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/hosting/sessions"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// With several controllers, the registry of ziti-1.0.0 spins after its router has started.
func ExampleRun_sessionsRegistry() {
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
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm, Registry: sessions.New})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("no-spin", outcome.Report.Verdict("no-spin").Status)
	// Output:
	// no-spin violated
}

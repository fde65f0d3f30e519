package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/hosting/reference"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The reference computes the ids of its terminators, so a router that restarts finds its terminator again, and nothing
// is deleted.
func ExampleRun_referenceRegistry() {
	p, err := plan.Parse("restart", `
		# restart: the router is down for twenty seconds.
		cluster controllers=1 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	registry := func(_ model.Release, env core.Env) core.Registry { return reference.New(env) }
	algorithm, _ := model.LookupAlgorithm("reference")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm, Registry: registry})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(outcome.Report.Creates, "create,", outcome.Report.Deletes, "deletes")
	// Output:
	// 1 create, 0 deletes
}

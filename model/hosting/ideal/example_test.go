package ideal_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/hosting/ideal"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// No property may ever object to the ideal registry. Tests use that to find false alarms of the checker.
func Example() {
	p, err := plan.Parse("restart", `
		# restart: the router is down for twenty seconds.
		cluster controllers=1 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	registry := func(_ model.Release, env core.Env) core.Registry { return ideal.New(env) }
	algorithm, _ := model.LookupAlgorithm("ideal")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm, Registry: registry})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("violated:", outcome.Violated())
	// Output:
	// violated: []
}

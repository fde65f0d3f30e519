package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Run simulates a scenario with one release, and checks all properties. With several controllers, ziti-1.0.0 creates
// and deletes the terminator of a router that has just started again and again.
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
	for _, name := range []string{"ziti-1.0.0", "ziti-2.1.0"} {
		algorithm, _ := model.LookupAlgorithm(name)
		outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(name, "spins:", outcome.Breaks("no-spin"))
	}
	// Output:
	// ziti-1.0.0 spins: true
	// ziti-2.1.0 spins: false
}

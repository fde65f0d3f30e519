package plan_test

import (
	"fmt"
	"log"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// Parse reads a scenario. Its errors name the line.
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
	for _, step := range p.Steps {
		fmt.Println(sim.Duration(step.At), step.Verb, step.Nodes)
	}

	_, err = plan.Parse("typo.txt", "# A typo.\ncluster controllers=1 routers=1\n1m restart rtr2\n")
	fmt.Println(err)
	// Output:
	// 1m restart [rtr1]
	// typo.txt:3: restart: unknown node "rtr2" (have ctl1, rtr1)
}

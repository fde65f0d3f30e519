package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The checker observes a run and gives a verdict on each property. Run attaches it.
func ExampleRun_checker() {
	p, err := plan.Parse("restart", `
		# restart: the router is down for twenty seconds.
		cluster controllers=1 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	for _, property := range []string{"converges", "no-spin", "no-orphan"} {
		fmt.Println(property, outcome.Report.Verdict(property).Status)
	}
	fmt.Println(outcome.Report.Creates, "creates and", outcome.Report.Deletes, "delete")
	// Output:
	// converges holds
	// no-spin holds
	// no-orphan holds
	// 2 creates and 1 delete
}

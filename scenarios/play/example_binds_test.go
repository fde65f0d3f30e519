package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The registry asks for a terminator whenever a program binds, and removes it when the channel to the program closes.
// Here a program that hosts through two routers restarts once.
func ExampleRun_bindsRegistry() {
	p, err := plan.Parse("sdk", `
		# sdk: a program that hosts through two routers restarts.
		cluster controllers=1 routers=2
		sdk web via rtr1,rtr2
		1m restart sdk1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(outcome.Report.Creates, "creates,", outcome.Report.Deletes, "deletes")
	// Output:
	// 4 creates, 2 deletes
}

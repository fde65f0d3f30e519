package outage_test

import (
	"fmt"
	"log"

	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A router that may not create its terminator leaves the service unreachable. A Watch says why.
func Example() {
	p, err := plan.Parse("no-policy", `
		# no-policy: the second policy comes after the router has given up.
		cluster controllers=1 routers=1
		1m  bind db on rtr1
		20m allow db on rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-1.1.8")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	var w *outage.Watch
	play.Watch(outcome, func(cfg *model.Config) sim.Observer[model.Msg] {
		w = outage.New(cfg)
		return w
	}, nil)

	for _, service := range w.Explain(w.Unreachable()) {
		fmt.Println(service.Says)
		for _, obstacle := range service.Hosts {
			fmt.Printf("%s: %s\n", obstacle.Host, obstacle.Cause)
		}
	}
	// Output:
	// has no terminators
	// rtr1: rtr1 has given up after too many failures
}

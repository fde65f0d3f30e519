package gauge_test

import (
	"fmt"
	"log"

	"gyre/checker/gauge"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Gauge measures the work of a run. Here a router creates a terminator at each of its two starts, and the controller
// deletes the first.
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
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	var g *gauge.Gauge
	play.Watch(outcome, func(cfg *model.Config) sim.Observer[model.Msg] {
		g = gauge.New(cfg)
		return g
	}, nil)

	reading := g.Read(sim.Time(outcome.Virtual))
	fmt.Println(reading.Log, "log entries about terminators,", reading.Idle, "without effect")
	// Output:
	// 3 log entries about terminators, 0 without effect
}

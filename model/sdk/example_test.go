package sdk_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// bindRequests prints each request of a program to host a service.
type bindRequests struct{}

func (bindRequests) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (bindRequests) Event(sim.Time, sim.Outside)            {}

func (bindRequests) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind == sim.Send && e.Msg.Kind == model.SDKBind {
		fmt.Println("bind in minute", int(sim.Duration(s.At)/sim.Minute))
	}
}

// The line "sdk" of a scenario adds a program that hosts a service. This one binds through two routers, and does so
// again after its restart.
func Example() {
	p, err := plan.Parse("sdk", `
		# sdk: a program that hosts through two routers restarts.
		cluster controllers=1 routers=2
		sdk web via rtr1,rtr2
		1m restart sdk1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	observers := []sim.Observer[model.Msg]{bindRequests{}}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	_, err = play.Run(p, play.Options{Algorithm: algorithm, Observers: observers})
	if err != nil {
		log.Fatal(err)
	}
	// Output:
	// bind in minute 0
	// bind in minute 0
	// bind in minute 1
	// bind in minute 1
}

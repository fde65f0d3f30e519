package view_test

import (
	"fmt"
	"log"

	"gyre/checker/view"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A View observes a run and knows the state of the cluster. Here the leader changes once.
func Example() {
	p, err := plan.Parse("new-leader", `
		# new-leader: another controller wins an election.
		cluster controllers=3 routers=1
		service web on rtr1
		1s  elect ctl1
		1m  elect ctl2
		settle 10m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	var v *view.View
	play.Watch(outcome, func(cfg *model.Config) sim.Observer[model.Msg] {
		v = view.New(cfg)
		return v
	}, nil)

	fmt.Println("leader:", outcome.Names.Nodes[v.Leader.Node])
	fmt.Println("unreachable services:", len(v.Unreachable()))
	// Output:
	// leader: ctl2
	// unreachable services: 0
}

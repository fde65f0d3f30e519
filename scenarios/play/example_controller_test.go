package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// writes prints the log entries that controllers apply.
type writes struct{}

func (writes) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (writes) Event(sim.Time, sim.Outside)            {}

func (writes) Effect(_ sim.Stamp, e *sim.Effect[model.Msg]) {
	entry, ok := e.Msg.Body.(*model.Entry)
	if e.Kind == sim.Note && e.Msg.Kind == model.NoteApplied && ok {
		fmt.Println(entry.Verb)
	}
}

// Run calls controller.New for each controller of a scenario. Here a controller validates the terminators of
// a router that has restarted, and deletes the one that the router has forgotten.
func ExampleRun_controller() {
	p, err := plan.Parse("restart", `
		# restart: the router is down for twenty seconds.
		cluster controllers=1 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	observers := []sim.Observer[model.Msg]{writes{}}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	_, err = play.Run(p, play.Options{Algorithm: algorithm, Observers: observers})
	if err != nil {
		log.Fatal(err)
	}
	// Output:
	// create
	// delete
	// create
}

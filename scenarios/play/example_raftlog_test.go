package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// elections passes all notes to a monitor, and prints each new leader.
type elections struct{ monitor *raftlog.Monitor }

func (elections) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (elections) Event(sim.Time, sim.Outside)            {}

func (o elections) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind != sim.Note {
		return
	}
	o.monitor.Observe(s.Node, &e.Msg)
	if e.Msg.Kind == model.NoteLeader && e.Msg.Flags&model.On != 0 {
		fmt.Printf("ctl%d leads\n", s.Node)
	}
}

// A raftlog.Monitor checks the invariants of raft on the notes of the controllers, here across a crash of the leader.
// It panics at a violation.
func ExampleRun_raftMonitor() {
	p, err := plan.Parse("crash", `
		# crash: the leader is down for half a minute.
		cluster controllers=3 routers=1
		1s elect ctl1
		1m crash ctl1 for=30s
		settle 1m`)
	if err != nil {
		log.Fatal(err)
	}
	observers := []sim.Observer[model.Msg]{elections{raftlog.NewMonitor()}}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	_, err = play.Run(p, play.Options{Algorithm: algorithm, Observers: observers})
	if err != nil {
		log.Fatal(err)
	}
	// Output:
	// ctl1 leads
	// ctl3 leads
}

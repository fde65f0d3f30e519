package play_test

import (
	"fmt"
	"log"

	"gyre/checker/explain"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A run with a violation is replayed with an explain.Recording, which then adds the causes to the verdicts.
func ExampleRun_explain() {
	p, err := plan.Parse("deleted", `
		# deleted: an operator deletes a terminator that is in use.
		cluster controllers=1 routers=1
		service web on rtr1
		1m delete web on rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	var recording *explain.Recording
	play.Watch(outcome, func(cfg *model.Config) sim.Observer[model.Msg] {
		recording = explain.Record(cfg)
		return recording
	}, nil)

	verdicts := []verdict.Verdict{outcome.Report.Verdict("no-missing")}
	recording.Explain(verdicts)
	for _, link := range verdicts[0].Chain { // The newest cause comes first.
		fmt.Println(link.What)
	}
	// Output:
	// timer (raft): applied the operator's delete of rtr1#1
	// command op-entry delete
	// got create-reply rtr1#1: finished creating rtr1#1
	// got create-request rtr1#1
	// timer (hosting), a ticker: asked to create rtr1#1
}

package play_test

import (
	"fmt"
	"log"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// With gossip, an operator who deletes a hosted terminator leaves a tombstone that the router cannot replace. The
// setting "mends" switches on the proposed fixes.
func ExampleRun_gossip() {
	p, err := plan.Parse("tombstone", `
		# tombstone: an operator deletes a terminator that is in use.
		cluster controllers=3 routers=1
		service web on rtr1
		1m delete web on rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	for _, settings := range [][]string{nil, {"mends=all"}} {
		outcome, err := play.Run(p, play.Options{Algorithm: model.GossipAlgorithm(), Set: settings})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(settings, "no-missing", outcome.Report.Verdict("no-missing").Status)
	}
	// Output:
	// [] no-missing violated
	// [mends=all] no-missing holds
}

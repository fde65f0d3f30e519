package doubt

import (
	"fmt"

	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// standaloneSeeds is how many seeds must pass without raft before WithoutRaft says so.
const standaloneSeeds = 10

// WithoutRaft returns a remark if run o has one controller with raft, and violates a property that holds if the
// controller is standalone. Otherwise it returns "". The violation stands, because a cluster of one is real too.
func WithoutRaft(o *play.Outcome, property string) string {
	if o.Plan == nil || o.Plan.Standalone || o.Algorithm.Release >= model.ZitiGossip || !o.Breaks(property) {
		return ""
	}
	standalone := o.Plan.AsStandalone()
	if standalone == nil {
		return ""
	}
	run, seeds := *o, min(standaloneSeeds, max(2, maxPairEvents/max(1, o.Events)))
	result := "passes"
	for n := range seeds {
		run.Seed = o.Seed + sim.Seed(n)
		again, err := withPlan(standalone)(run)
		if !isComplete(again, err) || again.Breaks(property) {
			return ""
		}
		if Violates(again, nil) {
			result = "has other failures, but does not violate " + property
		}
	}
	return fmt.Sprintf("ctl1 runs raft, as a cluster of one. Without raft, the run %s with this seed and the next %d. "+
		"If your controller's configuration has db: and no cluster:, add the line \"standalone\" to the scenario.",
		result, seeds-1)
}

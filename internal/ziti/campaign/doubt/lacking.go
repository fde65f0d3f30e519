package doubt

import (
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/play"
)

// Lacking returns a doubt for each catalogued bug that the tested version always has, and that only a newer release of
// the model can switch on. That release stands in: the bug counts if it violates a property there which holds without
// it. Races are left to Races.
func Lacking(o *play.Outcome, tested string) (doubts []Doubt) {
	if len(o.Plan.Steps) == 0 || o.Plan.OwnVersion() != "" || o.Fault != nil {
		return nil
	}
	for _, b := range model.LackingBugs(tested) {
		info := b.Info()
		if info.Race != "" || info.Releases == nil {
			continue
		}
		broken := violatedIn(o, info.ShownIn())
		if broken == nil {
			continue
		}
		anyway := violatedIn(o, info.HoldsIn())
		broken = slices.DeleteFunc(broken, func(property string) bool {
			return slices.Contains(anyway, property) || o.Report.Verdict(property).Status == verdict.Violated
		})
		// Both such bugs, B07 and B34, are in the router data model, of which the old tunneler makes no use.
		newTunneler := func(r *process) bool { return r.cfg.Release >= model.Ziti118 }
		if len(broken) > 0 && slices.ContainsFunc(historyOf(o, tested).routers, newTunneler) {
			why := fmt.Sprintf("%s has a bug that its model lacks (%s). In %s it breaks %s", tested, bugAndReport(b),
				info.ShownIn(), broken[0])
			topic := Topic{Kind: "lacks-" + b.String(), Version: tested, Names: broken[0]}
			doubts = append(doubts, Doubt{Topic: topic, RunAs: "in the model", Why: why, Breaks: broken})
		}
	}
	return doubts
}

// violatedIn returns the properties that the scenario and seed of o violate in another algorithm.
func violatedIn(o *play.Outcome, algorithm string) []string {
	other := *o
	other.Algorithm, _ = model.LookupAlgorithm(algorithm)
	again, err := other.Supposing(play.Supposed{})
	if err != nil || again.Fault != nil {
		return nil
	}
	return again.Violated()
}

package attribution

import (
	"slices"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// A designLimit is something that the algorithms give up by design. It has no fix, so its experiment changes the
// scenario instead.
type designLimit struct {
	Bug
	property  string
	isReached func(p *plan.Plan) bool
	lift      func(p *plan.Plan) *plan.Plan // returns a copy of the scenario that stays within the limit
}

var limits = []*designLimit{{
	Bug: Bug{
		Name: "throttled", Title: "creates wait their turn for more than a minute",
		Known: "by design: the scenario lets a router send only a few requests at a time",
	},
	property: "reachable",
	isReached: func(p *plan.Plan) bool {
		return slices.ContainsFunc(p.Settings, isThrottle) && mostTerminatorsOfOneRouter(p) >= manyTerminators
	},
	lift: func(p *plan.Plan) *plan.Plan {
		p = p.Clone()
		p.Settings = slices.DeleteFunc(p.Settings, isThrottle)
		return p
	},
}}

// manyTerminators is the number of terminators that take a minute if they are created one by one, over the slowest
// links of generated scenarios.
const manyTerminators = 20

// isThrottle reports whether a setting limits how many requests of a router are under way.
func isThrottle(s plan.Setting) bool { return s.Name == "window-max" || s.Name == "send-queue" }

func mostTerminatorsOfOneRouter(p *plan.Plan) (most int) {
	hosted := map[sim.NodeID]int{}
	p.EachHosted(func(_ string, router sim.NodeID, count int) {
		hosted[router] += max(1, count)
		most = max(most, hosted[router])
	})
	return most
}

// designLimits returns the limit without which the property holds, if there is one. The documented bugs are fixed
// in its trials, because they have been ruled out as the only cause.
func (e *experiment) designLimits(property string) []string {
	for _, limit := range limits {
		if limit.property != property || !limit.isReached(e.failed.Plan) {
			continue
		}
		if _, ok := e.holdsWithSomeFixSet(property, trialKey{lifted: limit}); ok {
			return []string{limit.Name}
		}
	}
	return nil
}

package generate

import (
	"slices"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Choose returns a copy of a scenario adapted to ziti-gossip, the design in which terminators spread by gossip. It
// picks a random value for each design option that the scenario does not set, and adds a drain directive to one
// scenario in eight. It also lengthens the fault-free end of the run, so that records of deletions (tombstones) can
// expire.
func Choose(p *plan.Plan, seed sim.Seed) *plan.Plan {
	adapted, rng := *p, seed.Stream("design")
	adapted.Settings = slices.Clone(p.Settings)
	// A Question is a design option, and its first choice is the default. The cost of gossip is picked in the same way,
	// with its default ("") listed twice to make it more likely.
	cost := model.Question{Name: "gossip-cost", Choices: []model.Choice{"", "", "10us", "5ms"}}
	for _, question := range append(new(model.Design).Questions(), cost) {
		choice := question.Choices[rng.Below(uint64(len(question.Choices)))]
		alreadySet := slices.ContainsFunc(p.Settings, func(x plan.Setting) bool { return x.Name == question.Name })
		if !alreadySet && choice != question.Choices[0] {
			adapted.Settings = append(adapted.Settings, plan.Setting{Name: question.Name, Value: string(choice)})
		}
	}
	if rng.Chance(1, 8) {
		addDrain(&adapted, &rng)
	}
	adapted.Settle = max(adapted.Settle, settleDuration(&adapted, model.ZitiGossip)+5*sim.Minute)
	return &adapted
}

// addDrain adds a directive that drains the terminators of a random, initially hosted service on one router, so that
// calls go to others. It happens at a random time before the fault-free end of the run.
func addDrain(p *plan.Plan, rng *sim.Stream) {
	var candidates []plan.Directive
	add := func(service string, router sim.NodeID, _ int) {
		// Node ids count from 1, and routers come after controllers and spares.
		on := routerName(int(router) - 1 - p.Controllers - p.Spares)
		candidates = append(candidates, plan.Directive{Verb: "drain", Service: service, Nodes: []string{on}})
	}
	p.EachHosted(add)
	// For an SDK process, use the first router through which it hosts.
	p.EachSDK(func(line *plan.SDKs, _ sim.NodeID) {
		const terminators = 1
		add(line.Service, p.Resolve(line.Via, noLeader)[0], terminators)
	})
	if len(candidates) == 0 {
		return
	}
	drain := candidates[rng.Below(uint64(len(candidates)))]
	offset := rng.Between(0, settleStart(p).Sub(0))
	drain.At = sim.Time(offset / sim.Millisecond * sim.Millisecond) // in whole milliseconds
	p.Steps = append(slices.Clone(p.Steps), drain)
	p.Sort()
}

package generate

import (
	"slices"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Choose returns a copy of a scenario adapted to ziti-gossip, the design in which terminators spread by gossip. It
// picks the design's options at random, and adds a drain directive to one scenario in eight. It also lengthens the
// fault-free end of the run, so that records of deletions (tombstones) can expire.
func Choose(p *plan.Plan, seed sim.Seed) *plan.Plan {
	adapted, rng := *p, seed.Stream("design")
	adapted.Settings = append(slices.Clone(p.Settings), pickDesignSettings(p.Settings, &rng)...)
	if rng.Chance(1, 8) {
		addDrain(&adapted, &rng)
	}
	adapted.Settle = max(adapted.Settle, settleDuration(&adapted, model.ZitiGossip)+5*sim.Minute)
	return &adapted
}

// pickDesignSettings picks a random value for each option of the gossip design, and for the cost of gossip. It returns
// those that differ from the default and are not among the existing settings.
func pickDesignSettings(existing []plan.Setting, rng *sim.Stream) (picked []plan.Setting) {
	const defaultCost = "" // listed twice to make it more likely
	cost := model.Question{Name: "gossip-cost", Choices: []model.Choice{defaultCost, defaultCost, "10us", "5ms"}}
	options := append(new(model.Design).Questions(), cost)
	for _, option := range options {
		choice := option.Choices[rng.Below(uint64(len(option.Choices)))]
		isDefault := choice == option.Choices[0]
		alreadySet := slices.ContainsFunc(existing, func(s plan.Setting) bool { return s.Name == option.Name })
		if !isDefault && !alreadySet {
			picked = append(picked, plan.Setting{Name: option.Name, Value: string(choice)})
		}
	}
	return picked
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
	offset := rng.Between(0, p.SettleStart().Sub(0))
	drain.At = sim.Time(offset / sim.Millisecond * sim.Millisecond) // in whole milliseconds
	p.Steps = append(slices.Clone(p.Steps), drain)
	p.Sort()
}

package generate

import (
	"gyre/internal/harness"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// maybeAddUpgrade adds an upgrade to one scenario in twenty-four. It has a random stream of its own, so the other
// scenarios do not change because of it.
func (g *generator) maybeAddUpgrade(s sim.Stream) {
	if s.Chance(1, 24) {
		g.rng = s
		g.addEpisode(episode{"upgrade", 1, upgradeEpisode})
	}
}

// upgradeEpisode returns directives that upgrade the controllers one by one, and then all routers at once, in the order
// that OpenZiti asks for. Controllers of mixed releases refuse all writes. A spare controller would join later with the
// old release and cause that again, so the result is nil for a scenario with spares.
func upgradeEpisode(g *generator) *draft {
	if g.plan.Spares > 0 {
		return nil
	}
	gap := g.pickMillis(2000, 5000, 20_000, 60_000) // between two upgrades; one of these at random
	length := gap * sim.Duration(g.plan.Controllers+1)
	at := g.pickTime(length)
	d := &draft{}
	upgrade := func(at sim.Time, names []string, ids []sim.NodeID) {
		// Verdicts use the final release, so the newest is the strictest.
		d.add(at, "upgrade", func(s *plan.Directive) { s.Nodes, s.Word = names, model.Newest().Name })
		d.markDown(g, ids, at, at.Add(harness.RestartDown))
	}
	// Node ids count from 1, with the controllers before the routers.
	for i := range g.plan.Controllers {
		upgrade(at.Add(gap*sim.Duration(i)), []string{controllerName(i)}, []sim.NodeID{sim.NodeID(i + 1)})
	}
	var routers []sim.NodeID
	for i := range g.plan.Routers {
		routers = append(routers, sim.NodeID(1+g.plan.Controllers+i))
	}
	upgrade(at.Add(length), []string{plan.GroupRouters}, routers)
	// Keep other generated directives from writing during the upgrade and the election after it.
	d.noWrites = append(d.noWrites, span{wholeCluster, at, at.Add(length + electionMax)})
	return d
}

package generate

import (
	"slices"
	"strconv"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// Processes with SDKs have a random stream of their own. So the rest of a scenario is the same with and without them.

// addSDKs adds, to one scenario in five, processes that host a service through an OpenZiti SDK, and up to four faults
// of those processes. It does nothing unless Config.SDKs is set.
func (g *generator) addSDKs(rng sim.Stream) {
	if !g.config.SDKs || !rng.Chance(1, 5) && (!g.config.dense || !rng.Chance(1, 3)) {
		return
	}
	p := g.plan
	hosts := plan.SDKs{Service: "edge", Via: g.pickRouters(&rng), Count: g.skewedSize(&rng, 1, 3, 8, 30)}
	if g.config.dense {
		hosts.Count = min(hosts.Count, 2)
	}
	if rng.Chance(1, 3) { // a service that routers host as well
		hosts.Service = p.Services[0].Names()[0]
	}
	p.SDKs = append(p.SDKs, hosts)
	for range 1 + rng.Below(4) {
		for range sdkEpisodeTries {
			// Try again if the fault is ruled out, or conflicts with earlier directives.
			d := g.sdkEpisode(&rng)
			isRuledOut := slices.ContainsFunc(d.steps, func(s plan.Directive) bool { return !g.config.allows(s.Verb) })
			if !isRuledOut && g.commit(d) {
				break
			}
		}
	}
}

// sdkEpisodeTries is how many episodes are drawn until one does not contradict the scenario.
const sdkEpisodeTries = 8

// sdkEpisode returns directives for one disturbance of a random process that hosts through an SDK: a restart, crash or
// pause, a closed or reopened listener, or stalled connections.
func (g *generator) sdkEpisode(rng *sim.Stream) *draft {
	p := g.plan
	name := "sdk" + strconv.Itoa(1+int(rng.Below(uint64(p.SDKCount()))))
	// Both are rounded down to whole seconds.
	from := g.timelineStart.Add(rng.Between(0, g.timelineEnd.Sub(g.timelineStart)) / sim.Second * sim.Second)
	length := rng.Between(sim.Second, 90*sim.Second) / sim.Second * sim.Second
	d := &draft{}
	add := func(at sim.Time, verb string) {
		d.steps = append(d.steps, plan.Directive{At: at, Verb: verb, Nodes: []string{name}})
	}
	switch rng.Below(6) {
	case 0:
		add(from, "restart")
		length = 2 * sim.Second
	case 1:
		add(from, "crash")
		add(from.Add(length), "start")
	case 2:
		add(from, "pause")
		add(from.Add(length), "resume")
	case 3:
		add(from, "unlisten")
		add(from.Add(length), "listen")
	case 4:
		add(from, "rebind")
	case 5:
		pair := []plan.Pair{{From: name, To: plan.GroupRouters, Both: true}}
		d.steps = append(d.steps, plan.Directive{At: from, Verb: "stall", Pairs: pair},
			plan.Directive{At: from.Add(length), Verb: "unstall", Pairs: pair})
	}
	// No other episode may disturb the process meanwhile.
	d.disturbed = append(d.disturbed, span{p.Node(name), from, from.Add(length + sim.Second)})
	return d
}

package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A host is a router or a program that hosts a service from the start.
type host struct {
	service, name string
	routers       []string // that a program uses
}

// maxRows bounds the product of routers and services.
const maxRows = 2000

// addNodes draws the controllers, the routers and the hosts.
func (g *generator) addNodes() {
	rng, w := &g.rng, g.weights
	g.members, g.routers = min(g.Controllers, w.controllers.draw(rng)), min(g.Routers, w.routers.draw(rng))
	g.spares = min(g.Controllers-g.members, w.spares.draw(rng))
	hosts := w.hosts.draw(rng)
	if g.Shared {
		hosts, g.routers = max(2, hosts), min(g.Routers, max(2, g.routers))
	}
	g.addHeader("cluster controllers=%d routers=%d spares=%d", g.members, g.routers, g.spares)
	if g.members > 2 && w.nonVoters.draw(rng) {
		g.header[0] += fmt.Sprint(" voters=", 2+g.below(g.members-2))
	}
	if g.members+g.spares == 1 && g.allows("standalone") && w.standalone.draw(rng) {
		g.addHeader("standalone")
	}
	routers, group := g.routers, plan.GroupRouters
	if g.SDKs && g.routers == 2 && g.allows("twin") && g.allows("crash") && g.allows("start") && w.twin.draw(rng) {
		g.hasTwin, routers, group = true, 1, "rtr1"
	}
	g.addHosts(hosts, routers)
	g.services = 1 + min(g.Services-1, w.services.draw(rng), maxRows/g.routers)
	if g.services > 1 {
		g.addHeader("services %d on %s", g.services-1, group)
		g.hosts = append(g.hosts, host{service: plan.GroupServices, name: routerName(g.below(routers))})
	}
	if g.hasTwin {
		g.addHeader("twin rtr2 of rtr1")
		g.addAt(0, "crash rtr2")
	}
}

// addHosts adds n hosts of one service. Each begins with another of the routers.
func (g *generator) addHosts(n, routers int) {
	rng, w := &g.rng, g.weights
	var onRouters, programs []string
	for i := range n {
		h := host{service: "web", name: routerName(i % routers)}
		if g.SDKs && w.program.draw(rng) {
			h.name = fmt.Sprint("sdk", g.programs+1)
			for k := range min(routers, w.routersOfProgram.draw(rng)) {
				h.routers = append(h.routers, routerName((i+k)%routers))
			}
			count := min(g.Services, w.programs.draw(rng))
			line := fmt.Sprintf("sdk web via %s%s client=%s%s", strings.Join(h.routers, ","), unlessOne("x", count),
				w.client.draw(rng), w.programLimit.draw(rng))
			if g.members > 1 && w.legacy.draw(rng) {
				// Only one controller knows the sessions, so nothing could serve the programs if the routers lost it for good.
				line += " legacy=" + controllerName(g.below(g.members))
				g.isTiedToController, g.Without = true, append(slices.Clip(g.Without), "disconnect", "connect", "leave")
			}
			programs, g.programs = append(programs, line), g.programs+count
		} else if !slices.Contains(onRouters, h.name) {
			onRouters = append(onRouters, h.name)
		}
		g.hosts = append(g.hosts, h)
	}
	if onRouters != nil { // A service must be declared before a program names it.
		g.addHeader("service web on %s%s", strings.Join(onRouters, ","), unlessOne("terminators", w.terminators.draw(rng)))
	}
	g.header = append(g.header, programs...)
}

// unlessOne returns an option whose default is one.
func unlessOne(key string, n int) string {
	if n == 1 {
		return ""
	}
	return fmt.Sprintf(" %s=%d", key, n)
}

// addSettings draws the lines of the header that declare no node.
func (g *generator) addSettings() {
	rng, w := &g.rng, g.weights
	params, isSet := model.DefaultParams(), map[string]bool{}
	set := func(name, value string) {
		next := params
		err := next.Set(name, value)
		if err == nil && !isSet[name] && !closesHealthyChannels(&next) {
			params, isSet[name] = next, true
			g.addHeader("set %s=%s", name, value)
		}
	}
	longest := g.addLatencies(set)
	if g.members+g.spares > 1 && 2*longest >= model.Ziti100.Params().RaftLease {
		// Distant controllers get the raft timeouts of OpenZiti 1.2.1, as their operator would have to set them. With the
		// defaults of older versions, no leader would stay in office, and the scenario would test nothing else.
		p := model.DefaultParams()
		set("raft-heartbeat", p.RaftHeartbeat.String())
		set("raft-election", p.RaftElection.String())
		set("raft-lease", p.RaftLease.String())
	}
	for range w.settings.draw(rng) {
		set(g.drawSetting())
	}
	if g.Depth > 0 || w.shuffle.draw(rng) {
		g.addHeader("shuffle")
	}
	if g.allows("connect") && w.manual.draw(rng) {
		g.addHeader("connect manual")
		g.addAt(0, "connect routers->%s", controllerName(g.below(g.members)))
	}
	if g.members > 1 && g.allows("disconnect") && w.missingEndpoint.draw(rng) {
		g.addAt(warmUp, "disconnect routers->%s", oneOf(rng, plan.GroupLeader, controllerName(g.below(g.members))))
	}
}

// closesHealthyChannels reports whether a channel counts as silent before its next heartbeat is sent. Such settings
// contradict each other: no software that obeys both could keep a channel open.
func closesHealthyChannels(p *model.Params) bool {
	return p.CloseSilent <= p.HeartbeatEvery+p.HeartbeatCheck
}

// addLatencies draws the latencies of the links. It returns the longest time of a message between controllers.
func (g *generator) addLatencies(set func(name, value string)) sim.Duration {
	rng, w := &g.rng, g.weights
	if g.hasPriorities() {
		set("jitter", "0s")
		return g.addPriorities()
	}
	latency := w.latency.draw(rng) * sim.Millisecond
	jitter := latency * w.jitter.draw(rng) / 100
	if latency != model.DefaultParams().Latency {
		set("latency", latency.String())
	}
	if jitter != model.DefaultParams().Jitter {
		set("jitter", jitter.String())
	}
	if g.members > 1 && w.distances.draw(rng) { // A router prefers the leader, and then the controller that is nearest.
		for i := range g.members {
			g.addHeader("link routers<->%s latency=%dms", controllerName(i), w.distance.draw(rng))
		}
	}
	return latency + jitter
}

// latencyStep is the difference between the latencies of two links with adjacent priorities.
const latencyStep = 7 * sim.Millisecond

// hasPriorities reports whether the scenario gets a priority schedule. A large cluster has too many links for one.
func (g *generator) hasPriorities() bool { return g.Depth > 0 && g.members*g.routers <= 60 }

// addPriorities gives each direction of each link of a controller a latency of its own, which decides the order of
// messages that race (PCT, Burckhardt et al., ASPLOS 2010). It returns the longest.
func (g *generator) addPriorities() sim.Duration {
	links := g.directedLinks()
	for i := range links {
		k := i + g.below(len(links)-i)
		links[i], links[k] = links[k], links[i]
		g.addHeader("link %s latency=%s", links[i], sim.Millisecond+sim.Duration(i)*latencyStep)
	}
	return sim.Duration(len(links)) * latencyStep
}

func (g *generator) directedLinks() (links []string) {
	for i := range g.members {
		for k := range g.members {
			if i != k {
				links = append(links, controllerName(i)+"->"+controllerName(k))
			}
		}
		for k := range g.routers {
			links = append(links, controllerName(i)+"->"+routerName(k), routerName(k)+"->"+controllerName(i))
		}
	}
	return links
}

// drawSetting sets one parameter to half or twice its default, or above a zero. A count may also become one, so that a
// small cluster reaches the limits that a large one does. The limits of the checks are no parameters of the system, and
// stay as they are.
func (g *generator) drawSetting() (name, value string) {
	rng := &g.rng
	params := model.DefaultParams()
	isCount := g.weights.settingIsCount.draw(rng)
	knob := oneOf(rng, slices.DeleteFunc(params.Knobs(), func(k model.Knob) bool {
		_, err := strconv.Atoi(k.Value())
		return k.Name == "reachable-within" || (err == nil) != isCount
	})...)
	for {
		if n, err := strconv.Atoi(knob.Value()); err == nil {
			value = strconv.Itoa(oneOf(rng, 1, n/2, n*2))
		} else if d, err := sim.ParseDuration(knob.Value()); err == nil {
			value = oneOf(rng, d/2, cmp.Or(d*2, sim.Second)).String()
		}
		if value != knob.Value() && new(params).Set(knob.Name, value) == nil {
			return knob.Name, value
		}
	}
}

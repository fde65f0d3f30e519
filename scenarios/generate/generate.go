// Package generate generates scenarios for fault injection. [Plan] generates one from a seed, and [Mutate] derives one
// from others.
package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Config limits the scenarios that Plan draws. Its zero value allows everything.
type Config struct {
	Controllers int           // at most, spares included; 0 is 9
	Routers     int           // at most; 0 is 50
	Services    int           // at most; 0 is 200
	Cards       int           // episodes in the timeline, at most; 0 is 14
	Depth       int           // if not 0, use a PCT schedule with this many change points; see addPrioritySchedule
	SDKs        bool          // some scenarios have processes with SDKs, which not every release can run
	OneRelease  bool          // no scenario has an upgrade, which not every algorithm can run
	Without     []string      // directives that no scenario has, so that known problems do not hide others
	Busy        bool          // faults recur, beside steady calls and edits
	FaultFree   bool          // only writes of the operator: no process and no link fails
	Settle      model.Release // the settle phase suits this release; 0 is every release
	Cluster     sim.Seed      // draws the nodes and first services; 0: the seed of the scenario does

	dense bool // a short timeline, and more often programs: see Dense
}

// Default limits of generated scenarios.
const (
	maxGeneratedRouters     = 50
	maxGeneratedServices    = 200
	maxEpisodes             = 14
	maxGeneratedTerminators = 2000 // terminators
)

func (c Config) withDefaults() Config {
	c.Controllers = clampLimit(c.Controllers, plan.ControllersMax)
	c.Routers = clampLimit(c.Routers, maxGeneratedRouters)
	c.Services = clampLimit(c.Services, maxGeneratedServices)
	c.Cards = clampLimit(c.Cards, maxEpisodes)
	return c
}

// allows reports whether a scenario may have a directive with the given verb.
func (c Config) allows(verb string) bool {
	isFault := plan.Form(verb).Effects != 0
	return !slices.Contains(c.Without, verb) && (!c.FaultFree || !isFault)
}

func clampLimit(n, most int) int {
	if n <= 0 || n > most {
		return most
	}
	return n
}

// Plan generates a scenario from a seed. Its timeline consists of episodes (Config.Cards), such as a crash followed by
// a restart. Plan first picks a random subset of the kinds of episodes (swarm testing: omitting features finds more
// bugs), then shuffles them and adds them one by one. Several controllers, slow links and frequent changes of one
// service are favored, because users saw terminators being created and deleted endlessly under those conditions. The
// fault-free end of the run (the settle phase) is long enough for every release.
func Plan(seed sim.Seed, config Config) *plan.Plan {
	config = config.withDefaults()
	g := &generator{config: config, swarm: seed.Stream("swarm"), rng: seed.Stream("plan")}
	g.plan = &plan.Plan{Name: "fuzz-" + seed.String(), Seed: seed}
	g.generateTopology(cmp.Or(config.Cluster, seed).Stream("topology"))
	g.generateSettings(seed.Stream("settings"))
	g.chooseTimeRange()
	g.addSDKs(seed.Stream("sdk"))
	episodes := g.chooseEpisodes()
	for _, e := range episodes {
		g.addEpisode(e)
	}
	if !config.OneRelease && !config.FaultFree {
		g.maybeAddUpgrade(seed.Stream("upgrade"))
	}
	if config.Depth > 0 {
		g.addPrioritySchedule(seed.Stream("priorities"))
	}
	if config.Busy {
		g.makeBusy()
	}
	g.allowForDistance()
	g.writeDescription()
	p := g.plan
	p.Sort()
	p.Settle = settleDuration(p, config.Settle)
	// Print and parse the scenario, to validate it and to return exactly what a saved file would give.
	text := p.String()
	parsed, err := plan.Parse(p.Name, text)
	sim.Assert(err == nil, "seed %s: what was generated is no plan: %v\n%s", seed, err, text)
	return parsed
}

// generateTopology picks the numbers of controllers, voters, spares and routers, and the services that are hosted from
// the start. Small clusters are the most likely.
func (g *generator) generateTopology(rng sim.Stream) {
	p, limits := g.plan, g.config
	weights := []int{1: 2, 2: 4, 3: 9, 4: 1, 5: 4, 6: 1, 7: 2, 8: 1, 9: 1} // by number of controllers
	p.Controllers = min(limits.Controllers, pickWeighted(&rng, weights))
	p.Voters = p.Controllers
	// Sometimes make some controllers non-voters, leaving at least two voters.
	if p.Controllers > 2 && rng.Chance(1, 8) {
		p.Voters = p.Controllers - 1 - int(rng.Below(uint64(p.Controllers-2)))
	}
	if room := limits.Controllers - p.Controllers; room > 0 && rng.Chance(1, 3) {
		p.Spares = min(room, 1+int(rng.Below(2)))
	}
	p.Routers = min(limits.Routers, g.skewedSize(&rng, 1, 1, 2, 2, 3, 3, 6, 15, maxGeneratedRouters))
	g.generateServices(&rng)
}

// generateServices picks the services that are hosted from the start. Routers times services stays within
// maxGeneratedTerminators.
func (g *generator) generateServices(rng *sim.Stream) {
	p := g.plan
	services := min(g.config.Services, g.skewedSize(rng, 1, 1, 2, 3, 5, 10, 30, 80, maxGeneratedServices))
	for p.Routers*services > maxGeneratedTerminators {
		services /= 2
	}
	perRouter := 0 // how many of the services every router hosts; 0 means all
	if services > 1 && p.Routers > 1 && rng.Chance(1, 2) {
		perRouter = 1 + int(rng.Below(uint64(services)))
	}
	terminators := 0 // for each service and router; 0 means one
	if rng.Chance(1, 6) && p.Routers*services < 200 {
		terminators = 2 + int(rng.Below(2))
	}
	if services == 1 {
		p.Services = []plan.Service{{Name: "web", On: g.pickRouters(rng), Terminators: terminators}}
		return
	}
	// Declare numbered services (svc1 and so on), and sometimes one more with a name of its own.
	p.Services = []plan.Service{{Count: services, On: []string{plan.GroupRouters}, Each: perRouter,
		Terminators: terminators}}
	if rng.Chance(1, 3) {
		p.Services = append(p.Services, plan.Service{Name: "web", On: g.pickRouters(rng)})
	}
}

// skewedSize returns a random size, biased towards small ones. It moves from one of the ascending bounds to the
// next with probability 0.7, and picks uniformly between the bound at which it stops and the previous one (or 1).
func (g *generator) skewedSize(s *sim.Stream, bounds ...int) int {
	i := 0
	for i+1 < len(bounds) && s.Chance(7, 10) {
		i++
	}
	low := 1
	if i > 0 {
		low = bounds[i-1]
	}
	return low + int(s.Below(uint64(bounds[i]-low+1)))
}

// pickWeighted returns a random index of weights, each with a probability proportional to its weight.
func pickWeighted(s *sim.Stream, weights []int) int {
	total := 0
	for _, w := range weights {
		total += w
	}
	n := int(s.Below(uint64(total)))
	for i := 0; ; i++ {
		n -= weights[i]
		if n < 0 {
			return i
		}
	}
}

// pickRouters returns one random router, the group of all routers, or a random subset of up to four.
func (g *generator) pickRouters(rng *sim.Stream) []string {
	n := g.plan.Routers
	switch {
	case n == 1 || rng.Chance(1, 2):
		return []string{routerName(int(rng.Below(uint64(n))))}
	case rng.Chance(1, 2):
		return []string{plan.GroupRouters}
	}
	names := []string{}
	for i := range n {
		if len(names) < 4 && rng.Chance(2, uint64(n)) {
			names = append(names, routerName(i))
		}
	}
	if len(names) == 0 {
		names = append(names, routerName(0))
	}
	return names
}

func routerName(i int) string     { return "rtr" + strconv.Itoa(i+1) }
func controllerName(i int) string { return "ctl" + strconv.Itoa(i+1) }

// tunableParams returns the parameters that a scenario may change, with their possible values.
func tunableParams() []struct {
	name   string
	values []string
} {
	return []struct {
		name   string
		values []string
	}{
		{"snapshot-every", []string{"5", "20", "100"}},
		{"validate-tick", []string{"5s", "1m"}},
		{"validate-age", []string{"1s", "30s"}},
		{"handler-max", []string{"500us", "50ms", "300ms"}},
		{"apply-cost", []string{"0s", "5ms", "50ms"}},
		{"ctrl-event-max", []string{"0s", "50ms", "500ms"}},
		{"heartbeat-every", []string{"2s", "20s"}},
		{"send-queue", []string{"1", "4"}},
		{"request-timeout", []string{"1s", "10s"}},
		{"window-max", []string{"1", "5"}},
		{"pool-workers", []string{"1", "3"}},
		{"forward-workers", []string{"1"}},
		{"reestablish-delay", []string{"1s"}},
		{"retry-age", []string{"30s"}},
	}
}

// generateSettings picks the network's latencies, up to three non-default model parameters, whether routers must be
// told of controllers explicitly (Manual), and whether simultaneous events are shuffled. It also sets g.maxDelay, its
// estimate of the longest message delay.
func (g *generator) generateSettings(rng sim.Stream) {
	p := g.plan
	set := func(name string, value string) {
		p.Settings = append(p.Settings, plan.Setting{Name: name, Value: value})
	}
	g.maxDelay = 12 * sim.Millisecond
	if rng.Chance(2, 5) { // high latency
		latency := []sim.Duration{50, 100, 150, 250, 400}[rng.Below(5)] * sim.Millisecond
		jitter := latency / sim.Duration([]int{1, 2, 5, 20}[rng.Below(4)])
		set("latency", latency.String())
		set("jitter", jitter.String())
		g.maxDelay = latency + jitter
	} else if rng.Chance(1, 6) {
		set("jitter", "0s")
	}
	// Sometimes change one to three parameters.
	if rng.Chance(1, 3) {
		params := tunableParams()
		chosen := make([]bool, len(params))
		for range 1 + rng.Below(3) {
			i := rng.Below(uint64(len(params)))
			if param := params[i]; !chosen[i] {
				set(param.name, param.values[rng.Below(uint64(len(param.values)))])
				chosen[i] = true
			}
		}
	}
	g.generateLinks(&rng)
	p.Manual = rng.Chance(1, 7)
	// A positive Depth asks for a priority schedule, which always shuffles.
	p.Shuffle = g.config.Depth > 0 || rng.Chance(1, 6)
}

// allowForDistance gives distant controllers the raft timeouts of OpenZiti 1.2.1, as their operator would have to. With
// the defaults of older versions, no leader would stay in office, and the scenario would test nothing else.
func (g *generator) allowForDistance() {
	p, longest := g.plan, g.maxDelay
	for _, link := range p.Links {
		if p.IsController(p.Node(link.Pair.From)) && p.IsController(p.Node(link.Pair.To)) {
			longest = max(longest, link.Latency+link.Jitter)
		}
	}
	if p.Controllers+p.Spares > 1 && 2*longest >= model.Ziti100.Params().RaftLease {
		p.Settings = append(p.Settings, plan.Setting{Name: "raft-heartbeat", Value: "3s"},
			plan.Setting{Name: "raft-election", Value: "5s"}, plan.Setting{Name: "raft-lease", Value: "3s"})
	}
}

// generateLinks sometimes gives each controller its own latency to the routers, as if they were on several
// continents, and sometimes slows the links between controllers.
func (g *generator) generateLinks(rng *sim.Stream) {
	p := g.plan
	if rng.Chance(1, 3) {
		for i := range p.Controllers {
			latency := []sim.Duration{1, 5, 35, 70, 100, 140, 300}[rng.Below(7)] * sim.Millisecond
			pair := plan.Pair{From: controllerName(i), To: plan.GroupRouters, Both: true}
			p.Links = append(p.Links, plan.LinkSetting{Pair: pair, Latency: latency, Jitter: latency / 10})
		}
	}
	if rng.Chance(1, 6) && p.Controllers+p.Spares > 1 {
		latency := []sim.Duration{35, 70, 140}[rng.Below(3)] * sim.Millisecond
		jitter := latency / 10
		pair := plan.Pair{From: plan.GroupControllers, To: plan.GroupControllers, Both: true}
		p.Links = append(p.Links, plan.LinkSetting{Pair: pair, Latency: latency, Jitter: jitter})
		g.maxDelay = max(g.maxDelay, latency+jitter)
	}
}

// addPrioritySchedule turns the scenario into a priority schedule (PCT, Burckhardt et al., ASPLOS 2010). Every
// direction of every link gets a latency of its own, which decides the order of messages that race. At each of
// Config.Depth random times, one link becomes the slowest.
func (g *generator) addPrioritySchedule(rng sim.Stream) {
	p := g.plan
	// Skip large clusters, which have too many links.
	if p.Controllers*p.Routers > 60 {
		return
	}
	const latencyStep = 7 * sim.Millisecond
	p.Links = p.Links[:0]
	p.Settings = append(removeSettings(p.Settings, "latency", "jitter"), plan.Setting{Name: "jitter", Value: "0s"})
	pairs := directedLinks(p)
	// Shuffle the links, and give each latencyStep more latency than the one before.
	for i := range pairs {
		k := i + int(rng.Below(uint64(len(pairs)-i)))
		pairs[i], pairs[k] = pairs[k], pairs[i]
		p.Links = append(p.Links, plan.LinkSetting{Pair: pairs[i], Latency: sim.Millisecond + sim.Duration(i)*latencyStep})
	}
	if g.config.FaultFree {
		return // a link that becomes slow is a fault
	}
	for range g.config.Depth {
		at := sim.Time(rng.Between(0, sim.Duration(g.timelineEnd)))
		// The delay exceeds the spread of all latencies, so this link becomes the slowest.
		extraDelay := latencyStep * sim.Duration(len(pairs)+int(rng.Below(uint64(len(pairs)))))
		p.Steps = append(p.Steps, plan.Directive{
			At: roundTime(&rng, at), Verb: "slow", Pairs: []plan.Pair{pairs[rng.Below(uint64(len(pairs)))]}, Span: extraDelay,
		})
	}
}

// directedLinks returns both directions of every link of a controller.
func directedLinks(p *plan.Plan) (pairs []plan.Pair) {
	for i := range p.Controllers {
		for k := range p.Controllers {
			if i != k {
				pairs = append(pairs, plan.Pair{From: controllerName(i), To: controllerName(k)})
			}
		}
		for k := range p.Routers {
			pairs = append(pairs, plan.Pair{From: controllerName(i), To: routerName(k)},
				plan.Pair{From: routerName(k), To: controllerName(i)})
		}
	}
	return pairs
}

// removeSettings returns a new list without the settings that have one of the names.
func removeSettings(list []plan.Setting, names ...string) []plan.Setting {
	kept := list[:0:0]
	for _, x := range list {
		if !slices.Contains(names, x.Name) {
			kept = append(kept, x)
		}
	}
	return kept
}

// writeDescription sets the scenario's leading comment: its name and seed, and the names of its episodes wrapped
// at about 100 columns.
func (g *generator) writeDescription() {
	g.plan.Story = []string{fmt.Sprintf("%s: drawn from seed %s.", g.plan.Name, g.plan.Seed)}
	names := ""
	for i, name := range g.episodeNames {
		if i > 0 {
			names += ", "
		}
		if len(names) > 100 {
			g.plan.Story = append(g.plan.Story, names)
			names = ""
		}
		names += name
	}
	if names != "" {
		g.plan.Story = append(g.plan.Story, names+".")
	}
}

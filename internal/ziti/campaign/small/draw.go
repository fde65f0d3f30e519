package small

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Draw returns a scenario beyond the bounds of the exhaustive search. It has three to seven steps, and its cluster,
// its times and its settings vary.
func Draw(seed sim.Seed) *plan.Plan {
	rng := seed.Stream("drawn")
	for { // The parser refuses a few combinations, such as a version for a standalone controller's spare.
		c := drawCluster(&rng)
		if p, err := c.parse("drawn-"+seed.String(), seed, c.drawTimeline(&rng)); err == nil {
			return generate.UntilVerdict(p)
		}
	}
}

func oneOf[T any](rng *sim.Stream, values ...T) T { return values[rng.Below(uint64(len(values)))] }

// drawCluster draws the nodes and the hosts of a cluster, and then its other lines.
func drawCluster(rng *sim.Stream) *topology {
	members, routers, spares := oneOf(rng, 1, 1, 3, 3, 3, 5), oneOf(rng, 1, 1, 2, 3), oneOf(rng, 0, 0, 1)
	c := &topology{
		controllers: []string{"ctl1", "ctl2", "ctl3"}[:min(members, 3)], routers: []string{"rtr1", "rtr2"}[:min(routers, 2)],
	}
	line := fmt.Sprintf("cluster controllers=%d routers=%d spares=%d", members, routers, spares)
	if members > 2 && rng.Chance(1, 8) {
		line += fmt.Sprint(" voters=", members-1)
	}
	c.header = []string{line}
	if members > 1 {
		c.controllers = append(c.controllers, plan.GroupControllers)
	}
	if spares > 0 {
		c.spares = []string{fmt.Sprint("ctl", members+1)}
	}
	hosts := plan.GroupRouters
	if routers == 2 && rng.Chance(1, 8) {
		c.hasTwin, c.routers, hosts = true, c.routers[:1], "rtr1"
	}
	c.drawHosts(rng, hosts)
	for _, v := range variations {
		if rng.Chance(1, v.oneIn) {
			c.header = append(c.header, v.lines(c, rng)...)
		}
	}
	if members+spares == 1 && rng.Chance(1, 2) {
		c.header = append(c.header, "standalone")
	}
	if c.hasTwin {
		c.header = append(c.header, "twin rtr2 of rtr1", "0s crash rtr2")
	}
	if slices.Contains(c.header, "connect manual") {
		c.header = append(c.header, "0s connect routers->"+oneOf(rng, c.controllers...))
	}
	if members > 1 {
		c.header = append(c.header, "1s elect ctl1")
	}
	return c
}

func (c *topology) drawHosts(rng *sim.Stream, routers string) {
	hasProgram := rng.Chance(1, 2)
	if !hasProgram || rng.Chance(1, 2) {
		c.hosted = append(c.hosted, [2]string{"web", "rtr1"})
		c.header = append(c.header, fmt.Sprintf("service web on %s terminators=%d",
			oneOf(rng, "rtr1", routers), oneOf(rng, 1, 1, 1, 3)))
	}
	if rng.Chance(1, 8) {
		c.hosted = append(c.hosted, [2]string{plan.GroupServices, "rtr1"})
		c.header = append(c.header, fmt.Sprintf("services %d on %s", oneOf(rng, 3, 10, 40), routers))
	}
	if hasProgram {
		c.hosted, c.programs = append(c.hosted, [2]string{"app", "sdk1"}), []string{"sdk1"}
		c.header = append(c.header, fmt.Sprintf("sdk app via %s x=%d client=%s%s", routers, oneOf(rng, 1, 1, 2),
			oneOf(rng, "sdk-golang", "sdk-golang", "ziti-edge-tunnel", "ziti-sdk-c"), oneOf(rng, "", "", " max=1")))
	}
}

// variations has the optional lines of a header, and how rarely each is drawn.
var variations = []struct {
	oneIn uint64
	lines func(c *topology, rng *sim.Stream) []string
}{
	{3, func(_ *topology, rng *sim.Stream) []string { return []string{drawSetting(rng)} }},
	{2, func(c *topology, rng *sim.Stream) (lines []string) { // A router prefers the controller that is nearest.
		for _, ctl := range c.nodes("CTL") {
			lines = append(lines, fmt.Sprintf("link routers<->%s latency=%dms", ctl, oneOf(rng, 1, 10, 100, 300)))
		}
		return lines
	}},
	{4, func(*topology, *sim.Stream) []string { return []string{"shuffle"} }},
	{8, func(*topology, *sim.Stream) []string { return []string{"connect manual"} }},
	{30, func(_ *topology, rng *sim.Stream) []string {
		return []string{"version " + oneOf(rng, "rtr1", plan.GroupControllers) + " " + previousRelease()}
	}},
}

// drawSetting returns a line that sets one parameter to half or twice its default, or just above it. The limits of the checks
// are no parameters of the system, and stay as they are.
func drawSetting(rng *sim.Stream) string {
	params := model.DefaultParams()
	isLimit := func(k model.Knob) bool { return k.Name == "reachable-within" }
	knob := oneOf(rng, slices.DeleteFunc(params.Knobs(), isLimit)...)
	for {
		n, err := strconv.ParseInt(knob.Value(), 10, 64)
		value := fmt.Sprint(oneOf(rng, n/2, n*2, n+1))
		if err != nil {
			d, _ := sim.ParseDuration(knob.Value())
			value = (oneOf(rng, d/2, d*2, d+sim.Second) / sim.Microsecond * sim.Microsecond).String()
		}
		if value != knob.Value() && new(params).Set(knob.Name, value) == nil {
			return "set " + knob.Name + "=" + value
		}
	}
}

// timeouts has the periods and timeouts of the model that last from a second to a few minutes, each once.
var timeouts = sync.OnceValue(func() (all []sim.Duration) {
	params := model.DefaultParams()
	for _, knob := range params.Knobs() {
		if d, err := sim.ParseDuration(knob.Value()); err == nil && sim.Second <= d && d <= 3*sim.Minute {
			all = append(all, d)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
})

// drawTime returns a time just below or above one of the model's timeouts: a few messages, or a second or two, away.
func drawTime(rng *sim.Stream) sim.Duration {
	margin := oneOf(rng, 4*model.DefaultParams().Latency, 2*sim.Second) / sim.Millisecond
	offset := rng.Between(-margin/2, margin) * sim.Millisecond
	return max(oneOf(rng, timeouts()...)+offset, sim.Millisecond)
}

// stepsByVerb caches the steps of a cluster, which depend only on its nodes.
var stepsByVerb sync.Map

// verbs returns the steps of the cluster, grouped by their verbs.
func (c *topology) verbs() (groups [][]step) {
	bare := *c
	bare.hasTwin = false
	bare.header = slices.DeleteFunc(slices.Clone(c.header), func(line string) bool {
		return !slices.Contains([]string{"cluster", "service", "services", "sdk", "standalone"}, strings.Fields(line)[0])
	})
	key := fmt.Sprint(c.controllers, c.spares, c.routers, c.hosted, slices.Contains(c.header, "standalone"))
	if cached, ok := stepsByVerb.Load(key); ok {
		return cached.([][]step)
	}
	previous := ""
	for _, s := range bare.steps(true) {
		if verb, _, _ := strings.Cut(string(s), " "); verb != previous {
			groups, previous = append(groups, nil), verb
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], s)
	}
	stepsByVerb.Store(key, groups)
	return groups
}

// drawTimeline draws steps whose verbs are equally likely. Half of them come within a few messages of the one before.
func (c *topology) drawTimeline(rng *sim.Stream) (lines []string) {
	at, verbs := warmUp+rng.Between(0, 60)*sim.Second, c.verbs()
	if c.hasTwin { // A twin that stays is a misconfiguration which no fix can serve, so this one is stopped again.
		stop := at + drawTime(rng)
		lines, at = []string{fmt.Sprint(at, " start rtr2"), fmt.Sprint(stop, " crash rtr2")}, stop
	}
	for range 3 + rng.Below(5) {
		t := standardTiming()
		t.span, t.delay, t.count = drawTime(rng), min(drawTime(rng), drawTime(rng)), 1+int(rng.Below(3))
		t.factor = oneOf(rng, t.factor/10, t.factor)
		lines = append(lines, fmt.Sprint(at, " ", oneOf(rng, oneOf(rng, verbs...)...).fill(at, t)))
		if rng.Chance(1, 2) {
			at += rng.Between(0, 6*model.DefaultParams().Latency/sim.Millisecond) * sim.Millisecond
		} else {
			at += min(drawTime(rng), drawTime(rng))
		}
	}
	return lines
}

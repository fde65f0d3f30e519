package small

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Draw returns a scenario beyond the bounds of the exhaustive search. It has three steps or more, and its cluster,
// its times and its settings vary.
func Draw(seed sim.Seed) *plan.Plan {
	rng := seed.Stream("drawn")
	for { // The parser refuses a few combinations, such as a version for a standalone controller's spare.
		c := drawCluster(&rng)
		if p, err := c.parse("drawn-"+seed.String(), seed, c.drawTimeline(&rng)); err == nil {
			return withVerdict(p)
		}
	}
}

func oneOf[T any](rng *sim.Stream, values ...T) T { return values[rng.Below(uint64(len(values)))] }

// weighted returns the first of the values four times in five, and otherwise one of the others in the same way.
func weighted[T any](rng *sim.Stream, values ...T) T {
	for len(values) > 1 && rng.Chance(1, 5) {
		values = values[1:]
	}
	return values[0]
}

// withVerdict returns p with a settle phase that suits its settings.
func withVerdict(p *plan.Plan) *plan.Plan {
	if p.Settings == nil {
		return p
	}
	return generate.UntilVerdict(p)
}

// drawCluster draws the nodes and the hosts of a cluster, and then its other lines.
func drawCluster(rng *sim.Stream) *topology {
	members, routers, spares := weighted(rng, 3, 1, 5), weighted(rng, 1, 2, 3), weighted(rng, 0, 1)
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
	if routers == 2 && rng.Chance(1, 4) {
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
	if !hasProgram || rng.Chance(1, 4) {
		c.hosted = append(c.hosted, [2]string{"web", "rtr1"})
		c.header = append(c.header, fmt.Sprintf("service web on %s terminators=%d",
			oneOf(rng, "rtr1", routers), oneOf(rng, 1, 1, 1, 3)))
	}
	if rng.Chance(1, 12) {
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
	{5, func(_ *topology, rng *sim.Stream) []string { return []string{drawSetting(rng)} }},
	{1, func(c *topology, rng *sim.Stream) (lines []string) { // A router prefers the controller that is nearest.
		for _, ctl := range c.nodes("CTL") {
			lines = append(lines, fmt.Sprintf("link routers<->%s latency=%dms", ctl, oneOf(rng, 1, 10, 100, 300)))
		}
		return lines
	}},
	{4, func(*topology, *sim.Stream) []string { return []string{"shuffle"} }},
	{6, func(*topology, *sim.Stream) []string { return []string{"connect manual"} }},
	{30, func(_ *topology, rng *sim.Stream) []string {
		return []string{"version " + oneOf(rng, "rtr1", plan.GroupControllers) + " " + previousRelease()}
	}},
}

// drawSetting returns a line that sets one parameter to half or twice its default, or above a zero. The limits of the
// checks are no parameters of the system, and stay as they are.
func drawSetting(rng *sim.Stream) string {
	params := model.DefaultParams()
	isLimit := func(k model.Knob) bool { return k.Name == "reachable-within" }
	knob := oneOf(rng, slices.DeleteFunc(params.Knobs(), isLimit)...)
	for {
		n, err := strconv.ParseInt(knob.Value(), 10, 64)
		value := fmt.Sprint(oneOf(rng, n/2, max(n*2, 1)))
		if err != nil {
			d, _ := sim.ParseDuration(knob.Value())
			value = (oneOf(rng, d/2, cmp.Or(d*2, sim.Second)) / sim.Microsecond * sim.Microsecond).String()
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

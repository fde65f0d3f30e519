// Package generate generates scenarios for fault injection. [Plan] generates one from a seed, and [Mutate] derives one
// from others.
//
// The generator knows no bug. Its steps follow from the table of verbs, and its times from the model's timeouts. How
// often it makes each choice stands in weights.go.
package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Config limits the scenarios that Plan draws. Its zero value allows everything.
type Config struct {
	Controllers int           // at most, spares included; 0 is 9
	Routers     int           // at most; 0 is 50
	Services    int           // at most, and so many programs in one line; 0 is 200
	Cards       int           // faults and changes in the timeline, at most, without the steps that end them; 0 is 14
	Depth       int           // if not 0, use a PCT schedule with this many change points; see addPriorities
	SDKs        bool          // some scenarios have processes with SDKs, or twins; the reference serves neither
	OneRelease  bool          // no scenario has an upgrade, which not every algorithm can run
	Without     []string      // directives that no scenario has, so that known problems do not hide others
	Busy        bool          // faults recur, beside steady calls and edits
	Shared      bool          // several hosts share a service, and each gets its faults and changes
	FaultFree   bool          // only writes of the operator: no process and no link fails
	Settle      model.Release // the settle phase suits this release; 0 is every release
	Cluster     sim.Seed      // draws the nodes and first services; 0: the seed of the scenario does
}

func (c Config) withDefaults() Config {
	limit := func(n, most int) int { return min(cmp.Or(max(n, 0), most), most) }
	c.Controllers, c.Routers = limit(c.Controllers, plan.ControllersMax), limit(c.Routers, 50)
	c.Services, c.Cards = limit(c.Services, 200), limit(c.Cards, 14)
	return c
}

// allows reports whether a scenario may have a line that begins with the given word.
func (c *Config) allows(verb string) bool {
	form := plan.Form(verb)
	isFault := form != nil && form.Effects != 0
	return !slices.Contains(c.Without, verb) && (!c.FaultFree || !isFault)
}

// A generator writes the text of one scenario.
type generator struct {
	Config
	rng     sim.Stream
	weights *weights

	members, spares, routers, services, programs int
	hosts                                        []host
	hasTwin                                      bool // rtr2 has the identity of rtr1, and runs only for a while
	isTiedToController                           bool
	broken                                       []string // the nodes that stay down
	header                                       []string
	timeline                                     []timedLine
	end                                          sim.Duration // of the last fault
}

type timedLine struct {
	at   sim.Duration
	text string // with its time
}

// Plan generates a scenario from a seed. Its timeline has one round or more, each about one host of a service. In a
// round, something happens to the controllers, to the host's router and to its terminator at about the same time, so
// that controllers have to answer from stale state. Faults overlap, and some directives may have no effect. The
// fault-free end of the run (the settle phase) is long enough for every release.
func Plan(seed sim.Seed, config Config) *plan.Plan {
	g := &generator{Config: config.withDefaults(), weights: newWeights()}
	g.rng = cmp.Or(config.Cluster, seed).Stream("header")
	g.addNodes()
	g.rng = seed.Stream("timeline")
	g.addHeader("seed %s", seed)
	g.addSettings()
	header, start, name := g.header, slices.Clip(g.timeline), "fuzz-"+seed.String()
	for attempt := 1; ; attempt++ { // The parser knows which steps a cluster cannot have.
		g.header, g.timeline, g.broken, g.end = header, start, nil, 0
		g.addTimeline()
		text := g.text(name, seed)
		p, err := plan.Parse(name, text)
		if err == nil {
			p.Settle = settleDuration(p, config.Settle)
			return p
		}
		sim.Assert(attempt < 1000, "seed %s: what was generated is no plan: %v\n%s", seed, err, text)
	}
}

func (g *generator) addHeader(format string, args ...any) {
	g.header = append(g.header, fmt.Sprintf(format, args...))
}

func (g *generator) addAt(at sim.Duration, format string, args ...any) {
	g.timeline = append(g.timeline, timedLine{at, at.String() + " " + fmt.Sprintf(format, args...)})
}

// text returns the scenario, with a settle phase of any length.
func (g *generator) text(name string, seed sim.Seed) string {
	lines := append([]string{fmt.Sprintf("# %s: drawn from seed %s.\n", name, seed)}, g.header...)
	byTime := func(a, b timedLine) int { return cmp.Compare(a.at, b.at) }
	for _, line := range slices.SortedStableFunc(slices.Values(g.timeline), byTime) {
		lines = append(lines, line.text)
	}
	lines = append(lines, "settle 1h")
	if g.broken != nil {
		lines[len(lines)-1] += " without=" + strings.Join(g.broken, ",")
	}
	return strings.Join(lines, "\n")
}

func routerName(i int) string     { return fmt.Sprint("rtr", i+1) }
func controllerName(i int) string { return fmt.Sprint("ctl", i+1) }

func oneOf[T any](rng *sim.Stream, values ...T) T { return values[rng.Below(uint64(len(values)))] }

// below returns a number from 0 to n-1.
func (g *generator) below(n int) int { return int(g.rng.Below(uint64(n))) }

// A choice has values, each with its weight.
type choice[T any] []struct {
	value  T
	weight int
}

// draw returns one of the values, with a probability that is proportional to its weight.
func (c choice[T]) draw(rng *sim.Stream) T {
	total := 0
	for _, option := range c {
		total += option.weight
	}
	n, i := int(rng.Below(uint64(total))), 0
	for ; n >= c[i].weight; i++ {
		n -= c[i].weight
	}
	return c[i].value
}

// A percentage is the probability of something that happens or not.
type percentage uint64

func (p percentage) draw(rng *sim.Stream) bool { return rng.Chance(uint64(p), 100) }

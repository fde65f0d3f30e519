// Package small lists all scenarios of up to three steps on a few small clusters, for an exhaustive search.
package small

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"sync"

	"gyre/internal/harness/enumerate"
	"gyre/internal/zitibase/steps"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A topology is the header of a scenario, and the nodes that its steps can hit. Nodes that are alike are named once.
type topology struct {
	steps.Targets
	header string
}

// warmUp is when the first step comes. The cluster has a leader and its terminators by then.
const warmUp = 20 * sim.Second

// clusters returns the clusters of the exhaustive search: one for each way in which controllers can be run. Each has a
// router that hosts a service itself, and a program that hosts another. A fault of all controllers at once needs only
// one, so in the cluster of three the steps hit the leader or a follower.
func clusters() []*topology {
	with := func(t steps.Targets, nodes, client, more string) *topology {
		t.Routers, t.Programs, t.NewService = []string{"rtr1"}, []string{"sdk1"}, "db"
		t.Hosted = [][2]string{{"web", "rtr1"}, {"app", "sdk1"}}
		return &topology{t, "cluster routers=1 " + nodes + "\nservice web on rtr1\nsdk app via rtr1 client=" + client + more}
	}
	alone := []string{"ctl1"}
	return []*topology{
		with(steps.Targets{Controllers: alone}, "controllers=1", "ziti-edge-tunnel", "\nstandalone"),
		with(steps.Targets{Controllers: alone, Spares: []string{"ctl2"}}, "controllers=1 spares=1", "sdk-golang", ""),
		with(steps.Targets{Controllers: []string{"ctl1", "ctl2"}, Peers: []string{plan.GroupControllers}},
			"controllers=3", "sdk-golang", "\n1s elect ctl1"),
	}
}

// parse returns the scenario with the given lines of the timeline. Its settle phase suffices for the default settings.
func (c *topology) parse(name string, seed sim.Seed, timeline ...string) (*plan.Plan, error) {
	p, err := plan.Parse(name, c.header+"\n"+strings.Join(timeline, "\n")+"\nsettle 45m")
	if err == nil {
		p.Seed = seed
	}
	return p, err
}

// gaps returns the times from one step to the next: while a request that the first has caused is under way, and when
// that request has timed out twice.
func gaps() []sim.Duration {
	p := model.DefaultParams()
	return []sim.Duration{p.Latency * 3 / 2, 2 * p.RequestTimeout}
}

// bounds describes the scenarios of the exhaustive search.
func bounds() string {
	t := steps.StandardTiming()
	return fmt.Sprintf("a standalone controller, one with a spare, or three; one router and one program; "+
		"steps %v or %v apart; faults of %v", gaps()[0], gaps()[1], t.Span)
}

// A timeline is a scenario of the exhaustive search, before it is parsed.
type timeline struct {
	cluster *topology
	lines   []string
	last    sim.Duration
}

// byLength has the timelines of one, two and three steps.
var byLength = sync.OnceValue(func() (lists [3]enumerate.List[timeline]) {
	timing := steps.StandardTiming()
	then := func(t timeline, s steps.Step) timeline {
		t.lines = append(slices.Clip(t.lines), s.At(t.last, timing))
		return t
	}
	wait := func(t timeline, gap sim.Duration) timeline {
		t.last += gap
		return t
	}
	for _, c := range clusters() {
		active, idle := c.distinctSteps()
		started := enumerate.Of(timeline{cluster: c, last: warmUp})
		for i := range lists {
			longer := enumerate.Product(started, enumerate.Of(active...), then)
			active, idle = append(active, idle...), nil
			lists[i], started = enumerate.Concat(lists[i], longer), enumerate.Product(longer, enumerate.Of(gaps()...), wait)
		}
	}
	return lists
})

// distinctSteps runs each step of the cluster alone, and returns one of each group whose runs are equal. Steps that do
// nothing alone are returned apart, since only an earlier step can give them an effect.
func (c *topology) distinctSteps() (active, idle []steps.Step) {
	t, seen := steps.StandardTiming(), map[uint64]bool{}
	var all []steps.Step
	for _, row := range steps.Verbs() {
		if row.Ends == "" { // Each fault ends by itself.
			all = append(all, c.Steps(&row)...)
		}
	}
	for _, s := range all {
		p, err := c.parse("", 1, s.At(warmUp, t))
		if err != nil { // The parser knows which verbs a cluster cannot have.
			continue
		}
		p.SettleAt, p.Settle = sim.Time(warmUp+t.Span+sim.Second), sim.Second
		switch o, err := play.Run(p, play.Options{Algorithm: model.Fixed(), Lean: true, Hush: true}); {
		case err != nil: // The search will report it.
			active = append(active, s)
		case len(o.Idle) > 0:
			idle = append(idle, s)
		case !seen[o.Digest]:
			active, seen[o.Digest] = append(active, s), true
		}
	}
	return active, idle
}

// RunsIn reports whether an algorithm can run the scenarios, each of which has a program.
func RunsIn(a model.Algorithm) bool { return (&plan.Plan{SDKs: []plan.SDKs{{}}}).Plays(a) == nil }

// Pairs returns the number of scenarios that have one or two steps.
func Pairs() int { return byLength()[0].Len + byLength()[1].Len }

// Triples returns the number of scenarios that have three steps.
func Triples() int { return byLength()[2].Len }

// Nth returns the n-th scenario of the exhaustive search that begins with a seed, or nil if there are not so many.
// Shorter scenarios come first. Among those of one length the order is scrambled, so that a short search tries all
// verbs, and the seed chooses where it begins.
//
// It also returns nil for a scenario that the parser refuses, although it takes each of its steps.
func Nth(first sim.Seed, n int) *plan.Plan {
	rest := n
	for _, list := range byLength() {
		if rest >= list.Len {
			rest -= list.Len
			continue
		}
		t := list.At((start(first, list.Len) + rest) % list.Len * stride(list.Len) % list.Len)
		p, _ := t.cluster.parse(fmt.Sprintf("small-%s-%d", first, n), first+sim.Seed(n), t.lines...)
		return p
	}
	return nil
}

// start returns where among n positions the search with a first seed begins. The seed of a night is its date and nine
// more digits. Each day begins in the widest gap that the earlier days have left, so nights continue the search without
// knowing how far the others have come.
func start(first sim.Seed, n int) int {
	const digits = 1_000_000_000
	date, rest := int(first/digits), first%digits
	day := date/10_000*12*31 + date/100%100*31 + date%100
	return (day%n*stride(n) + int(new(rest.Stream("small")).Below(uint64(n)))) % n
}

// stride returns a step that visits each of n positions once, and spreads them evenly (Fibonacci hashing).
func stride(n int) int {
	s := int64(float64(n) / math.Phi)
	for new(big.Int).GCD(nil, nil, big.NewInt(s), big.NewInt(int64(n))).Int64() != 1 {
		s++
	}
	return int(s)
}

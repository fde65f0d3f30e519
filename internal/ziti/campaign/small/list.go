package small

import (
	"fmt"
	"math/big"
	"sync"

	"gyre/internal/harness/enumerate"
	"gyre/internal/zitibase/cluster"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// clusters returns the clusters of the exhaustive search: one for each way in which controllers can be run. Each has a
// router that hosts a service itself, and a program that hosts another. A fault of all controllers at once needs only
// one, so in the cluster of three the steps hit the leader or a follower.
func clusters() []*topology {
	with := func(c topology, client string, header ...string) *topology {
		c.routers, c.programs = []string{"rtr1"}, []string{"sdk1"}
		c.hosted = [][2]string{{"web", "rtr1"}, {"app", "sdk1"}}
		c.header = append([]string{header[0], "service web on rtr1", "sdk app via rtr1 client=" + client}, header[1:]...)
		return &c
	}
	alone := []string{"ctl1"}
	return []*topology{
		with(topology{controllers: alone}, "ziti-edge-tunnel", "cluster controllers=1 routers=1", "standalone"),
		with(topology{controllers: alone, spares: []string{"ctl2"}}, "sdk-golang",
			"cluster controllers=1 routers=1 spares=1"),
		with(topology{controllers: []string{"ctl1", "ctl2"}}, "sdk-golang",
			"cluster controllers=3 routers=1", "1s elect ctl1"),
	}
}

// gaps returns the times from one step to the next: while a request that the first has caused is under way, and when
// that request has timed out twice.
func gaps() []sim.Duration {
	p := model.DefaultParams()
	return []sim.Duration{p.Latency * 3 / 2, 2 * p.RequestTimeout}
}

// bounds describes the scenarios of the exhaustive search.
func bounds() string {
	t := standardTiming()
	return fmt.Sprintf("a standalone controller, one with a spare, or three; one router and one program; "+
		"steps %v or %v apart; faults of %v", gaps()[0], gaps()[1], t.span)
}

// A timeline is a scenario of the exhaustive search, before it is parsed.
type timeline struct {
	cluster *topology
	lines   []string
	last    sim.Duration
}

// byLength has the timelines of one, two and three steps.
var byLength = sync.OnceValue(func() (lists [3]enumerate.List[timeline]) {
	timing := standardTiming()
	then := func(t timeline, s step) timeline {
		t.lines = append(t.lines[:len(t.lines):len(t.lines)], fmt.Sprint(t.last, " ", s.fill(t.last, timing)))
		return t
	}
	wait := func(t timeline, gap sim.Duration) timeline {
		t.last += gap
		return t
	}
	for _, c := range clusters() {
		steps, idle := c.distinctSteps()
		started := enumerate.Of(timeline{cluster: c, last: warmUp})
		for i := range lists {
			longer := enumerate.Product(started, enumerate.Of(steps...), then)
			steps, idle = append(steps, idle...), nil
			lists[i], started = enumerate.Concat(lists[i], longer), enumerate.Product(longer, enumerate.Of(gaps()...), wait)
		}
	}
	return lists
})

// distinctSteps runs each step of the cluster alone, and returns one of each group whose runs are equal. Steps that do
// nothing alone are returned apart, since only an earlier step can give them an effect.
func (c *topology) distinctSteps() (active, idle []step) {
	t, seen := standardTiming(), map[uint64]bool{}
	var steps []step
	for _, row := range cluster.Directives() {
		if row.Ends == "" { // Each fault ends by itself.
			steps = append(steps, c.stepsOf(&row, false)...)
		}
	}
	for _, s := range steps {
		p, _ := c.parse("", 1, []string{fmt.Sprint(warmUp, " ", s.fill(warmUp, t))})
		p.SettleAt, p.Settle = sim.Time(warmUp+t.span+sim.Second), sim.Second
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

// Pairs returns the number of scenarios that have one or two steps.
func Pairs() int { return byLength()[0].Len + byLength()[1].Len }

// Triples returns the number of scenarios that have three steps.
func Triples() int { return byLength()[2].Len }

// Nth returns the n-th scenario of the exhaustive search that begins with a seed, or nil if there are not so many.
// Shorter scenarios come first. Among those of one length the order is scrambled, so that a short search tries all
// verbs, and the seed chooses where it begins, so that nights try different ones.
//
// It also returns nil for a scenario that the parser refuses, although it takes each of its steps.
func Nth(first sim.Seed, n int) *plan.Plan {
	rng, rest := first.Stream("small"), n
	for _, list := range byLength() {
		start := int(rng.Below(uint64(list.Len)))
		if rest >= list.Len {
			rest -= list.Len
			continue
		}
		t := list.At((start + rest*stride(list.Len)) % list.Len)
		p, _ := t.cluster.parse(fmt.Sprintf("small-%s-%d", first, n), first+sim.Seed(n), t.lines)
		return p
	}
	return nil
}

// stride returns a step that visits each of n positions once, and spreads them evenly (Fibonacci hashing).
func stride(n int) int {
	s := int64(n) * 618 / 1000
	for new(big.Int).GCD(nil, nil, big.NewInt(s), big.NewInt(int64(n))).Int64() != 1 {
		s++
	}
	return int(s)
}

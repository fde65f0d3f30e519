package drill

import (
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// FirstFailover is the seed of the first failover drill.
const FirstFailover sim.Seed = 2_000_001

// failoverChoices is the number of choices that consecutive seeds enumerate: the move and the node that it hits.
const failoverChoices = 2

// FreshFailover draws the seed of a failover drill that no baseline has recorded.
func FreshFailover(rng *sim.Stream) sim.Seed {
	return firstFresh/2 + sim.Seed(rng.Below(uint64(firstFresh/2)))
}

// lastingFaults returns the faults that can stay in force for minutes, or that change the cluster for good.
func lastingFaults() []move {
	lasting := slices.DeleteFunc(slices.Clone(faults), func(m move) bool {
		return !strings.Contains(m.steps, "{span}") && m.loses == "" && m.needs&spare == 0
	})
	return append(lasting,
		move{steps: "join {spare}", needs: peers | spare, recovery: election, provokes: ofLeader},
		move{ // The endpoints file of a router lacks the new controller.
			steps: "join {spare}; wait 60s; restart routers", needs: peers | spare,
			recovery: validation + sdkRetry, deletes: ofAll, provokes: ofLeader,
		})
}

// drawFailover makes a drill in which two routers host one service, and two programs another. Clients call both through
// every controller during a fault, which lasts for long enough that the property reachable can judge those calls.
func drawFailover(s Source) *Drill {
	return record(s, func(s Source) *Drill {
		const span, callEvery = 3 * sim.Minute, 20 * sim.Second
		m := drawnMove{move: pick(s, "move", lastingFaults()...), isFault: true, node: s.Pick(2, "node")}
		m.values = []string{"{span}", span.String(), "{delay}", "500ms", "{few}", "2"}
		c := cluster{
			has: m.needs, controllers: pick(s, "controllers", 1, 3), routers: 2, programs: 2, services: 1, webTerminators: 1,
			client:  pick(s, "client", "sdk-golang", "ziti-edge-tunnel"),
			latency: pick[sim.Duration](s, "latency", 10, 100) * sim.Millisecond,
		}
		if pick(s, "one router for each program", false, true) {
			c.has |= oneBind
		}
		c.provide(m.needs)
		t := newTimeline(c)
		t.add(m)
		for _, service := range []string{"svc1", "app"} {
			t.steps = append(t.steps, step{t.start, fmt.Sprintf("call %s at controllers every=%v until=%v", service,
				callEvery, t.start+span)})
		}
		t.maySkip = true
		return t.finish(sim.Seed(1 + s.Pick(64, "seed")))
	})
}

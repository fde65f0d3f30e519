package drill

import (
	"slices"
	"strings"

	"gyre/sim"
)

// FirstPaired is the seed of the first paired drill.
const FirstPaired sim.Seed = 3_000_001

// pairedChoices is the number of choices that consecutive seeds enumerate: the fault and the change.
const pairedChoices = 2

// FreshPaired draws the seed of a paired drill that no baseline has recorded.
func FreshPaired(rng *sim.Stream) sim.Seed {
	return firstFresh/4 + sim.Seed(rng.Below(uint64(firstFresh/4)))
}

// keepAlive is how long a router may hold a connection that a program has lost: TCP probes it every 15s.
const keepAlive = 15 * sim.Second

// pairedFaults returns the faults that end, and that hit a program, its router or the controllers.
func pairedFaults() []move {
	all := slices.DeleteFunc(slices.Clone(faults), func(m move) bool {
		return m.loses != "" || m.alone || m.needs&(peers|spare) != 0
	})
	return append(all,
		move{steps: "half-open {sdk}->{rtr}", recovery: keepAlive + sdkRedial, deletes: ofProgram},
		// A program that restarts during a cut backs off from its first attempts.
		move{
			steps: "cut {sdk}<->{rtr} for={span}", recovery: keepAlive + sdkRedial, deletes: ofProgram, provokes: "S49",
		},
		move{steps: "cut {sdk}<->controllers for={span}", recovery: sdkLogin, deletes: ofProgram, provokes: "S49"},
	)
}

// pairedChanges returns the changes of what a program hosts.
func pairedChanges() []move {
	all := slices.DeleteFunc(slices.Clone(changes), func(m move) bool {
		return m.needs&programs == 0 || strings.HasPrefix(m.steps, "call ")
	})
	// If the fault delays the create of the new listener, that is still under way when the listener ends.
	return append(all,
		move{steps: "rebind {sdk}; wait 2s; restart {sdk}", recovery: sdkLogin, deletes: ofProgram, again: 1},
		move{steps: "rebind {sdk}; wait 2s; unlisten {sdk}", deletes: ofProgram, again: 1},
	)
}

// drawPaired makes a drill in which a fault and a change hit the same program at nearly the same time. Two programs
// host one service, each through a router of its own.
func drawPaired(s Source) *Drill {
	return record(s, func(s Source) *Drill {
		fault := drawnMove{move: pick(s, "fault", pairedFaults()...), isFault: true}
		change := drawnMove{move: pick(s, "change", pairedChanges()...)}
		c := cluster{
			has: fault.needs | change.needs | ownRouters, controllers: pick(s, "controllers", 1, 3), routers: 2, programs: 2,
			webTerminators: 1, client: pick(s, "client", "sdk-golang", "ziti-edge-tunnel"),
			latency: pick[sim.Duration](s, "latency", 10, 100) * sim.Millisecond,
		}
		c.provide(c.has)
		fault.node = s.Pick(2, "node")
		fault.values = []string{
			"{span}", pick(s, "span", "4s", "25s", "50s", "2m"), "{gap}", pick(s, "gap", "100ms", "3s", "40s"),
			"{delay}", "3s", "{few}", "2",
		}
		change.node, change.values = fault.node, fault.values
		fault.offset = sim.Second
		change.offset = pick[sim.Duration](s, "offset", 1000, 1000, 1000, 980, 1100, 3000, 9000) * sim.Millisecond
		t := newTimeline(c)
		t.add(fault)
		t.add(change)
		return t.finish(sim.Seed(1 + s.Pick(64, "seed")))
	})
}

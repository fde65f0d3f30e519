package drill

import (
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// FirstRepeated is the seed of the first repeated drill. Saved files and baselines refer to drills by their seeds, so
// each kind has a range of its own.
const FirstRepeated sim.Seed = 1_000_001

// mainChoices is the number of choices that consecutive seeds enumerate: the move, the SDK and the overlapping change.
const mainChoices = 3

// An enumerated is a Source whose first choices are the digits of a number. A short range of numbers thus has every
// combination of those choices, which a random sample of that size would not.
type enumerated struct {
	Source
	number uint64
	left   int
}

func (e *enumerated) Pick(n int, label string) int {
	if e.left == 0 {
		return e.Source.Pick(n, label)
	}
	digit := e.number % uint64(n)
	e.number, e.left = e.number/uint64(n), e.left-1
	return int(digit)
}

// repeatable returns the moves that leave the cluster with the nodes and services that it had before.
func repeatable() (all []drawnMove) {
	for _, m := range faults {
		if m.loses == "" && m.needs&spare == 0 {
			all = append(all, drawnMove{move: m, isFault: true})
		}
	}
	for i, m := range slices.Concat(changes, situations) {
		if m.repeats {
			m.alone = i >= len(changes)
			all = append(all, drawnMove{move: m})
		}
	}
	for _, m := range sdkBackoffs {
		all = append(all, drawnMove{move: m})
	}
	return all
}

// sdkBackoffs are moves after which a running program has to wait for a backoff that no other move exposes.
var sdkBackoffs = []move{
	{ // A poll for services times out.
		steps: "cut {sdk}<->controllers for=35s; touch app", needs: tunnelers, recovery: sdkPoll, deletes: ofPrograms,
	},
	{ // A router ends a bind, which is allowed again before the program asks.
		steps: "unbind app on {sdk}; bind app on {sdk}", needs: tunnelers | oneController | distant,
		recovery: sdkPoll, deletes: ofProgram, provokes: "S41",
	},
}

// rehost makes a router and a program need the controllers during a fault.
var rehost = move{steps: "touch web; rebind {sdk}", deletes: ofWeb | ofProgram}

// DrawRepeated makes a drill that has the same move in each round. A fault is long in the earlier rounds, so that
// backoffs and counters grow, and short in the last, where it shows if a recovery has not reset them.
func DrawRepeated(s Source) *Drill { return record(s, drawRepeated) }

func drawRepeated(s Source) *Drill {
	m := pick(s, "move", repeatable()...)
	client := pick(s, "client", "sdk-golang", "ziti-edge-tunnel")
	overlaps := pick(s, "overlap", false, true) && m.isFault
	c := cluster{
		has: m.needs, controllers: pick(s, "controllers", 1, 1, 3), routers: pick(s, "routers", 1, 1, 2),
		programs: 1, webTerminators: 1, client: client,
		latency: pick[sim.Duration](s, "latency", 10, 100) * sim.Millisecond,
	}
	c.provide(m.needs)
	isBusy := pick(s, "busy", false, false, true) && !m.alone
	if isBusy {
		c.services = 1
	}
	m.node = s.Pick(6, "node")

	t := newTimeline(c)
	addRound := func(span string) {
		m.values = []string{"{span}", span, "{gap}", "10s", "{delay}", "500ms", "{few}", "2"}
		t.isOpen = false
		t.add(m)
		if overlaps {
			t.add(drawnMove{move: rehost, offset: 100 * sim.Millisecond})
		}
	}
	// A long fault can make a node discard a channel together with its counters, so shorter faults follow.
	earlier := pick(s, "rounds", "2m", "2m 12s 12s", "2m 12s 12s", "12s 12s 12s", "2m 2m 12s 12s 12s")
	for span := range strings.FieldsSeq(earlier) {
		addRound(span)
	}
	// The release remembers a fault for up to guard. Who leads must not depend on the earlier rounds either.
	m.pause = guard
	if c.controllers > 1 {
		m.needs |= ledByCtl3
	}
	addRound(pick(s, "span", "1s", "4s"))
	t.lastRound = sim.Time(t.start - electionLead)
	if m.isFault { // A login ends with its binds if a fault has kept the program from renewing it.
		t.deletes += int(t.end/sdkRenewal) * t.count(ofPrograms)
	}
	if isBusy {
		t.addSteadyActivity()
	}
	return t.finish(sim.Seed(1 + s.Pick(64, "seed")))
}

// addSteadyActivity adds calls, and edits of a service that no move concerns. They end with the last step, from which
// the recovery is timed.
func (t *timeline) addSteadyActivity() {
	const from, callEvery, editEvery = 30 * sim.Second, 13 * sim.Second, 47 * sim.Second
	t.steps = append(t.steps,
		step{from, fmt.Sprintf("call web at ctl1 every=%v until=%v", callEvery, t.end)},
		step{from, fmt.Sprintf("touch svc1 every=%v until=%v", editEvery, t.end)})
	t.deletes += int(1+(t.end-from)/editEvery) * t.routers
	t.maySkip = true
}

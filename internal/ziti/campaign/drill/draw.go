// Package drill makes small scenarios for ziti-2.1.0 that come with tight limits, and checks runs against them.
//
// The properties of package checker allow any cluster about twenty minutes to converge, and the release's documented
// bugs violate them often enough to hide another. A drill knows what it does to the cluster, so it can say how long the
// recovery may take, how many terminators may be deleted, and which documented bugs could be to blame. A mistake that a
// later retry covers up exceeds these limits.
//
// A drill consists of up to four moves from the table in moves.go: faults, changes by the operator or a program, and
// longer situations such as an upgrade. Its hosts are routers and programs with the Go or C SDK. Every property has
// to hold, none may stay undecided, and the run must keep these limits:
//
//   - recovers-in-time: the terminators are right within the time that the last moves allow, which is five seconds
//     for a plain change in a small cluster. A delete that overtakes its create adds the time of one validation,
//     a remove that is lost with its connection that of its timeout, and a slow first election that of making the
//     creates one by one. With the fix for S11, a refused remove counts like a lost one.
//   - comes-to-rest: requests, validations and reconnects then end.
//   - keeps-terminators: no more terminators are deleted than the moves account for.
//   - asks-once: no request is repeated if nothing has failed, except a remove that the periodic scan finds under way.
//   - answers-calls, obeys-operator: calls and writes succeed where nothing stands in their way.
//   - reconnects: at the end each router has a channel to each controller.
//
// A repeated drill makes one move several times, often beside steady calls and edits. It has one more limit:
//
//   - recovers-again: the last recovery is not clearly slower than it is without the earlier rounds.
//
// A failover drill has one long fault, or a new controller, while clients keep calling services that have two hosts.
// In a paired drill, programs use different routers, and a fault and a change hit the same program together.
//
// Slow requests that only confirm terminators are a cost, and exceed no limit.
//
// Some limits depend on the run. After any lag, for example, a router may repeat a request once for each answer that
// says busy. The baseline has 1,500 plain, 300 repeated, 300 paired and 75 failover drills, and a search with --for
// generates more.
package drill

import (
	"slices"
	"strings"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A Source makes the random choices of a drill.
type Source interface {
	// Pick returns a number below n. Smaller numbers make simpler drills.
	Pick(n int, label string) int
	// Some calls draw at least once, and at most the given number of times.
	Some(most int, label string, draw func(Source))
}

// firstFresh begins the range of seeds that Fresh returns. Every eighth of them is a repeated drill.
const firstFresh, freshRepeated sim.Seed = 1 << 62, 8

// Fresh draws the seed of a drill that no baseline has recorded.
func Fresh(rng *sim.Stream) sim.Seed { return firstFresh + sim.Seed(rng.Below(uint64(firstFresh))) }

// FromSeed returns the drill of a seed. From FirstRepeated on, that is a repeated drill, from FirstFailover on a
// failover drill, and from FirstPaired on a paired drill, unless Fresh or FreshFailover has drawn it.
func FromSeed(seed sim.Seed) (d *Drill) {
	switch s := (&seeded{seed.Stream("drill")}); {
	case seed < FirstRepeated || seed >= firstFresh && seed%freshRepeated != 0:
		d = Draw(s)
	case seed >= firstFresh:
		d = DrawRepeated(s)
	case seed >= FirstPaired && seed < firstFresh/2:
		d = drawPaired(&enumerated{Source: s, number: uint64(seed - FirstPaired), left: pairedChoices})
	case seed >= FirstFailover:
		d = drawFailover(&enumerated{Source: s, number: uint64(seed - FirstFailover), left: failoverChoices})
	default:
		d = DrawRepeated(&enumerated{Source: s, number: uint64(seed - FirstRepeated), left: mainChoices})
	}
	d.Seed = seed
	return d
}

type seeded struct{ rng sim.Stream }

func (s *seeded) Pick(n int, _ string) int { return int(s.rng.Below(uint64(n))) }

func (s *seeded) Some(most int, _ string, draw func(Source)) {
	for n := 0; n == 0 || n < most && s.rng.Below(3) > 0; n++ {
		draw(s)
	}
}

// A Drill is a scenario with its limits.
type Drill struct {
	Plan *plan.Plan
	Seed sim.Seed // from which it was made; 0 if it was made otherwise
	// Tolerate has the properties and limits that Check passes over, so that they hide no other failure.
	Tolerate []string

	choices *choices            // nil if it was read from a file
	draw    func(Source) *Drill // makes a drill of its kind from other choices

	recovery  sim.Duration   // from the last step until the terminators are right
	deletes   int            // rows that may be deleted
	provokes  model.Switches // documented bugs
	lost      []string       // nodes that stay down
	calmFrom  sim.Time       // from then on no request is lost or refused
	maySkip   bool           // a call may fail, or a fault outlast the patience of the operator
	goodCalls []sim.Time     // when calls are made that must succeed
	longest   sim.Duration   // of the rounds, with the recovery
	lastRound sim.Time       // when the last round of a repeated drill begins; 0 in other drills
}

// maxMoves is the most moves that a drill has.
const maxMoves = 4

// Draw makes a drill.
//
// Its timeline consists of rounds, between which the cluster has time to recover. A round is a situation, or a fault
// and changes that overlap with it. Only the recovery from the last round is timed, but that also shows any lasting
// harm that an earlier one has done.
func Draw(s Source) *Drill { return record(s, draw) }

// record draws a drill, and keeps its choices for Shrink.
func record(s Source, draw func(Source) *Drill) *Drill {
	r := &recorder{Source: s, choices: &choices{}}
	d := draw(r)
	d.choices, d.draw = r.choices, draw
	return d
}

func draw(s Source) *Drill {
	var moves []drawnMove
	var needs feature
	s.Some(maxMoves, "moves", func(s Source) {
		m := drawMove(s)
		at := len(moves)
		if m.needs&oldRelease != 0 { // The limits of the other moves do not hold before the upgrade.
			at = 0
		}
		moves, needs = slices.Insert(moves, at, m), needs|m.needs
	})
	t := newTimeline(drawCluster(s, needs))
	for _, m := range moves {
		if m.needs&oldRelease == 0 || len(t.steps) == 0 {
			t.add(m)
		}
	}
	return t.finish(sim.Seed(1 + s.Pick(64, "seed")))
}

func pick[T any](s Source, label string, values ...T) T { return values[s.Pick(len(values), label)] }

// A drawnMove is a move with the choices for its time and its placeholders.
type drawnMove struct {
	move
	isFault bool
	node    int          // chooses the controller, the router and the program
	pause   sim.Duration // before a new round; 0 joins the current one if it can
	offset  sim.Duration // from the start of the round
	values  []string     // pairs of placeholder and value
}

func drawMove(s Source) (m drawnMove) {
	switch s.Pick(8, "kind") {
	case 0, 1, 2:
		m.move = pick(s, "change", changes...)
		m.offset = pick(s, "offset", 0, 0, 100*sim.Millisecond, sim.Second, 4*sim.Second, 15*sim.Second)
	case 3, 4, 5:
		m.move, m.isFault = pick(s, "fault", faults...), true
		// A router creates a terminator two seconds after a change, so the offsets are dense there.
		m.offset = pick[sim.Duration](s, "offset", 0, 0, 1000, 2040, 2070, 2200, 2400, 6000) * sim.Millisecond
	default:
		m.move = pick(s, "situation", situations...)
		m.alone = true
	}
	m.node = s.Pick(6, "node")
	m.pause = pick[sim.Duration](s, "pause", 0, 0, 0, 0, 0, 10, 45, 400) * sim.Second
	for _, p := range []struct {
		name   string
		values []string
	}{
		{"{span}", []string{"1s", "4s", "10s", "25s", "50s", "2m"}},
		{"{gap}", []string{"10s", "100ms", "1s", "2s30ms", "2s200ms", "3s", "40s"}},
		{"{delay}", []string{"500ms", "3s", "8s"}},
		{"{edit}", []string{"host {new} on {home}", "retire web on {home}", "touch web", "touch-identity {home}"}},
		{"{few}", []string{"1", "2", "3", "5"}},
	} {
		if strings.Contains(m.steps, p.name) {
			m.values = append(m.values, p.name, pick(s, p.name, p.values...))
		}
	}
	return m
}

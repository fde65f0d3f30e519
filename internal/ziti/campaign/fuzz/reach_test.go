package fuzz

import (
	"flag"
	"os"
	"slices"
	"testing"

	"gyre/internal/ziti/study/exhaust"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var reachFlag = flag.Uint64("gyre.reach", 1000, "plans of each campaign in BenchmarkReach")

// BenchmarkReach measures which share of all states of a small scenario campaigns reach. Their runs have other times
// and ids, so states count as equal if their outlines are.
func BenchmarkReach(b *testing.B) {
	text, err := os.ReadFile("../../study/exhaust/testdata/small.txt")
	if err != nil {
		b.Fatal(err)
	}
	p, err := plan.Parse("small", string(text))
	if err != nil {
		b.Fatal(err)
	}
	a, _ := model.LookupAlgorithm("ziti-1.0.0")
	states := map[uint64]int{} // by outline
	all, err := exhaust.Search(&exhaust.Config{Plan: p, Options: play.Options{Algorithm: a},
		NewWatcher: func() exhaust.Watcher { return newOutline(states) }})
	if err != nil || !all.Exhaustive {
		b.Fatal(all, err)
	}
	b.Logf("%d states with %d outlines", all.States, len(states))
	for _, strategy := range []string{"portfolio", "coverage", "sweep"} {
		seen := map[uint64]int{}
		c := Config{Algorithms: []model.Algorithm{a}, First: 1, Count: *reachFlag, Workers: 1, Strategy: strategy,
			Scenario: p, Shrink: -1}
		c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
			watch := newOutline(seen)
			o.Observers, steering.Of(&o).After = append(slices.Clone(o.Observers), watch), func(steering.World) { watch.Reached() }
			defer func() { watch.seen = map[uint64]int{} }() // a finding runs again
			return play.Run(p, o)
		}
		if _, err := Run(b.Context(), c); err != nil {
			b.Fatal(err)
		}
		outlines, covered := 0, 0
		for o, n := range states {
			if seen[o] > 0 {
				outlines, covered = outlines+1, covered+n
			}
		}
		b.Logf("%s: %d %% of the outlines, which stand for %d %% of the states", strategy, 100*outlines/len(states),
			100*covered/all.States)
	}
}

// An outline is a state without times, ids and heartbeats: which processes are up, their connections, how many of their
// terminators are in each state, and which kinds of messages and tasks are under way. It is a sum of hashes.
type outline struct {
	parts map[part]uint64
	peers map[part]sim.NodeID // of each end of a connection
	seen  map[uint64]int
}

// part is a process, or its end of a connection.
type part struct {
	node sim.NodeID
	conn sim.ConnID
}

func newOutline(seen map[uint64]int) *outline {
	return &outline{map[part]uint64{}, map[part]sim.NodeID{}, seen}
}

func (o *outline) Reached() {
	sum := uint64(0)
	for p, v := range o.parts {
		if _, open := o.peers[p]; open || p.conn == 0 {
			sum += v
		}
	}
	o.seen[sum]++
}

func mark(what string, node, peer sim.NodeID, n int) uint64 {
	s := sim.Seed(uint64(node)<<32 | uint64(peer)).Stream(what)
	return s.At(uint64(n))
}

func underWay(to, from sim.NodeID, kind model.Kind) uint64 {
	if kind == model.Heartbeat || kind == model.HeartbeatReply {
		return 0
	}
	return mark("message", to, from, int(kind))
}

func (o *outline) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	switch p := (part{s.Node, in.Conn}); in.Kind {
	case sim.Boot, sim.Up:
		o.parts[p] += mark("up", s.Node, in.From, 0)
		o.peers[p] = in.From
	case sim.Down:
		delete(o.peers, p)
	case sim.Deliver, sim.Work, sim.Overflow:
		o.parts[p] -= underWay(s.Node, in.From, in.Msg.Kind)
	default:
	}
}

func (o *outline) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch p := (part{s.Node, e.Conn}); {
	case e.Kind == sim.Send:
		o.parts[part{o.peers[p], e.Conn}] += underWay(o.peers[p], s.Node, e.Msg.Kind)
	case e.Kind == sim.Defer:
		o.parts[p] += underWay(s.Node, 0, e.Msg.Kind)
	case e.Kind == sim.Close:
		delete(o.peers, p)
	case e.Kind == sim.Note && e.Msg.Kind == model.NoteState:
		o.parts[p] += mark("state", s.Node, 0, int(e.Msg.State)) - mark("state", s.Node, 0, int(e.Msg.From))
	}
}

func (o *outline) Event(_ sim.Time, e sim.Outside) {
	for p := range o.parts {
		if p.node == e.Node && (e.Kind() == sim.Crashed || e.Kind() == sim.Restarted) {
			delete(o.parts, p)
			delete(o.peers, p)
		}
	}
}

package exhaust

import (
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A run observes the execution of one schedule. After the schedule's last switch it records each new state and
// queues the alternatives that exist there.
type run struct {
	*search
	branch  *branch
	watcher Watcher
	canon   sim.Canon

	processes [HostsMax + 1]process

	// covers what the checker may remember but the nodes do not: faults and terminator changes
	historyHash uint64
	// checksum of the effects since the last switch, with their hosts and times
	sum       uint64
	newStates []stateVisit // the states that this run was the first to reach
	revisited *stateVisit  // the first state that had been visited before

	events         int
	pastLastSwitch bool // the schedule's last switch has been made
	// the run stops early: at a visited state (pruned), or because the budget is used up (aborted)
	pruned, aborted bool

	// the choice point at which the step began, if crashes within it are explored; otherwise 0
	crashPoint  int
	effects     int
	lastDurable int // the number of the step's latest effect that outlives the process
}

// checksumSpan is how long after the window all effects go into the checksum. Later only state changes do, because
// runs that have converged end after different numbers of heartbeats.
const checksumSpan = 2 * sim.Minute

// process is a node that is up.
type process struct {
	node       sim.Node[model.Msg]
	memoryHash uint64 // 0 if it must be recomputed
}

// A stateVisit is a state hash and the run's checksum on reaching that state.
type stateVisit struct{ state, sum uint64 }

// atChoicePoint is called at each choice point. Points before the schedule's last switch belong to its ancestors
// and are skipped; later ones are recorded as states. If the step that follows is explored for the first time and
// may crash, crashPoint is set so that Effect queues the crashes within it.
func (r *run) atChoicePoint(p play.Point) {
	r.crashPoint, r.effects, r.lastDurable = 0, 0, 0
	if r.noCrashes {
		p.Victims = nil
	}
	move := 0
	switch b := r.branch; {
	case r.revisited != nil, b != nil && p.Number < b.Point:
		return
	case b != nil && p.Number == b.Point:
		move = b.N
		if b.Kind != play.OtherMove {
			return
		}
	case !r.visitState(p):
		return
	}
	if len(p.Victims) > 0 && p.Moves[move] != 0 {
		r.crashPoint = p.Number
	}
}

// visitState hashes the state at p and reports whether it is new. For a new state it queues every other move and
// every possible crash. At a visited state the run is pruned, unless it is sampled for comparison.
func (r *run) visitState(p play.Point) bool {
	v := stateVisit{p.State() + r.historyHash, r.sum}
	r.pastLastSwitch, r.Window = true, p.Window
	for i := range r.processes {
		if p := &r.processes[i]; p.node != nil && !r.canonOnly {
			if p.memoryHash == 0 {
				p.memoryHash = r.hasher.hash(p.node)
			}
			v.state += p.memoryHash
		}
	}
	if _, seen := r.futures[v.state]; seen {
		r.revisited, r.pruned = &v, !r.sampleRevisit()
		return false
	}
	r.States++
	r.newStates = append(r.newStates, v)
	for move := 1; move < len(p.Moves); move++ {
		r.enqueue(p.Number, play.OtherMove, move)
	}
	for _, id := range p.Victims {
		r.enqueue(p.Number, play.CrashHost, int(id))
	}
	if r.watcher != nil {
		r.watcher.Reached()
	}
	return true
}

// enqueue queues this run's schedule extended by one switch.
func (r *run) enqueue(point int, kind play.SwitchKind, n int) {
	r.next = append(r.next, &branch{r.branch, play.Switch{Point: point, Kind: kind, N: n}})
}

// shouldStop is called after each event and reports whether the run ends early.
func (r *run) shouldStop() bool {
	const often = 1 << 10
	r.aborted = r.events%often == 0 && r.outOfBudget()
	r.events++
	r.crashPoint = 0
	return r.pruned || r.aborted
}

// recordFutures stores, for each new state, the checksum of the rest of the run. It returns false if the run
// continued from a visited state and its future differed from the stored one.
func (r *run) recordFutures() bool {
	if k := r.revisited; k != nil {
		expected := k.sum + r.futures[k.state]
		if !r.pruned {
			if r.sum != expected {
				return false
			}
			r.Compared++
		}
		r.sum = expected
	}
	for _, v := range r.newStates {
		r.futures[v.state] = r.sum - v.sum
	}
	return true
}

// Input implements sim.Observer.
func (r *run) Input(s sim.Stamp, _ *sim.Input[model.Msg]) { r.processes[s.Node].memoryHash = 0 }

// Booted implements play.NodeObserver.
func (r *run) Booted(id sim.NodeID, node sim.Node[model.Msg]) { r.processes[id] = process{node: node} }

// Effect implements sim.Observer. It queues a crash between each two durable effects of a step, and updates the
// history hash and the checksum.
func (r *run) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	r.effects++
	switch e.Kind {
	case sim.Send, sim.Datagram, sim.Save, sim.Erase, sim.Reply:
		if r.crashPoint > 0 && r.lastDurable > 0 { // a crash after the last durable effect equals one at the next point
			r.enqueue(r.crashPoint, play.CrashWithin, r.lastDurable)
		}
		r.lastDurable = r.effects
	case sim.Note:
		if e.Msg.Kind == model.NoteState || e.Msg.Kind == model.NoteApplied {
			r.historyHash += r.hashEffect(s, e)
		}
	default:
	}
	if r.pastLastSwitch && (e.Kind == sim.Note || s.At.Sub(r.Until) < checksumSpan) {
		r.sum += r.hashEffect(s, e)
	}
}

func (r *run) hashEffect(s sim.Stamp, e *sim.Effect[model.Msg]) uint64 {
	c := &r.canon
	c.Reset(0)
	c.When("at", s.At.Add(e.After))
	c.Int("effect", int64(s.Node)<<48|int64(e.Kind)<<40|int64(e.Timer))
	c.Int("to", int64(e.Conn)^int64(e.Peer))
	e.Msg.Canon(c)
	return c.Sum()
}

// Event implements sim.Observer. It adds an external event to the history hash and forgets a process that has
// crashed.
func (r *run) Event(at sim.Time, e sim.Outside) {
	if e.Kind() == sim.Crashed {
		r.processes[e.Node] = process{}
	}
	if e.Kind() == sim.CrashArmed {
		return
	}
	c := &r.canon
	c.Reset(0)
	c.When("at", at)
	c.Str("event", e.Name)
	c.Int("hosts", int64(e.Node)<<32|int64(e.Peer))
	r.historyHash += c.Sum()
}

package exhaust

import (
	"gyre/internal/zitibase/steering"
	"gyre/model"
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
	checksum  uint64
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
type stateVisit struct{ state, checksum uint64 }

// atChoicePoint is called whenever the scheduler can choose the next step. If no earlier run has covered that step, and
// a host may crash within it, atChoicePoint sets r.crashPoint, so that Effect queues schedules with these crashes.
func (r *run) atChoicePoint(p steering.Point) {
	r.crashPoint, r.effects, r.lastDurable = 0, 0, 0 // A new step begins.
	if r.noCrashes {
		p.Victims = nil
	}
	move, isNew := r.visitStep(p)
	if !isNew {
		return
	}
	// Victims are the processes that may crash here, and Moves has the host that each choice would run, or 0.
	crashAllowed, stepsAHost := len(p.Victims) > 0, p.Moves[move] != 0
	if crashAllowed && stepsAHost {
		r.crashPoint = p.Number
	}
}

// visitStep reports whether this run is the first to take its next step from the choice point p and, if so, which of
// p.Moves that is. It records the state at p if that is new, too.
//
// A schedule is a list of switches, which are deviations from the default choice. Earlier runs have covered everything
// before its last switch, and everything after a state that they have visited.
func (r *run) visitStep(p steering.Point) (move int, isNew bool) {
	const defaultMove = 0
	lastSwitch := r.branch
	switch {
	case r.revisited != nil:
		return defaultMove, false
	case lastSwitch == nil || p.Number > lastSwitch.Point:
		return defaultMove, r.visitState(p)
	case p.Number == lastSwitch.Point && lastSwitch.Kind == steering.OtherMove:
		return lastSwitch.N, true // The state is known, but the step that the switch chooses is new.
	default: // The last switch is still to come, or it is a crash at this point.
		return defaultMove, false
	}
}

// visitState hashes the system's state at choice point p and reports whether the search sees it for the first
// time. For a new state it queues one schedule for each alternative: every other possible next step, and a crash
// of every host that may crash. At a visited state the run is cut short (pruned), except for a sample of runs that
// go on to validate the hashing.
func (r *run) visitState(p steering.Point) bool {
	// States are visited only after the schedule's last deviation from the default order (its last switch).
	r.pastLastSwitch = true
	r.Window = p.Window // the span of time in which schedules are explored
	visit := stateVisit{state: r.stateHash(p), checksum: r.checksum}

	// r.futures has an entry for each state that an earlier run has reached.
	if _, seen := r.futures[visit.state]; seen {
		goOnToValidate := r.sampleRevisit()
		r.revisited, r.pruned = &visit, !goOnToValidate
		return false
	}
	r.States++
	r.newStates = append(r.newStates, visit)
	for move := 1; move < len(p.Moves); move++ { // This run itself takes move 0, the default.
		r.enqueue(p.Number, steering.OtherMove, move)
	}
	for _, id := range p.Victims {
		r.enqueue(p.Number, steering.CrashHost, int(id))
	}
	if r.watcher != nil {
		r.watcher.Reached()
	}
	return true
}

// stateHash returns the hash of the system's state at p: the sum of the simulator's own hash, that of the history so
// far and that of each process's memory.
func (r *run) stateHash(p steering.Point) uint64 {
	if r.hashesDepth {
		return uint64(p.Number)
	}
	hash := p.State() + r.historyHash
	for i := range r.processes {
		proc := &r.processes[i]
		if proc.node == nil {
			continue
		}
		if cached := proc.memoryHash != 0; !cached {
			proc.memoryHash = r.hasher.hash(proc.node)
			const wordsPerEvent = 16 // take as long to hash
			r.Work += r.hasher.words / wordsPerEvent
		}
		hash += proc.memoryHash
	}
	return hash
}

// enqueue queues this run's schedule extended by one switch.
func (r *run) enqueue(point int, kind steering.SwitchKind, n int) {
	r.nextLevel = append(r.nextLevel, &branch{r.branch, steering.Switch{Point: point, Kind: kind, N: n}})
}

// shouldStop is called after each event and reports whether the run ends early.
func (r *run) shouldStop() bool {
	const budgetCheckInterval = 1 << 10
	r.aborted = r.events%budgetCheckInterval == 0 && r.outOfBudget()
	r.events++
	r.Work++
	r.crashPoint = 0
	return r.pruned || r.aborted
}

// recordFutures stores the future of each state that this run discovered: the checksum of all effects from that
// state to the end. If the run went on past a state that was visited before, its future must equal the stored one;
// otherwise the state hash misses something, and recordFutures returns false. Checksums are sums, so parts of a
// run can be added and subtracted.
func (r *run) recordFutures() bool {
	if revisit := r.revisited; revisit != nil {
		// The final checksum should be that on reaching the known state, plus the stored future of that state.
		expected := revisit.checksum + r.futures[revisit.state]
		if !r.pruned {
			if r.checksum != expected {
				return false
			}
			r.Compared++
		}
		r.checksum = expected // A run that was cut short (pruned) takes its end from the earlier run.
	}
	for _, v := range r.newStates {
		r.futures[v.state] = r.checksum - v.checksum
	}
	return true
}

// Input implements sim.Observer.
func (r *run) Input(s sim.Stamp, _ *sim.Input[model.Msg]) { r.processes[s.Node].memoryHash = 0 }

// Booted implements play.NodeObserver.
func (r *run) Booted(id sim.NodeID, node sim.Node[model.Msg]) { r.processes[id] = process{node: node} }

// Effect observes one effect of a node's step, such as a send or a disk write (it implements sim.Observer). It
// queues a schedule that crashes the node between each two effects that would outlive a crash. It also updates
// historyHash, which is part of the state hash, and the checksum by which runs are compared.
func (r *run) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	r.effects++
	switch e.Kind {
	case sim.Send, sim.Datagram, sim.Save, sim.Erase, sim.Reply:
		r.onDurableEffect()
	case sim.Note:
		// These notes are part of the state, because the checker remembers them.
		if e.Msg.Kind == model.NoteState || e.Msg.Kind == model.NoteApplied {
			r.historyHash += r.hashEffect(s, e)
		}
	default: // Other effects go only into the checksum.
	}
	if r.countsInChecksum(s.At, e) {
		r.checksum += r.hashEffect(s, e)
	}
}

// onDurableEffect is called for each effect of a step that would outlive a crash. It queues a schedule that crashes the
// node between the previous such effect and this one. A crash after the last one needs no schedule, because it equals a
// crash just before the next step.
func (r *run) onDurableEffect() {
	stepMayCrash, followsDurableEffect := r.crashPoint > 0, r.lastDurable > 0
	if stepMayCrash && followsDurableEffect {
		r.enqueue(r.crashPoint, steering.CrashWithin, r.lastDurable)
	}
	r.lastDurable = r.effects
}

// countsInChecksum reports whether an effect goes into the checksum by which runs are compared. That covers what
// follows the schedule's last deviation from the default order. Long after the explored period only notes count,
// because converged runs end after different numbers of heartbeats.
func (r *run) countsInChecksum(at sim.Time, e *sim.Effect[model.Msg]) bool {
	nearExploredPeriod := at.Sub(r.Until) < checksumSpan
	return r.pastLastSwitch && (nearExploredPeriod || e.Kind == sim.Note)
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

// Event observes an external event such as a fault (it implements sim.Observer). It adds the event to historyHash,
// so that states reached through different faults hash differently, and forgets the memory of a process that has
// crashed.
func (r *run) Event(at sim.Time, e sim.Outside) {
	if e.Kind() == sim.Crashed {
		r.processes[e.Node] = process{}
	}
	// This only announces a crash within a step. The crash itself comes as an event of its own.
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

package exhaust

import (
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// run follows one order. Beyond its last switch it notes each new state, and what else could happen there.
type run struct {
	*search
	branch  *branch
	watcher Watcher
	canon   sim.Canon

	processes [HostsMax + 1]process

	past  uint64  // what the checker may remember and the nodes do not: faults, and what became of terminators
	sum   uint64  // of the hashes of the effects since the last switch, with their hosts and times
	fresh []visit // the new states
	known *visit  // the first one that is not new

	events    int
	begun     bool // the last switch is made
	cut, late bool // it ends early: at a known state, or because the search is over

	// The step being taken.
	point   int // at which it began, if a crash within it is to be tried; else 0
	effects int
	lasting int // number of its newest effect that outlives the process
}

// summed is for how long after the window every effect is in a sum. Later only changes of state are, since runs that
// have come to rest end after different numbers of heartbeats.
const summed = 2 * sim.Minute

// process is a node that is up.
type process struct {
	node   sim.Node[model.Msg]
	memory uint64 // its hash; 0 if that is not known
}

// visit is a state, and the run's sum when it was there.
type visit struct{ state, sum uint64 }

func (r *run) visit(p play.Point) {
	r.point, r.effects, r.lasting = 0, 0, 0
	if r.calm {
		p.Victims = nil
	}
	move := 0
	switch b := r.branch; {
	case r.known != nil, b != nil && p.Number < b.Point:
		return
	case b != nil && p.Number == b.Point:
		move = b.N
		if b.Kind != play.OtherMove {
			return
		}
	case !r.reach(p):
		return
	}
	if len(p.Victims) > 0 && p.Moves[move] != 0 {
		r.point = p.Number
	}
}

// reach reports whether the state at a point is new. Then every other way from there is to be played.
func (r *run) reach(p play.Point) bool {
	v := visit{p.State() + r.past, r.sum}
	r.begun, r.Window = true, p.Window
	for i := range r.processes {
		if p := &r.processes[i]; p.node != nil && !r.shallow {
			if p.memory == 0 {
				p.memory = r.reader.hash(p.node)
			}
			v.state += p.memory
		}
	}
	if _, seen := r.futures[v.state]; seen {
		r.known, r.cut = &v, !r.compares()
		return false
	}
	r.States++
	r.fresh = append(r.fresh, v)
	for move := 1; move < len(p.Moves); move++ {
		r.also(p.Number, play.OtherMove, move)
	}
	for _, id := range p.Victims {
		r.also(p.Number, play.CrashHost, int(id))
	}
	if r.watcher != nil {
		r.watcher.Reached()
	}
	return true
}

// also asks for this order with one more switch.
func (r *run) also(point int, kind play.SwitchKind, n int) {
	r.next = append(r.next, &branch{r.branch, play.Switch{Point: point, Kind: kind, N: n}})
}

// enough is called after each event.
func (r *run) enough() bool {
	const often = 1 << 10
	r.late = r.events%often == 0 && r.over()
	r.events++
	r.point = 0
	return r.cut || r.late
}

// end stores the futures of the new states. It reports false if a known state has had another future this time.
func (r *run) end() bool {
	if k := r.known; k != nil {
		expected := k.sum + r.futures[k.state]
		if !r.cut {
			if r.sum != expected {
				return false
			}
			r.Compared++
		}
		r.sum = expected
	}
	for _, v := range r.fresh {
		r.futures[v.state] = r.sum - v.sum
	}
	return true
}

// Input implements sim.Observer.
func (r *run) Input(s sim.Stamp, _ *sim.Input[model.Msg]) { r.processes[s.Node].memory = 0 }

// Booted implements play.NodeObserver.
func (r *run) Booted(id sim.NodeID, node sim.Node[model.Msg]) { r.processes[id] = process{node: node} }

// Effect implements sim.Observer.
func (r *run) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	r.effects++
	switch e.Kind {
	case sim.Send, sim.Datagram, sim.Save, sim.Erase, sim.Reply:
		if r.point > 0 && r.lasting > 0 { // a crash after the last of them is one at the next point
			r.also(r.point, play.CrashWithin, r.lasting)
		}
		r.lasting = r.effects
	case sim.Note:
		if e.Msg.Kind == model.NoteState || e.Msg.Kind == model.NoteApplied {
			r.past += r.hash(s, e)
		}
	default:
	}
	if r.begun && (e.Kind == sim.Note || s.At.Sub(r.Until) < summed) {
		r.sum += r.hash(s, e)
	}
}

func (r *run) hash(s sim.Stamp, e *sim.Effect[model.Msg]) uint64 {
	c := &r.canon
	c.Reset(0)
	c.When("at", s.At.Add(e.After))
	c.Int("effect", int64(s.Node)<<48|int64(e.Kind)<<40|int64(e.Timer))
	c.Int("to", int64(e.Conn)^int64(e.Peer))
	e.Msg.Canon(c)
	return c.Sum()
}

// Event implements sim.Observer.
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
	r.past += c.Sum()
}

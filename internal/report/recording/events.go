package recording

import (
	"cmp"
	"io"
	"slices"

	"gyre/internal/report/trace"
	"gyre/sim"
)

// Events records the events of any simulated system, and its processes and links. It is a sim.Observer of a run from
// its start.
type Events[M sim.Canonical] struct {
	// Recorded is the recording so far. A subject's own recorder adds its tracks to it.
	Recorded *Run
	text     *trace.Tracer[M]
	line     *trace.Line // that the trace has for what happens now, if it has one
	// CauseOfStep holds, for each step, the index of the event that caused it, or -1.
	CauseOfStep []int
	roots       []int          // by number of the event from outside: its event, or -1
	wires       map[wire][]int // messages under way, in order; -1 is one that is not shown
	faults      map[fault]*Track
	detail      Detail
	left        int      // events to keep until the next point of Detail
	since       sim.Time // when the last of them was kept
}

// wire has the messages that one step sent over one connection.
type wire struct {
	step uint64
	conn sim.ConnID
	to   sim.NodeID
}

// fault is a process, or a link in one direction.
type fault struct{ node, peer sim.NodeID }

// Record returns a recorder of one run. hosts are the names by sim.NodeID, names are those of everything.
func Record[M sim.Canonical](hosts []string, names sim.Namer, words trace.Words[M], detail Detail) *Events[M] {
	r := &Events[M]{Recorded: &Run{Hosts: hosts}, CauseOfStep: []int{-1}, roots: []int{-1}, wires: map[wire][]int{},
		faults: map[fault]*Track{}, detail: detail}
	for range hosts {
		r.Recorded.Busy = append(r.Recorded.Busy, make([]uint32, Slots))
	}
	o := trace.Options{Names: names, Lines: func(l trace.Line) { r.line = &l }}
	r.text = trace.Trace(io.Discard, o, words)
	return r
}

// Input implements sim.Observer.
func (r *Events[M]) Input(s sim.Stamp, in *sim.Input[M]) {
	for uint64(len(r.CauseOfStep)) <= s.Step {
		r.CauseOfStep = append(r.CauseOfStep, -1)
	}
	cause := r.CauseOfStep[s.Cause]
	if s.Cause == 0 && int(s.Root) < len(r.roots) {
		cause = r.roots[s.Root]
	}
	r.line = nil
	r.text.Input(s, in)
	switch {
	case in.Kind == sim.Boot:
		r.fault(s.At, fault{s.Node, 0}, "")
		cause = r.add(s.Node, in.From, cause)
	case in.Kind == sim.Deliver:
		w := wire{s.Cause, in.Conn, s.Node}
		if sent := r.wires[w]; len(sent) > 0 {
			if sent[0] >= 0 {
				r.Recorded.Events[sent[0]].Until = s.At
				cause = sent[0]
			}
			r.wires[w] = sent[1:]
			if len(sent) == 1 {
				delete(r.wires, w)
			}
		}
	case r.line != nil:
		cause = r.add(s.Node, in.From, cause)
	}
	r.CauseOfStep[s.Step] = cause
}

// Effect implements sim.Observer.
func (r *Events[M]) Effect(s sim.Stamp, e *sim.Effect[M]) {
	to := cmp.Or(e.Peer, r.text.Peer(s.Node, e.Conn))
	r.line = nil
	r.text.Effect(s, e)
	before, n := len(r.Recorded.Events), -1
	r.add(s.Node, to, r.CauseOfStep[s.Step])
	if len(r.Recorded.Events) > before {
		n = before
	}
	switch e.Kind {
	case sim.Send, sim.Datagram:
		if n >= 0 {
			r.Recorded.Events[n].Until = sim.Never
		}
		w := wire{s.Step, e.Conn, to}
		r.wires[w] = append(r.wires[w], n)
	case sim.Exit:
		r.fault(s.At, fault{s.Node, 0}, "down")
	}
}

// faultValues are the states that events from outside lead to.
var faultValues = map[sim.OutsideKind]string{
	sim.Crashed: "down", sim.Paused: "paused", sim.Resumed: "",
	sim.LinkCut: "cut", sim.LinkMended: "", sim.LinkStalled: "stalled", sim.LinkUnstalled: "",
}

// Event implements sim.Observer.
func (r *Events[M]) Event(at sim.Time, e sim.Outside) {
	r.line = nil
	r.text.Event(at, e)
	for len(r.roots) <= int(e.Root) {
		r.roots = append(r.roots, -1)
	}
	if r.line != nil {
		r.roots[e.Root] = r.add(e.Node, e.Peer, -1)
	}
	if value, ok := faultValues[e.Kind()]; ok {
		r.fault(at, fault{e.Node, e.Peer}, value)
	}
}

// add adds the event that the trace has a line for, and returns its number. If there is no line, or the event is not
// kept, it returns the cause.
func (r *Events[M]) add(node, to sim.NodeID, cause int) int {
	if r.line == nil || !r.keep(r.line.At, node) {
		return cause
	}
	r.Recorded.Events = append(r.Recorded.Events,
		Event{At: r.line.At, Node: node, To: to, Cause: cause, Mark: r.line.Mark, Text: r.line.Text})
	return len(r.Recorded.Events) - 1
}

// Slot returns the part of a run that a time is in.
func Slot(at, end sim.Time) int64 { return min(int64(at)*Slots/int64(end+1), Slots-1) }

// keep counts an event, and reports whether it is one of those to keep.
func (r *Events[M]) keep(at sim.Time, node sim.NodeID) bool {
	d := &r.detail
	if d.Each == 0 {
		return true
	}
	r.Recorded.Busy[node][Slot(at, d.End)]++
	for len(d.After) > 0 && d.After[0] <= at {
		d.After, r.left = d.After[1:], r.left+d.Each
	}
	if r.left == 0 {
		r.Recorded.LeftOut++
		return false
	}
	r.left--
	r.since = at
	return true
}

// Follow sets a value that may change as often as events happen. Where events are left out, the track has only the last
// value of each slot.
func (r *Events[M]) Follow(t *Track, at sim.Time, value string) {
	if n, end := len(t.Changes), r.detail.End; r.detail.Each > 0 && r.left == 0 && n > 0 {
		if last := &t.Changes[n-1]; last.At > r.since && Slot(last.At, end) == Slot(at, end) {
			last.Value = value
			return
		}
	}
	t.Set(at, value)
}

// fault notes the new state of a process or link.
func (r *Events[M]) fault(at sim.Time, f fault, value string) {
	t := r.faults[f]
	if t == nil {
		t = &Track{Kind: Process, Host: r.Recorded.Hosts[f.node]}
		if f.peer != 0 {
			t.Kind, t.About = Link, r.Recorded.Hosts[f.peer]
		}
		r.faults[f] = t
	}
	t.Set(at, value)
}

// Run returns what was recorded of a run that lasted until end.
func (r *Events[M]) Run(end sim.Time) *Run {
	r.Recorded.End = end
	if r.detail.Each == 0 {
		for i := range r.Recorded.Events {
			e := &r.Recorded.Events[i]
			r.Recorded.Busy[e.Node][Slot(e.At, end)]++
		}
	}
	var all []fault
	for f, t := range r.faults {
		if len(t.Changes) > 0 {
			all = append(all, f)
		}
	}
	slices.SortFunc(all, func(a, b fault) int { return cmp.Or(cmp.Compare(a.node, b.node), cmp.Compare(a.peer, b.peer)) })
	for _, f := range all {
		r.Recorded.Tracks = append(r.Recorded.Tracks, r.faults[f])
	}
	return r.Recorded
}

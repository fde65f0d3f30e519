package sim

import (
	"cmp"
	"slices"
)

// digestInput folds an input into the digest.
func (w *World[M]) digestInput(h *host[M], in *Input[M]) {
	d := &w.digest
	d.fold(uint64(w.now))
	d.fold(uint64(h.id)<<32 | uint64(in.Kind)<<16 | uint64(in.Lane))
	d.fold(uint64(in.From)<<32 | uint64(in.Timer))
	d.fold(uint64(in.Conn))
	if in.Kind == Up && in.Accepted { // the tag is in the digest since the dial
		var none M
		none.Canon(d)
		return
	}
	in.Msg.Canon(d)
}

// digestEffect folds an effect into the digest.
func (w *World[M]) digestEffect(e *Effect[M]) {
	d := &w.digest
	d.fold(uint64(e.Kind)<<48 | uint64(e.Lane)<<40 | uint64(e.File)<<32 | uint64(e.Timer))
	d.fold(uint64(e.After))
	switch e.Kind {
	case Arm, Disarm, Close, Exit:
		d.fold(uint64(e.Conn))
	default:
		d.fold(uint64(e.Conn) ^ uint64(e.Peer)<<48)
		d.fold(e.Slot ^ uint64(e.Op)<<32)
		e.Msg.Canon(d)
	}
}

// checkpoint folds the whole state of every node into the digest, including state that no message and no note has
// shown yet.
func (w *World[M]) checkpoint() {
	for _, h := range w.hosts[1:] {
		w.digest.fold(uint64(h.life))
		if h.up && h.booted {
			h.node.Canon(&w.digest)
		}
	}
}

// State returns the hash of the canonical state of the whole world: nodes, timers, lanes, connections and what is
// under way, with times relative to now, counters relative and ids renamed. Two equal states with no draw and no
// outside event between them prove a loop that never ends. A process reads its disk only when it starts. So a disk is
// part of the state only if its process starts again without an event from outside.
func (w *World[M]) State() uint64 {
	c := NewState(w.now)
	for _, h := range w.hosts[1:] {
		w.hostState(c, h)
	}
	w.connState(c)
	w.pendingState(c)
	return c.Sum()
}

func (w *World[M]) hostState(c *Canon, h *host[M]) {
	c.Flag("up", h.up)
	c.Flag("paused", h.paused)
	c.Span("skew", h.skew)
	c.Span("factor", h.factor)
	if h.up && h.booted {
		h.node.Canon(c)
	}
	if h.returns {
		h.disk.state(c)
	}
	h.timers.state(c)
	for i := range h.lanes {
		l := &h.lanes[i]
		c.Int("busy", int64(l.busy))
		for k := range l.waiting.len() {
			l.waiting.at(k).msg.Canon(c)
		}
	}
	for to, l := range h.links {
		if l != nil && l.trait != w.traits[0] {
			c.Int("to", int64(to))
			c.Flag("cut", l.cut)
			c.Span("slow", l.slow)
		}
	}
	for i := range h.backlog {
		w.eventState(c, &h.backlog[i])
	}
}

// connState visits the connections in the order of their ends, since their numbers depend on the past.
func (w *World[M]) connState(c *Canon) {
	living := []ends{}
	for i := range w.conns {
		if k := &w.conns[i]; k.ends[0].state != endClosed || k.ends[1].state != endClosed {
			living = append(living, ends{k.ends[0].node, k.ends[1].node, k.id})
		}
	}
	sortEnds(living)
	for _, l := range living {
		k := w.find(l.id)
		for i := range k.ends {
			e := &k.ends[i]
			c.Node("end", e.node)
			c.Int("state", int64(e.state))
			c.Flag("stalled", e.stalled)
			c.Int("held", int64(e.held.len()))
			for n := range e.held.len() {
				w.cargo[e.held.at(n).cargo].in.Msg.Canon(c)
			}
			for n := range e.queue.len() {
				w.cargo[e.queue.at(n).cargo].in.Msg.Canon(c)
			}
		}
	}
}

// pendingState visits what is under way, in order. Wake-ups are left out: the timers stand for them.
func (w *World[M]) pendingState(c *Canon) {
	pending := make([]event, 0, w.queue.len())
	w.queue.each(func(e *event) {
		if e.kind != evWake && !w.stale(e) {
			pending = append(pending, *e)
		}
	})
	sortEvents(pending)
	for i := range pending {
		w.eventState(c, &pending[i])
	}
}

// stale reports whether an event has no effect any more, because its process or connection is gone.
func (w *World[M]) stale(e *event) bool {
	if e.cargo < 0 {
		return false
	}
	g := &w.cargo[e.cargo]
	switch e.kind {
	case evArrive:
		return w.find(g.in.Conn) == nil
	case evInput, evWork:
		h := w.hosts[e.host]
		return !h.up || g.life != 0 && g.life != h.life
	default:
		return false
	}
}

func (w *World[M]) eventState(c *Canon, e *event) {
	c.When("at", e.at)
	c.Node("host", e.host)
	c.Int("kind", int64(e.kind)<<8|int64(e.lane))
	if e.cargo >= 0 {
		in := &w.cargo[e.cargo].in
		c.Int("input", int64(in.Kind)<<32|int64(in.From))
		in.Msg.Canon(c)
	}
}

// ends names a connection by its ends.
type ends struct {
	dialled, accepted NodeID
	id                ConnID
}

// The functions below do not depend on the type of the messages. A program with several worlds has them once.

func sortEnds(list []ends) {
	slices.SortFunc(list, func(a, b ends) int {
		return cmp.Or(cmp.Compare(a.dialled, b.dialled), cmp.Compare(a.accepted, b.accepted),
			cmp.Compare(a.id>>32, b.id>>32), cmp.Compare(a.id, b.id))
	})
}

func sortEvents(list []event) {
	slices.SortFunc(list, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.seq, b.seq)) })
}

// state visits the timers that are armed, in the order in which they are due.
func (t *timers) state(c *Canon) {
	order := slices.Clone(t.heap)
	slices.SortFunc(order, func(a, b alarm) int {
		return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.order, b.order))
	})
	for _, a := range order {
		c.Int("timer", int64(a.id))
		c.When("due", a.due)
	}
}

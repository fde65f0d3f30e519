package sim

import (
	"cmp"
	"slices"
)

// digestInput folds the time, the host and the fields of an input into the run's digest, the hash by which two runs are
// compared.
func (w *World[M]) digestInput(h *host[M], in *Input[M]) {
	d := &w.digest
	d.fold(uint64(w.now))
	// Small fields are packed into one word to save hashing steps.
	d.fold(uint64(h.id)<<32 | uint64(in.Kind)<<16 | uint64(in.Lane))
	d.fold(uint64(in.From)<<32 | uint64(in.Timer))
	d.fold(uint64(in.Conn))
	// The message of an accepted connection is the dialer's, which was hashed when it dialed.
	switch accepted := in.Kind == Up && in.Accepted; {
	case w.cfg.NoZeroMessages && (accepted || !in.Kind.hasMessage()):
	case accepted:
		var none M
		none.Canon(d) // Canon adds a message's fields to the hash.
	default:
		in.Msg.Canon(d)
	}
}

// hasMessage reports whether Input.Msg is set in an input of kind k. A pending restart has the kind 0.
func (k InputKind) hasMessage() bool { return k != 0 && k != Boot && k != Expire && k != Down }

// visitMessage adds the message of a pending input, if it has one, to the state fingerprint c.
func (w *World[M]) visitMessage(c *Canon, in *Input[M]) {
	if in.Kind.hasMessage() || !w.cfg.NoZeroMessages {
		in.Msg.Canon(c)
	}
}

// digestEffect adds an effect (an action that a node requested) to the run's digest, the hash by which two runs are
// compared. Small fields are packed into one word. Effects that carry no message skip the fields that they do not use.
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
		if e.Kind != Erase || !w.cfg.NoZeroMessages {
			e.Msg.Canon(d)
		}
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

// State returns a fingerprint of the whole world: nodes, timers, lanes, connections and messages in flight, with
// times relative to now, counters relative to their base, and IDs renamed. Two equal states with no random draw
// and no external event between them prove an endless loop. A process reads its disk only when it starts, so a
// disk is included only if its process restarts without an external event.
func (w *World[M]) State() uint64 {
	c := NewState(w.now)
	for _, h := range w.hosts[1:] {
		w.visitHost(c, h)
	}
	w.visitConns(c)
	w.visitPending(c)
	return c.Sum()
}

// visitHost adds to the state fingerprint c everything about one host that can influence the future: its faults, node,
// timers, worker pools (lanes), modified links and held-back events, and its disk if the process restarts by itself.
func (w *World[M]) visitHost(c *Canon, h *host[M]) {
	c.Flag("up", h.up)
	c.Flag("paused", h.paused)
	c.Span("skew", h.skew)
	c.Span("factor", h.slowdown)
	if h.up && h.booted {
		// Canon writes the node's own state.
		h.node.Canon(c)
	}
	if h.selfRestarts {
		h.disk.visitState(c)
	}
	h.timers.visitState(c)
	for i := range h.lanes {
		l := &h.lanes[i]
		c.Int("busy", int64(l.busy))
		for k := range l.waiting.len() {
			l.waiting.at(k).msg.Canon(c)
		}
	}
	for to, l := range h.links {
		if modified := l != nil && l.linkState != w.linkStates[0]; modified { // unmodified links share state 0
			c.Int("to", int64(to))
			c.Flag("cut", l.cut)
			c.Span("slow", l.extraDelay)
		}
	}
	for i := range h.backlog {
		w.visitEvent(c, &h.backlog[i])
	}
	if len(h.heldDials) > 0 { // Their timeouts are pending events.
		c.Int("held dials", int64(len(h.heldDials)))
	}
	for i := range h.early {
		w.visitEvent(c, &h.early[i])
	}
}

// visitConns adds the live connections and their waiting messages to the state fingerprint c. They are ordered by their
// endpoints, because connection IDs depend on history.
func (w *World[M]) visitConns(c *Canon) {
	live := []connKey{}
	for i := range w.conns {
		if connection := &w.conns[i]; !connection.closed() {
			live = append(live, connKey{connection.ends[0].node, connection.ends[1].node, connection.id})
		}
	}
	sortEnds(live)
	for _, key := range live {
		connection := w.findConn(key.id)
		for i := range connection.ends {
			end := &connection.ends[i]
			c.Node("end", end.node)
			c.Int("state", int64(end.state))
			c.Flag("stalled", end.stalled)
			if end.state != endClosed && end.silence.deadline != 0 {
				c.When("timeout", end.silence.deadline)
				c.Flag("unacked", end.silence.unacked)
			}
			c.Int("held", int64(end.heldInFlight.len()))
			for n := range end.heldInFlight.len() {
				w.visitMessage(c, &w.payloads[end.heldInFlight.at(n).payload].in)
			}
			for n := range end.sendQueue.len() {
				w.visitMessage(c, &w.payloads[end.sendQueue.at(n).payload].in)
			}
		}
	}
}

// visitPending adds the queued events to the state fingerprint c, in the order in which they are due. It skips stale
// events, and wake-ups, which the timers already represent.
func (w *World[M]) visitPending(c *Canon) {
	pending := make([]event, 0, w.queue.len())
	w.queue.each(func(e *event) {
		if e.kind != evWake && !w.isStale(e) {
			pending = append(pending, *e)
		}
	})
	sortEvents(pending)
	for i := range pending {
		w.visitEvent(c, &pending[i])
	}
}

// isStale reports whether an event has no effect any more, because its process or connection is gone.
func (w *World[M]) isStale(e *event) bool {
	if e.payload == noPayload {
		return false
	}
	stored := &w.payloads[e.payload]
	switch e.kind {
	case evArrive:
		return w.findConn(stored.in.Conn) == nil
	case evInput, evWork:
		h := w.hosts[e.host]
		forEarlierProcess := stored.life != anyLife && stored.life != h.life
		return !h.up || forEarlierProcess
	default:
		return false
	}
}

func (w *World[M]) visitEvent(c *Canon, e *event) {
	c.When("at", e.at)
	c.Node("host", e.host)
	c.Int("kind", int64(e.kind)<<8|int64(e.lane))
	if e.payload != noPayload {
		in := &w.payloads[e.payload].in
		c.Int("input", int64(in.Kind)<<32|int64(in.From))
		w.visitMessage(c, in)
	}
}

// connKey names a connection by its ends.
type connKey struct {
	dialled, accepted NodeID
	id                ConnID
}

// The functions below do not depend on the type of the messages. A program with several worlds has them once.

func sortEnds(list []connKey) {
	slices.SortFunc(list, func(a, b connKey) int {
		return cmp.Or(cmp.Compare(a.dialled, b.dialled), cmp.Compare(a.accepted, b.accepted),
			cmp.Compare(a.id>>32, b.id>>32), cmp.Compare(a.id, b.id))
	})
}

func sortEvents(list []event) {
	slices.SortFunc(list, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.seq, b.seq)) })
}

// visitState visits the timers that are armed, in the order in which they are due.
func (t *timers) visitState(c *Canon) {
	order := slices.Clone(t.heap)
	slices.SortFunc(order, func(a, b alarm) int {
		return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.order, b.order))
	})
	for _, a := range order {
		c.Int("timer", int64(a.id))
		c.When("due", a.due)
	}
}

package sim

import (
	"cmp"
	"slices"
)

// Steering gives a caller, such as a model checker, control over the order of events. While it is active, messages
// and tasks take no time, so anything in flight can happen next, and different schedules can reach the same state.
// Each connection stays FIFO, and so do the timers of a host.
//
// It replaces the world's event queue, so it costs other runs nothing.
type Steering[M Canonical] struct {
	w      *World[M]
	choose func(moves []NodeID) int
	events []steered // in the order of (at, seq)
	moves  []int     // indexes into events of those that may happen next
	hosts  []NodeID  // of the moves
	canon  Canon     // for hash

	instant    Time
	sentByLink []int // in this instant, by pair of hosts
	returns    int   // how often Step has returned to its caller in this instant

	// What Release puts back.
	queue pending
	links []Link
	lanes []Lane
}

// steered is an event that waits to be chosen.
type steered struct {
	event
	// events with the same key keep their order; equal states have equal keys
	fifo        uint64
	payloadHash uint64 // hash of the payload
}

// maxBurst is how many messages a link carries in one instant. The next one is delayed by that many round trips.
// Otherwise time would never advance for hosts that keep answering each other.
const maxBurst = 8

// Steer lets a model checker decide the order of events. It must be called on a new world.
//
// Whenever events are due, choose is called with the host of each one that may happen next, and returns the index of
// its choice. It may instead change the world and return -1, to be asked again. If Step has reached its time limit, the
// list ends with an extra entry, host 0, and choosing that makes Step return before any of the events.
func (w *World[M]) Steer(choose func(moves []NodeID) int) *Steering[M] {
	Assert(w.seq == 0 && !w.shuffle, "only a new world that is not shuffled can be steered")
	Assert(!w.cfg.NoHistory, "a steered world needs its history, which is part of its state")
	s := &Steering[M]{w: w, choose: choose, queue: w.queue, sentByLink: make([]int, len(w.hosts)*len(w.hosts))}
	// Save and zero the delays of links and worker pools, so that only choose orders events. Release restores them.
	for _, state := range w.linkStates {
		s.links = append(s.links, state.Link)
		state.Latency, state.Jitter = 0, 0
	}
	for _, h := range w.hosts[1:] {
		for i := range h.lanes {
			l := &h.lanes[i]
			s.lanes = append(s.lanes, l.Lane)
			l.Min, l.Max = 0, 0
		}
	}
	w.queue = fixedQueue(s)
	return s
}

// Release ends the control over event order that Steer began. It restores the delays of links and worker pools (lanes),
// and moves the pending events back to the world's own queue.
func (s *Steering[M]) Release() {
	w := s.w
	for i := range w.linkStates {
		// A link state created since Steer gets the default, which is entry 0.
		w.linkStates[i].Link = s.links[0]
		if i < len(s.links) {
			w.linkStates[i].Link = s.links[i]
		}
	}
	w.queue = s.queue
	for _, e := range s.pending() {
		w.enqueue(&e.event, 0)
	}
	// Steer saved the settings of the lanes in this same order. Host 0 does not exist.
	for _, h := range w.hosts[1:] {
		for i := range h.lanes {
			h.lanes[i].Lane, s.lanes = s.lanes[0], s.lanes[1:]
		}
		// Forget the scheduled timer wake-up and schedule a new one.
		h.timers.wakeAt = 0
		w.scheduleWakeup(h)
	}
}

func (s *Steering[M]) len() int { return len(s.events) }

func (s *Steering[M]) each(visit func(e *event)) {
	for i := range s.events {
		visit(&s.events[i].event)
	}
}

// resetCounters clears the per-instant counters if time has advanced.
func (s *Steering[M]) resetCounters() {
	if s.instant != s.w.now {
		s.instant, s.returns = s.w.now, 0
		clear(s.sentByLink)
	}
}

// push inserts an event in order of time, and assigns it to a FIFO. The model checker may reorder simultaneous events
// only if they are in different FIFOs. There is one for each host and kind of event, subdivided by connection for
// messages (evArrive), and by content for dials (evSyn) and tasks (evWork).
func (s *Steering[M]) push(e event) {
	entry := steered{event: e, payloadHash: s.hashPayload(e.payload)}
	var key uint64 // distinguishes the FIFOs of one host and kind
	switch e.kind {
	case evArrive:
		key = uint64(s.w.payloads[e.payload].in.Conn)
		s.limitBurst(&entry.event)
	case evSyn, evWork:
		key = entry.payloadHash
	default: // All other events of one kind share a FIFO.
	}
	// The FIFO's ID has 16 bits for the host, 4 for the kind, and 44 of a hash of the key.
	entry.fifo = uint64(e.host)<<48 | uint64(e.kind)<<44 | scramble(key)>>20

	i := len(s.events)
	for i > 0 && s.events[i-1].at > entry.at {
		i--
	}
	s.events = slices.Insert(s.events, i, entry)
}

// limitBurst delays the arrival e of a message if its link has already carried maxBurst messages in this instant. Links
// have no latency while a model checker steers the order of events, so an endless exchange would otherwise keep time
// from advancing.
func (s *Steering[M]) limitBurst(e *event) {
	w := s.w
	// Outside a step, the message is one that was sent earlier and that a fault has held back.
	if inStep := w.cause != 0; !inStep {
		return
	}
	s.resetCounters() // if time has advanced
	in := &w.payloads[e.payload].in
	sent := &s.sentByLink[int(in.From)*len(w.hosts)+int(e.host)]
	*sent++
	if *sent > maxBurst {
		c := w.findConn(in.Conn)
		roundTrip := 2 * w.cfg.Link.Latency
		e.at = max(e.at, w.now.Add(maxBurst*roundTrip))
		// Later messages on the connection must not overtake this one.
		c.ends[c.end(in.From)].lastArrival = e.at
	}
}

// pop returns the next event at or before limit, letting a model checker choose among simultaneous ones. Events that
// involve no choice go first. Time advances only when no event is due. pop reports false if it stops at limit without
// an event.
func (s *Steering[M]) pop(limit Time) (event, bool) {
	w := s.w
	for {
		s.resetCounters() // if time has advanced
		if i, forced := s.collectMoves(); forced {
			return s.remove(i), true
		}
		atLimit := limit <= w.now
		if e, chosen := s.askForMove(atLimit); chosen {
			return e, true
		}
		if atLimit {
			s.returns++ // The caller may act in between, so this count is part of the fingerprint that State returns.
			return event{}, false
		}
		// Nothing is due, so advance to the next event, or to limit.
		w.now = limit
		if len(s.events) > 0 {
			w.now = min(limit, s.events[0].at)
		}
	}
}

// askForMove lets the model checker pick one of the events that may happen next (s.moves), and removes it from the
// queue. If mayDecline is set, the checker may also leave them all for later. chosen is false then, or if there are
// none.
func (s *Steering[M]) askForMove(mayDecline bool) (e event, chosen bool) {
	if len(s.moves) == 0 {
		return event{}, false
	}
	if mayDecline {
		const noHost = 0 // an extra choice, which stands for no event
		s.hosts = append(s.hosts, noHost)
	}
	switch move := s.choose(s.hosts); {
	case move < 0: // The checker has changed the world instead. After an event without effect, it is asked again.
		return s.noOpEvent(), true
	case move < len(s.moves):
		return s.remove(s.moves[move]), true
	}
	return event{}, false
}

// noOpEvent returns an event without any effect: a wake-up that has been superseded.
func (s *Steering[M]) noOpEvent() event {
	return event{at: s.w.now, host: 1, payload: noPayload, kind: evWake, wakeup: s.w.hosts[1].timers.lastWakeup - 1}
}

func (s *Steering[M]) remove(i int) event {
	e := s.events[i].event
	s.events = slices.Delete(s.events, i, i+1)
	return e
}

// collectMoves lists the events that may happen next (moves) in s.moves, and their hosts in s.hosts. Those are the
// first due event of each FIFO, sorted by FIFO ID. If a due event needs no choice, collectMoves returns that event's
// index instead, as forced.
func (s *Steering[M]) collectMoves() (index int, forced bool) {
	s.moves, s.hosts = s.moves[:0], s.hosts[:0]
	for i := 0; i < len(s.events) && s.events[i].at <= s.w.now; i++ {
		e := &s.events[i]
		if s.needsNoChoice(&e.event) {
			return i, true
		}
		at, fifoHasMove := slices.BinarySearchFunc(s.moves, e.fifo, func(m int, fifo uint64) int {
			return cmp.Compare(s.events[m].fifo, fifo)
		})
		if !fifoHasMove {
			s.moves, s.hosts = slices.Insert(s.moves, at, i), slices.Insert(s.hosts, at, e.host)
		}
	}
	return 0, false
}

// needsNoChoice reports whether a model checker can execute e at once, without exploring other orders. That is so if e
// is not seen by any running process, or only starts one.
func (s *Steering[M]) needsNoChoice(e *event) bool {
	w, h := s.w, s.w.hosts[e.host]
	switch {
	// The event is outdated, restarts a process, or only waits for a paused one. A dial (evSyn) to a paused host is still
	// a choice.
	case w.isStale(e), e.kind == evRestart, h.paused && e.kind != evSyn:
		return true
	case e.kind == evWake: // A wake-up for the host's timers is seen only if it fires one.
		t := &h.timers
		superseded, timerDue := e.wakeup != t.lastWakeup, len(t.heap) > 0 && t.heap[0].due <= w.now
		return superseded || !timerDue
	case e.kind == evArrive: // A message is not seen if the receiver has closed, or if a fault holds it back.
		c := w.findConn(w.payloads[e.payload].in.Conn)
		i := c.end(h.id)
		receiver, sender := &c.ends[i], &c.ends[1-i]
		return receiver.state == endClosed || sender.blocked()
	}
	startsProcess := w.payloads[e.payload].in.Kind == Boot
	return startsProcess
}

// pending returns what is in flight, in an order that is the same in equal states. Timers stand for wake-ups.
func (s *Steering[M]) pending() []steered {
	list := slices.DeleteFunc(slices.Clone(s.events), func(e steered) bool {
		return e.kind == evWake || s.w.isStale(&e.event)
	})
	slices.SortStableFunc(list, func(a, b steered) int { return cmp.Compare(a.fifo, b.fifo) })
	return list
}

// hashPayload returns a hash of the input in a payload slot, or 0 for an event without one.
func (s *Steering[M]) hashPayload(slot int32) uint64 {
	if slot == noPayload {
		return 0
	}
	stored, c := &s.w.payloads[slot], &s.canon
	// Start a new hash, and fold in the fields of the input, with the small ones packed together. life says for which
	// incarnation of the process the input is meant.
	c.Reset(0)
	c.fold(uint64(stored.in.From)<<32 | uint64(stored.in.Kind)<<8 | uint64(stored.in.Lane))
	c.fold(uint64(stored.in.Op)<<32 | uint64(stored.life))
	c.fold(uint64(stored.in.Conn))
	c.Flag("network", stored.in.Network)
	stored.in.Msg.Canon(c)
	return c.sum
}

// State returns a fingerprint of the world, with which a model checker can recognize visited states. It is stricter
// than World.State, which detects livelocks: it keeps all IDs as they are, and includes the time and every disk. It
// does not depend on the order in which the pending events were created.
func (s *Steering[M]) State() uint64 {
	w, c := s.w, NewDigest()
	c.When("now", w.now)
	// Include how often Step has returned in this instant, and how many messages each link has carried.
	c.fold(uint64(s.returns))
	for _, n := range s.sentByLink {
		c.fold(uint64(n))
	}
	for _, h := range w.hosts[1:] {
		w.visitHost(c, h)
		h.disk.visitState(c)
		c.fold(uint64(h.life)<<32 | uint64(h.crashAfter)) // which incarnation of the process runs, and any planned crash
	}
	w.visitConns(c)
	w.visitConnSlots(c)
	for _, e := range s.pending() {
		c.When("at", e.at)
		c.fold(e.fifo)
		c.fold(e.payloadHash)
	}
	for i := range w.history { // clients act on what they have heard
		c.When("return", w.history[i].Return)
		w.history[i].Result.Canon(c)
	}
	return c.sum
}

// visitConnSlots adds to the fingerprint c what decides the IDs of future connections: the ID and the dialer of the
// latest connection in each slot, packed into one word, and the list of free slots.
func (w *World[M]) visitConnSlots(c *Canon) {
	for i := range w.conns {
		c.fold(uint64(w.conns[i].id) ^ uint64(w.conns[i].ends[dialerEnd].node)<<48)
	}
	for _, free := range w.connFree {
		c.fold(uint64(free))
	}
}

package sim

import (
	"cmp"
	"slices"
)

// Steering lets somebody else decide in which order things happen. While it lasts, messages and tasks take no time, so
// all that is under way can come next, and two orders can lead to the same state. A connection keeps its order, and so
// do the timers of a host.
//
// It takes the place of the world's queue, so it costs other runs nothing.
type Steering[M Canonical] struct {
	w      *World[M]
	choose func(moves []NodeID) int
	events []steered // in the order of (at, seq)
	moves  []int     // places in events
	hosts  []NodeID  // of the moves
	canon  Canon     // for hash

	instant Time
	sent    []int // in this instant, by pair of hosts
	calls   int   // how often the world's caller was let in, in this instant

	// What Release puts back.
	queue pending
	links []Link
	lanes []Lane
}

// steered is an event that waits to be chosen.
type steered struct {
	event
	line uint64 // events of one line keep their order; it is the same in equal states
	what uint64 // hash of the cargo
}

// burst is how many messages a link carries in no time. The next one takes as long as so many round trips. Otherwise
// time would stand still for hosts that answer each other at once until a timer fires.
const burst = 8

// Steer hands the order of events to choose, before anything has happened. It gets the host of each move that can come
// next, and returns the place of one, or -1 if it has changed the world and wants to be asked again. A last move
// without a host lets the caller of Step go first, whose limit is this instant.
func (w *World[M]) Steer(choose func(moves []NodeID) int) *Steering[M] {
	Assert(w.seq == 0 && !w.shuffle, "only a new world that is not shuffled can be steered")
	s := &Steering[M]{w: w, choose: choose, queue: w.queue, sent: make([]int, len(w.hosts)*len(w.hosts))}
	for _, t := range w.traits {
		s.links = append(s.links, t.Link)
		t.Latency, t.Jitter = 0, 0
	}
	for _, h := range w.hosts[1:] {
		for i := range h.lanes {
			l := &h.lanes[i]
			s.lanes = append(s.lanes, l.Lane)
			l.Min, l.Max = 0, 0
		}
	}
	w.queue = only(s)
	return s
}

// Release ends the steering: messages and tasks take their time again.
func (s *Steering[M]) Release() {
	w := s.w
	for i := range w.traits {
		w.traits[i].Link = s.links[0]
		if i < len(s.links) {
			w.traits[i].Link = s.links[i]
		}
	}
	w.queue = s.queue
	for _, e := range s.pending() {
		w.enqueue(&e.event, 0)
	}
	for _, h := range w.hosts[1:] {
		for i := range h.lanes {
			h.lanes[i].Lane, s.lanes = s.lanes[0], s.lanes[1:]
		}
		h.timers.wakeAt = 0
		w.rearm(h)
	}
}

func (s *Steering[M]) len() int { return len(s.events) }

func (s *Steering[M]) each(visit func(e *event)) {
	for i := range s.events {
		visit(&s.events[i].event)
	}
}

// tick starts the counters of a new instant.
func (s *Steering[M]) tick() {
	if s.instant != s.w.now {
		s.instant, s.calls = s.w.now, 0
		clear(s.sent)
	}
}

func (s *Steering[M]) push(e event) {
	n, line := steered{event: e, what: s.hash(e.cargo)}, uint64(0)
	switch e.kind {
	case evArrive:
		line = uint64(s.w.cargo[e.cargo].in.Conn)
		s.pace(&n.event)
	case evSyn, evWork:
		line = n.what
	default:
	}
	n.line = uint64(e.host)<<48 | uint64(e.kind)<<44 | scramble(line)>>20
	i := len(s.events)
	for i > 0 && s.events[i-1].at > n.at {
		i--
	}
	s.events = slices.Insert(s.events, i, n)
}

// pace delays a message that is one too many for a burst.
func (s *Steering[M]) pace(e *event) {
	w := s.w
	if w.cause == 0 { // it was sent earlier, and a fault has held it up
		return
	}
	s.tick()
	in := &w.cargo[e.cargo].in
	sent := &s.sent[int(in.From)*len(w.hosts)+int(e.host)]
	*sent++
	if *sent > burst {
		c := w.find(in.Conn)
		e.at = max(e.at, w.now.Add(2*burst*w.cfg.Link.Latency))
		c.ends[c.end(in.From)].lastAt = e.at
	}
}

func (s *Steering[M]) pop(limit Time) (event, bool) {
	for w := s.w; ; {
		s.tick()
		if i := s.gather(); i >= 0 {
			return s.take(i), true
		}
		if len(s.moves) > 0 {
			if limit <= w.now {
				s.hosts = append(s.hosts, 0)
			}
			switch move := s.choose(s.hosts); {
			case move < 0: // a wake-up that is out of date does nothing
				return event{at: w.now, host: 1, cargo: -1, kind: evWake, wakeup: w.hosts[1].timers.wakeups - 1}, true
			case move < len(s.moves):
				return s.take(s.moves[move]), true
			}
		}
		if limit <= w.now {
			s.calls++
			return event{}, false
		}
		w.now = limit
		if len(s.events) > 0 {
			w.now = min(limit, s.events[0].at)
		}
	}
}

func (s *Steering[M]) take(i int) event {
	e := s.events[i].event
	s.events = slices.Delete(s.events, i, i+1)
	return e
}

// gather finds the moves. It returns the place of an event that comes next without a choice, or -1.
func (s *Steering[M]) gather() int {
	s.moves, s.hosts = s.moves[:0], s.hosts[:0]
	for i := 0; i < len(s.events) && s.events[i].at <= s.w.now; i++ {
		e := &s.events[i]
		if s.forced(&e.event) {
			return i
		}
		at, taken := slices.BinarySearchFunc(s.moves, e.line, func(m int, line uint64) int {
			return cmp.Compare(s.events[m].line, line)
		})
		if !taken {
			s.moves, s.hosts = slices.Insert(s.moves, at, i), slices.Insert(s.hosts, at, e.host)
		}
	}
	return -1
}

// forced reports whether an event reaches no process, or starts one.
func (s *Steering[M]) forced(e *event) bool {
	w, h := s.w, s.w.hosts[e.host]
	switch {
	case w.stale(e), e.kind == evRestart, h.paused && e.kind != evSyn:
		return true
	case e.kind == evWake:
		t := &h.timers
		return e.wakeup != t.wakeups || len(t.heap) == 0 || t.heap[0].due > w.now
	case e.kind == evArrive:
		c := w.find(w.cargo[e.cargo].in.Conn)
		return c.ends[c.end(h.id)].state == endClosed || c.ends[1-c.end(h.id)].blocked()
	}
	return w.cargo[e.cargo].in.Kind == Boot
}

// pending returns what is under way, in an order that is the same in equal states. Timers stand for wake-ups.
func (s *Steering[M]) pending() []steered {
	list := slices.DeleteFunc(slices.Clone(s.events), func(e steered) bool {
		return e.kind == evWake || s.w.stale(&e.event)
	})
	slices.SortStableFunc(list, func(a, b steered) int { return cmp.Compare(a.line, b.line) })
	return list
}

// hash returns the hash of a cargo.
func (s *Steering[M]) hash(cargo int32) uint64 {
	if cargo < 0 {
		return 0
	}
	g, c := &s.w.cargo[cargo], &s.canon
	c.Reset(0)
	c.fold(uint64(g.in.From)<<32 | uint64(g.in.Kind)<<8 | uint64(g.in.Lane))
	c.fold(uint64(g.in.Op)<<32 | uint64(g.life))
	c.fold(uint64(g.in.Conn))
	c.Flag("network", g.in.Network)
	g.in.Msg.Canon(c)
	return c.sum
}

// State returns a hash of the world, with what its nodes visit. Unlike World.State it renames nothing, has the time
// and every disk, and does not depend on the order in which the moves came about.
func (s *Steering[M]) State() uint64 {
	w, c := s.w, NewDigest()
	c.When("now", w.now)
	c.fold(uint64(s.calls))
	for _, n := range s.sent {
		c.fold(uint64(n))
	}
	for _, h := range w.hosts[1:] {
		w.hostState(c, h)
		h.disk.state(c)
		c.fold(uint64(h.life)<<32 | uint64(h.cut))
	}
	w.connState(c)
	for i := range w.conns {
		c.fold(uint64(w.conns[i].id) ^ uint64(w.conns[i].ends[0].node)<<48)
	}
	for _, free := range w.connFree {
		c.fold(uint64(free))
	}
	for _, e := range s.pending() {
		c.When("at", e.at)
		c.fold(e.line)
		c.fold(e.what)
	}
	for i := range w.history { // clients act on what they have heard
		c.When("return", w.history[i].Return)
		w.history[i].Result.Canon(c)
	}
	return c.sum
}

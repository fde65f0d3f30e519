package sim

// An Arrival is a message on its way.
type Arrival[M Canonical] struct {
	At   Time
	Conn ConnID
	Msg  M
}

// Horizon returns how far the host that takes a step can go on without the simulator. Before the time until, only its
// own timers and the messages in coming reach it. If it sends something, a reply takes at least as long as answer. If
// it closes a connection, the messages in coming on that connection are not delivered.
func (w *World[M]) Horizon() (until Time, answer Duration, coming []Arrival[M]) {
	here := w.stamp.Node
	from, to := dialTimeout, dialTimeout // the least that a message takes
	for id := NodeID(1); int(id) < len(w.hosts); id++ {
		if id != here {
			from, to = min(from, w.trait(id, here).Latency), min(to, w.trait(here, id).Latency)
		}
	}
	until = w.limit
	w.coming = w.coming[:0]
	w.queue.each(func(e *event) {
		switch at := e.at; {
		case e.host == here && e.kind == evWake:
		case e.host == here && w.delivers(e):
			w.coming = append(w.coming, *e)
		case e.host == here, e.kind == evSyn: // a dial may take so long that it has failed when it arrives
			until = min(until, at)
		default:
			until = min(until, at.Add(from))
		}
	})
	sortEvents(w.coming)
	for _, e := range w.coming {
		if in := &w.cargo[e.cargo].in; e.at < until {
			coming = append(coming, Arrival[M]{At: e.at, Conn: in.Conn, Msg: in.Msg})
		}
	}
	return until, min(from+to, dialTimeout), coming
}

// delivers reports whether the event will hand a message to its host, as far as the host keeps the connection open.
func (w *World[M]) delivers(e *event) bool {
	if e.kind != evArrive || w.cargo[e.cargo].in.Kind != Deliver {
		return false
	}
	c := w.find(w.cargo[e.cargo].in.Conn)
	if c == nil {
		return false
	}
	i := c.end(e.host)
	return c.ends[i].state == endOpen && !c.ends[1-i].blocked()
}

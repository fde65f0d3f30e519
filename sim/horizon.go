package sim

// An Arrival is a message in flight.
type Arrival[M Canonical] struct {
	At   Time
	Conn ConnID
	Msg  M
}

// Horizon tells the host that is taking a step how far ahead it can compute on its own, so that it can skip events
// instead of simulating each. Before until, nothing reaches the host except its own timers and the messages listed in
// coming. A reply to anything that it sends takes at least minRoundTrip. If the host closes a connection, the listed
// messages on that connection are not delivered.
func (w *World[M]) Horizon() (until Time, minRoundTrip Duration, coming []Arrival[M]) {
	self := w.stamp.Node
	minIn, minOut := w.lowestLatencies(self)

	// Collect the messages in flight to this host. Any other pending event may lead to an input, and so limits until.
	until = w.limit
	w.horizonEvents = w.horizonEvents[:0]
	w.queue.each(func(e *event) {
		switch at := e.at; {
		// The host knows its own timers.
		case e.host == self && e.kind == evWake:
		case e.host == self && w.delivers(e):
			w.horizonEvents = append(w.horizonEvents, *e)
		// Any other event of this host is an input that it cannot foresee. So may be a connection request (evSyn), even
		// to another host: it may have taken so long that its failure is reported as soon as it arrives.
		case e.host == self, e.kind == evSyn:
			until = min(until, at)
		// An event elsewhere can affect this host only through a message.
		default:
			until = min(until, at.Add(minIn))
		}
	})

	sortEvents(w.horizonEvents)
	for _, e := range w.horizonEvents {
		if in := &w.payloads[e.payload].in; e.at < until {
			coming = append(coming, Arrival[M]{At: e.at, Conn: in.Conn, Msg: in.Msg})
		}
	}
	return until, min(minIn+minOut, dialTimeout), coming
}

// lowestLatencies returns the lowest latency of the links to a host, and of those from it. Neither exceeds dialTimeout,
// because a dial that fails reaches the host after that time without crossing a link.
func (w *World[M]) lowestLatencies(self NodeID) (in, out Duration) {
	in, out = dialTimeout, dialTimeout
	for id := NodeID(1); int(id) < len(w.hosts); id++ {
		if id != self {
			in = min(in, w.linkStateOf(id, self).Latency)
			out = min(out, w.linkStateOf(self, id).Latency)
		}
	}
	return in, out
}

// delivers reports whether event e will deliver a message to its host, provided that the host keeps the connection
// open.
func (w *World[M]) delivers(e *event) bool {
	if e.kind != evArrive || w.payloads[e.payload].in.Kind != Deliver {
		return false
	}
	c := w.findConn(w.payloads[e.payload].in.Conn)
	if c == nil {
		return false
	}
	i := c.end(e.host)
	return c.ends[i].state == endOpen && !c.ends[1-i].blocked()
}

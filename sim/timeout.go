package sim

// This file has the timeouts after which TCP gives up a connection whose peer is silent. Keep-alive probes and
// retransmissions are not simulated, and a deadline is not in the event queue. So a connection costs nothing until it
// times out, and a run in which none does has the same events as without timeouts.

// ConnTimeouts says how long one end of a connection survives a partition, a stall, or a peer that has dropped the
// connection without notice. A paused peer is not silent, because its kernel answers. The zero value means for ever.
type ConnTimeouts struct {
	Idle    Duration // from the start of the silence, if the end sends nothing: TCP keep-alive
	Unacked Duration // from the first message that it sends into the silence, which suspends the keep-alive
}

// silence is the state of an end that hears nothing from its peer.
type silence struct {
	deadline Time   // 0 if the end is not silent, or has no timeouts
	unacked  bool   // it has sent a message since
	root     uint32 // the external event that began it
}

// SetConnTimeouts gives node's end of each connection with peer the timeouts that the function returns. An end that
// times out is closed, and its process gets a Down. The peer learns of that as the network lets it. Call
// SetConnTimeouts before the first fault.
func (w *World[M]) SetConnTimeouts(timeouts func(node, peer NodeID) ConnTimeouts) {
	w.connTimeouts = timeouts
}

// HadHalfOpen reports whether a connection has ever been left open at one end only, by HalfOpen or by a partition
// during its handshake. No repair ends the silence of such a connection.
func (w *World[M]) HadHalfOpen() bool { return w.hadHalfOpen }

// updateSilences starts or stops the timeouts of the connections between two hosts, after a fault or its repair.
func (w *World[M]) updateSilences(a, b NodeID) {
	if w.connTimeouts == nil || w.connTimeouts(a, b).Idle == 0 && w.connTimeouts(b, a).Idle == 0 {
		return
	}
	w.eachDirection(a, b, func(c *conn[M], _ int) {
		isSilent := c.halfOpen || c.ends[0].blocked() || c.ends[1].blocked()
		for i := range c.ends {
			e := &c.ends[i]
			switch idle := w.connTimeouts(e.node, c.ends[1-i].node).Idle; {
			case !isSilent:
				e.silence = silence{}
			case idle > 0 && e.silence.deadline == 0:
				e.silence = silence{deadline: w.now.Add(idle), root: w.root}
				w.nextTimeout = min(w.nextTimeout, e.silence.deadline)
			}
		}
	})
}

// awaitAck replaces the keep-alive of the silent end i, which is sending, with the timeout of retransmissions.
func (w *World[M]) awaitAck(c *conn[M], i int) {
	if s := &c.ends[i].silence; !s.unacked {
		s.unacked, s.deadline = true, w.now.Add(w.connTimeouts(c.ends[i].node, c.ends[1-i].node).Unacked)
		w.nextTimeout = min(w.nextTimeout, s.deadline)
	}
}

// timeOutConns closes the ends whose deadline has come, and finds the next deadline.
func (w *World[M]) timeOutConns() {
	w.nextTimeout = Never
	for k := range w.conns {
		c := &w.conns[k]
		for i := range c.ends {
			switch e := &c.ends[i]; {
			case e.state == endClosed || e.silence.deadline == 0:
			case e.silence.deadline > w.now:
				w.nextTimeout = min(w.nextTimeout, e.silence.deadline)
			default:
				w.root = e.silence.root
				w.reportBroken(c, i)
				w.discard(&e.heldInFlight)
				w.discard(&e.sendQueue)
				w.closeEnd(c, i, true)
			}
		}
	}
}

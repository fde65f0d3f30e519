package network

import (
	"slices"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// A Process is the program at an endpoint.
type Process interface {
	IsRunning() bool
	DeliverRecords(records string) // which come from its operating system
}

// An Endpoint has the connections of one process.
type Endpoint struct {
	net     *Network
	process Process
	peers   []*tcpPeer // the remote ends of its connections
}

// isRunning reports whether the process runs. e may be nil.
func (e *Endpoint) isRunning() bool { return e != nil && e.process.IsRunning() }

// runAt schedules do for the given time. It is skipped if the process has ended by then.
func (e *Endpoint) runAt(at sim.Time, do func()) {
	e.net.kernel.Schedule(at, func() {
		if e.isRunning() {
			do()
		}
	})
}

// peer returns e's state for a connection, or nil if it has none.
func (e *Endpoint) peer(conn uint64) *tcpPeer {
	if i := slices.IndexFunc(e.peers, func(f *tcpPeer) bool { return f.conn == conn }); i >= 0 {
		return e.peers[i]
	}
	return nil
}

// Opened adds a connection to the given host.
func (e *Endpoint) Opened(conn uint64, host sim.NodeID) {
	peer := &tcpPeer{conn: conn, host: host, idle: keepAliveInterval, interval: keepAliveInterval, probes: keepAliveProbes}
	e.peers = append(e.peers, peer)
	if e.net.halfOpenConns[conn] { // The peer dropped the connection while it was being opened.
		e.markForgotten(peer)
	}
}

// Closed removes a connection that its peer or the network has closed, and reports whether the program learns of it.
// It does not if the peer has forgotten the connection, for example in a power loss, because such a peer sends no FIN.
func (e *Endpoint) Closed(conn uint64, byNetwork bool) bool {
	if peer := e.peer(conn); peer != nil && peer.forgotten && !byNetwork {
		return false
	}
	e.Remove(conn)
	return true
}

// PeerOf returns the host at the other end of a connection, or 0 if the endpoint has no such connection.
func (e *Endpoint) PeerOf(conn uint64) sim.NodeID {
	if peer := e.peer(conn); peer != nil {
		return peer.host
	}
	return 0
}

// Resumed records that the program is about to read what arrived while it was paused.
func (e *Endpoint) Resumed() {
	for _, peer := range e.peers {
		peer.hasUnread = false
	}
}

// markForgotten records that the peer has dropped a connection, and starts the keep-alive timer that will detect
// it.
func (e *Endpoint) markForgotten(f *tcpPeer) {
	f.forgotten = true
	if !f.unreachable {
		f.since, f.firstUnacked = e.net.kernel.Now(), 0
		e.scheduleRetry(f)
	}
}

// Remove forgets a connection that the program has closed.
func (e *Endpoint) Remove(conn uint64) {
	e.peers = slices.DeleteFunc(e.peers, func(f *tcpPeer) bool { return f.conn == conn })
}

// NoteSend updates the TCP state when the program sends data on conn. The first unacknowledged data starts
// retransmission if the peer is unreachable, or causes a reset after one round trip if the peer has forgotten the
// connection. Data sent to a paused program is marked as unread.
func (e *Endpoint) NoteSend(conn uint64) {
	peer := e.peer(conn)
	if peer == nil {
		return
	}
	if !peer.unreachable && e.net.kernel.Paused(peer.host) {
		if remoteEnd := e.net.endpoint(peer.host).peer(conn); remoteEnd != nil {
			remoteEnd.hasUnread = true
		}
	}
	healthy, alreadyWaiting := !peer.unreachable && !peer.forgotten, peer.firstUnacked != 0
	if healthy || alreadyWaiting {
		return
	}
	peer.firstUnacked = e.net.kernel.Now()
	if peer.unreachable {
		e.scheduleRetry(peer)
		return
	}
	// The peer has forgotten the connection, and answers with a reset.
	const reset = "" // as opposed to a timeout
	roundTrip := e.net.kernel.RoundTrip()
	e.runAt(peer.firstUnacked.Add(roundTrip), func() { e.breakConnection(peer, reset) })
}

// scheduleRetry schedules the next retransmission or keep-alive probe. Retries continue until the peer is
// reachable again, which resets the connection if the peer has forgotten it, or until the connection times out.
func (e *Endpoint) scheduleRetry(peer *tcpPeer) {
	since, sent := peer.since, peer.firstUnacked
	at, givesUp := peer.nextRetry(e.net.kernel.Now())
	if at == sim.Never {
		return
	}
	e.runAt(at, func() {
		switch {
		case peer.since != since || peer.firstUnacked != sent: // a newer retry timer has taken over
		case !peer.unreachable && peer.forgotten:
			e.breakConnection(peer, "")
		case !peer.unreachable: // the connection has recovered
		case givesUp:
			e.breakConnection(peer, "timeout")
		default:
			e.scheduleRetry(peer)
		}
	})
}

// breakConnection ends the connection to peer at e's end, and tells e's program that it is broken. why is "timeout", or
// empty for a reset. The other end is not told: it finds out when it next sends something.
func (e *Endpoint) breakConnection(peer *tcpPeer, why string) {
	if alreadyClosed := e.peer(peer.conn) != peer; alreadyClosed {
		return
	}
	e.Remove(peer.conn)
	// Find the other end, and note there that e has forgotten the connection and answers any packet with a reset.
	for _, remote := range e.net.endpoints {
		if remote != nil && remote != e {
			if other := remote.peer(peer.conn); other != nil {
				other.forgotten = true
			}
		}
	}
	e.process.DeliverRecords(string(overlay.AppendRecord(nil, overlay.Broken, peer.conn, why)))
}

// TryDial reports whether the target of a dial has power. If not, it schedules the timeout that the program will
// see.
func (e *Endpoint) TryDial(to sim.NodeID, tag []byte) bool {
	if e.net.HasPower(to) {
		return true
	}
	silence := string(overlay.AppendRecord(nil, overlay.NoAnswer, 0, string(tag)))
	e.runAt(e.net.kernel.Now().Add(synTimeout), func() { e.process.DeliverRecords(silence) })
	return false
}

// Exited records which connections of an exiting program have unread data: the given ones, and those on which data
// arrived while it was paused. Linux resets those instead of closing them in order.
func (e *Endpoint) Exited(unread []uint64) {
	for _, conn := range unread {
		e.net.unread[conn] = true
	}
	for _, peer := range e.peers {
		if peer.hasUnread {
			e.net.unread[peer.conn] = true
		}
	}
}

// SetKeepAlive sets the TCP keep-alive options of a connection from the body of a SetKeepAlive record.
func (e *Endpoint) SetKeepAlive(conn uint64, body []byte) {
	peer := e.peer(conn)
	if peer == nil {
		return
	}
	on, idle, interval, probes, timeoutMillis := overlay.ParseKeepAlive(body)
	peer.noKeepAlive, peer.probes = !on, probes
	peer.idle, peer.interval = sim.Duration(idle)*sim.Second, sim.Duration(interval)*sim.Second
	peer.userTimeout = sim.Duration(timeoutMillis) * sim.Millisecond
}

package program

import (
	"slices"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// tcpPeer models the operating system's view of the remote end of a TCP connection. While the peer is unreachable,
// it follows Linux: it retransmits unacknowledged data, or sends keep-alive probes if there is none. The program
// notices nothing until the system gives up or receives a reset.
type tcpPeer struct {
	conn uint64
	host sim.NodeID
	// unreachable is set while a partition or a power loss separates the two ends.
	unreachable  bool
	since        sim.Time // when the peer stopped responding
	firstUnacked sim.Time // when data was first sent after that; 0 if none was
	// the peer has dropped the connection and answers any packet with a reset
	forgotten bool

	hasUnread bool // the peer sent data while this program was paused

	noKeepAlive    bool         // keep-alive probes are disabled
	idle, interval sim.Duration // keep-alive: idle time before the first probe, and time between probes
	probes         int
	userTimeout    sim.Duration // TCP_USER_TIMEOUT; if not 0, it replaces the limit on attempts
}

const (
	keepAliveInterval = 15 * sim.Second // the default of package net
	keepAliveProbes   = 9               // unanswered probes before the system gives up
	minRTO            = 200 * sim.Millisecond
	maxRTO            = 120 * sim.Second
	maxTransmissions  = 16 // attempts to send data, with exponential backoff
	// delay until an unanswered dial is reported; the program's runtime then retries
	synTimeout = 5 * sim.Second
)

// nextRetry returns the first time after now at which the operating system retransmits data to the unreachable peer f
// or sends it a keep-alive probe. If last is set, the system gives up on the connection at that time instead. The time
// is sim.Never for an idle connection without keep-alive.
func (f *tcpPeer) nextRetry(now sim.Time) (at sim.Time, last bool) {
	switch {
	case f.firstUnacked != 0:
		at, last = f.nextRetransmission(now)
	case f.noKeepAlive:
		return sim.Never, false
	default:
		at, last = f.nextProbe(now)
	}
	return max(at, now), last // the time to give up may have passed already
}

// nextRetransmission returns the first time after now at which the unacknowledged data is sent again, or else the time
// at which the system gives up. The interval doubles with each attempt, up to maxRTO.
func (f *tcpPeer) nextRetransmission(now sim.Time) (at sim.Time, givesUp bool) {
	at = f.firstUnacked
	interval := minRTO
	for attempt := 1; ; attempt++ {
		at = at.Add(interval)
		givesUp = attempt == maxTransmissions
		if f.userTimeout > 0 { // a deadline replaces the limit on attempts, and cuts the last interval short
			at, givesUp = min(at, f.userDeadline()), at >= f.userDeadline()
		}
		if at > now || givesUp {
			return at, givesUp
		}
		interval = min(2*interval, maxRTO)
	}
}

// nextProbe returns the first time after now at which a keep-alive probe is sent, or else the time at which the system
// gives up.
func (f *tcpPeer) nextProbe(now sim.Time) (at sim.Time, givesUp bool) {
	at = f.since.Add(f.idle) // the first probe
	for unanswered := 1; at <= now && !givesUp; unanswered++ {
		at = at.Add(f.interval)
		givesUp = unanswered == f.probes
		if f.userTimeout > 0 { // a deadline replaces the limit on probes, and is noticed when the next one is due
			givesUp = at >= f.userDeadline()
		}
	}
	return at, givesUp
}

// userDeadline returns the time at which TCP_USER_TIMEOUT expires.
func (f *tcpPeer) userDeadline() sim.Time { return max(f.since, f.firstUnacked).Add(f.userTimeout) }

// peer returns p's state for a connection, or nil if it has none.
func (p *process) peer(conn uint64) *tcpPeer {
	if i := slices.IndexFunc(p.peers, func(f *tcpPeer) bool { return f.conn == conn }); i >= 0 {
		return p.peers[i]
	}
	return nil
}

// trackConnection updates p's connection table when a connection opens (Up) or closes (Down), and reports whether the
// input should reach the program. The only input withheld is an orderly close by a peer that has forgotten the
// connection, for example in a power loss, because such a peer sends no FIN.
func (p *process) trackConnection(in *sim.Input[Message]) bool {
	conn := uint64(in.Conn)
	switch in.Kind {
	case sim.Up:
		peer := &tcpPeer{
			conn: conn, host: in.From, idle: keepAliveInterval, interval: keepAliveInterval, probes: keepAliveProbes,
		}
		p.peers = append(p.peers, peer)
		if p.world.halfOpenConns[conn] { // The peer dropped the connection while it was being opened.
			p.markForgotten(peer)
		}
	case sim.Down:
		closedByPeer := !in.Network
		if peer := p.peer(conn); peer != nil && peer.forgotten && closedByPeer {
			return false
		}
		p.removePeer(conn)
	default:
	}
	return true
}

// markHalfOpen records that the host dropper has dropped its connections to the host unaware, which finds out only when
// it next sends data or a keep-alive probe.
func (w *world) markHalfOpen(dropper, unaware sim.NodeID) {
	// A connection may be open at dropper's end, but not yet at unaware's. Remember it, so that it is marked when it
	// opens.
	if p := w.hosts[dropper-1].proc; p.isRunning() {
		for _, peer := range p.peers {
			if peer.host == unaware {
				w.halfOpenConns[peer.conn] = true
			}
		}
	}
	// Mark the connections that are open at unaware's end already.
	if p := w.hosts[unaware-1].proc; p.isRunning() {
		for _, peer := range p.peers {
			if peer.host == dropper && !peer.forgotten {
				p.markForgotten(peer)
			}
		}
	}
}

// markForgotten records that the peer has dropped a connection, and starts the keep-alive timer that will detect
// it.
func (p *process) markForgotten(f *tcpPeer) {
	f.forgotten = true
	if !f.unreachable {
		f.since, f.firstUnacked = p.world.Now(), 0
		p.scheduleRetry(f)
	}
}

func (p *process) removePeer(conn uint64) {
	p.peers = slices.DeleteFunc(p.peers, func(f *tcpPeer) bool { return f.conn == conn })
}

// noteSend updates the TCP state when the program sends data on conn. The first unacknowledged data starts
// retransmission if the peer is unreachable, or causes a reset after one round trip if the peer has forgotten the
// connection. Data sent to a paused program is marked as unread.
func (p *process) noteSend(conn uint64) {
	peer := p.peer(conn)
	if peer == nil {
		return
	}
	if !peer.unreachable && p.world.Paused(peer.host) {
		if remoteEnd := p.world.hosts[peer.host-1].proc.peer(conn); remoteEnd != nil {
			remoteEnd.hasUnread = true
		}
	}
	healthy, alreadyWaiting := !peer.unreachable && !peer.forgotten, peer.firstUnacked != 0
	if healthy || alreadyWaiting {
		return
	}
	peer.firstUnacked = p.world.Now()
	if peer.unreachable {
		p.scheduleRetry(peer)
		return
	}
	// The peer has forgotten the connection, and answers with a reset.
	const reset = "" // as opposed to a timeout
	_, roundTrip, _ := p.world.Horizon()
	p.runAt(peer.firstUnacked.Add(roundTrip), func() { p.breakConnection(peer, reset) })
}

// scheduleRetry schedules the next retransmission or keep-alive probe. Retries continue until the peer is
// reachable again, which resets the connection if the peer has forgotten it, or until the connection times out.
func (p *process) scheduleRetry(peer *tcpPeer) {
	since, sent := peer.since, peer.firstUnacked
	at, givesUp := peer.nextRetry(p.world.Now())
	if at == sim.Never {
		return
	}
	p.runAt(at, func() {
		switch {
		case peer.since != since || peer.firstUnacked != sent: // a newer retry timer has taken over
		case !peer.unreachable && peer.forgotten:
			p.breakConnection(peer, "")
		case !peer.unreachable: // the connection has recovered
		case givesUp:
			p.breakConnection(peer, "timeout")
		default:
			p.scheduleRetry(peer)
		}
	})
}

// runAt schedules do for the given time. It is skipped if the process has ended by then.
func (p *process) runAt(at sim.Time, do func()) {
	p.world.timeline.Add(at, func() {
		if p.isRunning() {
			do()
		}
	})
}

// breakConnection ends the connection to peer at p's end, and tells p's program that it is broken. why is "timeout", or
// empty for a reset. The other end is not told: it finds out when it next sends something.
func (p *process) breakConnection(peer *tcpPeer, why string) {
	if alreadyClosed := p.peer(peer.conn) != peer; alreadyClosed {
		return
	}
	p.removePeer(peer.conn)
	// Find the other end, and note there that p has forgotten the connection and answers any packet with a reset.
	for _, h := range p.world.hosts {
		if h.proc != nil && h.proc != p {
			if other := h.proc.peer(peer.conn); other != nil {
				other.forgotten = true
			}
		}
	}
	p.deliverRecords(string(overlay.AppendRecord(nil, overlay.Broken, peer.conn, why)))
}

// deliverRecords sends the program records that come from its simulated operating system, not from another
// program.
func (p *process) deliverRecords(records string) {
	p.world.Command(p.id(), Message{Records, records})
}

// id returns the host of the program.
func (p *process) id() sim.NodeID { return p.host.id }

// setUnreachable marks the connections between hosts a and b as unreachable in both directions, which starts their
// retry timers, or as reachable again.
func (w *world) setUnreachable(a, b sim.NodeID, unreachable bool) {
	for _, pair := range [][2]sim.NodeID{{a, b}, {b, a}} {
		local, remote := pair[0], pair[1]
		p := w.hosts[local-1].proc
		if !p.isRunning() {
			continue
		}
		for _, peer := range p.peers {
			if peer.host != remote || peer.unreachable == unreachable {
				continue
			}
			peer.unreachable = unreachable
			if unreachable {
				// The outage begins now, and no data has been sent into it yet.
				peer.since, peer.firstUnacked = w.Now(), 0
				p.scheduleRetry(peer)
			} else if !peer.forgotten {
				// The outstanding data gets through. A peer that has forgotten the connection never acknowledges it.
				peer.firstUnacked = 0
			}
		}
	}
}

// powerOff crashes a host as a power loss does. Its peers get no FIN or reset: their connections just stop
// responding.
func (w *world) powerOff(id sim.NodeID) {
	w.hosts[id-1].poweredOff = true
	for i, h := range w.hosts {
		other := sim.NodeID(i + 1)
		if other == id || h.proc == nil {
			continue
		}
		w.setUnreachable(id, other, true)
		// The host will not remember its connections when it comes back.
		for _, peer := range h.proc.peers {
			peer.forgotten = peer.forgotten || peer.host == id
		}
	}
	w.Crash(id)
}

// powerOn makes a host reachable again after a power loss. Peers that still have connections to its previous life
// get a reset on their next retry.
func (w *world) powerOn(id sim.NodeID) {
	if !w.hosts[id-1].poweredOff {
		return
	}
	w.hosts[id-1].poweredOff = false
	for i := range w.hosts {
		if other := sim.NodeID(i + 1); other != id && !w.separated(id, other) {
			w.setUnreachable(id, other, false)
		}
	}
}

// separated reports whether a partition in either direction, or a power loss, separates two hosts.
func (w *world) separated(a, b sim.NodeID) bool {
	return w.cuts[[2]sim.NodeID{a, b}] || w.cuts[[2]sim.NodeID{b, a}] || w.hosts[a-1].poweredOff || w.hosts[b-1].poweredOff
}

// tryDial reports whether the target of a dial has power. If not, it schedules the timeout that the program will
// see.
func (p *process) tryDial(to sim.NodeID, tag []byte) bool {
	if !p.world.hosts[to-1].poweredOff {
		return true
	}
	silence := string(overlay.AppendRecord(nil, overlay.NoAnswer, 0, string(tag)))
	p.runAt(p.world.Now().Add(synTimeout), func() { p.deliverRecords(silence) })
	return false
}

// recordUnreadConns records which connections of an exiting program have unread data. Linux resets those instead
// of closing them in order.
func (p *process) recordUnreadConns() {
	// A machine without power sends no reset. A finding saved by an earlier release of Gyre was made without these resets,
	// and must replay in the same way.
	if p.world.plan.isFromEarlierRelease() || p.poweredOff || p.host.machine.poweredOff {
		return
	}
	if p.control != nil { // nil for a real server such as Postgres, which reads all that it gets
		for _, conn := range p.control.Unread() {
			p.world.unread[conn] = true
		}
	}
	for _, peer := range p.peers {
		if peer.hasUnread { // data arrived while the program was paused
			p.world.unread[peer.conn] = true
		}
	}
}

package network

import "gyre/sim"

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

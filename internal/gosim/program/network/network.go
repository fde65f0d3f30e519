// Package network models what the operating systems of simulated hosts do about TCP connections when a peer becomes
// unreachable, forgets a connection or exits with unread data. The kernel, package sim, carries the data itself.
package network

import "gyre/sim"

// Kernel is what the model needs of a simulation.
type Kernel interface {
	Now() sim.Time
	Paused(id sim.NodeID) bool
	RoundTrip() sim.Duration         // the shortest time in which an answer can reach the host that takes a step
	Schedule(at sim.Time, do func()) // outside any step
}

// A Network knows which hosts can reach each other, and the connections of their programs.
type Network struct {
	kernel        Kernel
	endpoints     []*Endpoint            // of each host's latest process, by NodeID - 1; nil if it has had none
	cuts          map[[2]sim.NodeID]bool // links that carry nothing
	poweredOff    map[sim.NodeID]bool    // hosts that have lost power and not restarted yet
	unread        map[uint64]bool        // connections that had unread data when their program ended
	halfOpenConns map[uint64]bool        // connections that one end has dropped
}

// New returns a network without faults and connections.
func New(k Kernel) *Network {
	return &Network{
		kernel: k, cuts: map[[2]sim.NodeID]bool{}, poweredOff: map[sim.NodeID]bool{}, unread: map[uint64]bool{},
		halfOpenConns: map[uint64]bool{},
	}
}

// Attach returns the endpoint of a new process on a host. It replaces that of the host's previous process.
func (n *Network) Attach(host sim.NodeID, e Process) *Endpoint {
	for len(n.endpoints) < int(host) {
		n.endpoints = append(n.endpoints, nil)
	}
	n.endpoints[host-1] = &Endpoint{net: n, process: e}
	return n.endpoints[host-1]
}

// endpoint returns the endpoint of a host's latest process, or nil.
func (n *Network) endpoint(host sim.NodeID) *Endpoint {
	if int(host) > len(n.endpoints) {
		return nil
	}
	return n.endpoints[host-1]
}

// SetCut records that a link begins or ceases to carry nothing.
func (n *Network) SetCut(from, to sim.NodeID, cut bool) {
	n.cuts[[2]sim.NodeID{from, to}] = cut
	n.setUnreachable(from, to, n.Separated(from, to))
}

// IsCut reports whether a link carries nothing in this direction.
func (n *Network) IsCut(from, to sim.NodeID) bool { return n.cuts[[2]sim.NodeID{from, to}] }

// HasPower reports whether a host has power.
func (n *Network) HasPower(host sim.NodeID) bool { return !n.poweredOff[host] }

// LeftUnread reports whether a program has exited with unread data on a connection, which Linux then resets.
func (n *Network) LeftUnread(conn uint64) bool { return n.unread[conn] }

// MarkHalfOpen records that the host dropper has dropped its connections to the host unaware, which finds out only when
// it next sends data or a keep-alive probe.
func (n *Network) MarkHalfOpen(dropper, unaware sim.NodeID) {
	// A connection may be open at dropper's end, but not yet at unaware's. Remember it, so that it is marked when it
	// opens.
	if e := n.endpoint(dropper); e.isRunning() {
		for _, peer := range e.peers {
			if peer.host == unaware {
				n.halfOpenConns[peer.conn] = true
			}
		}
	}
	// Mark the connections that are open at unaware's end already.
	if e := n.endpoint(unaware); e.isRunning() {
		for _, peer := range e.peers {
			if peer.host == dropper && !peer.forgotten {
				e.markForgotten(peer)
			}
		}
	}
}

// setUnreachable marks the connections between hosts a and b as unreachable in both directions, which starts their
// retry timers, or as reachable again.
func (n *Network) setUnreachable(a, b sim.NodeID, unreachable bool) {
	for _, pair := range [][2]sim.NodeID{{a, b}, {b, a}} {
		local, remote := pair[0], pair[1]
		e := n.endpoint(local)
		if !e.isRunning() {
			continue
		}
		for _, peer := range e.peers {
			if peer.host != remote || peer.unreachable == unreachable {
				continue
			}
			peer.unreachable = unreachable
			if unreachable {
				// The outage begins now, and no data has been sent into it yet.
				peer.since, peer.firstUnacked = n.kernel.Now(), 0
				e.scheduleRetry(peer)
			} else if !peer.forgotten {
				// The outstanding data gets through. A peer that has forgotten the connection never acknowledges it.
				peer.firstUnacked = 0
			}
		}
	}
}

// PowerOff records that a host has lost power. Its peers get no FIN or reset: their connections just stop
// responding.
func (n *Network) PowerOff(id sim.NodeID) {
	n.poweredOff[id] = true
	for i, e := range n.endpoints {
		other := sim.NodeID(i + 1)
		if other == id || e == nil {
			continue
		}
		n.setUnreachable(id, other, true)
		// The host will not remember its connections when it comes back.
		for _, peer := range e.peers {
			peer.forgotten = peer.forgotten || peer.host == id
		}
	}
}

// PowerOn makes a host reachable again after a power loss. Peers that still have connections to its previous life
// get a reset on their next retry.
func (n *Network) PowerOn(id sim.NodeID) {
	if !n.poweredOff[id] {
		return
	}
	n.poweredOff[id] = false
	for i := range n.endpoints {
		if other := sim.NodeID(i + 1); other != id && !n.Separated(id, other) {
			n.setUnreachable(id, other, false)
		}
	}
}

// Separated reports whether a partition in either direction, or a power loss, separates two hosts.
func (n *Network) Separated(a, b sim.NodeID) bool {
	return n.IsCut(a, b) || n.IsCut(b, a) || n.poweredOff[a] || n.poweredOff[b]
}

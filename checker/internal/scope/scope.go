// Package scope says which terminators an outside event can reach. An event excuses nothing beyond them.
//
//	event                                                      reaches
//	a call, a lookup, a snapshot                               nothing
//	an edit of a service                                       its terminators
//	a change of a policy or an identity, an operator's delete  the terminators that it names
//	a program opens or closes a listener                       the terminator of that listener
//	a host sets a cost or a precedence                         its terminators of that service
//	a fault of a router or a program, or a command to it       the terminators that it hosts
//	a fault of a link                                          the terminators that depend on the link
//	a fault of a link between two followers                    nothing
//	a follower that lags, is overloaded, or has a wrong clock  nothing
//	any other fault of a controller, or a command to it        all terminators
//
// These are upper bounds. A fault of a follower that the leader can do without reaches only those who use that
// follower, which View.Reached knows.
package scope

import (
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// A Scope is a set of terminators: those that match all of its nonzero fields. The zero Scope has all terminators.
type Scope struct {
	Router  sim.NodeID
	Program sim.NodeID // the process that hosts them with an SDK
	Service model.ServiceID
}

// All returns the scope of an event that can reach every terminator.
func All() Scope { return Scope{} }

// OfPlace returns the narrowest scope that has the terminator at p.
func OfPlace(p ledger.Place, listeners *ledger.Listeners) Scope {
	program, _ := listeners.Host(p.Index)
	return Scope{Router: p.Router, Program: program, Service: p.Service}
}

// OfListener returns what a program reaches by opening or closing a listener. The note is a model.NoteListener.
func OfListener(program sim.NodeID, note *model.Msg) Scope {
	return Scope{Router: note.Peer, Program: program, Service: note.Service}
}

// Contains reports whether every terminator of other is in s.
func (s Scope) Contains(other Scope) bool {
	return (s.Router == 0 || s.Router == other.Router) && (s.Program == 0 || s.Program == other.Program) &&
		(s.Service == 0 || s.Service == other.Service)
}

// Enclosing yields each scope that contains s, including s. There are at most eight, so a map with scopes as its keys
// finds the events that reach a terminator in constant time.
func (s Scope) Enclosing(yield func(Scope) bool) {
	for _, program := range []sim.NodeID{0, s.Program}[:1+min(1, s.Program)] {
		for _, router := range []sim.NodeID{0, s.Router}[:1+min(1, s.Router)] {
			for _, service := range []model.ServiceID{0, s.Service}[:1+min(1, s.Service)] {
				if !yield(Scope{router, program, service}) {
					return
				}
			}
		}
	}
}

// A Cluster gives the scopes of the events in one cluster.
type Cluster struct {
	Leader sim.NodeID // The user of a Cluster keeps this current. With 0, no controller counts as a follower.

	byNode []Scope
}

// NewCluster returns the Cluster that cfg describes.
func NewCluster(cfg *model.Config) Cluster {
	var c Cluster
	set := func(node sim.NodeID, s Scope) {
		for int(node) >= len(c.byNode) {
			c.byNode = append(c.byNode, All())
		}
		c.byNode[node] = s
	}
	for _, router := range cfg.Routers {
		set(router, Scope{Router: router})
	}
	for _, program := range cfg.SDKs {
		set(program, Scope{Program: program})
	}
	return c
}

// OfNode returns what a fault of a process or its host reaches.
func (c Cluster) OfNode(node sim.NodeID) Scope {
	if node > 0 && int(node) < len(c.byNode) {
		return c.byNode[node]
	}
	return All()
}

// OfLink returns what a fault of the link between two nodes reaches: the terminators that depend on both. If b is 0,
// it is OfNode(a).
func (c Cluster) OfLink(a, b sim.NodeID) Scope {
	x, y := c.OfNode(a), c.OfNode(b)
	return Scope{Router: max(x.Router, y.Router), Program: max(x.Program, y.Program)}
}

// OfEvent returns what an injected fault or its repair reaches. It reports false if the event reaches nothing: a
// command counts when it arrives, and the restart of a process that has exited is the system's own doing.
func (c Cluster) OfEvent(e sim.Outside) (Scope, bool) {
	switch e.Kind() {
	case sim.Restarted, sim.Commanded, sim.Invoked:
		return Scope{}, false
	case sim.Cloned: // Two routers now claim the same terminator ids.
		return All(), true
	case sim.Overloaded:
		return c.OfNode(e.Node), !c.isFollower(e.Node)
	default:
		return c.OfLink(e.Node, e.Peer), !c.IsAmongFollowers(e.Node, e.Peer)
	}
}

// IsAmongFollowers reports whether a link joins two followers. No write passes over such a link.
func (c Cluster) IsAmongFollowers(a, b sim.NodeID) bool { return c.isFollower(a) && c.isFollower(b) }

// FollowerOf returns the one of two nodes that is a follower, or 0 if both are or neither is.
func (c Cluster) FollowerOf(a, b sim.NodeID) sim.NodeID {
	switch {
	case c.isFollower(a) == c.isFollower(b):
		return 0
	case c.isFollower(a):
		return a
	}
	return b
}

// isFollower reports whether a node is a controller that does not lead.
func (c Cluster) isFollower(node sim.NodeID) bool {
	return node != 0 && c.Leader != 0 && node != c.Leader && c.OfNode(node) == All()
}

// IsInjected reports whether an event is a fault or a repair, whatever it reaches.
func IsInjected(e sim.Outside) bool {
	return e.Kind() != sim.Restarted && e.Kind() != sim.Commanded && e.Kind() != sim.Invoked
}

// OfCommand returns what a command reaches when it arrives at node. It reports false if that is nothing.
func (c Cluster) OfCommand(node sim.NodeID, m *model.Msg) (Scope, bool) {
	switch m.Kind {
	case model.OpLookup, model.OpCall, model.OpSnapshot:
		return Scope{}, false
	case model.OpLag:
		return All(), !c.isFollower(node)
	case model.OpUpdate:
		return c.OfService(m.Service, node), true
	case model.OpEntry:
		if e, ok := m.Body.(*model.Entry); ok {
			return c.OfEntry(e), true
		}
	default:
	}
	return c.OfNode(node), true
}

// OfEntry returns what an operator's entry in the log reaches.
func (c Cluster) OfEntry(e *model.Entry) Scope { return c.OfService(e.Service, e.Router) }

// OfService returns the terminators of a service on a host, which is a router or a program. Zero stands for all.
func (c Cluster) OfService(service model.ServiceID, host sim.NodeID) Scope {
	s := c.OfNode(host)
	s.Service = service
	return s
}

package simtest

import (
	"maps"
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// usage is what the hosts have used in a run, so that faults can be aimed at it.
type usage struct {
	hosts       harness.Cast
	links       map[link]bool // the directions in which a host has tried to send
	connections map[link]bool // both directions of each dial
	disks       map[sim.NodeID]bool
	lateWrites  map[sim.NodeID]bool // the host has written to its disk after a message of the same step
}

func newUsage(hosts harness.Cast) *usage {
	return &usage{hosts, map[link]bool{}, map[link]bool{}, map[sim.NodeID]bool{}, map[sim.NodeID]bool{}}
}

func (u *usage) clone() *usage {
	return &usage{u.hosts, maps.Clone(u.links), maps.Clone(u.connections), maps.Clone(u.disks), maps.Clone(u.lateWrites)}
}

// recordUsage adds the effects of one step of a host to u.
func recordUsage[M sim.Canonical](u *usage, host sim.NodeID, effects []sim.Effect[M]) {
	hasSent := false
	for i := range effects {
		e := &effects[i]
		hasSent = hasSent || isMessage(e.Kind)
		switch {
		case e.Kind == sim.Datagram:
			u.links[link{host, e.Peer}] = true
		case e.Kind == sim.Dial:
			for _, l := range []link{{host, e.Peer}, {e.Peer, host}} {
				u.links[l], u.connections[l] = true, true
			}
		case isWrite(e.Kind):
			u.disks[host] = true
			u.lateWrites[host] = u.lateWrites[host] || hasSent
		}
	}
}

func (u *usage) id(host string) sim.NodeID { return sim.NodeID(slices.Index(u.hosts, host) + 1) }

// affects reports whether a link fault with the given verb has anything to act on.
func (u *usage) affects(verb string, p harness.Pair) bool {
	used := u.connections
	if verb == "cut" || verb == "slow" {
		used = u.links
	}
	from, to := u.id(p.From), u.id(p.To)
	return used[link{from, to}] || p.Both && used[link{to, from}]
}

// isWasted reports whether a generated directive is a fault of a link or a connection that is not in use.
func (u *usage) isWasted(d directive) bool { return len(d.Pairs) > 0 && !u.affects(d.Verb, d.Pairs[0]) }

// pairs returns the directions that a link fault with the given verb can affect.
func (u *usage) pairs(verb string) (list []harness.Pair) {
	for _, from := range u.hosts {
		for _, to := range u.hosts {
			if p := (harness.Pair{From: from, To: to}); from != to && u.affects(verb, p) {
				list = append(list, p)
			}
		}
	}
	return list
}

// communicates reports whether host has used a link to or from one of the others.
func (u *usage) communicates(host string, others []string) bool {
	return slices.ContainsFunc(others, func(other string) bool {
		return other != host && u.affects("cut", harness.Pair{From: host, To: other, Both: true})
	})
}

// among returns those of the hosts that are in a set.
func (u *usage) among(hosts []string, set map[sim.NodeID]bool) []string {
	return filter(hosts, func(host string) bool { return set[u.id(host)] })
}

func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(v T) bool { return !keep(v) })
}

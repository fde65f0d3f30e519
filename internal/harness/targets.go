package harness

import (
	"slices"

	"gyre/sim"
)

// targets resolves the names in d to the links, services or hosts that they currently stand for. A directive
// without names has one empty target.
func (t *Timeline[W]) targets(d *Directive) []Target {
	var list []Target
	hosts := t.resolver.Hosts(d.Nodes)
	switch {
	case len(d.Pairs)+len(d.Groups) > 0:
		link := func(from, to sim.NodeID) { list = append(list, Target{Host: from, Peer: to}) }
		t.EachPair(d.Pairs, link)
		t.eachCrossingLink(d.Groups, link)
	case d.Service != "" && len(d.Nodes) == 0:
		for _, service := range t.resolver.Services(d.Service) {
			list = append(list, Target{Service: service})
		}
	case d.Service != "":
		for _, service := range t.resolver.Services(d.Service) {
			for _, id := range hosts {
				list = append(list, Target{Service: service, Host: id})
			}
		}
	case len(d.Nodes) > 0:
		for _, id := range hosts {
			list = append(list, Target{Host: id})
		}
	default:
		list = append(list, Target{})
	}
	return list
}

// EachPair calls visit for each directed link that pairs stand for. If an end names a group, such as all routers, hosts
// with no link between them are skipped.
func (t *Timeline[W]) EachPair(pairs []Pair, visit func(from, to sim.NodeID)) {
	for _, pair := range pairs {
		several := t.resolver.Several(pair.From) || t.resolver.Several(pair.To)
		for _, a := range t.resolver.Hosts([]string{pair.From}) {
			for _, b := range t.resolver.Hosts([]string{pair.To}) {
				unlinkedMembers := several && !t.resolver.Linked(a, b)
				if a == b || unlinkedMembers {
					continue
				}
				visit(a, b)
				if pair.Both {
					visit(b, a)
				}
			}
		}
	}
}

// eachCrossingLink calls visit for both directions of each link between different groups of a partition. A host
// belongs to the first group that names it.
func (t *Timeline[W]) eachCrossingLink(groups [][]string, visit func(from, to sim.NodeID)) {
	// Groups are numbered from 1, so 0 means that a host has none yet.
	side := map[sim.NodeID]int{}
	var ids []sim.NodeID
	for i, g := range groups {
		for _, id := range t.resolver.Hosts(g) {
			if side[id] == 0 {
				side[id] = i + 1
				ids = append(ids, id)
			}
		}
	}
	for _, a := range ids {
		for _, b := range ids {
			if side[a] != side[b] && t.resolver.Linked(a, b) {
				visit(a, b)
			}
		}
	}
}

// explicitName returns the name of a target's host if the directive names that host itself and not a group.
func (t *Timeline[W]) explicitName(d *Directive, at Target) string {
	alone := func(name string, id sim.NodeID) bool {
		return !t.resolver.Several(name) && slices.Equal(t.resolver.Hosts([]string{name}), []sim.NodeID{id})
	}
	if slices.ContainsFunc(d.Nodes, func(name string) bool { return alone(name, at.Host) }) ||
		slices.ContainsFunc(d.Pairs, func(p Pair) bool { return alone(p.From, at.Host) && alone(p.To, at.Peer) }) {
		return t.resolver.HostName(at.Host)
	}
	return ""
}

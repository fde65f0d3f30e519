package plan

import (
	"gyre/sim"
)

// EachHosted calls visit for each service and router that hosts it at the start of the scenario, with the number of
// terminators that the router should create. If a line limits how many services each router hosts (Each), its services
// are dealt round-robin.
func (p *Plan) EachHosted(visit func(service string, router sim.NodeID, count int)) {
	for i := range p.Services {
		line := &p.Services[i]
		names := line.Names()
		for routerIndex, router := range p.Resolve(line.On, noLeader) {
			if line.Each == 0 {
				for _, name := range names {
					visit(name, router, max(1, line.Terminators))
				}
				continue
			}
			for j := range line.Each {
				visit(names[(routerIndex*line.Each+j)%len(names)], router, max(1, line.Terminators))
			}
		}
	}
}

// Resolve expands names of nodes and groups into node ids, without duplicates and in the order of the names. The
// group "leader" stands for the given leader, or for nothing if that is 0. Ids are numbered from 1: controllers,
// then routers, then SDK processes.
func (p *Plan) Resolve(names []string, leader sim.NodeID) []sim.NodeID {
	var ids []sim.NodeID
	seen := map[sim.NodeID]bool{}
	add := func(from, to int) {
		for id := sim.NodeID(from); id <= sim.NodeID(to); id++ {
			if id > 0 && !seen[id] {
				seen[id] = true
				ids = append(ids, id)
			}
		}
	}
	controllers := p.Controllers + p.Spares
	for _, name := range names {
		switch name {
		case GroupControllers:
			add(1, controllers)
		case GroupRouters:
			add(controllers+1, controllers+p.Routers)
		case GroupAll:
			add(1, controllers+p.Routers+p.SDKCount())
		case groupSDKs:
			add(controllers+p.Routers+1, controllers+p.Routers+p.SDKCount())
		case GroupLeader:
			add(int(leader), int(leader))
		case GroupFollowers: // as if all first members were up
			add(1, min(int(leader)-1, p.Controllers))
			add(int(leader)+1, p.Controllers)
		case GroupFollower:
			first := 1
			if leader == 1 {
				first = 2
			}
			add(first, min(first, controllers))
		default:
			id := int(p.Node(name))
			add(id, id)
		}
	}
	return ids
}

// noLeader is the leader to pass to Resolve before a run has started.
const noLeader sim.NodeID = 0

// ServicesOf returns the names of the services that a name stands for: one service, or, for the group "services", all
// the numbered ones (svc1 to svcN).
func (p *Plan) ServicesOf(name string) []string {
	if name != GroupServices {
		return []string{name}
	}
	var names []string
	for i := range p.Services {
		// Only the line that declares numbered services has a Count.
		if s := &p.Services[i]; s.Count > 0 {
			names = append(names, s.Names()...)
		}
	}
	return names
}

// Several reports whether a name stands for several nodes or services.
func (p *Plan) Several(name string) bool {
	return IsGroup(name) && name != GroupLeader && name != GroupFollower || name == GroupServices
}

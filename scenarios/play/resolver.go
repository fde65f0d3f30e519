package play

import (
	"gyre/internal/zitibase/cluster"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// resolver implements harness.Resolver for the names of a scenario.
type resolver struct {
	*plan.Plan
	cluster  *cluster.Cluster
	names    *model.Names
	services map[string]uint64
}

func newResolver(p *plan.Plan, c *cluster.Cluster, names *model.Names) resolver {
	services := map[string]uint64{}
	for id, name := range names.Services {
		services[name] = uint64(id)
	}
	return resolver{p, c, names, services}
}

func (c resolver) Hosts(names []string) []sim.NodeID {
	var present []string
	for _, name := range names {
		if name != plan.GroupFollower && name != plan.GroupFollowers {
			present = append(present, name)
			continue
		}
		for i, id := range c.cluster.Followers() {
			if i == 0 || name == plan.GroupFollowers {
				present = append(present, c.HostName(id))
			}
		}
	}
	return c.Resolve(present, c.cluster.Leader())
}

func (c resolver) HostName(id sim.NodeID) string { return c.names.Nodes[id] }

func (c resolver) Services(name string) []uint64 {
	var ids []uint64
	for _, name := range c.ServicesOf(name) {
		ids = append(ids, c.services[name])
	}
	return ids
}

// meshQueue is the send queue between controllers. TCP and raft's pipeline hold far more than a control channel.
const meshQueue = sim.QueueMax

package play

import (
	"gyre/model"
	"gyre/scenarios/cluster"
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

func (c resolver) Hosts(names []string) []sim.NodeID { return c.Resolve(names, c.cluster.Leader()) }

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

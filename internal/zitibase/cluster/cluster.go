// Package cluster is an OpenZiti cluster as the directives of a scenario see it: its members, the operator who writes
// policies, and the controllers that each router has been told of. Directives lists everything that can be done to it.
package cluster

import (
	"slices"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// Cluster is a world with an OpenZiti cluster in it. World and Timeline must be set before anything happens.
type Cluster struct {
	*sim.World[model.Msg]
	Timeline *harness.Timeline[*Cluster]
	// FailedCalls has the entries of Timeline.Skipped that are calls which were made, and reached no terminator.
	FailedCalls []string
	// Chosen has the settings of the scenario and of the user, as name=value. No version's default replaces those.
	Chosen []string

	config      *model.Config
	nextConfig  []*model.Config // by node: the configuration of its next process
	observer    clusterObserver
	operator    operator
	clientDials map[sim.OpID]bool // of clients
	policies    policies

	// by node
	joined, left, voter []bool
	endpoints           [][]sim.NodeID // controllers in a router's endpoints file
	forgotten           [][]sim.NodeID // controllers that a router was told to forget
	nonMemberEndpoints  [][]sim.NodeID // controllers that a router was told of when they were not members
	noTunneler          []bool         // routers whose tunneler flag is off
}

// New returns the object that starts a simulated OpenZiti cluster and applies a scenario's directives to it. At first
// every node runs config's release and the first config.Voters controllers vote. The caller must set World and
// Timeline.
func New(config *model.Config) *Cluster {
	nodes := len(config.Names.Nodes)
	c := &Cluster{
		config: config, nextConfig: make([]*model.Config, nodes),
		observer: clusterObserver{monitor: raftlog.NewMonitor(), listening: map[sim.NodeID]bool{}},
		operator: operator{queues: map[subject]*queue{}, late: map[sim.OpID]*queue{}, patience: OperatorPatience},
		policies: newPolicies(config),
		joined:   make([]bool, nodes), left: make([]bool, nodes), voter: make([]bool, nodes),
		endpoints: make([][]sim.NodeID, nodes), forgotten: make([][]sim.NodeID, nodes),
		nonMemberEndpoints: make([][]sim.NodeID, nodes),
		noTunneler:         make([]bool, nodes), clientDials: map[sim.OpID]bool{},
	}
	for i := range c.nextConfig {
		c.nextConfig[i] = config
	}
	// Node IDs count from 1, and the controllers come first.
	for id := range config.Voters {
		c.voter[id+1] = true
	}
	return c
}

// Observer returns the observer through which the cluster learns what happens in the world.
func (c *Cluster) Observer() sim.Observer[model.Msg] { return &c.observer }

// Open starts the cluster: first the controllers, then the routers, then the processes with SDKs. Each router is told
// of every controller, unless manual says that the scenario does that.
func (c *Cluster) Open(manual bool) {
	for _, id := range c.config.Controllers {
		c.Start(id)
	}
	for _, id := range c.config.Routers {
		if !manual {
			c.endpoints[id] = slices.Clone(c.config.Controllers)
		}
		c.Start(id)
	}
	for _, id := range c.config.SDKs {
		c.Start(id)
	}
}

// Start starts a process that is down. A spare waits until it joins.
func (c *Cluster) Start(id sim.NodeID) {
	if !c.Up(id) && !c.isSpare(id) {
		c.World.Start(id)
	}
}

// Leader returns the controller that says it leads and is up; 0 is nobody.
func (c *Cluster) Leader() sim.NodeID {
	if id := c.observer.leader; id != 0 && c.Up(id) {
		return id
	}
	return 0
}

// Attend reacts to what the observer saw in the last event: it configures processes that have just started, and passes
// replies on to the simulated operator. It must be called after every event, because an observer may not change the
// world itself.
func (c *Cluster) Attend() {
	if !c.observer.hasPending {
		return
	}
	c.observer.hasPending = false
	booted, answered := c.observer.booted, c.observer.answered
	c.observer.booted, c.observer.answered = nil, nil
	for _, id := range booted {
		c.configureBooted(id)
	}
	for _, r := range answered {
		c.handleReply(r.op, r.code)
	}
	if c.observer.answered == nil {
		c.observer.answered = answered[:0] // This saves an allocation for each reply.
	}
}

// configureBooted gives a process that has just started the state that is not on its simulated disk: a router's
// endpoints file (router/env), and any faults that are still in force.
func (c *Cluster) configureBooted(id sim.NodeID) {
	for _, ctl := range c.forgotten[id] {
		c.Command(id, model.Msg{Kind: model.OpDisconnect, Peer: ctl})
	}
	for _, ctl := range c.endpoints[id] {
		c.Command(id, model.Msg{Kind: model.OpConnect, Peer: ctl})
	}
	c.Timeline.Booted(id)
}

// Settle ends every fault, completes a half-done upgrade, and starts everything that is down.
func (c *Cluster) Settle() { c.SettleWithout(nil) }

// SettleWithout begins the settle phase, the fault-free end of a run, but leaves the faults of the broken nodes and
// their links in force. It heals links first, then completes an upgrade, then repairs and starts each node, and finally
// ends faults that have no host.
func (c *Cluster) SettleWithout(broken []sim.NodeID) {
	repairable := func(t harness.Target) bool {
		return !slices.Contains(broken, t.Peer) && !slices.Contains(broken, t.Host)
	}
	isLinkFault := func(t harness.Target) bool { return t.Peer != 0 }
	c.Timeline.End(func(t harness.Target) bool { return isLinkFault(t) && repairable(t) })
	c.finishUpgrade()
	for id := sim.NodeID(1); int(id) < len(c.config.Names.Nodes); id++ {
		if slices.Contains(broken, id) {
			continue
		}
		c.Timeline.End(func(t harness.Target) bool { return t.Host == id && repairable(t) })
		// Controllers outside the raft cluster are not started.
		if !c.isController(id) || c.isMember(id) {
			c.Start(id)
		}
		c.dropNonMembers(id)
	}
	c.Timeline.End(repairable)
}

// dropNonMembers makes a router forget controllers that are outside the raft cluster, as an operator would. Such a
// controller gets no updates, so a router that relies on it could never converge.
func (c *Cluster) dropNonMembers(router sim.NodeID) {
	// Controllers that have left: the members normally tell the router, but cannot if it has forgotten them all.
	if c.forgotAllMembers(router) {
		for ctl := sim.NodeID(1); c.isController(ctl); ctl++ {
			if c.left[ctl] {
				const known = false
				c.setEndpoint(router, ctl, known)
			}
		}
	}
	// Controllers that the router was told of although they were no members, unless they have joined since.
	for _, ctl := range c.nonMemberEndpoints[router] {
		if slices.Contains(c.endpoints[router], ctl) && !c.isMember(ctl) {
			c.endpoints[router] = without(c.endpoints[router], ctl)
			c.Command(router, model.Msg{Kind: model.OpDisconnect, Peer: ctl})
		}
	}
}

// forgotAllMembers reports whether a router was told to forget every current member of the raft cluster.
func (c *Cluster) forgotAllMembers(router sim.NodeID) bool {
	for ctl := sim.NodeID(1); c.isController(ctl); ctl++ {
		if c.isMember(ctl) && !slices.Contains(c.forgotten[router], ctl) {
			return false
		}
	}
	return len(c.forgotten[router]) > 0
}

// setEndpoint tells a router of a controller if known is true, and otherwise makes it forget the controller. The router
// does not learn of a forgotten controller from other controllers either. The result is the reason why nothing changed,
// or "" on success.
func (c *Cluster) setEndpoint(router, ctl sim.NodeID, known bool) string {
	command := model.OpConnect
	if known {
		if slices.Contains(c.endpoints[router], ctl) {
			return "knows " + c.config.Names.Nodes[ctl]
		}
		if !c.isMember(ctl) { // dropNonMembers makes the router forget it again when the faults end.
			c.nonMemberEndpoints[router] = append(c.nonMemberEndpoints[router], ctl)
		}
		c.forgotten[router] = without(c.forgotten[router], ctl)
		c.endpoints[router] = append(c.endpoints[router], ctl)
	} else {
		if slices.Contains(c.forgotten[router], ctl) {
			return "has forgotten " + c.config.Names.Nodes[ctl]
		}
		c.endpoints[router] = without(c.endpoints[router], ctl)
		c.forgotten[router] = append(c.forgotten[router], ctl)
		command = model.OpDisconnect
	}
	if c.Up(router) {
		c.Command(router, model.Msg{Kind: command, Peer: ctl})
	}
	return ""
}

func without(ids []sim.NodeID, id sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(ids, func(other sim.NodeID) bool { return other == id })
}

// Package cluster is an OpenZiti cluster as the directives of a plan see it: its members, the operator who writes
// policies, and the controllers that each router has been told of. Directives lists everything that can be done to it.
package cluster

import (
	"slices"

	"gyre/harness"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// Cluster is a world with an OpenZiti cluster in it. World and Timeline must be set before anything happens.
type Cluster struct {
	*sim.World[model.Msg]
	Timeline *harness.Timeline[*Cluster]

	config   *model.Config
	running  []*model.Config // by node: the configuration of its next process
	watch    watch
	operator operator
	calls    map[sim.OpID]bool // of clients
	policies policies

	// by node
	joined, left, voter []bool
	told                [][]sim.NodeID // controllers in a router's endpoints file
	forgotten           [][]sim.NodeID // controllers that a router was told to forget
	wronglyTold         [][]sim.NodeID // controllers that a router was told of when they were not members
	noTunneler          []bool         // routers whose tunneler flag is off
}

// New returns the cluster of a configuration.
func New(config *model.Config) *Cluster {
	nodes := len(config.Names.Nodes)
	c := &Cluster{
		config: config, running: make([]*model.Config, nodes),
		watch:    watch{monitor: raftlog.NewMonitor(), listening: map[sim.NodeID]bool{}},
		operator: operator{queues: map[subject][]order{}}, policies: newPolicies(config),
		joined: make([]bool, nodes), left: make([]bool, nodes), voter: make([]bool, nodes),
		told: make([][]sim.NodeID, nodes), forgotten: make([][]sim.NodeID, nodes), wronglyTold: make([][]sim.NodeID, nodes),
		noTunneler: make([]bool, nodes), calls: map[sim.OpID]bool{},
	}
	for i := range c.running {
		c.running[i] = config
	}
	for id := range config.Voters {
		c.voter[id+1] = true
	}
	return c
}

// Observer returns the observer through which the cluster learns what happens in the world.
func (c *Cluster) Observer() sim.Observer[model.Msg] { return &c.watch }

// Open starts the cluster: first the controllers, then the routers, then the processes with SDKs. Each router is told
// of every controller, unless manual says that the plan does that.
func (c *Cluster) Open(manual bool) {
	for _, id := range c.config.Controllers {
		c.Start(id)
	}
	for _, id := range c.config.Routers {
		if !manual {
			c.told[id] = slices.Clone(c.config.Controllers)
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
	if id := c.watch.leader; id != 0 && c.Up(id) {
		return id
	}
	return 0
}

// Attend reacts to what has just happened: it tells processes that have started what they cannot know, and passes
// answers to the operator.
func (c *Cluster) Attend() {
	if !c.watch.news {
		return
	}
	c.watch.news = false
	booted, answered := c.watch.booted, c.watch.answered
	c.watch.booted, c.watch.answered = nil, nil
	for _, id := range booted {
		c.remind(id)
	}
	for _, op := range answered {
		c.answer(op)
	}
}

// remind tells a process that has started what it reads from files that are not on the simulated disk: a router its
// endpoints (router/env, endpoints file), a controller the faults that are still in force.
func (c *Cluster) remind(id sim.NodeID) {
	for _, ctl := range c.forgotten[id] {
		c.Command(id, model.Msg{Kind: model.OpDisconnect, Peer: ctl})
	}
	for _, ctl := range c.told[id] {
		c.Command(id, model.Msg{Kind: model.OpConnect, Peer: ctl})
	}
	c.Timeline.Booted(id)
}

// Settle ends every fault, completes a half-done upgrade, and starts everything that is down.
func (c *Cluster) Settle() { c.SettleWithout(nil) }

// SettleWithout is Settle, but for the broken nodes and their links.
func (c *Cluster) SettleWithout(broken []sim.NodeID) {
	c.Timeline.End(func(t harness.Target) bool {
		return t.Peer != 0 && !slices.Contains(broken, t.Peer) && !slices.Contains(broken, t.Host)
	})
	c.finishUpgrade()
	for id := sim.NodeID(1); int(id) < len(c.config.Names.Nodes); id++ {
		if slices.Contains(broken, id) {
			continue
		}
		c.Timeline.End(func(t harness.Target) bool { return t.Host == id && !slices.Contains(broken, t.Peer) })
		if !c.isController(id) || c.isMember(id) {
			c.Start(id)
		}
		c.correct(id)
	}
	c.Timeline.End(func(t harness.Target) bool {
		return !slices.Contains(broken, t.Peer) && !slices.Contains(broken, t.Host)
	})
}

// correct lets a router forget controllers that it was told of although they are not members. A controller outside the
// cluster gets no news, so a router that trusts it would keep to an old state. So it is with one that has left, if the
// router was told to forget all members: nobody else could tell it.
func (c *Cluster) correct(router sim.NodeID) {
	alone := len(c.forgotten[router]) > 0
	for ctl := sim.NodeID(1); c.isController(ctl); ctl++ {
		alone = alone && (!c.isMember(ctl) || slices.Contains(c.forgotten[router], ctl))
	}
	for ctl := sim.NodeID(1); alone && c.isController(ctl); ctl++ {
		if c.left[ctl] {
			c.introduce(router, ctl, false)
		}
	}
	for _, ctl := range c.wronglyTold[router] {
		if slices.Contains(c.told[router], ctl) && !c.isMember(ctl) {
			c.told[router] = without(c.told[router], ctl)
			c.Command(router, model.Msg{Kind: model.OpDisconnect, Peer: ctl})
		}
	}
}

// introduce tells a router of a controller, or to forget it. A forgotten controller is not learned from other
// controllers either. It returns why that changes nothing, or an empty string.
func (c *Cluster) introduce(router, ctl sim.NodeID, on bool) string {
	from, to := &c.told[router], &c.forgotten[router]
	kind, why := model.OpDisconnect, "has forgotten "
	if on {
		from, to, kind, why = to, from, model.OpConnect, "knows "
	}
	if slices.Contains(*to, ctl) {
		return why + c.config.Names.Nodes[ctl]
	}
	if on && !c.isMember(ctl) {
		c.wronglyTold[router] = append(c.wronglyTold[router], ctl)
	}
	*from = without(*from, ctl)
	*to = append(*to, ctl)
	if c.Up(router) {
		c.Command(router, model.Msg{Kind: kind, Peer: ctl})
	}
	return ""
}

func without(ids []sim.NodeID, id sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(ids, func(other sim.NodeID) bool { return other == id })
}

package linear

import (
	"cmp"
	"slices"
	"strings"

	"gyre/checker/internal/scope"
	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// causes tracks what can explain the delete of a terminator: the faults, commands and changes that reach it. A change
// counts when it is made, and again when it arrives at a router, which may be many changes behind.
//
// In a life cycle, consecutive causes have the same effect as the last of them. So only the latest of each scope is
// kept, and a fault costs the same however many terminators there are.
type causes struct {
	cluster   scope.Cluster
	listeners ledger.Listeners
	byScope   map[scope.Scope]Mark
	// reached narrows the scope of a fault: see WatchReach.
	// narrowed is the last fault that it has narrowed.
	reached  func(s scope.Scope, node, peer sim.NodeID) []scope.Scope
	narrowed Mark

	// policies has the changes that concern each router, in the order of the log. Those at 0 concern all routers.
	policies [][]policyChange
	told     []uint64 // by node: the log index up to which its present process has heard of policies
	// opened counts the listeners that a program has opened, and of which a router has not yet heard.
	opened    map[scope.Scope]int
	routersOf map[sim.NodeID][]sim.NodeID // by program: where it has ever listened
}

// A policyChange is a log entry that changes a service or its policies.
type policyChange struct {
	index   uint64
	reaches scope.Scope
}

// newCauses returns the causes of a run whose routers have IDs below nodes.
func newCauses(cfg *model.Config, nodes int) causes {
	return causes{
		cluster: scope.NewCluster(cfg), byScope: map[scope.Scope]Mark{},
		policies: make([][]policyChange, max(1, nodes)), told: make([]uint64, nodes),
		opened: map[scope.Scope]int{}, routersOf: map[sim.NodeID][]sim.NodeID{},
	}
}

// WatchReach gives the judge a function that returns the parts of a scope that a fault of a node or a link reaches.
// Without one, a fault of a follower explains a delete of each terminator.
func (j *Judge) WatchReach(reached func(s scope.Scope, node, peer sim.NodeID) []scope.Scope) {
	j.causes.reached = reached
}

// addFault notes a fault that reaches at most s.
func (c *causes) addFault(s scope.Scope, fault Mark) {
	if c.reached == nil {
		c.byScope[s] = fault
		return
	}
	for _, part := range c.reached(s, fault.Node, fault.Peer) {
		c.byScope[part] = fault
	}
	if c.byScope[s] != fault {
		c.narrowed = fault
	}
}

// ReachedLate tells the judge that the last fault of a follower has turned out to reach s.
func (j *Judge) ReachedLate(s scope.Scope) {
	fault := j.causes.narrowed
	fault.At = j.tick()
	j.causes.byScope[s] = fault
}

// noteLeader records whether a node leads, because the faults of a follower reach less.
func (c *causes) noteLeader(node sim.NodeID, leads bool) {
	if leads {
		c.cluster.Leader = node
	} else if c.cluster.Leader == node {
		c.cluster.Leader = 0
	}
}

// latest returns the latest cause that reaches all terminators of s.
func (c *causes) latest(s scope.Scope) (latest Mark) {
	for enclosing := range s.Enclosing {
		if cause := c.byScope[enclosing]; cause.At > latest.At {
			latest = cause
		}
	}
	return latest
}

// addCause notes a cause that occurs now.
func (j *Judge) addCause(reaches scope.Scope, cause Mark) {
	cause.At, cause.When = j.tick(), j.at
	j.causes.byScope[reaches] = cause
}

// commandArrived handles an operator's command to a node. A write is a cause only once it is applied.
func (j *Judge) commandArrived(node sim.NodeID, m *model.Msg) {
	if reaches, ok := j.causes.cluster.OfCommand(node, m); ok && m.Kind != model.OpEntry {
		reaches.Service = m.Service
		j.addCause(reaches, Mark{Name: strings.TrimPrefix(m.Kind.String(), "op-"), Node: node})
	}
}

// policyChanged handles the log entry that is being applied, which changes a service or its policies.
func (j *Judge) policyChanged(e *model.Entry) {
	c := &j.causes
	reaches := c.cluster.OfEntry(e)
	routers := []sim.NodeID{reaches.Router}
	if reaches.Program != 0 {
		routers = c.routersOf[reaches.Program]
	}
	for _, router := range routers {
		c.policies[router] = append(c.policies[router], policyChange{j.index, reaches})
	}
	j.addCause(reaches, Mark{Name: e.Verb.String(), Node: e.Router})
}

// policiesArrived handles a message that tells a router of its policies. Of a complete list, only what is new to the
// router is a cause, so polling hides no spin. A single change always is one: the router may have ignored it when it
// first came, through a subscription that had ended.
func (j *Judge) policiesArrived(router sim.NodeID, a *answer) {
	c := &j.causes
	from, upTo := c.told[router]+1, min(a.index, j.index)
	if a.m.Kind == model.ChangeSet {
		from, upTo = a.m.Index, a.m.Index
	}
	if from > upTo {
		return
	}
	c.told[router] = upTo
	byIndex := func(p policyChange, index uint64) int { return cmp.Compare(p.index, index) }
	for _, changes := range [...][]policyChange{c.policies[0], c.policies[router]} {
		i, _ := slices.BinarySearchFunc(changes, from, byIndex)
		for ; i < len(changes) && changes[i].index <= upTo; i++ {
			reaches := changes[i].reaches
			reaches.Router = router
			j.addCause(reaches, Mark{Name: "a policy reaches", Node: router})
		}
	}
}

// listenerChanged handles a program's note that it has opened or closed a listener.
func (j *Judge) listenerChanged(program sim.NodeID, note *model.Msg) {
	c, listener, name := &j.causes, scope.OfListener(program, note), "unlisten"
	c.listeners.Listen(program, note)
	if note.Flags&model.On != 0 {
		name = "listen"
		c.opened[listener]++
		if !slices.Contains(c.routersOf[program], listener.Router) {
			c.routersOf[program] = append(c.routersOf[program], listener.Router)
		}
	}
	j.addCause(listener, Mark{Name: name, Node: program})
}

// bindArrived handles a program's request that a router host for it. Only one for each new listener is a cause.
func (j *Judge) bindArrived(listener scope.Scope) {
	if j.causes.opened[listener] > 0 {
		j.causes.opened[listener]--
		j.addCause(listener, Mark{Name: "a new listener reaches", Node: listener.Router})
	}
}

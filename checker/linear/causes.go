package linear

import (
	"cmp"
	"slices"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// causes tracks what can explain the delete of a terminator: faults, commands, and changes of its service. A change
// counts when it is made, and again when it reaches a router, which may be many changes behind.
//
// In a life cycle, consecutive causes have the same effect as the last of them. So only the latest ones are kept, and a
// fault costs the same however many terminators there are.
type causes struct {
	general   Mark   // may concern any service
	byService []Mark // by model.ServiceID

	policies []policyChange // in the order of the log
	told     []int          // by node: how many of policies its present process has heard of
	// opened counts the listeners that a program has opened, and of which a router has not yet heard.
	opened map[[2]sim.NodeID]int
}

// A policyChange is a log entry that changes a service or its policies.
type policyChange struct {
	index   uint64
	service model.ServiceID // 0 for all
	router  sim.NodeID      // 0 for all
}

// latest returns the latest cause that may concern a service.
func (c *causes) latest(service model.ServiceID) Mark {
	if int(service) < len(c.byService) && c.byService[service].At > c.general.At {
		return c.byService[service]
	}
	return c.general
}

// addCause notes a cause that occurs now, and returns it. If service is 0, it may concern all services.
func (j *Judge) addCause(service model.ServiceID, cause Mark) Mark {
	c := &j.causes
	cause.At, cause.When = j.tick(), j.at
	if service == 0 {
		c.general = cause
	} else {
		c.byService = grow(c.byService, int(service))
		c.byService[service] = cause
	}
	return cause
}

// commandArrived handles an operator's command to a node. A write is a cause only once it is applied, and a lookup
// disturbs nothing.
func (j *Judge) commandArrived(node sim.NodeID, m *model.Msg) {
	if m.Kind != model.OpEntry && m.Kind != model.OpLookup {
		j.addCause(m.Service, Mark{Name: strings.TrimPrefix(m.Kind.String(), "op-"), Node: node})
	}
}

// policyChanged handles the log entry that is being applied, which changes a service or its policies.
func (j *Judge) policyChanged(e *model.Entry) {
	j.causes.policies = append(j.causes.policies, policyChange{j.index, e.Service, e.Router})
	j.addCause(e.Service, Mark{Name: e.Verb.String(), Node: e.Router})
}

// policiesArrived handles a message that tells a router of its policies. Of a complete list, only what is new to the
// router is a cause, so polling hides no spin. A single change always is one: the router may have ignored it when it
// first came, through a subscription that had ended.
func (j *Judge) policiesArrived(router sim.NodeID, a *answer) {
	c, upTo := &j.causes, a.index
	if a.m.Kind == model.ChangeSet {
		upTo = a.m.Index
		byIndex := func(p policyChange, index uint64) int { return cmp.Compare(p.index, index) }
		c.told[router], _ = slices.BinarySearchFunc(c.policies, upTo, byIndex)
	}
	for n := &c.told[router]; *n < len(c.policies) && c.policies[*n].index <= upTo; *n++ {
		if p := c.policies[*n]; p.router == router || p.router == 0 {
			j.addCause(p.service, Mark{Name: "a policy reaches", Node: router})
		}
	}
}

// listenerChanged handles a program's note that it has opened or closed a listener.
func (j *Judge) listenerChanged(program sim.NodeID, note *model.Msg) {
	name := "unlisten"
	if note.Flags&model.On != 0 {
		name = "listen"
		j.causes.opened[[2]sim.NodeID{program, note.Peer}]++
	}
	j.addCause(note.Service, Mark{Name: name, Node: program})
}

// bindArrived handles a program's request that a router host for it. Only one for each new listener is a cause.
func (j *Judge) bindArrived(program, router sim.NodeID, service model.ServiceID) {
	if link := [2]sim.NodeID{program, router}; j.causes.opened[link] > 0 {
		j.causes.opened[link]--
		j.addCause(service, Mark{Name: "a new listener reaches", Node: router})
	}
}

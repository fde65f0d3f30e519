package cluster

import (
	"gyre/model"
	"gyre/sim"
)

// The operator writes policies through the management API: to the leader if it is known, else to the first controller
// that is up. A refused or lost request is repeated every retryEvery, each time at another controller, until it
// succeeds or OperatorPatience has passed. So an election does not lose a change of policy. Orders about one subject
// are carried out one after the other. Each attempt is an outside event.
const (
	retryEvery       = 500 * sim.Millisecond
	ReplyPatience    = 6 * sim.Second // a request without a reply for this long counts as lost
	OperatorPatience = 60 * sim.Second
)

// order is one request of the operator.
type order struct {
	what  string
	since sim.Time
	tries int
	why   model.Code // the latest refusal
	msg   model.Msg
}

// operator has the orders that are not completed yet.
type operator struct {
	queues  map[subject][]order
	pending []pending // in the order of their calls
}

// pending is a request under way.
type pending struct {
	op   sim.OpID
	key  subject
	node sim.NodeID
	life uint32
	call sim.Time
}

// enqueue adds an order and sends it at once, unless an earlier one about the same subject is not completed.
func (c *Cluster) enqueue(key subject, what string, msg model.Msg) {
	o := &c.operator
	o.queues[key] = append(o.queues[key], order{what: what, since: c.Now(), msg: msg})
	if len(o.queues[key]) == 1 {
		c.attempt(key)
	}
}

// attempt sends the first order about a subject.
func (c *Cluster) attempt(key subject) {
	first := &c.operator.queues[key][0]
	if c.Now().Sub(first.since) > OperatorPatience {
		c.policies.unsure[key] = true
		why := "given up after " + OperatorPatience.String()
		if first.why != 0 {
			why += " (" + first.why.String() + ")"
		}
		c.Timeline.Skip(first.what, why)
		c.next(key)
		return
	}
	node := c.pick(first.tries)
	first.tries++
	if node == 0 {
		c.Timeline.Add(c.Now().Add(retryEvery), func() { c.attempt(key) })
		return
	}
	p := pending{key: key, node: node, life: c.Life(node), call: c.Now()}
	p.op = c.Invoke(node, first.msg)
	c.operator.pending = append(c.operator.pending, p)
	c.Timeline.Add(p.call.Add(retryEvery), func() { c.overdue(p.op) })
}

// pick returns the controller for the n-th attempt: the leader first, then all that are up in turn; 0 is none.
func (c *Cluster) pick(n int) sim.NodeID {
	usable := func(id sim.NodeID) bool { return c.Up(id) && !c.Paused(id) }
	if id := c.Leader(); id != 0 && usable(id) && n%2 == 0 {
		return id
	}
	var up []sim.NodeID
	for id := sim.NodeID(1); c.isController(id); id++ {
		if c.isMember(id) && usable(id) {
			up = append(up, id)
		}
	}
	if len(up) == 0 {
		return 0
	}
	return up[n%len(up)]
}

// take removes a request from those under way.
func (c *Cluster) take(op sim.OpID) (pending, bool) {
	list := c.operator.pending
	for i, p := range list {
		if p.op == op {
			c.operator.pending = append(list[:i], list[i+1:]...)
			return p, true
		}
	}
	return pending{}, false
}

// overdue repeats a request if no answer can come any more.
func (c *Cluster) overdue(op sim.OpID) {
	p, ok := c.take(op)
	if !ok {
		return
	}
	lost := !c.Up(p.node) || c.Life(p.node) != p.life || c.Now().Sub(p.call) >= ReplyPatience
	if lost {
		c.attempt(p.key)
		return
	}
	c.operator.pending = append(c.operator.pending, p)
	c.Timeline.Add(c.Now().Add(retryEvery), func() { c.overdue(op) })
}

// answer handles the reply to a request: it succeeded, has to be repeated, or was refused for good.
func (c *Cluster) answer(op sim.OpID) {
	if c.calls[op] {
		c.called(op)
		return
	}
	p, ok := c.take(op)
	if !ok {
		return
	}
	result := c.History()[op-1].Result
	switch result.Code {
	case model.OK, model.WaitIndexTimeout: // the latter was written, but the controller has not applied it yet
		c.next(p.key)
	case model.NotFound, model.Duplicate, model.Mismatch, model.InvalidService, model.AccessDenied, model.Failed:
		c.policies.unsure[p.key] = true
		c.Timeline.Skip(c.operator.queues[p.key][0].what, result.Code.String())
		c.next(p.key)
	default:
		c.operator.queues[p.key][0].why = result.Code
		c.Timeline.Add(p.call.Add(max(retryEvery, c.Now().Sub(p.call))), func() { c.attempt(p.key) })
	}
}

// next removes the first order about a subject and sends the next one.
func (c *Cluster) next(key subject) {
	queue := c.operator.queues[key][1:]
	c.operator.queues[key] = queue
	if len(queue) == 0 {
		delete(c.operator.queues, key)
		return
	}
	c.attempt(key)
}

// called reports a call that has reached nobody, in OpenZiti's words.
func (c *Cluster) called(op sim.OpID) {
	why := "invalid terminator"
	switch c.History()[op-1].Result.Code {
	case model.OK:
		return
	case model.NoChannel:
		why = "service has no online terminators"
	case model.NotFound:
		why = "service has no terminators"
	}
	c.Timeline.Skip("call", why)
}

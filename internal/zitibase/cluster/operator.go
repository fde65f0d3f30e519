package cluster

import (
	"slices"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/sim"
)

// The operator writes policies through the management API: to the leader if it is known, else to the first controller
// that is up. A refused or lost request is repeated every retryEvery, each time at another controller, until it
// succeeds or OperatorPatience has passed. So an election does not lose a change of policy. Orders about one subject
// are carried out one after the other. Each attempt is an external event.
const (
	retryEvery       = 500 * sim.Millisecond
	ReplyPatience    = 6 * sim.Second // a request without a reply for this long counts as lost
	OperatorPatience = 60 * sim.Second

	// OpenZiti changes a router's tunneler flag, its identity and its services in one transaction. The model makes several
	// writes of that, so giving up one of them would leave a state that no real cluster has.
	tunnelerFlagPatience = sim.Hour
)

// request is one write that the operator wants to make, with the state of its retries.
type request struct {
	description string
	of          *harness.Attempt // nil unless a directive has asked for it
	queuedAt    sim.Time
	patience    sim.Duration
	tries       int
	lastRefusal model.Code // lastRefusal is the code of the most recent refusal, or 0.
	msg         model.Msg
	lost        []sim.OpID // its attempts whose replies have not come in time
	isWritten   bool       // one of those has succeeded after all
}

// operator has the orders that are not completed yet.
type operator struct {
	queues   map[subject]*queue
	waiting  []*queue            // by operation: whose attempt it is, or nil if that is not in flight
	late     map[sim.OpID]*queue // the lost attempts at the first order of each queue
	patience sim.Duration        // of the orders that are being added
}

// A queue has the orders about one subject, and describes the last attempt at the first of them.
type queue struct {
	key       subject
	requests  []request
	retry     func() // sends the first again
	node      sim.NodeID
	bootCount uint32
	sentAt    sim.Time
}

// HasUnfinishedOrders reports whether the operator is still trying to carry out a directive.
func (c *Cluster) HasUnfinishedOrders() bool { return len(c.operator.queues) > 0 }

// enqueue adds an order and sends it at once, unless an earlier one about the same subject is not completed.
func (c *Cluster) enqueue(key subject, what string, msg model.Msg) {
	o := &c.operator
	q := o.queues[key]
	if q == nil {
		q = &queue{key: key}
		q.retry = func() { c.sendRequest(q) }
		o.queues[key] = q
	}
	q.requests = append(q.requests, request{
		description: what, of: c.Timeline.Current, queuedAt: c.Now(), patience: o.patience, msg: msg,
	})
	if len(q.requests) == 1 {
		c.sendRequest(q)
	}
}

// sendRequest sends the oldest request of a queue to a controller and schedules a timeout check. If no controller is
// usable it retries later. After OperatorPatience it records the request as skipped and moves on to the next.
func (c *Cluster) sendRequest(q *queue) {
	req := &q.requests[0]
	if req.isWritten { // More attempts would keep a slow leader behind for ever.
		c.finishRequest(q)
		return
	}
	if c.Now().Sub(req.queuedAt) > req.patience {
		// An earlier attempt may still have taken effect.
		c.policies.uncertain[q.key] = true
		why := "given up after " + req.patience.String()
		if req.lastRefusal != 0 {
			why += " (" + req.lastRefusal.String() + ")"
		}
		if !req.isWritten {
			c.Timeline.SkipPartOf(req.of, req.description, why)
		}
		c.finishRequest(q)
		return
	}
	if c.awaitsDropOfIdentity(req) {
		c.Timeline.Add(c.Now().Add(retryEvery), q.retry)
		return
	}
	node := c.pickController(req.tries)
	req.tries++
	if node == 0 {
		c.Timeline.Add(c.Now().Add(retryEvery), q.retry)
		return
	}
	q.node, q.bootCount, q.sentAt = node, c.Life(node), c.Now()
	op := c.Invoke(node, req.msg)
	for int(op) >= len(c.operator.waiting) {
		c.operator.waiting = append(c.operator.waiting, nil)
	}
	c.operator.waiting[op] = q
	c.Timeline.Add(q.sentAt.Add(retryEvery), func() { c.checkTimeout(op) })
}

// awaitsDropOfIdentity reports whether a request binds a service to a router whose old identity has yet to be deleted.
// The service is meant for the new identity, and would be lost with the old one.
func (c *Cluster) awaitsDropOfIdentity(req *request) bool {
	bind, ok := req.msg.Body.(*model.Entry)
	if !ok || bind.Verb != model.Bind {
		return false
	}
	q := c.operator.queues[subject{router: bind.Router}]
	return q != nil && slices.ContainsFunc(q.requests, func(earlier request) bool {
		drop, ok := earlier.msg.Body.(*model.Entry)
		return ok && drop.Verb == model.DropIdentity && earlier.queuedAt <= req.queuedAt
	})
}

// pickController returns the controller to which the operator sends the given attempt of a request, or 0 if none is
// running. Even attempts go to the leader if there is one; the others rotate through the running members.
func (c *Cluster) pickController(attempt int) sim.NodeID {
	usable := func(id sim.NodeID) bool { return c.Up(id) && !c.Paused(id) }
	if id := c.Leader(); id != 0 && usable(id) && attempt%2 == 0 {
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
	return up[attempt%len(up)]
}

// takeInflight ends the wait for an attempt and returns its queue, or nil if it is not in flight.
func (c *Cluster) takeInflight(op sim.OpID) (q *queue) {
	if waiting := c.operator.waiting; int(op) < len(waiting) {
		q, waiting[op] = waiting[op], nil
	}
	return q
}

// checkTimeout resends an unanswered request if its controller has crashed or ReplyPatience has passed. Otherwise
// it checks again after retryEvery.
func (c *Cluster) checkTimeout(op sim.OpID) {
	// The request is no longer in flight if it has been answered.
	q := c.takeInflight(op)
	if q == nil {
		return
	}
	restarted := c.Life(q.node) != q.bootCount
	lost := !c.Up(q.node) || restarted || c.Now().Sub(q.sentAt) >= ReplyPatience && !c.awaitsLeader(q)
	if lost {
		q.requests[0].lost = append(q.requests[0].lost, op)
		c.operator.late[op] = q
		c.sendRequest(q)
		return
	}
	c.operator.waiting[op] = q
	c.Timeline.Add(c.Now().Add(retryEvery), func() { c.checkTimeout(op) })
}

// awaitsLeader reports whether the operator goes on waiting for a slow leader. That still has the request, so to repeat
// it would only put the leader further behind.
func (c *Cluster) awaitsLeader(q *queue) bool {
	hasPatience := c.Now().Sub(q.requests[0].queuedAt) <= q.requests[0].patience
	return hasPatience && q.node == c.Leader() && !c.Paused(q.node)
}

// handleReply handles the reply to an operation. After success or a permanent refusal the operator moves on to its
// next request; after any other error it retries, at most once per retryEvery.
func (c *Cluster) handleReply(op sim.OpID, code model.Code) {
	if c.clientDials[op] {
		c.reportFailedCall(code)
		return
	}
	q := c.takeInflight(op)
	if q == nil {
		c.noteLateReply(op, code)
		return
	}
	switch code {
	case model.OK, model.WaitIndexTimeout: // the latter was written, but the controller has not applied it yet
		c.finishRequest(q)
	case model.NotFound, model.Duplicate, model.Mismatch, model.InvalidService, model.AccessDenied, model.Failed:
		// The refusal is permanent, so the policies may differ from what the scenario asked for.
		c.policies.uncertain[q.key] = true
		c.Timeline.SkipPartOf(q.requests[0].of, q.requests[0].description, code.String())
		c.finishRequest(q)
	default:
		q.requests[0].lastRefusal = code
		retryAt := q.sentAt.Add(max(retryEvery, c.Now().Sub(q.sentAt)))
		c.Timeline.Add(retryAt, q.retry)
	}
}

// noteLateReply records the success of an attempt that the operator has stopped waiting for.
func (c *Cluster) noteLateReply(op sim.OpID, code model.Code) {
	if q := c.operator.late[op]; q != nil && code == model.OK {
		q.requests[0].isWritten = true
	}
}

// finishRequest removes the first order about a subject and sends the next one.
func (c *Cluster) finishRequest(q *queue) {
	for _, op := range q.requests[0].lost {
		delete(c.operator.late, op)
	}
	q.requests = q.requests[1:]
	if len(q.requests) == 0 {
		delete(c.operator.queues, q.key)
		return
	}
	c.sendRequest(q)
}

// reportFailedCall records a client's call that reached no terminator as skipped, with OpenZiti's own error text.
func (c *Cluster) reportFailedCall(code model.Code) {
	why := "invalid terminator"
	switch code {
	case model.OK:
		return
	case model.NoChannel:
		why = "service has no online terminators"
	case model.NotFound:
		why = "service has no terminators"
	case model.Unusable:
		why = "unusable terminator"
	}
	c.Timeline.SkipPartOf(nil, "call", why)
	c.FailedCalls = append(c.FailedCalls, c.Timeline.Skipped[len(c.Timeline.Skipped)-1])
}

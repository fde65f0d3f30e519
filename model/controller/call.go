package controller

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// routeTimeout is how long a controller waits for a router to lead a call to a terminator (DefaultOptionsRouteTimeout).
const routeTimeout = 10 * sim.Second

// pendingCall is a client's dial of a service that waits for a router's answer. It gets two attempts (CreateCircuit in
// controller/network/network.go).
type pendingCall struct {
	op       sim.OpID
	req      uint64
	service  model.ServiceID
	target   // of the present attempt
	deadline sim.Time

	firstFailure model.Code   // how the first attempt has failed
	excluded     model.TermID // from the second attempt, or noTerminator
}

// A target is a terminator to which a call can be routed.
type target struct {
	term    model.TermID
	created uint64 // the log index of its row, if it has one
	router  sim.NodeID
	drained bool // it has the precedence failed
}

// selectTerminator routes a client's dial to the cheapest terminator of the dialled service whose router is connected
// (selectPath in OpenZiti). Without one, the dial fails.
func (c *controller) selectTerminator(call pendingCall) {
	targets, someOffline := c.targetsOf(&call)
	if len(targets) > 0 {
		call.target = c.cheapest(c.preferUsable(targets))
	}
	switch {
	case len(targets) > 0 && c.channel(call.router).connected():
		c.sendRoute(call)
	case someOffline:
		c.replyToOperator(call.op, model.Msg{Kind: model.OpDone, Code: model.NoChannel})
	default: // No terminator is left. If an earlier one has failed, report why.
		c.replyToOperator(call.op, model.Msg{Kind: model.OpDone, Code: cmp.Or(call.firstFailure, model.NotFound)})
	}
}

// targetsOf returns the terminators that a call may choose, first those of the database and then those of the gossip
// store. It also reports whether the service has one whose router is not connected.
func (c *controller) targetsOf(call *pendingCall) (targets []target, someOffline bool) {
	for i := range c.channels {
		ch := &c.channels[i]
		for r := range c.db.rowsOf(&c.db.byRouter[i]) {
			if r.service != call.service || r.term == call.excluded {
				continue
			}
			if !ch.connected() {
				someOffline = true
				continue
			}
			targets = append(targets, target{term: r.term, created: r.index, router: ch.router})
		}
	}
	for _, e := range c.gossipOnlyTerminators(call.service, anyRouter) {
		if e.Term == call.excluded {
			continue
		}
		isConnected := c.channel(e.Owner).connected()
		someOffline = someOffline || !isConnected
		// One design takes any router for online that it has heard of by gossip. If it chooses the terminator of a router
		// that it cannot reach, the dial fails.
		if isConnected || c.gossip.Present(e.Owner) {
			drained := e.Drained || slices.Contains(c.db.drained, e.Term)
			targets = append(targets, target{term: e.Term, router: e.Owner, drained: drained})
		}
	}
	return targets, someOffline
}

// sendRoute asks a router to lead a call to its target.
func (c *controller) sendRoute(call pendingCall) {
	c.serial++
	call.req, call.deadline = c.serial, c.now.Add(routeTimeout)
	c.pendingDials = append(c.pendingDials, call)
	check := c.checkOf(call.term, 0)
	c.send(c.channel(call.router), model.Msg{Kind: model.Route, Req: call.req, Term: call.term, Service: check.Service,
		N: check.N, Index: check.Since})
}

// handleRouteReply ends an attempt when the router has answered whether it reached the terminator. If the router does
// not know the terminator, the controller deletes it (handleRouteSend in OpenZiti). A late answer is ignored.
func (c *controller) handleRouteReply(m *model.Msg) {
	i := slices.IndexFunc(c.pendingDials, func(call pendingCall) bool { return call.req == m.Req })
	if i < 0 {
		return
	}
	call := c.pendingDials[i]
	c.pendingDials = slices.Delete(c.pendingDials, i, i+1)
	// In the reference only the owner deletes a row: a delete without a generation could remove its successor.
	if m.Code == model.NotFound && c.release != model.Reference {
		c.deleteUnknownTerminator(call)
	}
	c.endAttempt(call, m.Code)
}

// timeOutRoutes fails the attempts that have had no answer in time (route in controller/network/routesender.go).
func (c *controller) timeOutRoutes() {
	for len(c.pendingDials) > 0 && c.pendingDials[0].deadline <= c.now {
		call := c.pendingDials[0]
		c.pendingDials = slices.Delete(c.pendingDials, 0, 1)
		c.endAttempt(call, model.Timeout)
	}
}

// endAttempt selects a terminator again after a first failure of any kind, and otherwise answers the client.
func (c *controller) endAttempt(call pendingCall, code model.Code) {
	if code == model.OK {
		c.changeCost(call.target, -successCredit)
	} else {
		c.avoidTarget(&call, code)
	}
	if isFirstAttempt := call.firstFailure == model.None; isFirstAttempt && code != model.OK {
		call.firstFailure = code
		c.selectTerminator(call)
		return
	}
	c.replyToOperator(call.op, model.Msg{Kind: model.OpDone, Code: code})
}

// avoidTarget raises the cost of a terminator that has failed a call. The second attempt takes it again if it is still
// the cheapest, unless its router does not know it: OpenZiti has deleted such a terminator before it selects again.
func (c *controller) avoidTarget(call *pendingCall, code model.Code) {
	c.changeCost(call.target, costOfFailure)
	if code == model.NotFound || code == model.Unusable {
		c.markUnusable(call.target)
	}
	if code == model.NotFound {
		call.excluded = call.term
	}
}

package controller

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// pendingCall is a client's dial of a service that waits for a router's answer.
type pendingCall struct {
	op           sim.OpID
	req          uint64
	service      model.ServiceID
	term         model.TermID
	firstFailure model.Code // how a first terminator has failed
}

// selectTerminator routes a client's dial to a terminator of the dialled service whose router is connected
// (selectPath in OpenZiti). It searches the database, then the gossip store, and takes the first match, where
// OpenZiti takes the cheapest. Without a match, the dial fails. excludedID is a terminator that has already failed
// for this dial, or noTerminator.
func (c *controller) selectTerminator(call pendingCall, excludedID model.TermID) {
	someOffline := false // whether the service has a terminator whose router is not connected
	for i := range c.channels {
		ch := &c.channels[i]
		for r := range c.db.rowsOf(&c.db.byRouter[i]) {
			if r.service != call.service || r.term == excludedID {
				continue
			}
			if ch.connected() {
				c.sendRoute(call, ch, r.term)
				return
			}
			someOffline = true
		}
	}

	for _, e := range c.gossipOnlyTerminators(call.service, anyRouter) {
		if e.Term == excludedID {
			continue
		}
		if ch := c.channel(e.Owner); ch.connected() {
			c.sendRoute(call, ch, e.Term)
			return
		}
		someOffline = true
		// One design takes any router for online that it has heard of by gossip. It chooses this terminator although it
		// cannot reach the router, so the search ends and the dial fails.
		if c.gossip.Present(e.Owner) {
			break
		}
	}

	failure := model.NoChannel
	if !someOffline { // No terminator is left. If an earlier one has failed, report why.
		failure = cmp.Or(call.firstFailure, model.NotFound)
	}
	c.replyToOperator(call.op, model.Msg{Kind: model.OpDone, Code: failure})
}

// sendRoute asks a router to lead a call to a terminator.
func (c *controller) sendRoute(call pendingCall, ch *channel, term model.TermID) {
	c.serial++
	call.req, call.term = c.serial, term
	c.pendingDials = append(c.pendingDials, call)
	c.send(ch, model.Msg{Kind: model.Route, Req: call.req, Term: call.term})
}

// handleRouteReply completes a client's dial when the router has answered whether it reached the terminator. If
// the router does not know the terminator, the controller deletes the terminator. After a first failure of any
// kind, the controller tries one other terminator (handleRouteSend in OpenZiti).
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
	if isFirstAttempt := call.firstFailure == model.None; isFirstAttempt && m.Code != model.OK {
		call.firstFailure = m.Code
		c.selectTerminator(call, call.term)
		return
	}
	c.replyToOperator(call.op, model.Msg{Kind: model.OpDone, Code: m.Code})
}

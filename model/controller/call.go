package controller

import (
	"cmp"

	"gyre/model"
	"gyre/sim"
)

// pendingCall is a client's dial of a service that waits for a router's answer.
type pendingCall struct {
	op      sim.OpID
	req     uint64
	service model.ServiceID
	term    model.TermID
	failed  model.Code // how a first terminator has failed
}

// selectTerminator routes a client's dial to a terminator of the dialled service whose router is connected
// (selectPath in OpenZiti). It searches the database, then the gossip store, and takes the first match, where
// OpenZiti takes the cheapest. Without a match, the dial fails. excludedID is a terminator that has already failed
// for this dial, or 0.
func (c *controller) selectTerminator(call pendingCall, excludedID model.TermID) {
	code := cmp.Or(call.failed, model.NotFound) // service has no terminators
	// There is one channel per router, and conn is 0 if that router is not connected.
	for i := range c.channels {
		ch := &c.channels[i]
		for slot := c.db.byRouter[i].first; slot != 0; slot = c.db.rows[slot].next {
			r := &c.db.rows[slot]
			switch {
			case r.service != call.service || r.term == excludedID:
			case ch.conn == 0:
				code = model.NoChannel // service has no online terminators
			default:
				c.sendRoute(call, ch, r.term)
				return
			}
		}
	}
	// A router of 0 matches all routers.
	for _, e := range c.gossipOnlyTerminators(call.service, 0) {
		if e.Term == excludedID {
			continue
		}
		if ch := c.channel(e.Owner); ch.conn != 0 {
			c.sendRoute(call, ch, e.Term)
			return
		}
		code = model.NoChannel
		if c.gossip.Present(e.Owner) {
			break // this router is known by gossip, so it is chosen, but the dial fails without a connection to it
		}
	}
	c.replyToOperator(call.op, model.Msg{Kind: model.OpDone, Code: code})
}

// sendRoute asks a router to lead a call to a terminator.
func (c *controller) sendRoute(call pendingCall, ch *channel, term model.TermID) {
	c.serial++
	call.req, call.term = c.serial, term
	c.calls = append(c.calls, call)
	c.send(ch, model.Msg{Kind: model.Route, Req: call.req, Term: call.term})
}

// handleRouteReply completes a client's dial when the router has answered whether it reached the terminator. If
// the router does not know the terminator, the controller deletes the terminator. After a first failure of any
// kind, the controller tries one other terminator (handleRouteSend in OpenZiti).
func (c *controller) handleRouteReply(m *model.Msg) {
	for i := range c.calls {
		call := c.calls[i]
		if call.req != m.Req {
			continue
		}
		c.calls = append(c.calls[:i], c.calls[i+1:]...)
		// deleteGossiped deletes from the gossip store. If it returns false, the raft log needs a delete.
		if m.Code == model.NotFound && !c.deleteGossiped(call) {
			c.dispatch(&model.Entry{Verb: model.DeleteTerms, Origin: model.ByValidation, Terms: []model.TermID{call.term},
				Source: c.self}, requester{purpose: forNobody})
		}
		// call.failed is 0 on the first attempt, so there is only one retry.
		if m.Code != model.OK && call.failed == 0 {
			call.failed = m.Code
			c.selectTerminator(call, call.term)
			return
		}
		c.replyToOperator(call.op, model.Msg{Kind: model.OpDone, Code: m.Code})
		return
	}
}

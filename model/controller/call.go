package controller

import (
	"cmp"

	"gyre/model"
	"gyre/sim"
)

// call is a client's dial that waits for the answer of a router.
type call struct {
	op      sim.OpID
	req     uint64
	service model.ServiceID
	term    model.TermID
	failed  model.Code // how a first terminator has failed
}

// call leads a client to a terminator of a service whose router is connected (controller/network, selectPath). Here it
// takes the first one, and not the cheapest.
func (c *controller) call(k call, not model.TermID) {
	code := cmp.Or(k.failed, model.NotFound) // service has no terminators
	for i := range c.channels {
		ch := &c.channels[i]
		for at := c.db.byRoute[i].first; at != 0; at = c.db.rows[at].next {
			r := &c.db.rows[at]
			switch {
			case r.service != k.service || r.term == not:
			case ch.conn == 0:
				code = model.NoChannel // service has no online terminators
			default:
				c.route(k, ch, r.term)
				return
			}
		}
	}
	for _, e := range c.gossiped(k.service, 0) {
		if e.Term == not {
			continue
		}
		if ch := c.channel(e.Owner); ch.conn != 0 {
			c.route(k, ch, e.Term)
			return
		}
		code = model.NoChannel
		if c.gossip.Present(e.Owner) {
			break // it is chosen, and there is no channel for the route
		}
	}
	c.answer(k.op, model.Msg{Kind: model.OpDone, Code: code})
}

// route asks a router to lead a call to a terminator.
func (c *controller) route(k call, ch *channel, term model.TermID) {
	c.serial++
	k.req, k.term = c.serial, term
	c.calls = append(c.calls, k)
	c.send(ch, model.Msg{Kind: model.Route, Req: k.req, Term: k.term})
}

// routed takes the answer of a router. If the router does not know the terminator, the controller deletes it. After
// any failure it tries another one, once (controller/network/routesender.go, handleRouteSend).
func (c *controller) routed(m *model.Msg) {
	for i := range c.calls {
		k := c.calls[i]
		if k.req != m.Req {
			continue
		}
		c.calls = append(c.calls[:i], c.calls[i+1:]...)
		if m.Code == model.NotFound && !c.deleteGossiped(k) {
			c.dispatch(&model.Entry{Verb: model.DeleteTerms, Origin: model.ByValidation, Terms: []model.TermID{k.term},
				Source: c.self}, asker{purpose: forNobody})
		}
		if m.Code != model.OK && k.failed == 0 {
			k.failed = m.Code
			c.call(k, k.term)
			return
		}
		c.answer(k.op, model.Msg{Kind: model.OpDone, Code: m.Code})
		return
	}
}

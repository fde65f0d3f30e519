package controller

import (
	"gyre/model"
	"gyre/sim"
)

// operate runs a command of the operator.
func (c *controller) operate(id sim.OpID, m model.Msg) {
	switch m.Kind {
	case model.OpEntry:
		c.operateEntry(id, m)
		return
	case model.OpCall:
		c.call(call{op: id, service: m.Service}, 0)
		return
	case model.OpLookup:
		done := model.Msg{Kind: model.OpDone, Code: model.OK, Service: m.Service, Index: c.db.applied}
		if int(m.Service) < len(c.db.counts) {
			done.N = uint16(c.db.counts[m.Service])
		}
		done.N += uint16(len(c.gossiped(m.Service, 0)))
		c.answer(id, done)
		return
	}
	code := model.OK
	switch m.Kind {
	case model.OpTransfer:
		code = c.log.Transfer(c.now, m.Peer, c.out)
	case model.OpElect:
		c.log.Elect(c.now, c.out)
	case model.OpLag:
		c.log.SetLag(c.now, sim.Duration(m.Aux), c.out)
	case model.OpReadOnly:
		c.forced = m.Flags&model.On != 0
	case model.OpMember:
		code = c.log.Member(c.now, m.Peer, m.Flags&model.On != 0, m.Flags&model.NonVoter != 0, c.out)
	case model.OpSnapshot:
		c.log.Compact(c.now, c.out)
	default:
		sim.Assert(false, "controller %d has no command %v", c.self, m.Kind)
	}
	c.answer(id, model.Msg{Kind: model.OpDone, Code: code})
}

// operateEntry submits a write of the management API. A delete without ids deletes all rows of the given service or
// router, or of both, that this controller has.
func (c *controller) operateEntry(id sim.OpID, m model.Msg) {
	from, ok := m.Body.(*model.Entry)
	sim.Assert(ok, "an operator's write without an entry")
	e := *from
	e.Source = c.self
	if e.Origin != model.ByCopy {
		e.Origin = model.ByOperator
	}
	if e.Verb == model.Drain {
		c.drain(id, &e)
		return
	}
	if e.Verb == model.DeleteTerms && len(e.Terms) == 0 {
		e.Terms = c.rowsOf(e.Service, e.Router, sim.Time(m.Index))
		if c.gossip != nil && m.Index == 0 { // a restore does not touch the store
			for _, shown := range c.gossip.Shown(e.Service, e.Router) {
				c.gossip.Delete(shown, model.ByOperator)
			}
			if len(e.Terms) == 0 {
				c.answer(id, model.Msg{Kind: model.OpDone, Code: model.OK})
				return
			}
		}
	}
	c.dispatch(&e, asker{purpose: forOperator, op: id})
}

// rowsOf returns the rows of a service on a router that are not older than a time. 0 stands for any.
func (c *controller) rowsOf(service model.ServiceID, router sim.NodeID, since sim.Time) []model.TermID {
	var terms []model.TermID
	for i := range c.cfg.Routers {
		if router != 0 && c.cfg.Routers[i] != router {
			continue
		}
		for k := c.db.byRoute[i].first; k != 0; k = c.db.rows[k].next {
			if r := &c.db.rows[k]; (service == 0 || r.service == service) && r.createdAt >= since {
				terms = append(terms, r.term)
			}
		}
	}
	return terms
}

func (c *controller) operated(a asker, code model.Code, index uint64) {
	c.answer(a.op, model.Msg{Kind: model.OpDone, Code: code, Index: index})
}

func (c *controller) answer(id sim.OpID, m model.Msg) {
	if id != 0 {
		c.out.Reply(id, m)
	}
}

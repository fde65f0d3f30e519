package controller

import (
	"gyre/model"
	"gyre/sim"
)

// handleOperatorCommand runs a command that the scenario gives to this controller: a write, a client's dial, a
// lookup, or an action on the raft cluster. Writes and dials are answered when they finish, the others at once.
func (c *controller) handleOperatorCommand(id sim.OpID, m model.Msg) {
	switch m.Kind {
	case model.OpEntry:
		c.submitOperatorWrite(id, m)
		return
	case model.OpCall:
		c.selectTerminator(pendingCall{op: id, service: m.Service}, 0)
		return
	case model.OpLookup: // N in the reply counts the service's terminators, in the database and the gossip store
		done := model.Msg{Kind: model.OpDone, Code: model.OK, Service: m.Service, Index: c.db.applied}
		if int(m.Service) < len(c.db.counts) {
			done.N = uint16(c.db.counts[m.Service])
		}
		done.N += uint16(len(c.gossipOnlyTerminators(m.Service, 0)))
		c.replyToOperator(id, done)
		return
	}
	code := model.OK
	switch m.Kind {
	case model.OpTransfer:
		code = c.log.Transfer(c.now, m.Peer, c.out)
	case model.OpElect:
		c.log.Elect(c.now, c.out)
	case model.OpLag:
		// Aux is the delay before each committed entry is applied.
		c.log.SetLag(c.now, sim.Duration(m.Aux), c.out)
	case model.OpReadOnly:
		c.forcedReadOnly = m.Flags&model.On != 0
	case model.OpMember:
		// Peer joins the cluster if the flag On is set, and otherwise leaves it.
		code = c.log.Member(c.now, m.Peer, m.Flags&model.On != 0, m.Flags&model.NonVoter != 0, c.out)
	case model.OpSnapshot:
		c.log.Compact(c.now, c.out)
	default:
		sim.Assert(false, "controller %d has no command %v", c.self, m.Kind)
	}
	c.replyToOperator(id, model.Msg{Kind: model.OpDone, Code: code})
}

// submitOperatorWrite submits an operator's change (a management API call) to the raft log. A delete without ids
// means all terminators of the entry's service and router. Matching terminators in the gossip store are deleted as
// well.
func (c *controller) submitOperatorWrite(id sim.OpID, m model.Msg) {
	original, ok := m.Body.(*model.Entry)
	sim.Assert(ok, "an operator's write without an entry")
	entry := *original
	entry.Source = c.self
	// ByCopy marks a change that simulates replacing the database with an old file, and is kept.
	if entry.Origin != model.ByCopy {
		entry.Origin = model.ByOperator
	}
	// Drain gives terminators the precedence "failed".
	if entry.Verb == model.Drain {
		c.drainTerminators(id, &entry)
		return
	}
	if entry.Verb == model.DeleteTerms && len(entry.Terms) == 0 {
		// Index is a time: only rows created since then are deleted. A simulated restore of a backup sets it.
		entry.Terms = c.findRows(entry.Service, entry.Router, sim.Time(m.Index))
		if c.gossip != nil && m.Index == 0 { // a restore does not touch the store
			for _, shown := range c.gossip.Shown(entry.Service, entry.Router) {
				c.gossip.Delete(shown, model.ByOperator)
			}
			if len(entry.Terms) == 0 {
				c.replyToOperator(id, model.Msg{Kind: model.OpDone, Code: model.OK})
				return
			}
		}
	}
	c.dispatch(&entry, requester{purpose: forOperator, op: id})
}

// findRows returns the ids of the terminators of a service on a router that were created at or after since. A
// service or router of 0 matches all.
func (c *controller) findRows(service model.ServiceID, router sim.NodeID, since sim.Time) []model.TermID {
	var terms []model.TermID
	for i := range c.cfg.Routers {
		if router != 0 && c.cfg.Routers[i] != router {
			continue
		}
		for slot := c.db.byRouter[i].first; slot != 0; slot = c.db.rows[slot].next {
			if r := &c.db.rows[slot]; (service == 0 || r.service == service) && r.createdAt >= since {
				terms = append(terms, r.term)
			}
		}
	}
	return terms
}

func (c *controller) finishOperatorWrite(a requester, code model.Code, index uint64) {
	c.replyToOperator(a.op, model.Msg{Kind: model.OpDone, Code: code, Index: index})
}

func (c *controller) replyToOperator(id sim.OpID, m model.Msg) {
	if id != 0 {
		c.out.Reply(id, m)
	}
}

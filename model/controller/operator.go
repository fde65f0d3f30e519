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
		c.selectTerminator(pendingCall{op: id, service: m.Service})
		return
	case model.OpLookup:
		count := c.countTerminators(m.Service)
		c.replyToOperator(id, model.Msg{Kind: model.OpDone, Code: model.OK, Service: m.Service, Index: c.db.applied,
			N: count})
		return
	}
	code := model.OK
	switch m.Kind {
	case model.OpTransfer:
		code = c.log.Transfer(c.now, m.Peer, c.out)
	case model.OpElect:
		c.log.Elect(c.now, c.out)
	case model.OpLag:
		applyDelay := sim.Duration(m.Aux)
		c.log.SetLag(c.now, applyDelay, c.out)
	case model.OpReadOnly:
		c.noteIfWritable()
		c.forcedReadOnly = m.Flags&model.On != 0
	case model.OpMember:
		joins, nonVoter := m.Flags&model.On != 0, m.Flags&model.NonVoter != 0
		code = c.log.Member(c.now, m.Peer, joins, nonVoter, c.out)
	case model.OpSnapshot:
		c.log.Compact(c.now, c.out)
	default:
		sim.Assert(false, "controller %d has no command %v", c.self, m.Kind)
	}
	c.replyToOperator(id, model.Msg{Kind: model.OpDone, Code: code})
}

// countTerminators counts the terminators of a service in the database and the gossip store.
func (c *controller) countTerminators(service model.ServiceID) uint16 {
	n := len(c.gossipOnlyTerminators(service, anyRouter)) + len(c.db.refsOf(service))
	return uint16(n)
}

// submitOperatorWrite submits an operator's change (a management API call) to the raft log, and answers the operation
// id when it is done.
func (c *controller) submitOperatorWrite(id sim.OpID, m model.Msg) {
	original, ok := m.Body.(*model.Entry)
	sim.Assert(ok, "an operator's write without an entry")
	entry := *original
	entry.Source = c.self
	// Keep the origin ByCopy, which marks a change that simulates replacing the database with an old file.
	if entry.Origin != model.ByCopy {
		entry.Origin = model.ByOperator
	}
	// A delete may name a service and a router instead of ids. If it simulates restoring a backup, it also has a time.
	deletesByMatch := entry.Verb == model.DeleteTerms && len(entry.Terms) == 0
	backupTime := sim.Time(m.Index)
	switch {
	case entry.Verb == model.Drain: // makes clients choose the terminators last
		c.drainTerminators(id, &entry)
	case deletesByMatch && backupTime != 0:
		c.deleteRowsCreatedSince(id, &entry, backupTime)
	case deletesByMatch:
		c.deleteMatchingTerminators(id, &entry)
	default:
		c.dispatch(&entry, requester{purpose: forOperator, op: id})
	}
}

// deleteMatchingTerminators runs the operator's command id, which deletes all terminators of a service on a router.
// deletion is a DeleteTerms entry that names these two. The gossip store, if there is one, is asked to delete its
// terminators directly. Those in the database are deleted by writing the entry, with their ids, to the raft log.
func (c *controller) deleteMatchingTerminators(id sim.OpID, deletion *model.Entry) {
	const sinceStart = 0
	deletion.Terms = c.findRows(deletion.Service, deletion.Router, sinceStart)
	if c.gossip != nil {
		for _, terminator := range c.gossip.Shown(deletion.Service, deletion.Router) {
			c.gossip.Delete(terminator, model.ByOperator)
		}
		if len(deletion.Terms) == 0 { // the database has none, so no log entry is needed
			c.replyToOperator(id, model.Msg{Kind: model.OpDone, Code: model.OK})
			return
		}
	}
	c.dispatch(deletion, requester{purpose: forOperator, op: id})
}

// deleteRowsCreatedSince runs the operator's command id, which simulates restoring a backup of the database. It writes
// deletion, a DeleteTerms entry, to the raft log, with the ids of the matching terminators that the backup lacks.
func (c *controller) deleteRowsCreatedSince(id sim.OpID, deletion *model.Entry, backupTime sim.Time) {
	deletion.Terms = c.findRows(deletion.Service, deletion.Router, backupTime)
	c.dispatch(deletion, requester{purpose: forOperator, op: id})
}

// findRows returns the ids of the terminators of a service on a router that were created at or after since.
// anyService and anyRouter match all.
func (c *controller) findRows(service model.ServiceID, router sim.NodeID, since sim.Time) []model.TermID {
	var terms []model.TermID
	for i, owner := range c.cfg.Routers {
		add := func(r *row) {
			if r.createdAt >= since {
				terms = append(terms, r.term)
			}
		}
		switch {
		case router != anyRouter && owner != router:
		case service == anyService:
			for r := range c.db.rowsOf(&c.db.byRouter[i]) {
				add(r)
			}
		default:
			for _, ref := range c.db.refsOf(service) {
				if int(c.db.nodeIndex[ref.router]) == i+1 {
					add(&c.db.rows[ref.slot])
				}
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

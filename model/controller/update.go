package controller

import (
	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// rowValues are the cost, precedence and peer data of a row. A row has only one record on disk, so it also keeps what
// a restart needs to undo an update that was saved and not committed.
type rowValues struct {
	now, before attr.Values
	changedAt   uint64 // log index of the entry that has replaced before; 0 if the row has the values of its create
}

// Canon implements sim.Canonical for the record of a row.
func (v *rowValues) Canon(c *sim.Canon) { v.now.Canon(c) }

// set changes the values by the log entry at index.
func (v *rowValues) set(index uint64, to attr.Values) {
	if to != v.now {
		*v = rowValues{now: to, before: v.now, changedAt: index}
	}
}

// rollBack undoes a change that is newer than the last commit. The log will apply it again.
func (v *rowValues) rollBack(applied uint64) {
	if v.changedAt > applied {
		*v = rowValues{now: v.before}
	}
}

// update applies a raft entry that updates a terminator. As TerminatorManager.ApplyUpdate (controller/model) does, it
// writes only the fields that the entry names, and fails if the row is gone.
func (d *db) update(index uint64, e *model.Entry) model.Code {
	r := d.find(e.Term)
	if r == nil {
		return model.NotFound
	}
	r.values.set(index, r.values.now.With(e.Update))
	return model.OK
}

// updateEntry returns the entry that makes an update for a router's request m.
func (c *controller) updateEntry(m *model.Msg, u attr.Update) *model.Entry {
	return &model.Entry{Verb: model.UpdateTerm, Origin: model.ByRouter, Term: m.Term, Service: m.Service, N: m.N,
		Router: m.Router, Source: c.self, Update: u}
}

// handleUpdate handles a router's request to update a terminator (updateTerminator in
// controller/handler_edge_ctrl/common.go). OpenZiti refuses it if its own copy lacks the row. Since 05a6bc23b, but not
// in the backport in v1.6.23, a leader that has caught up skips a write that would change nothing. Gyre's algorithms
// leave all that to the log.
func (c *controller) handleUpdate(m model.Msg) {
	u, r, isOpenZiti := attr.UpdateOf(m.Body), c.db.find(m.Term), c.cfg.Release < model.Reference
	switch {
	case r != nil && r.router != m.Router:
		c.sendUpdateReply(&m, model.Mismatch)
	case isOpenZiti && (r == nil || hostedBySDK(&m) && !c.acceptsSession(&m)):
		c.sendUpdateReply(&m, model.NotFound)
	case isOpenZiti && r.values.now.With(u) == r.values.now && c.isCaughtUpLeader() && c.has(fixFollowerWritesUpdate):
		c.sendUpdateReply(&m, model.OK)
	default:
		c.dispatch(c.updateEntry(&m, u), requester{purpose: forUpdate, msg: m})
	}
}

func (c *controller) sendUpdateReply(m *model.Msg, code model.Code) {
	c.reply(m, model.Msg{Kind: model.UpdateReply, Req: m.Req, Term: m.Term, Code: code})
}

// valuesOfCreate returns the update that the create m makes of a row that exists. Before 05a6bc23b it lacks the peer
// data (S74).
func (c *controller) valuesOfCreate(m *model.Msg) attr.Update {
	if c.has(fixTakeoverBringsValues) {
		return attr.Of(m.Body).Only(attr.AllFields)
	}
	return attr.Of(m.Body).Only(attr.CostAndPrecedence)
}

// createChangesRow reports whether the create m has other values than its row, and the controller writes those. It does
// for a program's terminator (CreateTerminatorV2), but before 05a6bc23b not if it finds the row only after its write
// has failed. It does not for a router's own (CreateTerminator in create_tunnel_terminator_v2.go), which therefore
// keeps what the health check of an earlier process has set (S77).
func (c *controller) createChangesRow(m *model.Msg, existing *row, hasFailed bool) bool {
	now := existing.values.now
	switch {
	case now == attr.Of(m.Body) || !existing.matches(m) || now.With(c.valuesOfCreate(m)) == now:
		return false
	case !hostedBySDK(m):
		return c.applies(fixCreateSetsValues)
	}
	return !hasFailed || c.applies(fixTakeoverBringsValues)
}

// reportChangedValues fixes S78. Requests can overtake each other, and one that has timed out may be written at any
// later time. So each controller tells the router when the entry at index has changed the values of its row. That
// ends, because a write that changes nothing is not reported.
func (c *controller) reportChangedValues(index uint64, e *model.Entry) {
	for i := range c.db.justDeleted {
		if r := &c.db.justDeleted[i]; r.values.now != (attr.Values{}) {
			c.reportValues(r, attr.Values{})
		}
	}
	if e.Verb != model.CreateTerm && e.Verb != model.UpdateTerm {
		return
	}
	if r := c.db.find(e.Term); r.values != (rowValues{}) && max(r.index, r.values.changedAt) == index {
		c.reportValues(r, r.values.now)
	}
}

// repeatValueReports tells a router that connects of all its rows that have ever had other than the initial values.
func (c *controller) repeatValueReports(ch *channel) {
	for r := range c.db.rowsOf(c.db.router(ch.router)) {
		if r.values != (rowValues{}) {
			c.reportValues(r, r.values.now)
		}
	}
}

func (c *controller) reportValues(r *row, values attr.Values) {
	if c.cfg.Release >= model.Reference || c.applies(fixReportRowValues) {
		c.send(c.channel(r.router), model.Msg{
			Kind: model.RowValues, Term: r.term, Service: r.service, N: r.ordinal, Body: values.Body(),
		})
	}
}

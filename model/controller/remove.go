package controller

import (
	"slices"

	"gyre/model"
)

// handleRemove dispatches a router's request to remove terminators to the handler of the simulated OpenZiti
// release or algorithm.
func (c *controller) handleRemove(m model.Msg) {
	switch {
	case c.removePanics(&m): // a modelled bug crashes the process
		c.out.Exit(c.params.RestartDown)
	case c.db.ideal: // the baseline algorithm
		c.submitRemove(m)
	case c.release == model.Reference:
		c.removeReference(m)
	// OpenZiti's own handlers follow, oldest first.
	case c.isSingleRemove(&m):
		c.removeOne(m)
	case c.profile.dropsUnapplied || c.profile.removesSingly:
		c.removePresent(m)
	default:
		c.removeCurrent(m)
	}
}

// removeOne is RemoveTunnelTerminator (v1.0.0, v1.1.8). A controller that has not yet applied the create answers that
// there is no such terminator, and the router believes it.
func (c *controller) removeOne(m model.Msg) {
	if c.db.find(m.Term) == nil {
		c.sendRemoveReply(&m, model.NotFound)
		return
	}
	e := &model.Entry{Verb: model.DeleteTerm, Origin: model.ByRouter, Term: m.Term, Router: m.Router, Source: c.self}
	c.dispatch(e, requester{purpose: forRemove, msg: m})
}

// removePresent handles a router's request to remove terminators as ziti-1.4.0-pre to ziti-1.8.0 do
// (controller/handler_ctrl/remove_terminators.go, ec57c80ff to e1638173c). If profile.dropsUnapplied is set, a
// leader skips the ids that are not in its database. That is bug B24: the create may be in the log but not yet
// applied, and the router is told that the terminator is gone.
func (c *controller) removePresent(m model.Msg) {
	ids := requestedTerms(&m)
	skipsUnknown := c.profile.dropsUnapplied && c.log.IsLeader()
	terms := make([]model.TermID, 0, len(ids))
	for _, id := range ids {
		existing := c.db.find(id)
		ownedByOther := c.profile.checksOwner && existing != nil && existing.router != m.Router
		if id != noTerminator && !ownedByOther && (!skipsUnknown || existing != nil) {
			terms = append(terms, id)
		}
	}
	c.submitDeletes(m, terms)
}

// removeCurrent handles a router's request to remove terminators as the newest modelled OpenZiti does. It submits one
// delete for all ids, except those that belong to another router or are known to be deleted already. An id that is
// merely unknown is included, because its create may be in the raft log but not yet applied.
func (c *controller) removeCurrent(m model.Msg) {
	ids := requestedTerms(&m)
	terms := make([]model.TermID, 0, len(ids))
	for i, id := range ids {
		existing := c.db.find(id)
		// Skipping these saves a raft write; see OpenZiti's issue 4156.
		alreadyDeleted := existing == nil && c.log.IsLeader() && c.assumesCreateApplied(&m, i)
		ownedByOther := existing != nil && existing.router != m.Router && !c.has(bugNoOwnerCheck)
		if id == noTerminator || alreadyDeleted || ownedByOther {
			continue
		}
		terms = append(terms, id)
	}
	c.submitDeletes(m, terms)
}

// capabilities returns the flag by which a controller tells routers that it takes removals without a timeout
// (ControllerAsyncTerminatorRemove in common/capabilities, 444999bc5).
func (c *controller) capabilities() model.Flags {
	if len(c.cfg.SDKs) > 0 && c.has(fixRemoveWithoutTimeout) { // Only the terminators of programs are removed like that.
		return model.On
	}
	return 0
}

// assumesCreateApplied reports whether the controller takes the create of the i-th terminator in the remove request m
// to have been applied. It does if the router says that the create was confirmed, and with a modelled bug in any case.
func (c *controller) assumesCreateApplied(m *model.Msg, i int) bool {
	allConfirmed := m.Flags&model.On != 0
	if allConfirmed || c.has(bugSkipsUnappliedRemove) {
		return true
	}
	list, ok := m.Body.(*model.TermList)
	isConfirmed := ok && i < len(list.Made) && list.Made[i]
	// A new leader may not have applied a confirmed create yet. ziti-next overlooks that, and the release does not
	// (filterRemovableTerminators in controller/handler_ctrl/base.go, 444999bc5).
	return isConfirmed && (c.profile.skipsGone || c.isCaughtUpLeader() && c.applies(fixRemoveWithoutTimeout))
}

// submitDeletes submits a delete of the remaining ids of a request. If none remain, the request has succeeded.
func (c *controller) submitDeletes(m model.Msg, terms []model.TermID) {
	if c.translatesToGossip(&m) {
		terms = c.translateRemove(&m, terms)
	}
	if len(terms) == 0 {
		c.sendRemoveReply(&m, model.OK)
		return
	}
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByRouter, Terms: terms, Router: m.Router, Source: c.self}
	c.dispatch(e, requester{purpose: forRemove, msg: m})
}

// finishRemove answers a router's request to remove terminators, once the raft write has ended with the given
// code. The old request for a single terminator may be answered with NotFound. A batch request is answered with
// Busy if the router should retry. Every other error becomes Failed.
func (c *controller) finishRemove(origin requester, code model.Code, index uint64) {
	// The leader has applied a write that this controller still waits for. An optional fix (S37) passes that on, since
	// each repetition of the remove would put this controller further behind.
	if m := &origin.msg; code == model.WaitIndexTimeout && c.applies(fixAcceptLateRemoval) {
		c.reply(m, model.Msg{Kind: model.RemoveReply, Req: m.Req, Term: m.Term, Code: model.OK, Index: index, Body: m.Body})
		return
	}
	isSingle := c.isSingleRemove(&origin.msg)
	switch {
	case c.db.ideal: // the baseline algorithm, which is not an OpenZiti release
		code = idealReplyCode(code)
	case code == model.OK, isSingle && code == model.NotFound: // The router gets the code unchanged.
	case !isSingle && c.isRetryable(code):
		c.traceRefusal(&origin.msg, code)
		code = model.Busy
	default:
		c.traceRefusal(&origin.msg, code)
		code = model.Failed
	}
	c.sendRemoveReply(&origin.msg, code)
}

func (c *controller) sendRemoveReply(m *model.Msg, code model.Code) {
	c.reply(m, model.Msg{Kind: model.RemoveReply, Req: m.Req, Term: m.Term, Code: code, Body: m.Body})
}

// removePanics reports whether a remove request triggers the modelled bug B12, a crash of the controller.
// OpenZiti's handler assumed that the application behind a terminator still has an API session (until f31f84934).
// In the model that session is gone if the application may no longer host the service.
func (c *controller) removePanics(m *model.Msg) bool {
	if !c.has(bugRemovePanics) {
		return false
	}
	return slices.ContainsFunc(requestedTerms(m), func(id model.TermID) bool {
		r := c.db.find(id)
		if r == nil || !id.SDK() || r.router != m.Router {
			return false
		}
		// For an SDK's terminator, the row's ordinal encodes which host it belongs to.
		host := c.cfg.SDKs[r.ordinal-model.SDKIndex]
		access := c.db.lookupPolicy(host, r.service)
		return !access.mayHost()
	})
}

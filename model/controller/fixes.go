package controller

import (
	"slices"

	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// This file has the controller's part of the fixes for the open bugs. They are Gyre's, not OpenZiti's. Each
// is as narrow as possible, because campaigns treat whatever a fix removes as a known bug.

// retryPause is how long a router waits before it repeats a create whose refusal may not last.
const retryPause = 10 * sim.Second

// retryAfter returns how soon a router should repeat a create that was refused for the given reason. OpenZiti gives no
// such hint, so the result is 0, which leaves the retry to the router's periodic scan, unless the optional fix for this
// reason is switched on.
func (c *controller) retryAfter(why model.Code) sim.Duration {
	var fix model.Suspect
	switch why {
	case model.Other, model.ReadOnly: // the write failed
		fix = fixRetryTransientErrors
	case model.InvalidService: // the router has heard of the service, so it or this controller is behind
		fix = fixRetryUnknownService
	case model.AccessDenied: // the edge-router policy may come later, and no router is told of it
		fix = fixRetryDeniedCreate
	default:
		return 0
	}
	if !c.applies(fix) {
		return 0
	}
	return retryPause
}

// confirmUnapplied belongs to the fix for S09. It reports the success of a create whose write the leader has applied at
// index, although this controller still waits for it.
func (c *controller) confirmUnapplied(request *model.Msg, index uint64) {
	answer := c.createReply(request, model.OK)
	answer.Index = index
	c.reply(request, answer)
}

// awaitsDuplicateRow fixes S81. It reports whether a follower, whose create the leader has found to be a duplicate at
// index, has to apply the log that far before it can see the row. OpenZiti waits only after a success (Dispatch in
// controller/raft/raft.go), and so refuses a terminator that exists.
func (c *controller) awaitsDuplicateRow(op *writeOp, index uint64) bool {
	return op.requester.purpose == forCreate && hostedBySDK(&op.requester.msg) && index > c.db.applied &&
		c.db.find(op.entry.Term) == nil && c.applies(fixAwaitDuplicate)
}

// lastWritesTime is how long a write may take to reach a follower after the cluster has become read-only.
const lastWritesTime = 5 * sim.Second

// hasLastWrites belongs to the fixes for S12 and S69. It reports whether a controller of a read-only cluster can assume
// that it has applied the writes that were under way when that began.
func (c *controller) hasLastWrites() bool {
	return c.now.Sub(c.writableAt) > lastWritesTime && !c.mayBeBehind()
}

// leavesBindOpen belongs to the fix for S12. It reports whether a controller that distrusts its row of a program's
// terminator gives no answer. A refusal could make the router end a bind that works, and no other can be made until the
// cluster accepts writes again.
func (c *controller) leavesBindOpen(request *model.Msg, code model.Code) bool {
	return code == model.ReadOnly && hostedBySDK(request) && c.db.find(request.Term) != nil &&
		c.applies(fixFailedWriteFails)
}

// confirmWithoutWrite fixes S69. While nothing can be written, no delete can be under way, so a controller that has the
// last writes confirms a program's terminator from its row. Any other gives no answer, as in leavesBindOpen.
func (c *controller) confirmWithoutWrite(request *model.Msg) {
	if r := c.db.find(request.Term); r != nil && r.values.now == attr.Of(request.Body) && c.hasLastWrites() {
		c.sendCreateReply(request, model.OK)
	} else {
		c.traceRefusal(request, model.ReadOnly)
	}
}

// postponesReset fixes S35: a leader that has not applied all that a router has seen waits until it has, and does not
// reset the router to its older data model. If it has applied that much, its database was replaced by an old copy.
func (c *controller) postponesReset(routerLogIndex uint64) bool {
	return c.db.applied < routerLogIndex && c.applies(fixLeaderCatchesUp)
}

// isOwnDesign reports whether the controller runs one of Gyre's own algorithms, and not a release of OpenZiti.
func (c *controller) isOwnDesign() bool { return c.release == model.Reference || c.db.ideal }

// keepsWaiting fixes S56. It reports whether a follower goes on waiting for the outcome of a router's write that it has
// forwarded. While the leader stays the same, it still has that write, so a repetition would only make its backlog
// longer. Where other fixes pass on the success of a write that this follower has yet to apply, it need not wait.
func (c *controller) keepsWaiting(op *writeOp) bool {
	purpose := op.requester.purpose
	isOfRouter := slices.Contains([]opPurpose{forCreate, forConfirm, forRemove, forUpdate}, purpose)
	isWithLeader := op.stage == stageReply && op.peer == c.log.Leader()
	awaitsApply := op.stage == stageIndex && (purpose == forUpdate || c.isOwnDesign())
	return isOfRouter && (isWithLeader || awaitsApply) && (c.isOwnDesign() || c.applies(fixWaitForSlowLeader))
}

// dropForward drops a follower's write. A follower that keeps waiting has to be told.
func (c *controller) dropForward(f *forwardedCommand) {
	if c.isOwnDesign() || c.applies(fixWaitForSlowLeader) {
		c.out.Send(f.conn, model.Msg{Kind: model.ForwardReply, Req: f.req, Code: model.RateLimited})
	}
}

// dropsRepetition belongs to the fixes for S34, S37 and S78. It reports whether the leader drops a router's write,
// because it has had the same in its log for longer than a request's timeout. The router gets the answer to that one,
// or asks again. If each repetition became an entry, a slow leader would fall further and further behind.
func (c *controller) dropsRepetition(e *model.Entry) bool {
	fix, terms := fixAcceptLateRemoval, e.Terms
	if isConfirmation := e.Update.Fields == attr.AllFields; isConfirmation || e.Verb == model.CreateTerm {
		fix = fixCreateTimesOut
	} else if e.Verb == model.UpdateTerm {
		fix = fixReportRowValues
	}
	if len(terms) == 0 {
		terms = []model.TermID{e.Term}
	}
	if e.Origin != model.ByRouter || !c.log.IsLeader() || !c.isOwnDesign() && !c.has(fix) {
		return false
	}
	isNew := func(term model.TermID) bool { return !c.hasOverdueWrite(e, term) }
	return !slices.ContainsFunc(terms, isNew) && (c.isOwnDesign() || c.applies(fix))
}

// hasOverdueWrite reports whether the same write of a terminator has waited in the log beyond a request's timeout.
func (c *controller) hasOverdueWrite(write *model.Entry, term model.TermID) bool {
	for i := range c.ops {
		op := &c.ops[i]
		if op.stage != stageLog || c.now.Sub(op.submittedAt) <= c.params.RequestTimeout {
			continue
		}
		e := op.entry
		isSameDecision := e.Update == write.Update && e.Gen == write.Gen && slices.Equal(e.Gens, write.Gens)
		if e.Origin == model.ByRouter && e.Verb == write.Verb && e.Router == write.Router && isSameDecision &&
			(e.Term == term || slices.Contains(e.Terms, term)) {
			return true
		}
	}
	return false
}

// cancelDelete belongs to the fixes for S06 and S36. A router that has lost its disk may use an id that it has denied
// before. If it now confirms that terminator, the delete that waits since the denial is dropped.
func (c *controller) cancelDelete(term model.TermID) {
	_, isQueued := c.validator.deletes.position[term]
	if isQueued && !term.SDK() && (c.applies(fixSaveIDs) || c.applies(fixComputeIDs)) {
		c.validator.deletes.drop(term)
	}
}

// revalidateDeletes belongs to the fix for S36. It is called when the queued deletes have to wait, because one has
// failed or there is no leader. By the next attempt, a process that knows nothing of the denial may use the same id. So
// the router is asked again first.
func (c *controller) revalidateDeletes() {
	loop := &c.validator
	if len(loop.deletes.position) == 0 || !c.helpsRecoverIDs() {
		return
	}
	for _, term := range loop.deletes.peek(int64(len(loop.deletes.position))) {
		if r := c.db.find(term); r != nil && r.hasReusableID() && !c.awaitsRevalidation(term) {
			router := c.routerIndex(r.router)
			c.addUnvalidated(&loop.pendingByRouter[router], unvalidated{term: term, source: c.self, createdAt: c.now})
			loop.due.markDue(router)
		}
	}
}

// awaitsRevalidation reports whether the router of a terminator with a reusable id is still to be asked about it. That
// ends with its answer, or with its connection.
func (c *controller) awaitsRevalidation(term model.TermID) bool {
	r := c.db.find(term)
	if r == nil || !r.hasReusableID() {
		return false
	}
	_, isPending := c.validator.pendingByRouter[c.routerIndex(r.router)].position[term]
	return isPending
}

// nextDeleteBatch returns the first of the queued deletes. The fix for S36 passes over those that await an answer.
func (c *controller) nextDeleteBatch() []model.TermID {
	queue := &c.validator.deletes
	if len(queue.position) == 0 || !c.helpsRecoverIDs() {
		return queue.peek(c.params.DeleteBatch)
	}
	terms := slices.DeleteFunc(queue.peek(int64(len(queue.position))), c.awaitsRevalidation)
	return terms[:min(int64(len(terms)), c.params.DeleteBatch)]
}

// reportLateRemoves belongs to the fix for S36. A remove may have come from an earlier process of the router, and the
// present one may host the same id by now. So the router is told of each, and creates again what it still wants.
func (c *controller) reportLateRemoves(e *model.Entry) {
	if e.Origin == model.ByOperator || len(c.db.justDeleted) == 0 || !c.helpsRecoverIDs() {
		return
	}
	for _, r := range c.db.justDeleted {
		if r.hasReusableID() {
			c.send(c.channel(r.router), model.Msg{Kind: model.TermDeleted, Term: r.term})
		}
	}
}

// helpsRecoverIDs reports whether the controller has its part of the fix for S36.
func (c *controller) helpsRecoverIDs() bool { return c.has(fixComputeIDs) }

// checkOf returns the question whether a router hosts a terminator. With the fix for S36, it says what the newest
// reusable id of a terminator is for, so that a router that has lost it recognizes it.
func (c *controller) checkOf(term model.TermID, marker uint64) model.Check {
	check := model.Check{Term: term, Marker: marker}
	if term.SDK() || !c.helpsRecoverIDs() {
		return check
	}
	if r := c.db.find(term); r != nil && c.db.idOf(r.router, r.service, r.ordinal) == term {
		check.Service, check.N = r.service, r.ordinal
		if p := c.db.lookupPolicy(r.router, r.service); r.ordinal < p.maxTerminators {
			check.Since = p.bindStamp.index
		}
	}
	return check
}

// refuseSecondID belongs to the fix for S36. It answers a create whose terminator has a row with another id already.
// The leader names that id, since a follower may have an older row. If the row is gone by then, the router asks again.
func (c *controller) refuseSecondID(request *model.Msg, other model.TermID) {
	c.traceRefusal(request, model.Mismatch)
	answer := c.createReply(request, model.Mismatch)
	answer.Index, answer.Aux = uint64(other), uint64(retryPause)
	c.reply(request, answer)
}

// keepsWaiting reports whether a message that has waited too long for a router's send queue is kept. A change of the
// data model, which includes the permissions of programs, has no timeout (controller/sync_strats/rtx.go). A notice of
// the fix for S03 would only be repeated on the next connection.
func keepsWaiting(m *model.Msg) bool {
	return m.Kind == model.ChangeSet || m.Kind == model.DataState || m.Kind == model.SDKAccess ||
		m.Kind == model.TermDeleted
}

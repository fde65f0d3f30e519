package binds

import "gyre/model"

// This file keeps track of the create that a terminator still waits for (S62; router/xgress_edge/fabric.go, 444999bc5),
// and sends the one that it is still owed (S61; hosted.go, 05a6bc23b). The backport in v1.6.23 has only the second part
// (af71f7a5d).

// resolveCreate matches a reply with the outstanding create of t (resolveCreateRequest). Attempts can overlap, and only
// the success of the last one shows that no create is on its way, so that a leader may skip the removal of a row that
// it does not have.
func (r *registry) resolveCreate(t *terminator, reply *model.Msg) {
	if r.has(fixRemoveWaitsForCreate) && reply.Req != t.outstandingCreate {
		return
	}
	t.outstandingCreate = 0
	if reply.Code == model.OK {
		t.createConfirmed = r.isZitiNext || r.has(fixRemoveWithoutTimeout) // Nothing else reads it.
	}
}

// endOperationIfIdle notes that no request is in flight, unless the last create is still to be answered. A validation,
// or the reply to an earlier attempt, must not let a removal overtake that create.
func (t *terminator) endOperationIfIdle() {
	if t.outstandingCreate == 0 {
		t.requestInFlight = false
	}
}

// reconcileCreate queues a create of t if that is not established, or its row may have other values. It does nothing
// while a create is on its way, since the reply to that leads to markEstablished.
func (r *registry) reconcileCreate(t *terminator, why model.Code) {
	isOwed := t.state == model.Establishing || t.state == model.Established && t.recreateNeeded
	if t.recreateNeeded {
		r.forgetLostCreate(t)
	}
	if isOwed && !r.awaitsCreate(t) && (t.recreateNeeded || r.applies(fixReconcileCreate)) {
		r.establishAgain(t, why)
		r.queueEstablish(t)
	}
}

// awaitsCreate reports whether a create of t is on its way. Without the fix for S62, the router knows only that some
// request is.
func (r *registry) awaitsCreate(t *terminator) bool {
	if r.has(fixRemoveWaitsForCreate) {
		return t.outstandingCreate != 0
	}
	return t.requestInFlight
}

// replaceStaleCreate handles the confirmation of a terminator whose values have changed since its create was sent
// (completeEstablish). It is not established yet, and the reply to the last create queues another.
func (r *registry) replaceStaleCreate(t *terminator) {
	if t.state == model.Established {
		r.setState(t, model.Establishing, model.WhyReestablish)
	}
	if t.outstandingCreate == 0 {
		r.queueEstablish(t)
	}
}

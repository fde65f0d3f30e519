package binds

import (
	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// Update implements SDK (processUpdateBind in listener.go). Before 05a6bc23b the router only passes the update on, and
// logs a failure (S73). Since then it records the values, so that a create carries those that no update can.
func (r *registry) Update(conn sim.ConnID, serial uint64, u attr.Update) {
	r.Finish()
	for _, t := range r.terms {
		if t.Conn != conn || t.Serial != serial {
			continue
		}
		if !r.recordsUpdates() {
			r.sendUpdate(t, u)
			continue
		}
		before := t.Values
		t.Values = before.With(u)
		if r.takesUpdates(t) {
			r.sendUpdate(t, u)
		} else if t.Values != before {
			t.recreateNeeded = true
		}
	}
	r.Turn()
}

// recordsUpdates reports whether a terminator has the values of its last update. The fix for S78 needs them too.
func (r *registry) recordsUpdates() bool {
	return r.applies(fixRecordUpdates) || r.applies(fixReportRowValues)
}

// takesUpdates reports whether the row of t exists, and no create with other values is on its way
// (updateCostAndPrecedence in fabric.go).
func (r *registry) takesUpdates(t *terminator) bool {
	r.forgetLostCreate(t)
	return t.state == model.Established && t.outstandingCreate == 0
}

// forgetLostCreate fixes S79. If the answer to a create is lost and a validation establishes the terminator, OpenZiti
// waits for that answer for ever, and holds back all new values until then.
func (r *registry) forgetLostCreate(t *terminator) {
	if t.state == model.Established && t.outstandingCreate != 0 && r.applies(fixForgetLostCreate) {
		t.outstandingCreate, t.requestInFlight = 0, false
	}
}

// sendUpdate asks a controller to update the row of t. The request takes no slot of the limiter, and the router
// reports its failure or timeout to UpdateFailed.
func (r *registry) sendUpdate(t *terminator, u attr.Update) {
	request := model.Msg{
		Kind: model.UpdateRequest, Req: r.env.NextReq(), Term: t.id, Service: t.Service, N: t.Index,
		Router: r.env.Self(), Peer: t.Host, Token: t.Session, Body: &u,
	}
	if r.env.Send(r.controllerForUpdate(t), request) != model.OK {
		r.recreateAfterFailedUpdate(t)
	}
}

// controllerForUpdate chooses the issuer of a legacy session, or else any controller (SelectCtrlCh). Updates prefer the
// leader only where followers also write what they confirm: the backport in v1.6.23 lacks both parts of 05a6bc23b.
func (r *registry) controllerForUpdate(t *terminator) sim.NodeID {
	if r.needsIssuer(t) || r.has(fixFollowerWritesUpdate) {
		return r.chooseController(t)
	}
	return r.env.AnyController()
}

// UpdateFailed implements SDK.
func (r *registry) UpdateFailed(id model.TermID) {
	r.Finish()
	if t := r.current(id); t != nil {
		r.recreateAfterFailedUpdate(t)
	}
	r.Turn()
}

// recreateAfterFailedUpdate creates t again under the same id, and without a delete (recreateAfterFailedUpdateAsync).
func (r *registry) recreateAfterFailedUpdate(t *terminator) {
	if r.recordsUpdates() {
		t.recreateNeeded = true
		r.reconcileCreate(t, model.WhyReestablish)
	}
}

// compareValues notes whether t, which takes old over, needs a create for its own values (replace in fabric.go).
// Before 05a6bc23b the row keeps those of old, and clients encrypt their calls for a key that nobody has (S74).
func (r *registry) compareValues(t, old *terminator) {
	if t.Values != old.Values && r.applies(fixTakeoverBringsValues) {
		t.recreateNeeded = true
	}
}

// doubtSupersededValues belongs to the fix for S78. An earlier create may have made the row with the initial values,
// which no controller reports, and the last create may fail. So the answer to such a create does not establish t.
func (r *registry) doubtSupersededValues(t *terminator, reply *model.Msg) {
	isSuperseded := r.has(fixRemoveWaitsForCreate) && reply.Req != t.outstandingCreate && reply.Req <= t.lastPlainCreate
	mayDiffer := reply.Code == model.OK && t.state == model.Establishing && t.Values != attr.Values{}
	if isSuperseded && mayDiffer && r.applies(fixReportRowValues) {
		t.recreateNeeded = true
	}
}

// RowHas implements SDK for the fix for S78.
func (r *registry) RowHas(id model.TermID, values attr.Values) {
	r.Finish()
	switch t := r.current(id); {
	case t == nil || t.Values == values || !r.applies(fixReportRowValues):
	case r.takesUpdates(t):
		r.sendUpdate(t, t.Values.Only(attr.AllFields))
	default:
		t.recreateNeeded = true
	}
	r.Turn()
}

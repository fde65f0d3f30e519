package controller

import (
	"slices"

	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// handleCreate dispatches a router's request to create a terminator to the handler of the simulated algorithm.
func (c *controller) handleCreate(m model.Msg) {
	switch {
	case c.db.ideal: // Gyre's baseline algorithm checks policies only when it applies the write.
		c.submitCreate(m)
	case c.release == model.Reference: // Gyre's own corrected algorithm
		c.createReference(m)
	default:
		c.createAsRelease(m)
	}
}

// createAsRelease chooses among OpenZiti's handlers for a request to create a terminator. The choice depends on who
// hosts the terminator (an SDK or the router itself), and on the releases of the router and of this controller. The
// handlers only read the database and leave the write to a later task, submitCreate, so other requests can overtake
// this one.
func (c *controller) createAsRelease(m model.Msg) {
	forSDK := hostedBySDK(&m)
	fromOldRouter := c.wantsSession(&m) // before ziti-1.1.8
	switch {
	case forSDK && fromOldRouter && c.cfg.SignsSessions():
		// Such a router omits the token of the API session, which this newer controller requires.
		c.refuse(&m, model.Unauthorized)
	case forSDK && !c.profile.answersRefusals:
		// Older controllers have a separate handler for SDKs. Unlike their others, it answers refusals.
		c.createForSDK(m)
	case fromOldRouter:
		// Such a router expects a session with each terminator.
		c.createWithSession(m)
	case !c.profile.answersFailures: // This release reports no errors to the router,
		c.createSilently(m)
	case !c.profile.answersRefusals: // this one all but refusals by policy,
		c.createWithSilentPolicyCheck(m)
	default: // and this one all.
		c.createCurrent(m)
	}
}

// createWithSession is CreateTunnelTerminator (controller/handler_edge_ctrl, v1.0.0). It ensures that the router has a
// session in the store of this controller. It answers only success. A matching row in the database is success, whoever
// leads. Upstream checks the edge-router policies after it has made the session. Here the order does not matter, since
// no session is made if the policies forbid the service.
func (c *controller) createWithSession(m model.Msg) {
	c.ensureAPISession(m.Router)
	if !c.checkPoliciesSilently(&m) {
		return
	}
	m.Token = c.ensureSession(m.Router, m.Service, m.Token)
	c.createOrFind(m)
}

// createSilently is CreateTunnelTerminatorV2 of v1.1.8: like createWithSession, but without sessions.
func (c *controller) createSilently(m model.Msg) {
	if c.checkPoliciesSilently(&m) {
		c.createOrFind(m)
	}
}

// checkPoliciesSilently reports whether the policies permit the terminator that a router requests. As in OpenZiti
// before v1.2, a refusal is only logged and never answered, so the router waits and finally gives up (bug B08).
func (c *controller) checkPoliciesSilently(m *model.Msg) bool {
	access := c.db.lookupPolicy(m.Router, m.Service)
	switch {
	case !access.mayHost():
		c.traceRefusal(m, model.InvalidService)
	case !access.allowed: // the edge-router policies do not link the service to this router
		c.traceRefusal(m, model.AccessDenied)
	default:
		return true
	}
	return false
}

// createOrFind handles a router's request m to create a terminator. It schedules the raft write unless this
// controller's database has the terminator already. In that case it answers success, even if the database is stale. If
// the id belongs to another service or router, the request gets no answer.
func (c *controller) createOrFind(m model.Msg) {
	r := c.db.find(m.Term)
	switch {
	case r == nil:
		c.out.Defer(laneSubmit, m)
	case r.matches(&m):
		c.sendCreateReply(&m, model.OK)
	default:
		c.traceRefusal(&m, model.Mismatch)
	}
}

// createWithSilentPolicyCheck handles a request to create a terminator: it checks the policies, answers from the
// database if the terminator exists, and otherwise schedules the write. Only a refusal by policies gets no answer:
// answerFromRow reports an id that is taken, and finishCreate later reports a write that has failed. It models
// CreateTunnelTerminatorV2 from ziti-1.4.0-pre to ziti-1.8.0 (ec57c80ff to 45bf52744).
func (c *controller) createWithSilentPolicyCheck(m model.Msg) {
	if !c.checkPoliciesSilently(&m) {
		return
	}
	// The leader may always answer from its database. Until 10f4ad046 (v1.6.6) a follower does so too, although a
	// delete of the row may be on its way (bug B26), unless the parameter LeaderConfirms forbids it.
	followersConfirm := c.profile.trustsOwnRow && c.params.LeaderConfirms == 0
	mayAnswerFromRow := followersConfirm || c.log.IsLeader()
	if r := c.db.find(m.Term); r != nil && mayAnswerFromRow {
		c.answerFromRow(&m, r)
		return
	}
	c.out.Defer(laneSubmit, m)
}

// answerFromRow answers a create whose terminator id is in the database already, without a write.
func (c *controller) answerFromRow(m *model.Msg, existing *row) {
	if existing.matches(m) {
		c.sendCreateReply(m, model.OK)
	} else {
		c.refuse(m, model.Mismatch)
	}
}

// createCurrent handles a request to create a terminator as the newest modelled OpenZiti does. It checks
// the session and the policies, and refuses the request if either check fails. If the terminator is in the
// database already, and this controller may rely on that (mayAnswerFromRow), it answers at once. Otherwise it
// makes a raft write.
func (c *controller) createCurrent(m model.Msg) {
	if hostedBySDK(&m) && !c.acceptsSession(&m) {
		// Bug B55: a token from before an upgrade is reported as unreadable, and not as unknown.
		if c.has(bugOldTokenMalformed) && slices.Contains(c.preUpgradeTokens, m.Token) {
			c.refuse(&m, model.Malformed)
			return
		}
		c.refuse(&m, model.NotFound)
		return
	}
	access := c.db.lookupPolicy(hostOf(&m), m.Service)
	if !access.mayHost() {
		c.refuseByPolicy(&m, model.InvalidService)
		return
	}
	if !access.allowed {
		c.refuseByPolicy(&m, model.AccessDenied)
		return
	}
	switch existing := c.db.find(m.Term); {
	case existing != nil && (c.createChangesRow(&m, existing, false) || c.confirmsByUpdate(&m, existing)):
		c.submitConfirmation(m)
	case existing != nil && c.mayAnswerFromRow(&m):
		c.answerFromRow(&m, existing)
	default:
		c.out.Defer(laneSubmit, m)
	}
}

// createForSDK handles a request to create a terminator for an application that hosts with an SDK, as OpenZiti
// v1.0.0 to v1.8.0-pre5 does (CreateTerminatorV2). It checks the session and the policies. If the terminator is in
// this controller's database already, it answers at once. Otherwise it schedules the raft write.
func (c *controller) createForSDK(m model.Msg) {
	access := c.db.lookupPolicy(hostOf(&m), m.Service)
	existing := c.db.find(m.Term)
	switch {
	case !c.acceptsSession(&m):
		c.refuse(&m, model.NotFound)
	case !access.mayHost():
		c.refuse(&m, model.InvalidService)
	case !access.allowed:
		c.refuse(&m, model.AccessDenied)
	case existing == nil:
		c.out.Defer(laneSubmit, m)
	case c.createChangesRow(&m, existing, false):
		c.submitConfirmation(m)
	case existing.matches(&m):
		c.sendCreateReply(&m, model.OK)
	default:
		c.refuse(&m, model.Mismatch)
	}
}

// acceptsSession reports whether this controller accepts the session in an SDK host's request. Every controller
// can verify a signed session, but only the issuer knows any other.
func (c *controller) acceptsSession(m *model.Msg) bool {
	issuer := m.Token.Issuer()
	return issuer == 0 || issuer == m.Peer || issuer == c.self && c.hasToken(m.Token)
}

// mayAnswerFromRow reports whether a controller that has the row of a create answers without a write. For
// terminators of SDKs any controller does, unless confirmsByUpdate: 10f4ad046 changed one handler of two (S32). For the
// others only the leader does (readExistingTerminator in create_tunnel_terminator_v2.go).
func (c *controller) mayAnswerFromRow(m *model.Msg) bool {
	mayAnswer := c.log.IsLeader() && !c.awaitsBarrier() || c.has(bugFollowerConfirmsRow) || hostedBySDK(m)
	return mayAnswer && !c.has(bugDuplicateCreateFails) && !c.applies(fixConfirmThroughLog)
}

// submitCreate writes a terminator that a router has requested to the raft log, after the request has passed its
// checks. The router is answered when the write has an outcome. If the controller gossips on behalf of an older
// router, the terminator goes to the gossip store instead.
func (c *controller) submitCreate(m model.Msg) {
	if c.translatesToGossip(&m) {
		c.translateCreate(&m)
		return
	}
	e := &model.Entry{Verb: model.CreateTerm, Origin: model.ByRouter, Term: m.Term, Service: m.Service, N: m.N,
		Router: m.Router, Source: c.self, Update: attr.Of(m.Body).Changed()}
	if c.release == model.Reference {
		// Aux is the request's generation, a fencing token by which older requests are rejected.
		e.Gen = m.Aux
	}
	e.IfAbsent = m.Flags&model.On != 0 && !m.Term.SDK() && c.helpsRecoverIDs()
	c.dispatch(e, requester{purpose: forCreate, msg: m})
}

// finishCreate answers a router's request to create a terminator, once the raft write has ended with the given
// code. A failed write still counts as a success if the database has a matching terminator. Any other failure is
// answered with Busy, refused or only logged, depending on the error and the simulated OpenZiti release.
func (c *controller) finishCreate(from requester, code model.Code, index uint64) {
	request := &from.msg
	setPoolWait(request, from.waited) // tells sendCreateReply how long the write had to wait
	if c.db.ideal {                   // the baseline algorithm, which is not an OpenZiti release
		c.sendCreateReply(request, idealReplyCode(code))
		return
	}
	if code == model.WaitIndexTimeout && !c.wantsSession(request) && c.applies(fixRetryTransientErrors) {
		c.confirmUnapplied(request, index)
		return
	}
	if code == model.OK {
		c.sendCreateReply(request, model.OK)
		return
	}

	if code == model.Mismatch {
		c.refuseSecondID(request, from.otherID)
		return
	}

	existing := c.rowAfterFailedCreate(request, code)
	switch {
	case existing == nil && c.leavesBindOpen(request, code):
		c.traceRefusal(request, code)
	case existing == nil:
		c.answerFailedCreate(request, code)
	case c.createChangesRow(request, existing, true) || c.confirmsByUpdate(request, existing):
		c.submitConfirmation(*request)
	case existing.matches(request):
		c.sendCreateReply(request, model.OK)
	case c.reportsFailure(request): // The id belongs to another terminator.
		c.refuse(request, model.Mismatch)
	default:
		c.traceRefusal(request, model.Mismatch)
	}
}

// rowAfterFailedCreate returns the database row with the id of a create whose write failed with code. It returns nil if
// there is none, or if the controller disregards it.
func (c *controller) rowAfterFailedCreate(request *model.Msg, code model.Code) *row {
	existing := c.db.find(request.Term)
	// With this optional fix, the controller distrusts its own copy of the row, which may be out of date, unless the write
	// failed because the row exists. Nor can a delete be under way in a cluster that has refused all writes for a while.
	// Further refusals would then make the router end a bind that works.
	isCurrent := code == model.ReadOnly && c.hasLastWrites()
	if existing != nil && code != model.Duplicate && !isCurrent && c.applies(fixFailedWriteFails) {
		return nil
	}
	// With this modelled bug, an existing terminator never turns the failure into a success.
	if c.has(bugDuplicateCreateFails) {
		return nil
	}
	return existing
}

// answerFailedCreate tells a router that its create has failed with code, if the simulated release does so.
func (c *controller) answerFailedCreate(request *model.Msg, code model.Code) {
	switch {
	case !c.reportsFailure(request): // Old releases only log a failure.
		c.traceRefusal(request, code)
	// Busy makes the router try again soon. An optional fix extends that to all transient errors.
	case c.isRetryable(code), isTransient(code) && c.applies(fixRetryTransientErrors):
		c.traceRefusal(request, code)
		c.sendCreateReply(request, model.Busy)
	default:
		c.refuse(request, code)
	}
}

// setPoolWait records in a create request how long its write was parked in the wait pool, for sendCreateReply.
func setPoolWait(request *model.Msg, waited sim.Duration) {
	request.Aux = uint64(waited / sim.Millisecond)
}

func poolWaitMillis(request *model.Msg) uint16 { return uint16(request.Aux) }

// reportsFailure reports whether a failed create is answered. The handler for SDKs always does.
func (c *controller) reportsFailure(m *model.Msg) bool {
	return c.profile.answersFailures || hostedBySDK(m)
}

// isTransient reports whether a failure comes from a change of leadership, so that the next try may succeed (S09).
func isTransient(code model.Code) bool {
	return code == model.LeadershipLost || code == model.TransferInProgress || code == model.WaitIndexTimeout
}

// hostOf returns who hosts the terminator: an SDK host, or the router itself.
func hostOf(m *model.Msg) sim.NodeID {
	if hostedBySDK(m) {
		return m.Peer
	}
	return m.Router
}

// refuse answers FailedOther.
func (c *controller) refuse(m *model.Msg, why model.Code) {
	c.traceRefusal(m, why)
	answer := c.createReply(m, model.Failed)
	if m.Term.SDK() {
		answer.Flags = retryHint(why)
	}
	answer.Aux = uint64(c.retryAfter(why))
	c.reply(m, answer)
}

// refuseByPolicy answers that policies forbid the terminator. With B30 only terminators of SDKs get this answer.
func (c *controller) refuseByPolicy(m *model.Msg, why model.Code) {
	if c.leavesRefusalToOthers() {
		c.traceRefusal(m, why)
		c.sendCreateReply(m, model.Busy)
		return
	}
	if c.has(bugRefusalUnanswered) && !hostedBySDK(m) {
		c.traceRefusal(m, why)
		return
	}
	c.refuse(m, why)
}

// leavesRefusalToOthers fixes S54. It reports whether the controller must not say that the policies forbid something,
// because it may not have their last change.
func (c *controller) leavesRefusalToOthers() bool {
	return c.mayBeBehind() && c.applies(fixNoStaleRefusal)
}

// mayBeBehind reports whether the controller has reason to doubt that it has applied the whole log.
func (c *controller) mayBeBehind() bool {
	return c.log.Leader() == 0 || c.log.Applied() < c.log.Committed()
}

// retryHint returns the retry hint of a refusal (controller/handler_edge_ctrl, errors.go). Only binds of SDKs use it.
// An unknown service would not be retriable, but CreateTerminatorV2 checks the session and the access to the router
// first, and those errors say to start over. That leaves the conflict of ids in validateExistingTerminator.
func retryHint(why model.Code) model.Flags {
	switch why {
	case model.NotFound, model.InvalidService, model.AccessDenied:
		return model.StartOver
	case model.Mismatch:
		return model.NotRetriable
	default:
		return 0
	}
}

// sendCreateReply answers a router's request to create a terminator.
func (c *controller) sendCreateReply(m *model.Msg, code model.Code) {
	c.reply(m, c.createReply(m, code))
}

// createReply returns the answer to a request to create a terminator. Where they apply, it has how long the write has
// waited for the rate limiter, and the session that old routers expect.
func (c *controller) createReply(m *model.Msg, code model.Code) model.Msg {
	answer := model.Msg{Kind: model.CreateReply, Req: m.Req, Term: m.Term, Code: code}
	if c.limiter.pool.enabled {
		answer.N = poolWaitMillis(m)
	}
	// The token also serves as the session's id, in Index.
	if c.wantsSession(m) && !hostedBySDK(m) {
		answer.Token, answer.Index = m.Token, uint64(m.Token)
	}
	return answer
}

// traceRefusal records in the trace why a request was refused. The router does not learn the reason.
func (c *controller) traceRefusal(m *model.Msg, code model.Code) {
	c.out.Note(model.Msg{Kind: model.NoteWhy, Code: code, Term: m.Term, Service: m.Service, Router: m.Router})
}

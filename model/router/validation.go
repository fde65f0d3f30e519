package router

import (
	"gyre/model"
	"gyre/sim"
)

// handleValidation answers a controller's question which of some terminators this router hosts. A question about
// terminators of SDKs takes a slower path, because the SDKs may have to be asked.
func (r *Router) handleValidation(task *model.Msg) {
	asked, ok := task.Body.(*model.CheckList)
	if !ok {
		return
	}
	if r.edge.registry != nil && hasSDK(asked.Checks) {
		r.edge.startValidation(task, asked.Checks)
		return
	}
	// The question waits while the tunneler, the part of the router that hosts services, is starting (WaitForInitialized
	// in router/xgress_edge_tunnel/tunneler.go). A router with bug B25 goes on, and denies every terminator.
	tunnelerStarting := r.tunnelerStarting && !r.tunnelerStarted
	if tunnelerStarting && !r.has(bugDeniesWhileStarting) {
		r.deferredValidations = append(r.deferredValidations, *task)
		return
	}
	// With an optional fix, a router that does not know yet what it hosts stays silent, and is asked again later.
	if !r.model.loaded && r.applies(fixComputeIDs) {
		return
	}
	hosts := func(id model.TermID) bool { return !tunnelerStarting && r.registry.Valid(id) }
	r.replyToValidation(task, answerChecks(asked.Checks, hosts))
}

// answerChecks returns a copy of a controller's checks in which each says whether the router hosts its terminator.
func answerChecks(asked []model.Check, hosts func(model.TermID) bool) *model.CheckList {
	answer := &model.CheckList{Checks: make([]model.Check, len(asked))}
	for i, check := range asked {
		check.Valid, check.Reason = hosts(check.Term), model.None
		if !check.Valid {
			check.Reason = model.NotFound
		}
		answer.Checks[i] = check
	}
	return answer
}

// replyToValidation answers the request behind a task of queueValidation, if its connection still exists.
func (r *Router) replyToValidation(task *model.Msg, answer *model.CheckList) {
	ch, requestConn := r.channelTo(task.Peer), sim.ConnID(task.Aux)
	if ch.connected() && ch.conn == requestConn {
		r.transmit(ch, model.Msg{Kind: model.ValidateReply, Req: task.Req, Body: answer})
	}
}

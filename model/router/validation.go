package router

import (
	"gyre/model"
	"gyre/sim"
)

// handleValidation answers a controller's question which of some terminators this router hosts. While the tunneler
// (the part that hosts services) is starting, the request waits; with bug B25 every terminator is denied instead.
// The answer is lost if the request's connection has ended.
func (r *Router) handleValidation(task *model.Msg) {
	asked, ok := task.Body.(*model.CheckList)
	if !ok {
		return
	}
	// The terminators of SDKs need a slower path, which may ask the SDKs.
	if r.edge.registry != nil && hasSDK(asked.Checks) {
		r.edge.startValidation(task, asked.Checks)
		return
	}
	tunnelerStarting := r.tunnelerStarting && !r.tunnelerStarted
	if tunnelerStarting && !r.has(bugDeniesWhileStarting) {
		// See WaitForInitialized in router/xgress_edge_tunnel/tunneler.go.
		r.deferredValidations = append(r.deferredValidations, *task)
		return
	}
	// With an optional fix, a router that does not know yet what it hosts stays silent, and is asked again later.
	if !r.model.loaded && r.applies(fixComputeIDs) {
		return
	}
	answer := &model.CheckList{Checks: make([]model.Check, len(asked.Checks))}
	for i, check := range asked.Checks {
		check.Reason = model.None
		check.Valid = !tunnelerStarting && r.registry.Valid(check.Term)
		if !check.Valid {
			check.Reason = model.NotFound
		}
		answer.Checks[i] = check
	}
	r.replyToValidation(task, answer)
}

// replyToValidation answers the request behind a task of queueValidation, if its connection still exists.
func (r *Router) replyToValidation(task *model.Msg, answer *model.CheckList) {
	ch, requestConn := r.channelTo(task.Peer), sim.ConnID(task.Aux)
	if ch.connected() && ch.conn == requestConn {
		r.transmit(ch, model.Msg{Kind: model.ValidateReply, Req: task.Req, Body: answer})
	}
}

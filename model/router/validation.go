package router

import "gyre/model"

// handleValidation answers a controller's question which of some terminators this router hosts. While the tunneler
// (the part that hosts services) is starting, the request waits; with bug B25 every terminator is denied instead.
// The answer is lost if the request's connection has ended.
func (r *Router) handleValidation(task *model.Msg) {
	asked, ok := task.Body.(*model.CheckList)
	if !ok {
		return
	}
	if r.edge.reg != nil && hasSDK(asked.Checks) {
		r.edge.startValidation(task, asked.Checks)
		return
	}
	if r.starting && !r.started && !r.cfg.Bugs.Has(model.B25) {
		// See WaitForInitialized in router/xgress_edge_tunnel/tunneler.go.
		r.deferredValidations = append(r.deferredValidations, *task)
		return
	}
	answer := &model.CheckList{Checks: make([]model.Check, len(asked.Checks))}
	for i, check := range asked.Checks {
		check.Reason = model.None
		// Only with bug B25 can the tunneler still be starting here.
		check.Valid = (!r.starting || r.started) && r.reg.Valid(check.Term)
		if !check.Valid {
			check.Reason = model.NotFound
		}
		answer.Checks[i] = check
	}
	// The task has the asking controller in Peer, and its connection in Aux.
	if ch := r.channelTo(task.Peer); ch.phase == phaseReady && uint64(ch.conn) == task.Aux {
		r.transmit(ch, model.Msg{Kind: model.ValidateReply, Req: task.Req, Body: answer})
	}
}

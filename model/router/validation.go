package router

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// handleValidation answers a controller's question which of some terminators this router hosts. A question about
// terminators of SDKs takes a slower path, because the SDKs may have to be asked.
func (r *Router) handleValidation(task *model.Msg) {
	asked, ok := task.Body.(*model.CheckList)
	if !ok {
		return
	}
	if slices.ContainsFunc(asked.Checks, func(c model.Check) bool { return r.lacksPolicy(c.Service, c.N, c.Since) }) {
		r.deferredValidations = append(r.deferredValidations, *task)
		return
	}
	if r.edge.registry != nil && hasSDK(asked.Checks) {
		isOwn := func(c model.Check) bool { return !c.Term.SDK() }
		if slices.ContainsFunc(asked.Checks, isOwn) && r.awaitsModel() {
			r.deferredValidations = append(r.deferredValidations, *task)
			return
		}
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
	if r.awaitsModel() {
		r.deferredValidations = append(r.deferredValidations, *task)
		return
	}
	hosts := func(c model.Check) bool { return !tunnelerStarting && r.confirms(c) }
	r.replyToValidation(task, answerChecks(asked.Checks, hosts))
}

// confirms reports whether the router itself hosts a terminator that a controller asks about.
func (r *Router) confirms(c model.Check) bool {
	r.offerID(c.Term, hosting.Key{Service: c.Service, Index: c.N})
	r.model.noteNewerPolicy(c.Service, c.Since)
	return r.registry.Valid(c.Term)
}

// answerDeferredValidations handles the questions that have waited for the tunneler or the data model.
func (r *Router) answerDeferredValidations() {
	tasks := r.deferredValidations
	r.deferredValidations = nil
	for i := range tasks {
		r.handleValidation(&tasks[i])
	}
}

// awaitsModel reports whether the router cannot answer a question about its own terminators yet, because it does not
// know what it hosts. Only an optional fix (S36) does that.
func (r *Router) awaitsModel() bool { return !r.model.loaded && r.applies(fixComputeIDs) }

// lacksPolicy reports whether the router's data model is too old to have the policy at a log index, which calls for
// the n-th terminator of a service. That model may come from the disk, or from a controller that is behind. Only the
// fix for S36 waits for a newer one.
func (r *Router) lacksPolicy(service model.ServiceID, n uint16, index uint64) bool {
	hosts := func(w model.Wanted) bool { return w.Service == service && n < w.N }
	return r.model.loaded && r.model.index < index && !slices.ContainsFunc(r.model.services, hosts) &&
		r.applies(fixComputeIDs)
}

// answerChecks returns a copy of a controller's checks in which each says whether the router hosts its terminator.
func answerChecks(asked []model.Check, hosts func(model.Check) bool) *model.CheckList {
	answer := &model.CheckList{Checks: make([]model.Check, len(asked))}
	for i, check := range asked {
		check.Valid, check.Reason = hosts(check), model.None
		if !check.Valid {
			check.Reason = model.NotFound
		}
		answer.Checks[i] = check
	}
	return answer
}

// replyToValidation answers the request behind a task of queueValidation, if its connection still exists.
func (r *Router) replyToValidation(task *model.Msg, answer *model.CheckList) {
	for _, check := range answer.Checks {
		if !check.Valid {
			r.trackDenial(check.Term)
		}
	}
	ch, requestConn := r.channelTo(task.Peer), sim.ConnID(task.Aux)
	if ch.connected() && ch.conn == requestConn {
		r.transmit(ch, model.Msg{Kind: model.ValidateReply, Req: task.Req, Body: answer})
	}
}

package sessions

import (
	"gyre/model"
	"gyre/model/hosting/core"
)

// close stops hosting the terminator for key, and asks a controller to remove it. Later calls to host or close
// wait until that has finished (r.blockedCall). If the request fails, OpenZiti only logs it, so the terminator stays in
// the cluster (bug B09).
func (r *registry) close(key core.Key) {
	t := r.hosted[key]
	if t == nil || t.closed {
		return
	}
	t.closed = true
	delete(r.hosted, key)
	r.sweepLater() // A periodic sweep takes closed terminators out of the registry.
	// In releases without sessions, the close callback of a created terminator sends a removal of its own first.
	kind := remove
	if callbackRemovesFirst := t.onClose.kind == removeToo; callbackRemovesFirst {
		kind = removeThenContinue
	}
	r.removeSessionListener(&t.onClose)
	// A fiber is a simulated goroutine. This one sends the request and waits for the reply.
	r.blockedCall = r.newFiber(kind, t)
	r.startRemove(r.blockedCall, model.WhyClose)
}

// CloseEach implements core.EachCloser: nobody waits for the removals of another.
func (r *registry) CloseEach(keys []core.Key) {
	for _, key := range keys {
		r.close(key)
	}
}

// startRemove makes the simulated goroutine f ask any controller, once, to remove its terminator
// (removeTerminator). Without a controller the removal ends at once.
func (r *registry) startRemove(f *fiber, why model.Code) {
	f.term.removesInFlight++
	r.noteState(f.term, why)
	f.ctrl = r.env.AnyController()
	if f.ctrl == 0 {
		r.finishRemove(f)
		return
	}
	f.deadline = r.env.Now().Add(r.env.Params().RequestTimeout)
	r.sendRemove(f)
}

// sendRemove sends the remove request of the simulated goroutine f, which then waits for the reply until its
// deadline. If the channel's queue is full, f polls for room. Any other send error ends the removal without a
// retry.
func (r *registry) sendRemove(f *fiber) {
	timeLeft := f.deadline.Sub(r.env.Now())
	m := model.Msg{Kind: model.RemoveRequest, Req: r.env.NextReq(), Term: f.term.id, Router: r.env.Self()}
	switch r.env.Send(f.ctrl, m) {
	case model.OK:
		f.req = m.Req
		r.awaitingReply[f.req] = f
		r.block(f, awaitingRemoveReply, timeLeft)
	case model.TooBusy:
		r.block(f, sendBlocked, min(core.SendPoll, timeLeft))
	default:
		r.finishRemove(f)
	}
}

// finishRemove continues the simulated goroutine f after its request to remove a terminator has ended, successfully or
// not. What follows depends on why f made the request.
func (r *registry) finishRemove(f *fiber) {
	r.disarm(f)
	delete(r.awaitingReply, f.req)
	f.term.removesInFlight--
	isCallback := f.kind == removeThenContinue
	switch {
	case isCallback && r.tracksSessions:
		// The terminator was removed because its session has ended. Create it anew.
		f.term.created = false
		r.noteState(f.term, model.WhySession)
		r.endFiber(f)
		r.spawn(r.newFiber(establish, f.term))
	case isCallback:
		// In releases without sessions, a close first runs a callback that removes the terminator. Now the close sends
		// its own, second request.
		f.term.created = false
		f.kind = remove
		r.startRemove(f, model.WhyClose)
	default:
		// The close is complete, so the calls to host or close that waited for it can run.
		r.noteState(f.term, model.WhyClose)
		r.endFiber(f)
		r.blockedCall = nil
		r.runQueuedCalls()
	}
}

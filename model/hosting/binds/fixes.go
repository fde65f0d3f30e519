package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/optional"
	"gyre/sim"
)

var (
	_ optional.DisconnectListener = (*registry)(nil)
	_ optional.Retrier            = (*registry)(nil)
)

// This file has the fixes for the open bugs, as far as they concern the terminators of SDKs. They are Gyre's, not
// OpenZiti's, and do what their namesakes in package loop do.

// Recreate creates a terminator again after a controller has reported that an operator deleted it. Only controllers
// with an optional fix (S03) report that.
func (r *registry) Recreate(id model.TermID) {
	t := r.current(id)
	if t == nil || t.state == model.Deleting {
		return
	}
	r.env.Limiter().Failed(t.takeSlot()) // Free the slot of a create that is in flight,
	t.firstValidReq = r.env.NextReq()    // and ignore its reply.
	t.outstandingCreate = 0
	// Every controller reports the delete, so a late report finds the row created again.
	t.mayHaveRow = r.has(fixRemoveRefusedRow)
	r.establishAgain(t, model.WhyReestablish)
	r.Post(core.QueueEstablish, t, model.None)
	r.Turn()
}

// retryIn makes the registry repeat the create of t after a pause, if t is still not established by then (S09, S34).
func (r *registry) retryIn(t *terminator, pause sim.Duration) {
	t.repeatAt, t.awaitsRepeat, r.someAwaitRepeat = r.env.Now().Add(pause), true, true
	r.pollBy(t.repeatAt)
}

// queueDueRetries queues the create of each terminator whose retry time (repeatAt) has come, and arms the timer for the
// others. Only optional fixes set such times; without them, a failed create waits for the periodic scan.
func (r *registry) queueDueRetries() {
	if !r.someAwaitRepeat {
		return
	}
	// Cancel all planned retries. retryIn plans those again that are not due yet.
	r.someAwaitRepeat = false
	for _, t := range r.terms {
		needsRetry := t.awaitsRepeat && t.state == model.Establishing
		t.awaitsRepeat = false
		if !needsRetry {
			continue
		}
		if timeLeft := t.repeatAt.Sub(r.env.Now()); timeLeft > 0 {
			r.retryIn(t, timeLeft)
			continue
		}
		// An unanswered request is repeated only with the fix that makes creates time out.
		if !t.requestInFlight || r.applies(fixCreateTimesOut) {
			t.hasTimedOut = t.hasTimedOut || t.requestInFlight
			r.env.Limiter().Failed(t.takeSlot()) // Give up the previous attempt, and free its slot if it still has one.
			t.outstandingCreate = 0
			r.queueEstablish(t)
		}
	}
}

// RetrySoon belongs to the fix for S52. The router calls it when it turns to another controller, which the creates need
// not wait for.
func (r *registry) RetrySoon() {
	soon := r.env.Now().Add(pauseMin)
	for _, t := range r.terms {
		if t.state == model.Establishing && t.retryAt > soon && r.applies(fixAvoidRefusals) {
			t.retryAt = soon
			r.pollBy(soon)
		}
	}
}

// postponesRemove reports whether the remove of t has to wait for a repeated create, and then arms the timer (S34).
func (r *registry) postponesRemove(t *terminator) bool {
	if !t.hasTimedOut {
		return false
	}
	delay := r.RemoveDelay(t.lastAttempt)
	if delay > 0 {
		r.pollBy(r.env.Now().Add(delay))
	}
	return delay > 0
}

// Disconnected handles the loss of the channel to ctrl. Nobody will answer the requests that are in flight to it.
func (r *registry) Disconnected(ctrl sim.NodeID) {
	r.resendLostCreates(ctrl)
	r.resendLostRemoves(ctrl)
}

// resendLostRemoves fixes S67: it queues the removals again that were sent to ctrl, and frees their slots.
func (r *registry) resendLostRemoves(ctrl sim.NodeID) {
	isLost := func(request pendingRemove) bool { return request.sentTo == ctrl }
	if !slices.ContainsFunc(r.pendingRemoves, isLost) || !r.applies(fixResendLostRemoves) {
		return
	}
	var terms []*terminator
	for _, request := range r.pendingRemoves {
		if isLost(request) {
			r.env.Limiter().Failed(request.slot)
			terms = append(terms, request.terms...)
		}
	}
	r.pendingRemoves = slices.DeleteFunc(r.pendingRemoves, isLost)
	for _, t := range terms {
		if !t.unregistered {
			r.requeueRemove(t)
		}
	}
	r.Turn()
}

// resendLostCreates fixes S15: it repeats the creates that are in flight to ctrl. The create of a terminator that has
// been closed meanwhile only gives back its slot of the rate limiter.
//
// Creates on other channels are left alone: a controller refuses all but one of several concurrent creates of an id,
// and maxRefusals refusals end the bind.
func (r *registry) resendLostCreates(ctrl sim.NodeID) {
	if !r.has(fixResendLostCreates) {
		return
	}
	for _, t := range r.terms {
		if t.createSentTo != ctrl {
			continue
		}
		awaitsCreate := t.state == model.Establishing && t.requestInFlight && !t.queuedOffline
		closedWithSlot := t.state == model.Deleting && t.slot != 0
		// Applies also records that the fix has acted, so it is asked last.
		switch {
		case awaitsCreate && r.applies(fixResendLostCreates):
			t.wasLost, t.outstandingCreate = true, 0
			r.env.Limiter().Backoff(t.takeSlot())
			r.Post(core.QueueEstablish, t, model.None)
		case closedWithSlot && r.applies(fixResendLostCreates):
			r.env.Limiter().Failed(t.takeSlot())
		}
	}
	r.Hold() // The event loop handles the posted events at the end of this instant.
}

// postponeRemove fixes S11: a remove that has failed is repeated after a pause.
func (r *registry) postponeRemove(j *core.DeleteJob[*terminator]) {
	for _, t := range j.Terms {
		t.requestInFlight, t.attempted, t.lastAttempt = false, true, r.env.Now()
	}
	r.Rest(j, r.env.Params().RequestTimeout)
}

// pauseRemove fixes S11 for a terminator whose removal no worker has waited for, unless it backs off anyway.
func (r *registry) pauseRemove(t *terminator) {
	if !r.backsOff() && r.applies(fixRefusedRemoveWaits) {
		t.backoff = r.env.Params().RequestTimeout
		t.retryAt = r.env.Now().Add(t.backoff)
	}
}

// acceptLateRemoval handles a successful reply to a remove request that has already timed out. OpenZiti ignores such a
// reply. With an optional fix (S37), the terminators leave the registry. It reports whether any did.
func (r *registry) acceptLateRemoval(reply *model.Msg) (accepted bool) {
	fixIsOn := r.has(fixAcceptLateRemoval)
	if reply.Code != model.OK || !fixIsOn {
		return false
	}
	for _, id := range core.TermsOf(reply) {
		t := r.current(id)
		stillDeleting := t != nil && t.state == model.Deleting
		// Applies records that the fix has changed this run, so it is called only for a terminator that the fix removes.
		if stillDeleting && r.applies(fixAcceptLateRemoval) {
			t.isRemovedLate = true
			r.remove(t, model.WhyRemoved)
			accepted = true
		}
	}
	return accepted
}

package binds

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// This file has the fixes for suspects of ziti-2.1.0, as far as they concern the terminators of SDKs. They are Gyre's,
// not OpenZiti's, and do what their namesakes in package loop do.

// Recreate creates a terminator again after a controller has reported that an operator deleted it. Only controllers
// with an optional fix (S03) report that.
func (r *registry) Recreate(id model.TermID) {
	t := r.current(id)
	if t == nil || t.state == model.Deleting {
		return
	}
	r.env.Limiter().Failed(t.takeSlot()) // Free the slot of a create that is in flight,
	t.firstValidReq = r.env.NextReq()    // and ignore its reply.
	r.setState(t, model.Establishing, model.WhyReestablish)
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
	r.someAwaitRepeat = false
	for _, t := range r.terms {
		waiting := t.awaitsRepeat && t.state == model.Establishing
		t.awaitsRepeat = false
		switch {
		case !waiting: // No retry was planned, or none is needed any more.
		case t.repeatAt > r.env.Now():
			r.retryIn(t, t.repeatAt.Sub(r.env.Now()))
		// With the fix that makes creates time out, even an unanswered request is repeated.
		case !t.requestInFlight || core.Applies(r.env, fixCreateTimesOut):
			r.env.Limiter().Failed(t.takeSlot()) // Free the slot of the previous attempt, if it still has one.
			r.queueEstablish(t)
		}
	}
}

// leaveToScan fixes S11: terminators that could not be removed wait for the periodic scan.
func (r *registry) leaveToScan(j *core.DeleteJob[*terminator]) {
	for _, t := range j.Terms {
		t.requestInFlight, t.attempted, t.lastAttempt = false, true, r.env.Now()
	}
	r.End(j)
	r.armTimers()
}

// acceptLateRemoval handles a successful reply to a remove request that has already timed out. OpenZiti ignores such a
// reply. With an optional fix (S37), the terminators leave the registry. It reports whether any did.
func (r *registry) acceptLateRemoval(reply *model.Msg) (accepted bool) {
	if reply.Code != model.OK || !r.env.Cured(fixAcceptLateRemoval) {
		return false
	}
	for _, id := range core.TermsOf(reply) {
		// The fix is known to be on. Applies also records that it has made a difference, so it comes last.
		if t := r.current(id); t != nil && t.state == model.Deleting && core.Applies(r.env, fixAcceptLateRemoval) {
			r.remove(t, model.WhyRemoved)
			accepted = true
		}
	}
	return accepted
}

package loop

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// This file has small cures for suspects of ziti-2.1.0. They are ours, not OpenZiti's. A cure is on if the algorithm is
// without the suspect, as in ziti-2.1.0-S11. Each is as small as possible, to show how little it takes.

// postponeRemove cures S11: a remove that has failed is repeated after a pause, during which the scan leaves its
// terminators alone.
func (r *registry) postponeRemove(j *deleteJob) {
	for _, t := range j.Terms {
		t.requestInFlight, t.attempted, t.lastAttempt = false, true, r.env.Now()
	}
	r.Rest(j, r.env.Params().RequestTimeout)
}

// Recreate creates a terminator again after a controller has reported that an operator deleted it. Only controllers
// with an optional fix (S03) report that.
func (r *registry) Recreate(id model.TermID) {
	i, found := r.find(id)
	if !found || r.terms[i].state == model.Deleting {
		return
	}
	t := r.terms[i]
	r.env.Limiter().Failed(t.takeSlot()) // Free the slot of a create that is in flight,
	t.firstValidReq = r.env.NextReq()    // and ignore its reply.
	t.outstandingCreate = 0
	r.setState(t, model.Establishing, model.WhyReestablish)
	r.Post(core.QueueEstablish, t, model.None)
	r.Turn()
}

// retryIn makes the registry repeat the create of t after a pause, if t is still not established by then. Without it
// the create waits for the periodic scan (S09, S19, S33, S34).
func (r *registry) retryIn(t *term, pause sim.Duration) {
	t.retryAt, t.awaitsRetry = r.env.Now().Add(pause), true
	r.wakeIn(pause)
}

// wakeIn lets the run loop wake after a pause or earlier.
func (r *registry) wakeIn(pause sim.Duration) {
	if at := r.env.Now().Add(pause); at < r.timerAt[retryClock] {
		r.timerAt[retryClock] = at
		r.env.Arm(r.timer(retryClock), pause)
	}
}

// postponesRemove reports whether the remove of t has to wait for a repeated create, and then arms the timer (S34).
func (r *registry) postponesRemove(t *term) bool {
	if !t.hasTimedOut {
		return false
	}
	delay := r.RemoveDelay(t.lastAttempt)
	if delay > 0 {
		r.wakeIn(delay)
	}
	return delay > 0
}

// startCreateTimeout cures S34: a create that has just been sent is repeated if no reply comes in time.
func (r *registry) startCreateTimeout(t *term) {
	if r.has(fixCreateTimesOut) {
		r.retryIn(t, core.CreateTimeout)
	}
}

// queueDueRetries queues the create of each terminator whose retry time has come, and arms the timer for the others.
// Only optional fixes set such times; without them, a failed create waits for the periodic scan.
func (r *registry) queueDueRetries() {
	for _, t := range r.terms {
		needsRetry := t.awaitsRetry && t.state == model.Establishing
		t.awaitsRetry = false // retryIn sets it again if the retry is not due yet.
		if !needsRetry {
			continue
		}
		if timeLeft := t.retryAt.Sub(r.env.Now()); timeLeft > 0 {
			r.retryIn(t, timeLeft)
			continue
		}
		// An unanswered request is repeated only with the fix that makes creates time out.
		if !t.requestInFlight || r.applies(fixCreateTimesOut) {
			t.hasTimedOut = t.hasTimedOut || t.requestInFlight
			r.env.Limiter().Failed(t.takeSlot()) // Give up the previous attempt, and free its slot if it still has one.
			r.queueEstablish(t)
		}
	}
}

// resendInflightCreates queues the creates that are in flight to ctrl again after the channel to it was lost, because
// nobody will answer them. If a terminator has been closed meanwhile, its create only gives back its slot of the rate
// limiter. OpenZiti does neither: this is the optional fix for the suspected weakness S15. A create that was queued
// after the connection had ended was never on its way, and is left to the fix for S34.
func (r *registry) resendInflightCreates(ctrl sim.NodeID) {
	for _, t := range r.terms {
		if t.createSentTo != ctrl {
			continue
		}
		awaitsCreate := t.state == model.Establishing && t.requestInFlight && !t.queuedOffline
		closedWithSlot := t.state == model.Deleting && t.slot != 0
		// Applies also records that the fix has acted, so it is asked last.
		switch {
		case awaitsCreate && r.applies(fixResendLostCreates):
			t.wasLost = true
			r.env.Limiter().Backoff(t.takeSlot()) // This frees the slot as a timeout does.
			r.Post(core.QueueEstablish, t, model.None)
		case closedWithSlot && r.applies(fixResendLostCreates):
			r.env.Limiter().Failed(t.takeSlot()) // This frees the slot, and leaves the limit as it is.
		}
	}
	r.Hold() // The event loop handles the posted events at the end of this instant.
}

// acceptLateRemoval cures S37: the success of a remove counts even if it comes after the request has timed out.
func (r *registry) acceptLateRemoval(reply *model.Msg) {
	for _, id := range core.TermsOf(reply) {
		i, found := r.find(id)
		if found && r.terms[i].state == model.Deleting && r.applies(fixAcceptLateRemoval) {
			r.terms[i].isRemovedLate = true
			r.remove(r.terms[i])
		}
	}
}

// closeLater cures S31: a closed terminator is removed only after the settle time, because an edit of a service
// closes it and hosts it again at once.
func (r *registry) closeLater(t *term) {
	t.closedAt = r.env.Now()
	r.delayedRemoves = append(r.delayedRemoves, t)
	r.armClose()
}

func (r *registry) armClose() {
	if len(r.delayedRemoves) > 0 {
		r.armClock(closeClock, r.delayedRemoves[0].closedAt.Add(r.env.Params().Settle).Sub(r.env.Now()))
	}
}

// removeExpiredCloses queues the removal of the terminators that were closed at least Params.Settle ago, and
// forgets their cached ids. Removals are delayed like this only by an optional fix (S31), so that a service that
// is closed and hosted again at once keeps its terminator.
func (r *registry) removeExpiredCloses() {
	due := r.env.Now().Add(-r.env.Params().Settle)
	for len(r.delayedRemoves) > 0 && r.delayedRemoves[0].closedAt <= due {
		t := r.delayedRemoves[0]
		r.delayedRemoves = r.delayedRemoves[1:]
		delete(r.idCache, r.cacheKey(t.key))
		r.Post(core.QueueRemove, t, model.WhyClose)
	}
	r.armClose()
	r.Hold() // The event loop handles the removals at the end of this instant.
}

// reopen cancels the delayed removal of the terminator for key, because its service is hosted again. It reports
// whether there was such a terminator. Removals are delayed only by an optional fix (S31).
func (r *registry) reopen(key core.Key) bool {
	i := slices.IndexFunc(r.delayedRemoves, func(t *term) bool { return t.key == key })
	if i < 0 {
		return false
	}
	t := r.delayedRemoves[i]
	r.delayedRemoves = slices.Delete(r.delayedRemoves, i, i+1)
	t.closed = false
	r.hosted[key] = t
	// Without the fix, a new terminator would be created after the settle time. So one whose create has failed waits
	// no longer than that.
	hasFailed := t.state == model.Establishing && t.attempted && !t.requestInFlight && !t.beingReestablished
	pause := r.env.Params().Settle
	isDueSooner := t.awaitsRetry && t.retryAt < r.env.Now().Add(pause)
	if hasFailed && !isDueSooner {
		r.retryIn(t, pause)
	}
	return true
}

// canonRemoveFixes writes the state that only the fixes for repeated removes (ziti#4156) use to the state fingerprint.
func (r *registry) canonRemoveFixes(c *sim.Canon) {
	if !r.has(model.SkipAbsent) && !r.has(model.Backoff) {
		return
	}
	for _, t := range r.terms {
		c.Flag("made", t.everEstablished)
		c.Int("fails", int64(t.failedRemoves))
	}
}

// Waits of the cure backoff of ziti#4156: each failure in a row doubles the wait, and jitter changes it by up to
// half. The issue asks for exponential backoff with jitter and names no numbers; these are ours.
const (
	backoffFirst = 100 * sim.Millisecond
	backoffMax   = 30 * sim.Second
)

// backOffJob makes a delete job wait before it is tried again.
func (r *registry) backOffJob(j *deleteJob) {
	for _, t := range j.Terms {
		t.failedRemoves++
		j.Fails = max(j.Fails, t.failedRemoves)
	}
	span := min(backoffFirst<<min(j.Fails-1, 16), backoffMax)
	r.Rest(j, r.env.Draw().Between(span/2, span*3/2))
}

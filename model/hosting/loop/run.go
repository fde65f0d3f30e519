package loop

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/optional"
	"gyre/sim"
)

// This file is the reconciliation. Events put terminators into the set to create or the set to delete, each turn of the
// loop sends the requests for both sets, and a periodic scan puts back what has got no answer. sets.go keeps the sets,
// slots.go the slots of the rate limiter, and delete.go sends the deletes. What differs between releases is in
// profile.go, and the optional fixes are in cures.go.

// evaluateSets does the work of one turn of the run loop. Creates and deletes wait while the limiter is full.
func (r *registry) evaluateSets() {
	if !r.env.Limiter().Full() {
		r.evaluateEstablish()
	}
	if !r.env.Limiter().Full() {
		r.evaluateDelete()
	}
	r.armTimers()
}

// handleEvent applies one event of the run loop to its terminator. A removal is ignored if another terminator has
// taken over the id.
func (r *registry) handleEvent(e core.LoopEvent[*term]) {
	t := e.Term
	switch e.Kind {
	case core.QueueEstablish:
		r.queueEstablish(t)
	case core.QueueRemove:
		if !r.superseded(t) {
			r.queueRemove(t, e.Why)
		}
	case core.RequeueRemove:
		r.requeueRemove(t)
	case core.MarkEstablished:
		core.FreeCreateSlot(r.env, t.takeSlot(), t.lastAttempt)
		if t.state == model.Establishing {
			r.setState(t, model.Established, e.Why)
		}
		t.endOperationIfIdle()
	}
}

// evaluateEstablish sends a create request for each terminator that is ready for one, until the rate limiter is full or
// a send fails. Then it arms the timer for the new terminators, which must wait for some seconds ("settle") first.
func (r *registry) evaluateEstablish() {
	r.refreshEstablishSet()
	r.beginCreates()
	for numVisited := 1; numVisited <= len(r.sendOrder); numVisited++ {
		t, slot := r.nextCreate(numVisited - 1)
		if limiterFull := slot == 0; limiterFull {
			r.maybeArmSettleClock(numVisited)
			return
		}
		if !r.sendCreate(t, slot) {
			r.stopAfterFailedSend(slot, numVisited)
			return
		}
	}
	r.maybeArmSettleClock(visitedAll)
}

// sendCreate asks a controller to create terminator t, using the given slot of the rate limiter. If a recent request
// for t is still in flight, it only frees the slot. It reports whether the caller may go on to the next terminator,
// which it may not if sending failed; t is then queued again.
func (r *registry) sendCreate(t *term, slot core.Slot) (mayContinue bool) {
	if r.awaitsReply(t) {
		r.freeSlot(slot)
		return true
	}
	r.removeFromEstablishSet(t)
	t.requestInFlight, t.attempted, t.lastAttempt = true, true, r.env.Now()
	core.FreeEarlierSlot(r.env, t.slot)
	t.slot, t.outstandingCreate = slot, 0
	if !r.sendCreateRequest(t) {
		r.queueEstablish(t)
		return false
	}
	r.startCreateTimeout(t)
	return true
}

// sendCreateRequest asks a controller to create t. It reports false if there is no controller to ask, or if the
// request could not be sent.
func (r *registry) sendCreateRequest(t *term) (sent bool) {
	ctrl := r.env.ModelController()
	if ctrl == 0 {
		return false
	}
	channels, ok := r.env.(optional.OfflineQueuer)
	t.createSentTo, t.queuedOffline = ctrl, ok && channels.QueuesOffline(ctrl) && !t.wasLost
	t.wasLost = false
	request := model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: t.id, Service: t.key.Service, N: t.key.Index,
		Router: r.env.Self(),
	}
	if t.mayAdopt {
		request.Flags = model.On
	}
	sent = r.env.Send(ctrl, request) == model.OK
	if sent && r.has(fixRemoveWaitsForCreate) {
		t.outstandingCreate = request.Req
	}
	return sent
}

// maybeArmSettleClock arms the timer that wakes the event loop for new terminators that are still in their initial
// delay ("settling"), but only if OpenZiti would have.
//
// OpenZiti keeps ready and settling terminators in one map, and arms the timer only if its iteration over that map
// meets a settling one. An iteration that stops early may not. numVisited is the number of ready terminators that it
// got to, or visitedAll. For each of them, the model draws whether a settling one came first in the map's random order.
func (r *registry) maybeArmSettleClock(numVisited int) {
	if r.numSettling == 0 || r.timerAt[settleClock] != sim.Never {
		return
	}
	metSettling := numVisited == visitedAll
	for i := 0; i < numVisited && !metSettling; i++ {
		unvisited := len(r.sendOrder) - i + r.numSettling
		metSettling = r.env.Draw().Chance(uint64(r.numSettling), uint64(unvisited))
	}
	if metSettling {
		r.armClock(settleClock, r.env.Params().SettleCheck)
	}
}

const visitedAll = 0

// scanForRetries is the periodic retry. It queues the create or delete again for each terminator that is still
// Establishing or Deleting, and whose last attempt is older than RetryAge. OpenZiti records the time of creates
// only, so it repeats the delete of an old terminator at every scan, even while one is in flight.
// The project's list of suspected weaknesses has that as S20.
func (r *registry) scanForRetries() {
	for _, t := range r.terms {
		if !t.lastAttemptOlderThan(r.env.Now(), r.env.Params().RetryAge) {
			continue
		}
		switch t.state {
		case model.Establishing:
			r.queueEstablish(t)
		case model.Deleting:
			r.requeueRemove(t)
		}
	}
}

// armTimers arms those tickers that can find something to do. In OpenZiti both tick for ever, at the same instants as
// here: one every minute, the other every 10 ms. The loop looks at the second one only while the limiter is full, and
// then does nothing but look at the limiter.
func (r *registry) armTimers() {
	now := r.env.Now()
	queued := len(r.establishSet) + r.numSettling + len(r.deleteSet)
	if r.numAwaitingReply+queued > 0 {
		r.armClock(scanClock, core.NextTick(r.bootTime, now, r.env.Params().Scan).Sub(now))
	}
	if queued > 0 && r.env.Limiter().Full() {
		r.armLimiterPoll()
	}
}

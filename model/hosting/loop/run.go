package loop

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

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
			r.setState(t, model.Deleting, e.Why)
			r.addToDeleteSet(t)
		}
	case core.RequeueRemove:
		r.requeueRemove(t)
	case core.MarkEstablished:
		// The create has succeeded, so free the slot that it held in the rate limiter.
		r.env.Limiter().Success(t.takeSlot())
		if t.state == model.Establishing {
			r.setState(t, model.Established, e.Why)
		}
		t.requestInFlight = false
	}
}

// queueEstablish queues a terminator for creation, if it is Establishing and not queued yet. Its earlier request, if
// any, stops counting as in flight. A newly hosted terminator must first wait for some seconds (it is "settling"), and
// meanwhile is only counted in numSettling. Any other is ready, and goes into establishSet, which is sorted by id.
func (r *registry) queueEstablish(t *term) {
	// Releases before ziti-2.1.0 (blocksOnReconnect) even queue a terminator that has left the registry.
	skipsUnregistered := t.unregistered && !r.blocksOnReconnect
	if t.state != model.Establishing || skipsUnregistered {
		return
	}
	t.requestInFlight = false
	if t.queueState != notQueued {
		return
	}
	if r.inSettleWindow(t) {
		t.queueState = settling
		r.numSettling++
		return
	}
	t.queueState = settled
	i, found := find(r.establishSet, t.id)
	if found { // Like OpenZiti's map, the set has one member per id.
		r.establishSet[i].queueState = notQueued
		r.establishSet[i] = t
		return
	}
	r.establishSet = slices.Insert(r.establishSet, i, t)
}

func (r *registry) requeueRemove(t *term) {
	if !r.superseded(t) && (t.unregistered || t.state == model.Deleting) {
		r.addToDeleteSet(t)
	}
}

// addToDeleteSet queues t for deletion, and clears its mark for a request in flight. The delete set is
// sorted by id. Like OpenZiti's map it has one member per id, so t replaces any other with its id.
func (r *registry) addToDeleteSet(t *term) {
	t.requestInFlight = false
	if t.inDeleteSet {
		return
	}
	t.inDeleteSet = true
	i, found := find(r.deleteSet, t.id)
	if found {
		r.deleteSet[i].inDeleteSet = false
		r.deleteSet[i] = t
		return
	}
	r.deleteSet = slices.Insert(r.deleteSet, i, t)
}

// removeFromEstablishSet takes t out of the queue of terminators to create, if it is in it. One that is still in
// its initial delay (settling) is only counted, and one that is ready (settled) is in the sorted establishSet.
func (r *registry) removeFromEstablishSet(t *term) {
	switch t.queueState {
	case settling:
		r.numSettling--
	case settled:
		i, found := find(r.establishSet, t.id)
		if !found || r.establishSet[i] != t {
			sim.Fail("terminator %d is not where it says", t.id)
		}
		r.establishSet = slices.Delete(r.establishSet, i, i+1)
	}
	t.queueState = notQueued
}

// inSettleWindow reports whether a terminator was hosted less than the settle time ago. It is in recentlyHosted as long
// as this is so.
func (r *registry) inSettleWindow(t *term) bool {
	delays := r.delaysCreates && !r.env.Bug(bugNoSettleDelay)
	return delays && !t.hasSettled && t.hostedAt.Add(r.env.Params().Settle) > r.env.Now()
}

// refreshEstablishSet updates the queue of terminators to create. It drops those that are no longer Establishing,
// and moves those whose initial delay (the settle window) is over from r.recentlyHosted to the ready ones in
// establishSet.
func (r *registry) refreshEstablishSet() {
	for _, t := range r.stateChanged {
		if t.state != model.Establishing {
			r.removeFromEstablishSet(t)
		}
	}
	r.stateChanged = r.stateChanged[:0]
	for len(r.recentlyHosted) > 0 && !r.inSettleWindow(r.recentlyHosted[0]) {
		t := r.recentlyHosted[0]
		r.recentlyHosted, t.hasSettled = r.recentlyHosted[1:], true
		// Queueing t again puts it among the ready ones, now that its delay is over.
		if t.queueState == settling {
			r.removeFromEstablishSet(t)
			r.queueEstablish(t)
		}
	}
}

// evaluateEstablish sends a create request for each terminator that is ready for one, until the rate limiter is full or
// a send fails. Then it arms the timer for the new terminators, which must wait for some seconds ("settle") first.
//
// OpenZiti iterates over a Go map, in random order. The model uses a random order only if not all requests fit, since
// otherwise the order cannot matter.
func (r *registry) evaluateEstablish() {
	r.refreshEstablishSet()
	r.sendOrder = append(r.sendOrder[:0], r.establishSet...)
	allFit := r.reserveSlots()
	for i := range r.sendOrder {
		if !allFit {
			r.moveRandomToFront(r.sendOrder[i:])
		}
		numVisited := i + 1
		slot := r.nextSlot()
		if limiterFull := slot == 0; limiterFull {
			r.maybeArmSettleClock(numVisited)
			return
		}
		if !r.sendCreate(r.sendOrder[i], slot) {
			r.stopAfterFailedSend(slot, numVisited)
			return
		}
	}
	r.maybeArmSettleClock(visitedAll)
}

// moveRandomToFront swaps a random element of list with the first. This is one step of a Fisher-Yates shuffle, so a
// caller that stops early draws no further random numbers.
func (r *registry) moveRandomToFront(list []*term) {
	if len(list) > 1 {
		j := r.env.Draw().Below(uint64(len(list)))
		list[0], list[j] = list[j], list[0]
	}
}

// stopAfterFailedSend cleans up when evaluateEstablish, after visiting numVisited terminators, could not send a create.
// It frees that create's slot of the rate limiter, and the slots reserved for the remaining ones.
//
// Those then wait until something else wakes the event loop, which may take a minute (suspected weakness S14). An
// optional fix arms a timer for them.
func (r *registry) stopAfterFailedSend(slot core.Slot, numVisited int) {
	r.freeSlot(slot)
	r.returnSlots()
	r.maybeArmSettleClock(numVisited)
	if core.Applies(r.env, fixRetryUnsentCreate) {
		r.armClock(settleClock, r.env.Params().SettleCheck)
	}
}

// reserveSlots tries to acquire a slot of the rate limiter for every terminator in r.sendOrder, the ones about to be
// created. It reports whether all of their requests fit into the limiter and the send queue, in which case the order of
// sending cannot matter. Whatever the result, the slots that it got stay in r.slots, and nextSlot hands them out.
func (r *registry) reserveSlots() bool {
	r.slots, r.slotsUsed = r.slots[:0], 0
	if int64(len(r.sendOrder)) > r.env.Params().SendQueue {
		return false
	}
	for range r.sendOrder {
		slot := r.env.Limiter().Acquire()
		if slot == 0 {
			return false
		}
		r.slots = append(r.slots, slot)
	}
	return true
}

func (r *registry) nextSlot() core.Slot {
	if r.slotsUsed == len(r.slots) {
		return r.env.Limiter().Acquire()
	}
	r.slotsUsed++
	return r.slots[r.slotsUsed-1]
}

func (r *registry) returnSlots() {
	for _, slot := range r.slots[r.slotsUsed:] {
		r.freeSlot(slot)
	}
}

// freeSlot gives back a slot of the rate limiter for which no request was sent. Of the outcomes that the limiter can be
// told, Failed is the one that leaves its limit as it is.
func (r *registry) freeSlot(slot core.Slot) { r.env.Limiter().Failed(slot) }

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
	t.slot = slot
	if !r.sendCreateRequest(t) {
		r.queueEstablish(t)
		return false
	}
	// A run can switch on a proposed fix, with which the create is repeated if no reply comes in time.
	if r.env.Cured(fixCreateTimesOut) {
		r.retryIn(t, core.CreateTimeout)
	}
	return true
}

// sendCreateRequest asks a controller to create t. It reports false if there is no controller to ask, or if the
// request could not be sent.
func (r *registry) sendCreateRequest(t *term) (sent bool) {
	ctrl := r.env.ModelController()
	if ctrl == 0 {
		return false
	}
	request := model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: t.id, Service: t.key.Service, N: t.key.Index,
		Router: r.env.Self(),
	}
	return r.env.Send(ctrl, request) == model.OK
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

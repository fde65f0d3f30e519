package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/optional"
	"gyre/sim"
)

// evaluateSets does the work of one iteration of the event loop. It sends pending creates and deletes, unless the
// rate limiter is full. Then it sends SDKs the pending close notices and the questions whether they still listen
// (probes), and arms the timers.
func (r *registry) evaluateSets() {
	r.queueDueRetries()
	if !r.env.Limiter().Full() {
		r.evaluateEstablish()
	}
	if !r.env.Limiter().Full() {
		r.evaluateDelete()
	}
	r.evaluateCloses()
	r.evaluateProbes()
	r.armTimers()
}

// handleEvent applies one event of the run loop to its terminator.
func (r *registry) handleEvent(e core.LoopEvent[*terminator]) {
	t := e.Term
	switch e.Kind {
	case core.QueueEstablish:
		r.queueEstablish(t)
	case core.QueueRemove:
		r.queueRemove(t, e.Why)
	case core.RequeueRemove:
		r.requeueRemove(t)
	case core.QueueProbe:
		if r.current(t.id) == t {
			r.addProbe(t)
		}
	case core.MarkEstablished:
		r.markEstablished(t, e.Why)
	}
}

// markEstablished records that a controller has stored terminator t, and frees the slot that its create held in the
// rate limiter. why is the reason that is reported to observers.
//
// If that has taken long, the SDK may have stopped listening meanwhile, so the router asks it once more (a probe).
func (r *registry) markEstablished(t *terminator, why model.Code) {
	slow := r.createTime(t) > slowBind
	if slow && r.isZitiNext {
		r.env.Limiter().Backoff(t.takeSlot())
	} else {
		core.FreeCreateSlot(r.env, t.takeSlot(), t.lastAttempt)
	}
	switch {
	case t.recreateNeeded:
		r.replaceStaleCreate(t)
	case t.state == model.Establishing:
		r.setState(t, model.Established, why)
		sdkAnswersProbes := t.Inspect
		routerSendsProbes := r.inspectsAfterCreate && !r.has(bugAssumesNoRaces)
		if slow && sdkAnswersProbes && routerSendsProbes {
			r.addProbe(t)
		}
	}
	t.endOperationIfIdle()
	// Only the model of this bug needs to know that a create was answered, so the flag stays false without it.
	t.createAnswered = r.has(bugLeaksInflightCreates)
}

// createTime returns how long t has been waiting to be established. Only ziti-next measures from the last attempt.
func (r *registry) createTime(t *terminator) sim.Duration {
	if r.isZitiNext {
		return r.env.Now().Sub(t.lastAttempt)
	}
	return r.env.Now().Sub(t.establishStart)
}

// establishAgain makes t wait for a controller's confirmation once more. With the fix for S27, createTime counts from
// now, so that a reconnect does not make every old terminator look slow (establishStart in fabric.go, d89523927).
func (r *registry) establishAgain(t *terminator, why model.Code) {
	if t.state == model.Established && r.has(fixSignalCongestion) {
		t.establishStart = r.env.Now()
	}
	r.setState(t, model.Establishing, why)
}

func (r *registry) queueEstablish(t *terminator) {
	if t.state == model.Establishing {
		t.requestInFlight = false
		r.establishSet = insertByID(r.establishSet, t)
	}
}

func (r *registry) queueRemove(t *terminator, why model.Code) {
	if !r.superseded(t) {
		r.deleteAs(r.splitOnClose(t), why)
	}
}

// deleteAs puts t into the delete set, even if the registry has another terminator under its id
// (queueRemoveTerminatorUnchecked). ziti-2.1.0 forgets that a create may be in flight, so that the removal can overtake
// it (S62).
func (r *registry) deleteAs(t *terminator, why model.Code) {
	r.setState(t, model.Deleting, why)
	t.requestInFlight = t.requestInFlight && r.applies(fixRemoveWaitsForCreate)
	r.deleteSet = insertByID(r.deleteSet, t)
}

func (r *registry) requeueRemove(t *terminator) {
	if current := r.current(t.id); current == nil || current == t && t.state == model.Deleting {
		r.addToDeleteSet(t)
	}
}

func (r *registry) addToDeleteSet(t *terminator) {
	t.requestInFlight = false
	r.deleteSet = insertByID(r.deleteSet, t)
}

// evaluateEstablish sends a create request for each terminator that waits for one, until the rate limiter or the
// channel's queue is full. OpenZiti iterates over a Go map, in random order. The model shuffles only if there are
// more terminators than the queue holds, or if they need different controllers, and otherwise uses the order of ids.
//
// A create that cannot be sent holds up those for other controllers too (S83). The fix passes over only those that need
// the same one.
func (r *registry) evaluateEstablish() {
	order := slices.Clone(r.establishSet)
	isMixed := func() bool { // A long list seldom needs this walk.
		return slices.ContainsFunc(order, func(t *terminator) bool { return r.issuerFor(t) != r.issuerFor(order[0]) })
	}
	shuffle := int64(len(order)) > r.env.Params().SendQueue || isMixed()
	var failed []sim.NodeID
	for i := range order {
		// One step of a Fisher-Yates shuffle, so that an early return uses no further random numbers.
		if n := len(order) - i; shuffle && n > 1 {
			j := i + int(r.env.Draw().Below(uint64(n)))
			order[i], order[j] = order[j], order[i]
		}
		issuer := r.issuerFor(order[i])
		if slices.Contains(failed, issuer) {
			continue
		}
		goesOn := r.sendCreate(order[i])
		if goesOn {
			continue
		}
		if r.env.Limiter().Full() || !isMixed() || !r.applies(fixPassOverUnsent) {
			return
		}
		failed = append(failed, issuer)
	}
}

// sendCreate asks a controller to create terminator t, unless its SDK's channel has closed, it is no longer
// Establishing, it is backing off, or a recent request is in flight. It returns false if the caller should stop
// sending, because the rate limiter is full or the request could not be sent.
func (r *registry) sendCreate(t *terminator) bool {
	if !r.env.Open(t.Conn) {
		r.abandonCreate(t)
		r.dequeue(t)
		return true
	}
	if t.state != model.Establishing {
		r.dequeue(t)
		return true
	}
	if r.inBackoff(t) {
		return true
	}
	slot := r.env.Limiter().Acquire()
	if limiterFull := slot == 0; limiterFull {
		return false
	}
	if r.awaitsReply(t) {
		r.env.Limiter().Failed(slot) // returns the unused slot
		return true
	}
	return r.attemptCreate(t, slot)
}

// attemptCreate sends the request to create t, which holds the given slot of the rate limiter until it is answered. If
// the request cannot be sent, attemptCreate queues t again, returns the slot and reports false.
func (r *registry) attemptCreate(t *terminator, slot core.Slot) (sent bool) {
	r.dequeue(t)
	if t.attempted && r.has(fixRemoveRefusedRow) {
		t.mayHaveRow = true // An earlier attempt may have been written without the router hearing of it.
	}
	t.requestInFlight, t.attempted, t.lastAttempt = true, true, r.env.Now()
	// An earlier attempt that is still unanswered holds a slot too, which ziti-next frees as the fix for S27 does.
	if r.isZitiNext {
		r.env.Limiter().Backoff(t.slot) // does nothing if there is no such attempt
	}
	core.FreeEarlierSlot(r.env, t.slot)
	t.slot, t.outstandingCreate, t.createConfirmed, t.recreateNeeded = slot, 0, false, false
	if r.sendCreateRequest(t) {
		r.releaseOrphanSlot(t) // only if a modelled bug has cleared t's id, so that no reply can free the slot
		return true
	}
	r.queueEstablish(t)
	r.env.Limiter().Failed(slot)
	// ziti-2.1.0 sets no timer for the next attempt. An optional fix (S14) does.
	if !r.backsOff() && r.applies(fixRetryUnsentCreate) {
		r.pollBy(r.env.Now().Add(r.env.Params().SettleCheck))
	}
	return false
}

// abandonCreate handles a terminator whose SDK disconnected before the create was sent.
func (r *registry) abandonCreate(t *terminator) {
	switch {
	case t.idCleared: // a copy of t is being removed already; see splitOnClose
	case r.has(bugAssumesNoRaces):
		r.remove(t, model.WhyChannel) // without a remove request
	default:
		r.deleteAs(t, model.WhyChannel)
	}
}

// sendCreateRequest asks a controller to create t. It reports false if there is no controller to ask, or if the
// request could not be sent.
func (r *registry) sendCreateRequest(t *terminator) (sent bool) {
	ctrl := r.chooseController(t)
	if ctrl == 0 {
		return false
	}
	// With this optional fix, a create that gets no answer is repeated after a timeout.
	if r.has(fixCreateTimesOut) {
		r.retryIn(t, core.CreateTimeout)
	}
	if r.has(fixResendLostCreates) {
		channels, ok := r.env.(optional.OfflineQueuer)
		t.createSentTo, t.queuedOffline = ctrl, ok && channels.QueuesOffline(ctrl) && !t.wasLost
		t.wasLost = false
	}
	request := model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: r.idForCreate(t), Service: t.Service, N: t.Index,
		Router: r.env.Self(), Peer: t.Host, Token: t.Session, Body: t.Values.Body(),
	}
	sent = r.env.Send(ctrl, request) == model.OK
	if sent && r.has(fixRemoveWaitsForCreate) {
		t.outstandingCreate = request.Req
	}
	if request.Body == nil {
		t.lastPlainCreate = request.Req
	}
	return sent
}

// chooseController chooses whom to ask for a create (SelectModelUpdateCtrlCh): the controller that alone knows the
// session, or the one for every change of the data model.
func (r *registry) chooseController(t *terminator) sim.NodeID {
	if r.needsIssuer(t) {
		return t.Session.Issuer()
	}
	return r.env.ModelController()
}

// needsIssuer reports whether the router sends requests about t to the only controller that knows its session.
func (r *registry) needsIssuer(t *terminator) bool {
	issuer := t.Session.Issuer()
	return issuer != t.Host && issuer != 0 && !r.has(bugIgnoresSessionIssuer)
}

// issuerFor returns the only controller that may be asked about t, or 0 if any will do.
func (r *registry) issuerFor(t *terminator) sim.NodeID {
	if r.needsIssuer(t) {
		return t.Session.Issuer()
	}
	return 0
}

func (r *registry) dequeue(t *terminator) {
	if i, found := searchByID(r.establishSet, t.id); found && r.establishSet[i] == t {
		r.establishSet = slices.Delete(r.establishSet, i, i+1)
	}
}

// scanForRetries is the periodic retry. It queues the create or delete again for each terminator that is still
// Establishing or Deleting, and whose last attempt is older than RetryAge.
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
	r.dropExpiredRemoves()
}

// armTimers makes sure that the event loop wakes up again while it has work to do. It arms the timer of the periodic
// retry scan if anything is outstanding, and a shorter poll if queued work is held back. OpenZiti's tickers run
// forever; the model skips ticks that would find nothing to do.
func (r *registry) armTimers() {
	now := r.env.Now()
	hasRequests := len(r.establishSet) > 0 || len(r.deleteSet) > 0 // creates or deletes to send
	hasProbes := len(r.probes) > 0                                 // questions to SDKs whether they still listen
	awaitsController := func(t *terminator) bool { return core.Unsettled(t.state) }
	hasWork := hasRequests || hasProbes || len(r.unsentNotices) > 0 || slices.ContainsFunc(r.terms, awaitsController)
	hasWork = hasWork || len(r.pendingRemoves) > 0 && !r.isZitiNext // The scan forgets those without an answer.
	if hasWork && r.scanAt == sim.Never {
		r.scanAt = core.NextTick(r.bootTime, now, r.env.Params().Scan)
		r.env.Arm(scanTimer, r.scanAt.Sub(now))
	}

	if waitsForLimiter := (hasRequests || hasProbes) && r.env.Limiter().Full(); waitsForLimiter {
		r.pollBy(core.NextTick(r.bootTime, now, r.env.Params().LimiterPoll))
	} else {
		r.armRetryTick()
	}
}

// pollBy lets the run loop wake at the given time or earlier.
func (r *registry) pollBy(at sim.Time) {
	if at < r.pollAt {
		r.pollAt = at
		r.env.Arm(pollTimer, at.Sub(r.env.Now()))
	}
}

package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// evaluateSets does the work of one iteration of the event loop. It sends pending creates and deletes, unless the
// rate limiter is full. Then it sends SDKs the pending close notices and the questions whether they still listen
// (probes), and arms the timers.
func (r *registry) evaluateSets() {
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

// handleEvent applies one event of the run loop to its terminator. MarkEstablished also releases the limiter slot
// and, if the create was slow, schedules a check that the SDK still listens.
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
		slow := r.env.Now().Sub(t.created) > slowBind
		// ziti-next (paced) measures from the last attempt, and treats a slow create as a sign of overload.
		if r.paced {
			slow = r.env.Now().Sub(t.lastAttempt) > slowBind
		}
		if r.paced && slow {
			r.env.Limiter().Backoff(t.takeSlot())
		} else {
			r.env.Limiter().Success(t.takeSlot())
		}
		if t.state == model.Establishing {
			r.setState(t, model.Established, e.Why)
			// Bug B31 omits the check that the SDK still listens.
			if t.Inspect && slow && r.inspectsAfterCreate && !r.env.Bug(model.B31) {
				r.addProbe(t)
			}
		}
		// No request is in flight any more. Only bug B10 needs to know that a create was answered.
		t.active, t.answered = false, r.env.Bug(model.B10)
	}
}

func (r *registry) queueEstablish(t *terminator) {
	if t.state == model.Establishing {
		t.active = false
		r.establishSet = insertByID(r.establishSet, t)
	}
}

func (r *registry) queueRemove(t *terminator, why model.Code) {
	if current := r.current(t.id); current == nil || current == t {
		r.deleteAs(r.splitOnClose(t), why)
	}
}

// deleteAs puts t into the delete set, even if the registry has another terminator under its id
// (queueRemoveTerminatorUnchecked).
func (r *registry) deleteAs(t *terminator, why model.Code) {
	r.setState(t, model.Deleting, why)
	r.addToDeleteSet(t)
}

func (r *registry) requeueRemove(t *terminator) {
	if current := r.current(t.id); current == nil || current == t && t.state == model.Deleting {
		r.addToDeleteSet(t)
	}
}

func (r *registry) addToDeleteSet(t *terminator) {
	t.active = false
	r.deleteSet = insertByID(r.deleteSet, t)
}

// evaluateEstablish sends a create request for each terminator that waits for one, until the rate limiter or the
// channel's queue is full. OpenZiti iterates over a Go map, in random order. The model shuffles only if there are
// more terminators than the queue holds, and otherwise uses the order of ids.
func (r *registry) evaluateEstablish() {
	order := slices.Clone(r.establishSet)
	shuffle := int64(len(order)) > r.env.Params().SendQueue
	for i := range order {
		if n := len(order) - i; shuffle && n > 1 {
			j := i + int(r.env.Draw().Below(uint64(n)))
			order[i], order[j] = order[j], order[i]
		}
		if !r.sendCreate(order[i]) {
			return
		}
	}
}

// sendCreate asks a controller to create terminator t, unless its SDK's channel has closed, it is no longer
// Establishing, it is backing off, or a recent request is in flight. It returns false if the caller should stop
// sending, because the rate limiter is full or the request could not be sent.
func (r *registry) sendCreate(t *terminator) bool {
	if !r.env.Open(t.Conn) {
		switch {
		case t.idCleared: // Bug B16: a copy of t is being removed already.
		// Bug B31: the terminator is forgotten without a remove request.
		case r.env.Bug(model.B31):
			r.remove(t, model.WhyChannel)
		default:
			r.deleteAs(t, model.WhyChannel)
		}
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
	// Slot 0 means that the limiter is full. Failed, below, returns an unused slot.
	slot := r.env.Limiter().Acquire()
	if slot == 0 {
		return false
	}
	now := r.env.Now()
	if t.active && !t.lastAttemptOlderThan(now, r.env.Params().OperationGuard) {
		r.env.Limiter().Failed(slot)
		return true
	}
	r.dequeue(t)
	t.active, t.tried, t.lastAttempt = true, true, now
	// In ziti-next, an earlier attempt that is still unanswered counts as a sign of overload.
	if r.paced {
		r.env.Limiter().Backoff(t.slot)
	}
	t.slot, t.confirmed = slot, false // The limiter frees an earlier slot when that times out.
	if ctrl := r.chooseController(t); ctrl != 0 && r.env.Send(ctrl, model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: r.idForCreate(t), Service: t.Service, N: t.Index,
		Router: r.env.Self(), Peer: t.Host, Token: t.Session,
	}) == model.OK {
		// This has an effect only with bug B16.
		r.releaseOrphanSlot(t)
		return true
	}
	r.queueEstablish(t)
	r.env.Limiter().Failed(slot)
	return false
}

// chooseController chooses whom to ask for a create (SelectModelUpdateCtrlCh): the controller that alone knows the
// session, or the one for every change of the data model.
func (r *registry) chooseController(t *terminator) sim.NodeID {
	if issuer := t.Session.Issuer(); issuer != t.Host && issuer != 0 && !r.env.Bug(model.B22) {
		return issuer
	}
	return r.env.ModelController()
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

// armTimers arms the timer of the periodic retry scan if any work is outstanding. It also arms a poll if queued
// work is waiting for the rate limiter or for a backoff. OpenZiti's tickers run forever; the model skips ticks
// that would find nothing to do.
func (r *registry) armTimers() {
	now := r.env.Now()
	queued := len(r.establishSet) + len(r.deleteSet)
	outstanding := queued + len(r.closes) + len(r.probes)
	for _, t := range r.terms {
		if outstanding > 0 {
			break
		}
		// Unsettled means Establishing or Deleting.
		if core.Unsettled(t.state) {
			outstanding++
		}
	}
	if r.tickAt == sim.Never && outstanding > 0 {
		r.tickAt = core.NextTick(r.boot, now, r.env.Params().Scan)
		r.env.Arm(tickTimer, r.tickAt.Sub(now))
	}
	if queued+len(r.probes) > 0 && r.env.Limiter().Full() {
		r.pollBy(core.NextTick(r.boot, now, r.env.Params().LimiterPoll))
	} else if queued > 0 && r.paced {
		// In ziti-next (paced), queued terminators may be waiting for their backoff to end.
		r.pollBy(core.NextTick(r.boot, now, pauseMin))
	}
}

// pollBy lets the run loop wake at the given time or earlier.
func (r *registry) pollBy(at sim.Time) {
	if at < r.pollAt {
		r.pollAt = at
		r.env.Arm(pollTimer, at.Sub(r.env.Now()))
	}
}

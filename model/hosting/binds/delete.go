package binds

import (
	"gyre/model"
	"gyre/model/hosting/core"
)

// evaluateDelete sends remove requests for the terminators in the delete set, in batches of at most RemoveBatch,
// in order of id. Terminators that are backing off after a refusal, or wait for a reply, stay in the set. If a batch
// cannot be queued, that batch and all later terminators stay in the set too.
func (r *registry) evaluateDelete() {
	// Empty the set, and put back what has to stay.
	waiting := r.deleteSet
	r.deleteSet = nil
	batchSize := int(r.env.Params().RemoveBatch)
	var batch []*terminator
	for i, t := range waiting {
		if r.inBackoff(t) || r.postponesRemove(t) || r.removeWaits(t) {
			r.deleteSet = insertByID(r.deleteSet, t)
			continue
		}
		if needsRequest := r.prepareDelete(t); !needsRequest {
			continue
		}
		batch = append(batch, t)
		if len(batch) < batchSize {
			continue
		}
		queued := r.queueDelete(batch)
		if !queued {
			// queueDelete has put the batch back. Do the same with the rest.
			for _, rest := range waiting[i+1:] {
				r.deleteSet = insertByID(r.deleteSet, rest)
			}
			return
		}
		batch = nil
	}
	if len(batch) > 0 {
		r.queueDelete(batch)
	}
}

// removeWaits reports whether t stays in the delete set, because of a recent request in flight (evaluateDeleteQueue,
// 444999bc5). In ziti-2.1.0 it drops out of the set (S62).
func (r *registry) removeWaits(t *terminator) bool {
	if !r.awaitsReply(t) || !r.applies(fixRemoveWaitsForCreate) {
		return false
	}
	if left := r.RemoveWaitLeft(t.lastAttempt); left > 0 {
		r.pollBy(r.env.Now().Add(left))
	}
	return true
}

// prepareDelete reports whether t needs a remove request now: t is Deleting, no other terminator has taken its id,
// and it has no recent request in flight. If so, it clears t.requestInFlight.
func (r *registry) prepareDelete(t *terminator) bool {
	if t.state != model.Deleting || t.isRemovedLate || r.superseded(t) {
		return false
	}
	if r.awaitsReply(t) {
		return false
	}
	t.requestInFlight = false
	return true
}

// queueDelete starts removing the terminators (RemoveTerminatorsRateLimited). If the limiter or the pool's queue
// is full, it puts them back into the delete set and returns false.
func (r *registry) queueDelete(list []*terminator) bool {
	if r.isZitiNext || r.applies(fixRemoveWithoutTimeout) {
		isSent := r.sendRemove(list)
		if isSent && !r.isZitiNext {
			r.queueSecondRemove(list)
		}
		return isSent
	}
	return r.submitRemoveJob(list)
}

// submitRemoveJob is queueDelete by a worker of the pool, which waits for the reply until the request times out.
func (r *registry) submitRemoveJob(list []*terminator) bool {
	if !r.env.Limiter().Full() {
		ids := make([]model.TermID, len(list))
		for i, t := range list {
			t.requestInFlight, ids[i] = true, t.id
		}
		const noFlags = 0
		if submitted := r.QueueDelete(list, ids, noFlags); submitted { // This method of the run loop submits the job.
			r.queueSecondRemove(list) // only with the modelled bug B11, which removes some terminators twice
			return true
		}
	}
	r.returnToDeleteSet(list)
	return false
}

// returnToDeleteSet puts terminators back into the delete set (requeueForDeleteSync).
func (r *registry) returnToDeleteSet(list []*terminator) {
	for _, t := range list {
		if !r.superseded(t) {
			r.setState(t, model.Deleting, model.WhyClose)
			r.addToDeleteSet(t)
		}
	}
}

// RemoveReply implements SDK.
func (r *registry) RemoveReply(m *model.Msg) bool {
	return r.handleRemoveReply(m) || r.Reply(m) || r.acceptLateRemoval(m)
}

// onDeleteResult handles the result of a job that has asked a controller to remove terminators. ziti-2.1.0 retries
// every failure at once. With OpenZiti's fix (S64) or Gyre's (S11), a refused removal waits.
func (r *registry) onDeleteResult(job *core.DeleteJob[*terminator], code model.Code) {
	switch {
	case code == model.OK:
		r.finishRemove(job.Terms)
		r.End(job)
	case code != model.TooBusy && r.backsOff():
		for _, t := range job.Terms {
			r.startBackoff(t)
		}
		r.Retry(job)
	case code == model.Failed && r.applies(fixRefusedRemoveWaits):
		r.postponeRemove(job)
	default:
		r.Retry(job)
	}
}

// finishRemove takes terminators out of the registry after a controller has deleted them. If a newer terminator
// has taken one of the ids meanwhile, the delete has hit that successor's database record, so the successor is
// created again.
func (r *registry) finishRemove(list []*terminator) {
	for _, t := range list {
		t.requestInFlight = false
		removed := r.remove(t, model.WhyRemoved)
		if removed || r.has(bugAssumesNoRaces) {
			continue
		}
		if successor := r.current(t.id); successor != nil {
			if successor.state == model.Established {
				r.establishAgain(successor, model.WhyRace)
			}
			r.Post(core.QueueEstablish, successor, model.None)
		}
	}
	// Handle the posted events now.
	r.Finish()
}

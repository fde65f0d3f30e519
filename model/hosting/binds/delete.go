package binds

import (
	"gyre/model"
	"gyre/model/hosting/core"
)

// evaluateDelete sends remove requests for the terminators in the delete set, in batches of at most RemoveBatch,
// in order of id. Terminators that are backing off after a refusal stay in the set. If a batch cannot be queued,
// that batch and all later terminators stay in the set too.
func (r *registry) evaluateDelete() {
	// Empty the set, and put back what has to stay.
	waiting := r.deleteSet
	r.deleteSet = nil
	batchSize := int(r.env.Params().RemoveBatch)
	var batch []*terminator
	for i, t := range waiting {
		if r.inBackoff(t) || r.postponesRemove(t) {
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
	// The release ziti-next sends the request directly. Earlier ones give it to a worker of the pool.
	if r.isZitiNext {
		return r.sendRemove(list)
	}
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

// onDeleteResult handles the result of a job that has asked a controller to remove terminators. OpenZiti retries every
// failure at once, without backoff. With an optional fix, a refused removal waits for some seconds.
func (r *registry) onDeleteResult(job *core.DeleteJob[*terminator], code model.Code) {
	switch {
	case code == model.OK:
		r.finishRemove(job.Terms)
		r.End(job)
	case code != model.Busy && r.applies(fixRefusedRemoveWaits):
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
				r.setState(successor, model.Establishing, model.WhyRace)
			}
			r.Post(core.QueueEstablish, successor, model.None)
		}
	}
	// Handle the posted events now.
	r.Finish()
}

package binds

import (
	"gyre/model"
	"gyre/model/hosting/core"
)

// evaluateDelete sends remove requests for the terminators in the delete set, in batches of at most RemoveBatch,
// in order of id. Terminators that are backing off after a refusal stay in the set. If a batch cannot be queued,
// that batch and all later terminators stay in the set too.
func (r *registry) evaluateDelete() {
	waiting := r.deleteSet
	r.deleteSet = nil
	batchSize := int(r.env.Params().RemoveBatch)
	var batch []*terminator
	for i, t := range waiting {
		if r.inBackoff(t) {
			r.deleteSet = insertByID(r.deleteSet, t)
			continue
		}
		if !r.prepareDelete(t) {
			continue
		}
		batch = append(batch, t)
		if len(batch) < batchSize {
			continue
		}
		if !r.queueDelete(batch) {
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
// and it has no recent request in flight. If so, it clears t.active, the mark for a request in flight.
func (r *registry) prepareDelete(t *terminator) bool {
	if current := r.current(t.id); t.state != model.Deleting || current != nil && current != t {
		return false
	}
	if t.active && !t.lastAttemptOlderThan(r.env.Now(), r.env.Params().OperationGuard) {
		return false
	}
	t.active = false
	return true
}

// queueDelete starts removing the terminators (RemoveTerminatorsRateLimited). If the limiter or the pool's queue
// is full, it puts them back into the delete set and returns false.
func (r *registry) queueDelete(list []*terminator) bool {
	// The release ziti-next (paced) sends the request directly. Earlier ones give it to a worker of the pool.
	if r.paced {
		return r.sendRemove(list)
	}
	if !r.env.Limiter().Full() {
		ids := make([]model.TermID, len(list))
		for i, t := range list {
			// active marks a terminator with a request in flight.
			t.active, ids[i] = true, t.id
		}
		if r.QueueDelete(list, ids, 0) {
			// Only bug B11 sends a second request.
			r.queueSecondRemove(list)
			return true
		}
	}
	r.putBack(list)
	return false
}

// putBack puts terminators back into the delete set (requeueForDeleteSync).
func (r *registry) putBack(list []*terminator) {
	for _, t := range list {
		if current := r.current(t.id); current == nil || current == t {
			r.setState(t, model.Deleting, model.WhyClose)
			r.addToDeleteSet(t)
		}
	}
}

// RemoveReply implements SDK.
func (r *registry) RemoveReply(m *model.Msg) bool { return r.handleRemoveReply(m) || r.Reply(m) }

// onDeleteResult handles the result of a delete job. Every failure is retried at once, without backoff.
func (r *registry) onDeleteResult(j *core.DeleteJob[*terminator], code model.Code) {
	if code != model.OK {
		r.Retry(j)
		return
	}
	r.finishRemove(j.Terms)
	r.End(j)
}

// finishRemove takes terminators out of the registry after a controller has deleted them. If a newer terminator
// has taken one of the ids meanwhile, the delete has hit that successor's database record, so the successor is
// created again.
func (r *registry) finishRemove(list []*terminator) {
	for _, t := range list {
		t.active = false
		// remove fails if another terminator has taken the id. With bug B31 nobody checks for that.
		if r.remove(t, model.WhyRemoved) || r.env.Bug(model.B31) {
			continue
		}
		if successor := r.current(t.id); successor != nil {
			if successor.state == model.Established {
				r.setState(successor, model.Establishing, model.WhyRace)
			}
			r.Post(core.QueueEstablish, successor, 0)
		}
	}
	// Handle the posted events now.
	r.Finish()
}

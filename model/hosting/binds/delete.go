package binds

import (
	"gyre/model"
	"gyre/model/hosting/core"
)

// evaluateDelete sends the terminators that wait for deletion to be removed, in batches of at most RemoveBatch, in
// order of id. Those that are backing off after a refusal stay in the delete set. If a batch cannot be queued, so
// do all the remaining ones.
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

// prepareDelete reports whether t needs a remove request now: it is Deleting, has not been replaced, and has no
// recent operation in flight. If so, it clears the active flag.
func (r *registry) prepareDelete(t *terminator) bool {
	if now := r.current(t.id); t.state != model.Deleting || now != nil && now != t {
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
		if now := r.current(t.id); now == nil || now == t {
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

// finishRemove takes deleted terminators out of the registry. If the registry has a new terminator under one of the
// ids, that one has just lost its row and is created again.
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
	r.Finish()
}

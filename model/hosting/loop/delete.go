package loop

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// deleteJob is a job of the worker pool that asks a controller to remove terminators.
type deleteJob = core.DeleteJob[*term]

// evaluateDelete hands the terminators that wait for deletion to delete jobs, in batches of at most RemoveBatch,
// in order of id. It stops early, leaving the rest in the delete set, only when the worker pool's queue is full.
func (r *registry) evaluateDelete() {
	waiting := r.deleteSet
	if len(waiting) == 0 {
		return
	}
	// Terminators may return to the delete set during the loop, so start an empty one. Two buffers take turns.
	r.deleteSet, r.spareDeleteSet = r.spareDeleteSet[:0], waiting
	batchSize := int(r.env.Params().RemoveBatch)
	batch := r.sendOrder[:0] // r.sendOrder is only a scratch buffer here.
	for i, t := range waiting {
		t.inDeleteSet = false
		if r.postponesRemove(t) || r.removeWaits(t) {
			r.putBackInDeleteSet(t)
			continue
		}
		if needsRequest := r.prepareDelete(t); !needsRequest {
			continue
		}
		batch = append(batch, t)
		if len(batch) < batchSize {
			continue
		}
		if queued := r.queueDelete(batch); !queued {
			// queueDelete has put the batch back. Do the same with the rest.
			for _, rest := range waiting[i+1:] {
				rest.inDeleteSet = false // It was a member of the old set only.
				r.putBackInDeleteSet(rest)
			}
			return
		}
		batch = batch[:0]
	}
	r.sendOrder = batch // keep the buffer, which may have grown
	if len(batch) > 0 {
		r.queueDelete(batch)
	}
}

// queueRemove begins to delete t. ziti-2.1.0 forgets that a create may be in flight, so that the removal can overtake
// it (S62). The fix does not (queueRemoveTerminatorUnchecked, 444999bc5).
func (r *registry) queueRemove(t *term, why model.Code) {
	r.setState(t, model.Deleting, why)
	if t.requestInFlight && r.applies(fixRemoveWaitsForCreate) {
		r.putBackInDeleteSet(t)
	} else {
		r.addToDeleteSet(t)
	}
}

// removeWaits reports whether t stays in the delete set, because of a recent request in flight (evaluateDeleteQueue,
// 444999bc5). OpenZiti has no timer for that wait, so without a reply it lasts until the loop wakes for another reason.
func (r *registry) removeWaits(t *term) bool {
	if !r.awaitsReply(t) || !r.applies(fixRemoveWaitsForCreate) {
		return false
	}
	if left := r.RemoveWaitLeft(t.lastAttempt); left > 0 {
		r.wakeIn(left)
	}
	return true
}

// prepareDelete reports whether a terminator that waits for deletion needs a remove request now. The answer is no
// if t is no longer Deleting, another terminator has taken its id, or a recent request is in flight. In
// the last case only the periodic scan queues t again, as in ziti-2.1.0 (S62).
func (r *registry) prepareDelete(t *term) bool {
	if t.state != model.Deleting || t.isRemovedLate {
		return false
	}
	if r.superseded(t) {
		return false
	}
	if r.awaitsReply(t) {
		return false
	}
	t.requestInFlight = false
	return true
}

// queueDelete submits one delete job for the terminators to the worker pool, and marks them as having a request in
// flight. If the pool's queue is full, it puts them back into the delete set and returns false.
func (r *registry) queueDelete(list []*term) bool {
	allWereEstablished := true
	r.idBuffer = r.idBuffer[:0]
	for _, t := range list {
		t.requestInFlight = true
		r.idBuffer = append(r.idBuffer, t.id)
		allWereEstablished = allWereEstablished && t.everEstablished
	}
	flags := model.Flags(0)
	// With the fix SkipAbsent, the flag On tells the leader that all were created, so it may skip those that are gone.
	if allWereEstablished && r.has(model.SkipAbsent) {
		flags = model.On
	}
	if r.QueueDelete(list, r.idBuffer, flags) {
		return true
	}
	// The queue is full. Try again later, except for a terminator whose id another one has taken.
	for _, t := range list {
		if !r.superseded(t) {
			r.setState(t, model.Deleting, model.WhyClose)
			r.addToDeleteSet(t)
		}
	}
	return false
}

// putBackInDeleteSet returns a terminator to the delete set without a change.
func (r *registry) putBackInDeleteSet(t *term) {
	active := t.requestInFlight
	r.addToDeleteSet(t)
	t.requestInFlight = active
}

// RemoveReply implements Registry. A success does not wake the loop.
func (r *registry) RemoveReply(_ sim.NodeID, m *model.Msg) {
	if awaited := r.Reply(m); !awaited && m.Code == model.OK && r.has(fixAcceptLateRemoval) {
		r.acceptLateRemoval(m)
	}
}

// onDeleteResult handles the result of a delete job. On success the job's terminators leave the registry. OpenZiti
// retries a failure at once and without limit (suspected bug S11). Two optional fixes delay the retry: one repeats a
// refused delete after a fixed pause, and the other makes any failed job back off.
func (r *registry) onDeleteResult(job *deleteJob, code model.Code) {
	if code == model.OK {
		for _, t := range job.Terms {
			t.requestInFlight = false
			r.remove(t)
		}
		r.End(job)
		return
	}
	refused := code == model.Failed
	switch {
	case refused && r.applies(fixRefusedRemoveWaits):
		r.postponeRemove(job)
	case r.has(model.Backoff):
		r.backOffJob(job)
	default:
		r.Retry(job)
	}
}

// remove takes a terminator out of the registry, unless another has taken its place there.
func (r *registry) remove(t *term) {
	if i, found := r.find(t.id); found && r.terms[i] == t {
		r.terms = slices.Delete(r.terms, i, i+1)
		r.byKey.Remove(t.key, t)
		r.markGone(t, model.WhyRemoved)
	}
}

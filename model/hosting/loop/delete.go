package loop

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// job is a delete job.
type job = core.DeleteJob[*term]

// evaluateDelete empties the delete set into delete jobs of at most RemoveBatch terminators, in order of id. It
// stops early, leaving the rest in the set, only when the pool's queue is full, which takes thousands of jobs.
func (r *registry) evaluateDelete() {
	set := r.deleteSet
	if len(set) == 0 {
		return
	}
	r.deleteSet, r.walked = r.walked[:0], set
	size := int(r.env.Params().RemoveBatch)
	list := r.order[:0]
	for i, t := range set {
		t.inDeleteSet = false
		if !r.prepareDelete(t) {
			continue
		}
		list = append(list, t)
		if len(list) < size {
			continue
		}
		if !r.queueDelete(list) {
			for _, rest := range set[i+1:] {
				rest.inDeleteSet = false
				r.putBackInDeleteSet(rest)
			}
			return
		}
		list = list[:0]
	}
	r.order = list
	if len(list) > 0 {
		r.queueDelete(list)
	}
}

// prepareDelete reports whether a member of the delete set needs a remove request now, and if so clears its active
// flag. If an operation is still in flight, OpenZiti drops the terminator from the set, and only the scan puts it
// back (S20).
func (r *registry) prepareDelete(t *term) bool {
	if t.state != model.Deleting {
		return false
	}
	if current, free := r.current(t); !current && !free {
		return false
	}
	if t.active && !t.lastAttemptOlderThan(r.env.Now(), r.env.Params().OperationGuard) {
		return false
	}
	t.active = false
	return true
}

// queueDelete marks the terminators as active and submits one delete job for them. If the pool's queue is full, it
// puts them back into the delete set and returns false.
func (r *registry) queueDelete(list []*term) bool {
	allWereEstablished := true
	r.listed = r.listed[:0]
	for _, t := range list {
		t.active = true
		r.listed, allWereEstablished = append(r.listed, t.id), allWereEstablished && t.everEstablished
	}
	flags := model.Flags(0)
	if allWereEstablished && r.env.Bug(model.SkipAbsent) {
		flags = model.On
	}
	if r.QueueDelete(list, r.listed, flags) {
		return true
	}
	for _, t := range list {
		if current, free := r.current(t); current || free {
			r.setState(t, model.Deleting, model.WhyClose)
			r.addToDeleteSet(t)
		}
	}
	return false
}

// putBackInDeleteSet returns a terminator to the delete set without a change.
func (r *registry) putBackInDeleteSet(t *term) {
	active := t.active
	r.addToDeleteSet(t)
	t.active = active
}

// RemoveReply implements Registry. A success does not wake the loop.
func (r *registry) RemoveReply(_ sim.NodeID, m *model.Msg) { r.Reply(m) }

// onDeleteResult handles the result of a delete job. On success its terminators leave the registry. A failure is
// retried at once, without delay and without limit (S11), unless a fix for that is switched on.
func (r *registry) onDeleteResult(j *job, code model.Code) {
	switch {
	case code == model.OK:
		for _, t := range j.Terms {
			t.active = false
			r.remove(t)
		}
		r.End(j)
	case code != model.Busy && r.env.Cured(11):
		r.leaveToScan(j)
	case r.env.Bug(model.Backoff):
		r.backOffJob(j)
	default:
		r.Retry(j)
	}
}

// remove takes a terminator out of the registry, unless another has taken its place there.
func (r *registry) remove(t *term) {
	if i, found := r.find(t.id); found && r.terms[i] == t {
		r.terms = slices.Delete(r.terms, i, i+1)
		r.markGone(t, model.WhyRemoved)
	}
}

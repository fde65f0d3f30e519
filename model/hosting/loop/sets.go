package loop

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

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
	delays := r.delaysCreates && !r.has(bugNoSettleDelay)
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

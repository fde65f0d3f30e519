package view

import (
	"cmp"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/model"
	"gyre/sim"
)

// This file follows the progress of work that the scenario has slowed down. No formula gives the time at which a long
// queue is done, so a terminator's clock restarts whenever its router finishes work that may have been ahead of it.

// A queue has the creates and deletes that a router has finished. Both times ascend.
type queue []finishedWork

type finishedWork struct{ began, ended sim.Time }

// add records work that has just ended. It keeps at most limit elements.
func (q *queue) add(w finishedWork, limit int) {
	older := (*q)[:q.begunBy(w.began-1)] // Whoever could wait for the others could wait for w.
	*q = append(older[max(0, len(older)+1-limit):], w)
}

// begunBy returns the number of elements that have begun by a time.
func (q *queue) begunBy(at sim.Time) int {
	n, found := slices.BinarySearchFunc(*q, at, func(w finishedWork, at sim.Time) int { return cmp.Compare(w.began, at) })
	if found {
		n++
	}
	return n
}

// lastEnd returns when work that had begun by a time has last ended, or 0.
func (q *queue) lastEnd(begunBy sim.Time) sim.Time {
	if n := q.begunBy(begunBy); n > 0 {
		return (*q)[n-1].ended
	}
	return 0
}

// entryChanges is called before an entry of a router takes another state.
func (v *View) entryChanges(r *Router, t *Term, next model.State) {
	isFinished := t.State == model.Establishing && next == model.Established ||
		t.State == model.Deleting && next != model.Deleting
	hasWaited := v.Now.Sub(t.Since) > clock.MinEventCost
	if isFinished && hasWaited && v.isRouterSlowed(r) {
		r.queue.add(finishedWork{t.Since, v.Now}, 1+2*len(r.places))
	}
}

// isRouterSlowed reports whether the scenario gives a router more terminators than it may create at once, delays or
// throttles its writes, or makes them time out sooner.
// A router that is slow without such a reason gets no further time.
func (v *View) isRouterSlowed(r *Router) bool {
	p, usual := v.params, model.DefaultParams()
	hasFewWorkers := v.limitsForwards && p.ForwardWorkers < usual.ForwardWorkers
	return int64(len(r.places)) > p.WindowMax || r.delay+v.core.delay > 0 || p.RequestTimeout < usual.RequestTimeout ||
		p.SendQueue < usual.SendQueue || hasFewWorkers
}

// LastProgress returns when a slowed router has last finished work for which a repair may have had to wait, given since
// when that is owed. Newer work does not count, so a terminator that is passed over for ever misses its deadline.
func (v *View) LastProgress(router sim.NodeID, owedSince sim.Time) sim.Time {
	i := v.Router(router)
	if i < 0 || len(v.Routers[i].queue) == 0 {
		return owedSince
	}
	// The router may take a while to notice. Then the repair goes through the queue twice, as a delete and as a create.
	q := &v.Routers[i].queue
	deleted := q.lastEnd(owedSince.Add(clock.OutageLimit))
	return max(owedSince, deleted, q.lastEnd(deleted))
}

// IsSlowed reports whether a fault delays the work of a node.
func (v *View) IsSlowed(node sim.NodeID) bool { return v.delayAt(node) > 0 }

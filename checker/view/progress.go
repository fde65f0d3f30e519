package view

import (
	"cmp"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// This file follows the progress of a router that cannot write faster. No formula gives the time at which a long queue
// is done, so a terminator's clock restarts whenever its router finishes work that may have been ahead of it.
//
// The run has to show that the router was held back while that work waited: it had more to do than its window admits,
// or it had a backlog, and a request was turned away as busy, answered after its timeout or repeated. A router that is
// slow although each of its requests succeeds in time gets no further time. Nor does one that waits after its own send
// queue has refused a request, since that queue has room again in a moment.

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

func isUnfinished(s model.State) bool { return s == model.Establishing || s == model.Deleting }

// backlog returns how many terminators a router has to create, confirm or delete.
func (r *Router) backlog() int64 { return max(r.Wrong, r.unfinished) }

// entryChanges is called before an entry of a router takes another state.
func (v *View) entryChanges(r *Router, t *Term, next model.State) {
	isFinished := t.State == model.Establishing && next == model.Established ||
		t.State == model.Deleting && next != model.Deleting
	hasTimedOut := isFinished && v.Now.Sub(t.asked) > v.params.RequestTimeout && v.isCongested(r, t)
	if r.backlog() > v.params.WindowMax || hasTimedOut {
		r.heldBack = v.Now
	}
	if t.Entry && isUnfinished(t.State) {
		v.Routers[t.Host].unfinished--
	}
	if isUnfinished(next) {
		r.unfinished++
	}
	if next != t.State {
		t.asked = 0
	}
	hasWaited := v.Now.Sub(t.Since) > clock.MinEventCost
	if isFinished && hasWaited && r.heldBack > t.Since {
		r.queue.add(finishedWork{t.Since, v.Now}, 1+2*len(r.places))
	}
}

// noteCongestion handles a create or a remove that a router has sent, which may be a repetition, and the answer
// that a controller is too busy for one.
func (v *View) noteCongestion(node sim.NodeID, m *model.Msg) {
	router := v.Router(node)
	for id := range history.Terms(m) {
		i := v.Term(id)
		if i < 0 || router < 0 {
			continue
		}
		t := &v.Terms[i]
		if r := &v.Routers[router]; v.isCongested(r, t) {
			r.heldBack = v.Now
		}
		if m.Kind == model.CreateRequest || m.Kind == model.RemoveRequest {
			t.asked = v.Now
		}
	}
}

// isCongested reports whether load can explain why the last request for an entry has not succeeded in time: no fault
// can have hit it, and the router has more to do than it could repair one by one within a minute.
func (v *View) isCongested(r *Router, t *Term) bool {
	isCalm := t.asked.Sub(v.Clock.LastRestart(scope.Scope{Router: r.Node})) > v.EventCost()
	return isCalm && sim.Duration(r.backlog())*v.EventCost() > clock.OutageLimit
}

// LastProgress returns when a router has last finished work for which a repair may have had to wait, given since when
// that is owed. Newer work does not count, so a terminator that is passed over for ever misses its deadline.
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

// TimeToCatchUp returns what the entries have cost that a controller has applied since it was last up to date.
func (v *View) TimeToCatchUp(ctl sim.NodeID) sim.Duration {
	k := slices.Index(v.net.ctls, ctl)
	return sim.Duration(v.applied[k]-v.lastCurrent[k]) * v.params.ApplyCost
}

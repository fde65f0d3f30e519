package linear

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file adds to a life cycle the writes of a row that exists, and the deletes of one that is gone. Only those are
// operations that its router has asked for since the last such write, and that come when such writes have gone on for
// longer than converging takes.

// rewritesPerCause is how many of those one cause explains.
const rewritesPerCause = 3

// rewrites is the state of those operations in one life cycle.
type rewrites struct {
	isAsked bool
	deleted model.TermID            // the row that was deleted last
	latest  [rewritesPerCause]int64 // their times, the oldest first

	disturbed  sim.Time // when the last cause came
	began, due sim.Time // the first write since then, and when the writes should have ended; 0 until that is needed
	counted    sim.Time // the last write that has been an operation
}

// WatchRoundTrip gives the judge a function that returns what slow links add to the time for an answer.
func (j *Judge) WatchRoundTrip(added func() sim.Duration) { j.lifeCycles.addedRoundTrip = added }

// askedToWrite handles a router's request to create or update a row.
func (j *Judge) askedToWrite(router sim.NodeID, m *model.Msg) {
	if x := j.lifeCycles.places[ledger.Place{Router: router, Service: m.Service, Index: m.N}]; x != nil {
		x.rewrites.isAsked = true
	}
}

// askedToRemove handles a router's request to remove a row.
func (l *lifeCycles) askedToRemove(id model.TermID) {
	if x := l.withoutRow(id); x != nil {
		x.rewrites.isAsked = true
	}
}

// withoutRow returns the life cycle of an id that a router still has, or whose row was the last to be deleted, or nil.
func (l *lifeCycles) withoutRow(id model.TermID) *terminator {
	if place, ok := l.entries[id]; ok {
		return l.at(place)
	}
	return l.lastDeleted[id]
}

// entryChanged handles a router's note about a terminator in its registry.
func (l *lifeCycles) entryChanged(router sim.NodeID, note *model.Msg) {
	if note.State == model.Absent {
		delete(l.entries, note.Term)
	} else if note.Service != 0 {
		l.entries[note.Term] = ledger.Place{Router: router, Service: note.Service, Index: note.N}
	}
}

// rememberDelete notes that id is the row of x that was deleted last.
func (l *lifeCycles) rememberDelete(x *terminator, id model.TermID) {
	delete(l.lastDeleted, x.rewrites.deleted)
	l.lastDeleted[id], x.rewrites.deleted = x, id
}

// checkRepeatedDelete checks that the log entry e, which is being applied, may delete a row that is gone.
func (j *Judge) checkRepeatedDelete(e *model.Entry, id model.TermID) {
	if x := j.lifeCycles.withoutRow(id); x != nil {
		j.checkRewrite(e, &ledger.Row{Place: x.place, Term: id})
	}
}

// checkRewrite checks that the log entry e, which is being applied, may write a row without creating or deleting it.
func (j *Judge) checkRewrite(e *model.Entry, row *ledger.Row) {
	l := &j.lifeCycles
	x := l.places[row.Place]
	if x == nil || !x.rewrites.isAsked {
		return
	}
	r, s := &x.rewrites, scope.OfPlace(row.Place, &j.causes.listeners)
	r.isAsked = false
	disturbed := j.causes.lastDisturbed(s)
	if r.began == 0 || r.disturbed != disturbed || j.timeouts.getsNoAnswer(s) {
		r.disturbed, r.began, r.due = disturbed, j.at, 0
	}
	if j.at.Sub(r.began) <= l.expiry {
		return
	}
	if r.due == 0 {
		r.due = r.began.Add(bound.Converge(l.config, r.began, len(l.places)).Length)
	}
	// A host may ask again while the answer is on its way, so the writes of half a round trip count as one.
	if j.at <= r.due || l.addedRoundTrip != nil && j.at.Sub(r.counted) < l.addedRoundTrip()/2 {
		return
	}
	r.counted = j.at
	j.updateCauses(x, s)
	now := j.tickForCause()
	o := Op{Client: e.Source, Act: actRewrite, Known: true, Call: now, Return: now, CallAt: j.at, term: row.Term}
	o.since, o.outdatedBefore = r.latest[0], x.outdated
	copy(r.latest[:], r.latest[1:])
	r.latest[rewritesPerCause-1], x.lastWrite = now, now
	isLegal := x.remove(o.since, now-1)
	o.cause = x.by
	j.record.addToLifeCycle(x, o)
	if !isLegal {
		l.illegalWrites = "write"
		j.addIllegalWrite(x, o.term, func() string {
			return j.serviceName(s.Service) + " on " + j.nodeName(s.Router) + " was still being written at " +
				formatTime(j.at) + ", although the last change or fault had come at " + formatTime(disturbed)
		})
	}
}

package linear

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file adds the writes of a row that exists to its life cycle. Only those are operations that its router has asked
// for since the last such write, and that come when such writes have gone on for longer than converging takes.

// rewritesPerCause is how many of those one cause explains.
const rewritesPerCause = 3

// rewrites is the state of those operations in one life cycle.
type rewrites struct {
	isAsked bool
	latest  [rewritesPerCause]int64 // their times, the oldest first

	disturbed, due sim.Time // when the last cause came, and when the writes for it should have ended
}

// askedToWrite handles a router's request to create or update a row.
func (j *Judge) askedToWrite(router sim.NodeID, m *model.Msg) {
	if x := j.lifeCycles.places[ledger.Place{Router: router, Service: m.Service, Index: m.N}]; x != nil {
		x.rewrites.isAsked = true
	}
}

// checkRewrite checks that the log entry e, which is being applied, may write a row that exists.
func (j *Judge) checkRewrite(e *model.Entry, row *ledger.Row) {
	l := &j.lifeCycles
	x := l.places[row.Place]
	if x == nil || !x.rewrites.isAsked {
		return
	}
	r, s := &x.rewrites, scope.OfPlace(row.Place, &j.causes.listeners)
	r.isAsked = false
	disturbed := j.causes.lastDisturbed(s)
	if j.at.Sub(disturbed) <= l.expiry || j.timeouts.getsNoAnswer(s) {
		return
	}
	if r.due == 0 || r.disturbed != disturbed {
		r.disturbed, r.due = disturbed, j.at.Add(bound.Converge(l.config, j.at, len(l.places)).Length)
	}
	if j.at <= r.due {
		return
	}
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
			return j.serviceName(s.Service) + " on " + j.nodeName(s.Router) + " was still being updated at " +
				formatTime(j.at) + ", although the last change or fault had come at " + formatTime(disturbed)
		})
	}
}

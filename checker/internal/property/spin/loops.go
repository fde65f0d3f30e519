package spin

import (
	"gyre/checker/internal/property"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
)

// loops tells the writes that a router keeps asking for from those that a slow log is only working off. A write renews
// a loop if the router has sent a request for that terminator since the last such write. A backlog ends by itself, and
// a loop may not, whichever faults are in force.
type loops struct {
	byPlace []loop
	long    []property.Loop // those with at least writesToProve writes
}

// A loop is the series of one terminator in one quiet phase.
type loop struct {
	property.Loop
	phase uint64 // the event that began that phase
	index int    // in loops.long, plus one
	// These say that a request has been sent since the last write that has counted, and a create since the last delete.
	isAsked, isAskedSinceDelete bool
}

func (x *loops) of(place int32) *loop {
	x.byPlace = append(x.byPlace, make([]loop, max(0, int(place)+1-len(x.byPlace)))...)
	return &x.byPlace[place]
}

// recordRequest handles a request that has left a router.
func (x *loops) recordRequest(r *property.Run, e *property.Event) {
	if e.Msg.Kind != model.RemoveRequest {
		if place, ok := r.View.FindPlace(ledger.Place{Router: e.Stamp.Node, Service: e.Msg.Service, Index: e.Msg.N}); ok {
			l := x.of(place)
			l.isAsked, l.isAskedSinceDelete = true, true
		}
		return
	}
	ids := []model.TermID{e.Msg.Term}
	if list, ok := e.Msg.Body.(*model.TermList); ok {
		ids = list.Terms
	}
	for _, id := range ids {
		if place, ok := r.View.PlaceOfRow(id); ok {
			x.of(place).isAsked = true
		}
	}
}

// recordWrite handles a write that was applied. It reports whether that renews a loop which has outlasted the deadline
// for converging, although answers could reach its host.
func (x *loops) recordWrite(r *property.Run, e *property.Event) (isEndless bool) {
	l := x.of(e.Place)
	isRenewed := l.isAsked
	if e.Kind == property.RowDeleted { // A loop with deletes needs creates too.
		isRenewed, l.isAskedSinceDelete = l.isAskedSinceDelete, false
	}
	if !isRenewed {
		return false
	}
	l.isAsked = false
	phase, isUnanswered := r.PhaseOf(e.Place).Event, r.GetsNoAnswer(e.Place)
	if l.Writes == 0 || l.phase != phase || l.IsUnanswered != isUnanswered {
		l.Loop = property.Loop{From: e.Stamp.At, To: e.Stamp.At, IsUnanswered: isUnanswered}
		l.phase, l.index = phase, 0
	}
	l.Writes, l.LongestGap, l.To = l.Writes+1, max(l.LongestGap, e.Stamp.At.Sub(l.To)), e.Stamp.At
	l.RoundTrip = max(l.RoundTrip, r.View.AddedRoundTrip())
	if l.Writes == writesToProve {
		l.Subject = r.Subject(e.Place, e.Term.ID)
		x.long = append(x.long, l.Loop)
		l.index = len(x.long)
	}
	if l.index > 0 {
		x.long[l.index-1] = l.Loop
	}
	return !isUnanswered && r.HasTakenTooLong(l.From)
}

// isLong reports whether a place has a long loop in its present phase, which its host could have ended.
func (x *loops) isLong(r *property.Run, place int32) bool {
	l := x.of(place)
	return l.index > 0 && l.phase == r.PhaseOf(place).Event && !l.IsUnanswered
}

// list returns the long loops at the end of a run.
func (x *loops) list(r *property.Run) []property.Loop {
	all := append([]property.Loop(nil), x.long...)
	for place := range x.byPlace {
		if l := &x.byPlace[place]; l.index > 0 && l.phase == r.PhaseOf(int32(place)).Event {
			all[l.index-1].IsOver = r.PastReaction(l.To, l.LongestGap)
		}
	}
	return all
}

package explain

import (
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

func (r *Recording) hasRow(id model.TermID) bool {
	i := r.view.Term(id)
	return i >= 0 && r.view.Terms[i].Row
}

// recordVisibility records the note m, in which a controller says that it has begun to list a terminator learned by
// gossip, or has hidden one. It is recorded as if the controller had applied a create or a delete from the raft log, so
// that both can be explained in the same way. firstOrLast is set if the controller was the first to list the
// terminator, or the last to hide it.
func (r *Recording) recordVisibility(s sim.Stamp, m *model.Msg, firstOrLast bool) {
	a := act{kind: model.NoteApplied, code: model.OK, term: m.Term, firstApply: firstOrLast,
		place: ledger.Place{Router: m.Router, Service: m.Service, Index: m.N}}
	// Only a note that hides a terminator has a body: the tombstone, which says who deleted it.
	if tombstone, _ := m.Body.(*model.Entry); tombstone != nil {
		a.action, a.entry = actDeleted, tombstone
		if firstOrLast { // The terminator is gone now, so say whose delete it was.
			switch tombstone.Origin {
			case model.ByOperator:
				a.action = actOperatorDeleted
			case model.ByValidation:
				a.action = actValidationDeleted
			}
		}
	} else {
		a.action, a.entry = actCreated, &model.Entry{Verb: model.CreateTerm, Origin: model.ByRouter, Term: m.Term}
		r.beginLifetime(m.Term) // Ids can be reused, so the recording tracks when each use begins and ends.
	}
	r.add(s, a)
	r.endLifetimeIfGone(m.Term)
}

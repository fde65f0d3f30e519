package property

import (
	"cmp"
	"fmt"

	"gyre/checker/internal/bound"
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/phrase"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file has the words that the verdicts of several properties share.

// PlaceName renders place i as people know it: "web on rtr1", or "web/1 on rtr1" for the router's second
// terminator of that service.
func (r *Run) PlaceName(i int32) string {
	p := r.View.PlaceAt(i)
	router, service := r.NodeName(p.Router), r.Names.Name(model.ClassService, uint64(p.Service))
	if host, ok := r.View.of.SDKs.Host(p.Index); ok {
		service += " of " + r.NodeName(host)
	} else if p.Index > 0 {
		service = fmt.Sprintf("%s/%d", service, p.Index)
	}
	return service + " on " + router
}

// WithID adds the id of a terminator to the name of its place or its router.
func (r *Run) WithID(name string, id model.TermID) string {
	return name + " (id " + r.TermName(id) + ")"
}

// NodeName returns the name of a node.
func (r *Run) NodeName(id sim.NodeID) string { return r.Names.Name(sim.Nodes, uint64(id)) }

// TermName returns the name of a terminator id.
func (r *Run) TermName(id model.TermID) string { return r.Names.Name(model.ClassTerm, uint64(id)) }

// Subject returns a place as the subject of a verdict.
func (r *Run) Subject(i int32, id model.TermID) verdict.Subject {
	p := r.View.PlaceAt(i)
	return verdict.Subject{Router: p.Router, Service: p.Service, Index: p.Index, Term: id}
}

// WithBound adds to a verdict which bound was missed, and what the bound is made of.
func WithBound(b *bound.Bound, v verdict.Verdict) verdict.Verdict {
	v.Remark("a repair should take at most %s, the sum of its longest waits: %s", phrase.Span(b.Length), b.Text)
	return v
}

// SinceLastStep says how long ago the scenario has last done anything.
func (r *Run) SinceLastStep() string { return phrase.Span(r.Now().Sub(r.History.LastStep)) }

// reportedStart returns the start of the limit that a verdict names, for a problem that began at a time and whose clock
// has run since own. The expectations of stored scenarios count from the last event in the whole cluster, so that is
// named if the problem is overdue even then.
func (r *Run) reportedStart(e *End, began, own sim.Time) sim.Time {
	if from := max(began, r.History.LastStep); r.Now().Sub(from) >= e.Bound.Length {
		return from
	}
	return own
}

// Elapsed says how much time the cluster has had.
func (m *Miss) Elapsed() string {
	span := phrase.Span(m.Until.Sub(m.From))
	if m.isPast {
		return "at " + phrase.Time(m.Until) + ", after " + span + " in which a repair was possible"
	}
	return span + " after the last change or fault"
}

// Join lists the first few of some lapses.
func (r *Run) Join(lapses []liveness.Lapse, text func(*Run, *liveness.Lapse) string) string {
	all := make([]string, len(lapses))
	for i := range lapses {
		all[i] = text(r, &lapses[i])
	}
	return phrase.FirstFew(all)
}

// NameOf names the terminator, router or controller of a lapse.
func (r *Run) NameOf(l *liveness.Lapse) string {
	name := r.NodeName(cmp.Or(l.Scope.Router, l.Controller))
	if l.Place != NoPlace {
		name = r.PlaceName(l.Place)
	}
	if l.Term != NoTerm {
		return r.WithID(name, l.Term)
	}
	return name
}

// DescribeLapse says what is wrong, as a clause.
func (r *Run) DescribeLapse(l *liveness.Lapse) string {
	switch l.Problem {
	case liveness.NoLeader:
		return "the cluster has no leader, although a majority of its voters is connected"
	case liveness.Late:
		return "the terminators have not been all right at the same time"
	case liveness.NoChannel:
		return r.NameOf(l) + " has no control channel, although it can reach a controller"
	case liveness.EntryWithoutRow, liveness.RowOfAnother, liveness.NoRowOnLeader:
		return r.NameOf(l) + " is still established at its router, but " + string(l.Problem)
	case liveness.Establishing, liveness.Deleting:
		return r.NameOf(l) + " is still marked as " + string(l.Problem) + " at its router"
	case liveness.Queued:
		return r.NameOf(l) + " is still queued for deletion by " + r.NodeName(l.Controller)
	case liveness.Unanswered:
		return r.NameOf(l) + " still owes " + r.NodeName(l.Controller) + " an answer to its validation"
	default:
		return r.NameOf(l) + " " + describeProblem(&l.State)
	}
}

// describeProblem describes what is wrong with a place (a router's slot for one terminator), as the rest of a sentence
// that begins with its name.
func describeProblem(p *view.Place) string {
	switch {
	case p.Want == ledger.Unwanted && len(p.Rows) == 1:
		return "has a row that nobody wants"
	case p.Want == ledger.Unwanted:
		return fmt.Sprintf("has %d rows that nobody wants", len(p.Rows))
	case len(p.Rows) == 0:
		return "has no row" + GaveUpText(p)
	case len(p.Rows) > 1:
		return fmt.Sprintf("has %d rows", len(p.Rows))
	default:
		return "has a row that its router does not host" + GaveUpText(p)
	}
}

// GaveUpText returns a remark if the router has given up a place.
func GaveUpText(p *view.Place) string {
	if p.GaveUp {
		return " (the router gave up)"
	}
	return ""
}

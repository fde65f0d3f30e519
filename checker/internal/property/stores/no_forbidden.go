package stores

import (
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/model"
)

// NoForbidden returns the property no-forbidden for one run.
func NoForbidden() property.Property { return new(noForbidden) }

// noForbidden finds terminators that stores show although edge-router policies forbid them. Without gossip, a
// controller refuses to create those. One that was there before the policy may stay, with or without gossip.
type noForbidden struct {
	// forbidden says whether policies forbade the terminator every time that its row appeared.
	forbidden map[model.TermID]bool
}

func (*noForbidden) Name() string { return "no-forbidden" }

// Follow tracks the terminators that controllers learn by gossip and list although the policies forbid them. One that
// was created while it was allowed may stay, so only those count that were forbidden each time they appeared.
func (x *noForbidden) Follow(r *property.Run, e *property.Event) {
	if e.Kind != property.RowCreated {
		return
	}
	if x.forbidden == nil {
		x.forbidden = map[model.TermID]bool{}
	}
	alwaysForbidden, appearedBefore := x.forbidden[e.Term.ID]
	if wasOnceAllowed := appearedBefore && !alwaysForbidden; wasOnceAllowed {
		return
	}
	cameByGossip := e.Term.Created == 0 // it has no log index
	x.forbidden[e.Term.ID] = cameByGossip && r.CreateForbidden(e.Place)
}

// Lapses implements property.Obliger. It yields the rows that policies forbade when they appeared, and still do.
func (x *noForbidden) Lapses(r *property.Run, yield func(liveness.Lapse)) {
	for t := range r.View.Terms {
		if t.Row && x.forbidden[t.ID] && r.CreateForbidden(t.Place) {
			yield(r.Deadlines.OfTerm(&t, "forbidden-row", r.Causes.Of(&t).CreatedAt))
		}
	}
}

func (x *noForbidden) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	rule := property.StateRule{
		Property: x.Name(), Problem: "controllers still offer %s, which policies forbid", Item: (*property.Run).NameOf,
		IfNone: "policies forbid nothing that a connected router hosts",
	}
	for _, i := range e.Places {
		if r.CreateForbidden(i) && r.RouterConnected(i) {
			rule.Checked++
		}
	}
	v := r.StateVerdict(e, rule)
	v.Evidence = verdict.Evidence{} // The cause is a missing check, so there is no step to trace.
	return v
}

package stores

import (
	"slices"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// KeepsCost returns the property keeps-cost for one run.
func KeepsCost() property.Property { return new(keepsCost) }

// keepsCost finds terminators that have lost the precedence which an operator gave them. Without gossip it lasts as
// long as the row. So a terminator with a new id starts without it.
type keepsCost struct {
	drained map[model.TermID][]sim.NodeID // what was ever shown as drained, and the controllers that still do
	changed map[model.TermID]sim.Time     // when one of them last ceased to
}

func (*keepsCost) Name() string { return "keeps-cost" }

// Follow tracks which controllers list each terminator as drained, that is, with the precedence "failed" that an
// operator gave it. Whenever a controller lists, hides or re-ranks a terminator, it is removed from that terminator's
// set, and added back if the terminator is now drained.
func (x *keepsCost) Follow(r *property.Run, e *property.Event) {
	if e.Kind != property.VisibilityChanging && e.Kind != property.PrecedenceChanged {
		return
	}
	id, node := e.Msg.Term, e.Stamp.Node
	if controllers, ok := x.drained[id]; ok && slices.Contains(controllers, node) {
		x.changed[id] = r.Now()
		x.drained[id] = slices.DeleteFunc(controllers, func(n sim.NodeID) bool { return n == node })
	}
	if nowDrained := e.Kind == property.PrecedenceChanged && e.Msg.Flags&model.On != 0; nowDrained {
		if x.drained == nil {
			x.drained, x.changed = map[model.TermID][]sim.NodeID{}, map[model.TermID]sim.Time{}
		}
		x.drained[id] = append(x.drained[id], node)
	}
}

// hosted yields the terminators that an operator has drained, and that a connected router still hosts.
func (x *keepsCost) hosted(r *property.Run, yield func(*view.Term)) {
	if x.drained == nil {
		return
	}
	for t := range r.View.Terms {
		if _, wasDrained := x.drained[t.ID]; wasDrained && r.View.Hosts(&t) && r.RouterConnected(t.Place) {
			yield(&t)
		}
	}
}

// Lapses implements property.Obliger. It yields those that some controller lists without their precedence.
func (x *keepsCost) Lapses(r *property.Run, yield func(liveness.Lapse)) {
	x.hosted(r, func(t *view.Term) {
		controllers, _ := r.View.Stores()
		hasLost := func(n sim.NodeID) bool { return r.View.Shows(n, t.ID) && !slices.Contains(x.drained[t.ID], n) }
		if slices.ContainsFunc(controllers, hasLost) {
			yield(r.Deadlines.OfTerm(t, "lost-cost", x.changed[t.ID]))
		}
	})
}

func (x *keepsCost) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	rule := property.StateRule{
		Property: x.Name(), Problem: "a controller sends calls to %s, which an operator has drained",
		Item: (*property.Run).NameOf, IfNone: "no terminator that an operator drained is hosted",
	}
	x.hosted(r, func(*view.Term) { rule.Checked++ })
	v := r.StateVerdict(e, rule)
	v.Evidence = verdict.Evidence{} // There is no create or delete whose cause could be traced.
	return v
}

package repair

import (
	"cmp"
	"fmt"
	"maps"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/zitibase/attr"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// SameValues returns the property same-values for one run.
func SameValues() property.Property { return new(sameValues) }

// sameValues finds rows whose cost, precedence or key is not the one that their host has set last. It leaves rows that
// are missing, left over or duplicated to the other properties.
type sameValues struct {
	wanted map[hostedBy]attr.Values // nil until some values are not the initial ones
	// differs has since when the row of a place has had other values than its host. No further write restarts that time.
	differs map[int32]sim.Time
}

// hostedBy names the terminators for which a router or a program sets values.
type hostedBy struct {
	host    sim.NodeID
	service model.ServiceID
	index   uint16
}

func (*sameValues) Name() string { return "same-values" }

// Follow tracks what the hosts want, and since when each row has differed from that.
func (x *sameValues) Follow(r *property.Run, e *property.Event) {
	switch e.Kind {
	case property.ValuesWanted:
		x.begin()
		x.wanted[hostedBy{e.Stamp.Node, e.Msg.Service, e.Msg.N}] = attr.Of(e.Msg.Body)
		x.compareAll(r)
	case property.ProcessEnded: // The next process starts with the initial values.
		if x.wanted != nil {
			maps.DeleteFunc(x.wanted, func(h hostedBy, _ attr.Values) bool { return h.host == e.Stamp.Node })
			x.compareAll(r)
		}
	case property.RowCreated, property.RowUpdated:
		if e.Kind == property.RowCreated {
			delete(x.differs, e.Place)
		}
		if row, _ := r.View.LogRow(e.Term.ID); x.wanted != nil || row.Values != (attr.Values{}) {
			x.begin()
			x.compare(r, e.Term)
		}
	}
}

func (x *sameValues) begin() {
	if x.wanted == nil {
		x.wanted, x.differs = map[hostedBy]attr.Values{}, map[int32]sim.Time{}
	}
}

func (x *sameValues) compareAll(r *property.Run) {
	for t := range r.View.Terms {
		if t.Row {
			x.compare(r, &t)
		}
	}
}

func (x *sameValues) compare(r *property.Run, t *view.Term) {
	if has, wants := x.valuesOf(r, t.ID, t.Place); has == wants {
		delete(x.differs, t.Place)
	} else if _, isKnown := x.differs[t.Place]; !isKnown {
		x.differs[t.Place] = r.Now()
	}
}

// valuesOf returns the values that a row has, and those that its host wants.
func (x *sameValues) valuesOf(r *property.Run, id model.TermID, place int32) (has, wants attr.Values) {
	row, _ := r.View.LogRow(id)
	s := r.ScopeOf(place)
	return row.Values, x.wanted[hostedBy{cmp.Or(s.Program, s.Router), row.Service, row.Index}]
}

// checked yields the rows that are right but perhaps for their values.
func (x *sameValues) checked(r *property.Run, yield func(*view.Term)) {
	if x.wanted == nil {
		return
	}
	for t := range r.View.Terms {
		if !r.View.Hosts(&t) || !r.RouterConnected(t.Place) {
			continue
		}
		if p := r.View.PlaceAt(t.Place); p.Want == ledger.Wanted && !p.Wrong && !r.View.Stalled(&p) {
			yield(&t)
		}
	}
}

// Lapses implements property.Obliger.
func (x *sameValues) Lapses(r *property.Run, yield func(liveness.Lapse)) {
	x.checked(r, func(t *view.Term) {
		if has, wants := x.valuesOf(r, t.ID, t.Place); has != wants {
			yield(r.Deadlines.OfTerm(t, "old-values", x.differs[t.Place]))
		}
	})
}

// Verdict reports the rows that have kept other values than their hosts for longer than a repair takes.
func (x *sameValues) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	rule := property.StateRule{
		Property: x.Name(), Problem: "the controllers have other values than the host for %s", Item: x.describe,
		IfNone: "no hosted terminator has had its cost, precedence or key changed",
	}
	x.checked(r, func(*view.Term) { rule.Checked++ })
	v := r.StateVerdict(e, rule)
	v.Evidence = verdict.Evidence{} // There is no create or delete whose cause could be traced.
	return v
}

// describe names the terminator of a lapse, and says how it differs if it still does.
func (x *sameValues) describe(r *property.Run, l *liveness.Lapse) string {
	has, wants := x.valuesOf(r, l.Term, l.Place)
	if _, exists := r.View.LogRow(l.Term); !exists || has == wants {
		return r.NameOf(l)
	}
	fields := has.Diff(wants)
	return fmt.Sprintf("%s (%s instead of %s)", r.NameOf(l), has.Only(fields), wants.Only(fields))
}

package repair

import (
	"cmp"
	"fmt"
	"slices"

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

	// These keep the work for an event independent of the number of terminators.
	setBy      map[sim.NodeID][]hostedBy // the keys of wanted
	places     map[hostedBy][]int32      // that have had a row
	duplicates []int32                   // the places that have had several rows since they were last compared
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
		x.begin(r)
		h := hostedBy{e.Stamp.Node, e.Msg.Service, e.Msg.N}
		if _, isSet := x.wanted[h]; !isSet {
			x.setBy[h.host] = append(x.setBy[h.host], h)
		}
		x.wanted[h] = attr.Of(e.Msg.Body)
		x.comparePlaces(r, x.places[h])
		x.compareDuplicates(r)
	case property.ProcessEnded: // The next process starts with the initial values.
		for _, h := range x.setBy[e.Stamp.Node] {
			delete(x.wanted, h)
			x.comparePlaces(r, x.places[h])
		}
		delete(x.setBy, e.Stamp.Node)
		x.compareDuplicates(r)
	case property.RowCreated, property.RowUpdated:
		if e.Kind == property.RowCreated {
			delete(x.differs, e.Place)
		}
		if row, _ := r.View.LogRow(e.Term.ID); x.wanted != nil || row.Values != (attr.Values{}) {
			x.begin(r)
			x.addPlace(r, e.Place)
			x.compare(r, e.Term)
		}
	}
}

func (x *sameValues) begin(r *property.Run) {
	if x.wanted != nil {
		return
	}
	x.wanted, x.differs = map[hostedBy]attr.Values{}, map[int32]sim.Time{}
	x.setBy, x.places = map[sim.NodeID][]hostedBy{}, map[hostedBy][]int32{}
	for t := range r.View.Terms {
		if t.Row {
			x.addPlace(r, t.Place)
		}
	}
}

// addPlace records that a place has a row.
func (x *sameValues) addPlace(r *property.Run, place int32) {
	if h := hostOf(r, place); !slices.Contains(x.places[h], place) {
		x.places[h] = append(x.places[h], place)
	}
	if i, isListed := slices.BinarySearch(x.duplicates, place); !isListed && len(r.View.PlaceAt(place).Rows) > 1 {
		x.duplicates = slices.Insert(x.duplicates, i, place)
	}
}

func hostOf(r *property.Run, place int32) hostedBy {
	s := r.ScopeOf(place)
	return hostedBy{cmp.Or(s.Program, s.Router), s.Service, r.View.PlaceAt(place).Index}
}

// comparePlaces compares the rows of some places, each in the order of their positions.
func (x *sameValues) comparePlaces(r *property.Run, places []int32) {
	for _, place := range places {
		for _, i := range slices.Sorted(slices.Values(r.View.PlaceAt(place).Rows)) {
			x.compare(r, new(r.View.TermAt(i)))
		}
	}
}

// compareDuplicates compares the places whose entry in differs may be that of another of their rows.
func (x *sameValues) compareDuplicates(r *property.Run) {
	x.comparePlaces(r, x.duplicates)
	x.duplicates = slices.DeleteFunc(x.duplicates, func(place int32) bool { return len(r.View.PlaceAt(place).Rows) <= 1 })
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

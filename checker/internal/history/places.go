package history

import (
	"cmp"
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file follows the terminators. A place is the n-th terminator of a service on a router, under whichever id.

// A Condition is something that can be true of a place.
type Condition int

// The conditions.
const (
	Wanted    Condition = iota
	NoRow               // it is wanted, and has no row
	Missing             // it is wanted, and has no row that its router hosts
	Orphan              // it has a row that its router does not host
	Duplicate           // it has several rows
	Wrong               // any of the last three, or it has a row that nobody wants
	conditions
)

// PlaceState is what a place has at one moment.
type PlaceState struct {
	Want         ledger.Want
	Rows, Hosted int
	Reached      uint16 // the controllers whose clients reach it, as in Routes
}

type place struct {
	ledger.Place
	timers      [conditions]timer
	reached     uint16
	counted     uint16 // the bits that it has added to demand.reaching
	hosting     *hosting
	recreations Recreations
}

// A hosting is a service on one router.
type hosting struct {
	wanted, reached int // places
	byProgram       bool
	wasReached      bool
	unreachable     timer
}

type row struct {
	place    int32
	unhosted timer
	logged   int // its index in Log.Lives
}

// A PlaceSpan is a span that concerns a place.
type PlaceSpan struct {
	Span
	ledger.Place
}

func (s *PlaceSpan) keepLonger(other Span, p ledger.Place) {
	if s.Span.keepLonger(other) {
		s.Place = p
	}
}

// Longest has the longest spans of a run.
type Longest struct {
	NoRow       PlaceSpan
	Unhosted    PlaceSpan // of one row
	Unreachable PlaceSpan // no client could reach a service through one router, after some could
}

// Recreations counts how often the cluster has deleted the row of a place although it was wanted.
type Recreations struct {
	ledger.Place
	Count uint64
	After []sim.Time // the first few outside events that those deletes have followed
}

// AddPlace begins to follow the next place.
func (r *Record) AddPlace(p ledger.Place) {
	key := ledger.Place{Router: p.Router, Service: p.Service}
	if r.hostings[key] == nil {
		r.hostings[key] = new(hosting)
	}
	h := r.hostings[key]
	h.byProgram = h.byProgram || p.Index >= model.SDKIndex
	service := r.Service(p.Service)
	service.places = append(service.places, int32(len(r.places)))
	r.Log.addPlace(int32(len(r.places)), p)
	r.places = append(r.places, place{Place: p, hosting: h, recreations: Recreations{Place: p}})
}

// SetPlace records the state of a place.
func (r *Record) SetPlace(i int32, s PlaceState) {
	p, now, wanted := &r.places[i], r.now(), s.Want == ledger.Wanted
	missing, orphan, duplicate := wanted && s.Hosted == 0, s.Rows > s.Hosted, s.Rows > 1
	p.timers[Missing].set(missing, now)
	p.timers[Orphan].set(orphan, now)
	p.timers[Duplicate].set(duplicate, now)
	p.timers[Wrong].set(missing || orphan || duplicate || s.Want == ledger.Unwanted && s.Rows > 0, now)
	r.longest.NoRow.keepLonger(p.timers[NoRow].set(wanted && s.Rows == 0, now), p.Place)

	h, moreWanted := p.hosting, change(p.timers[Wanted].running, wanted)
	hasChanged := moreWanted != 0 || p.reached != s.Reached
	h.wanted, h.reached, p.reached = h.wanted+moreWanted, h.reached+change(p.reached != 0, s.Reached != 0), s.Reached
	// A program that restarts wants nothing for a moment, but its service is not new afterwards.
	h.wasReached = (h.wasReached || h.reached > 0) && (h.wanted > 0 || h.byProgram)
	r.longest.Unreachable.keepLonger(h.unreachable.set(h.wasReached && h.reached == 0 && h.wanted > 0, now), p.Place)
	if moreWanted != 0 {
		r.Log.addWanted(PlaceSpan{p.timers[Wanted].set(wanted, now), p.Place})
		r.Wanted.Add(now, p.Router, p.Service, moreWanted)
		service := r.Service(p.Service)
		service.wanted += moreWanted
		r.updateOutages(service, i)
	}
	if hasChanged {
		r.recount(p)
		r.SampleService(p.Service)
	}
}

// change returns 1 if a condition has become true, -1 if it has become false, and otherwise 0.
func change(was, is bool) int {
	switch {
	case was == is:
		return 0
	case is:
		return 1
	}
	return -1
}

// Since returns since when a condition has been true of a place, or Never if it is false.
func (r *Record) Since(place int32, c Condition) sim.Time { return r.places[place].timers[c].since() }

// AddRow records that a row has appeared at a place. term is its index in View.Terms.
func (r *Record) AddRow(term int32, id model.TermID, place int32, hosted bool) {
	*at(&r.rows, int(term)) = row{place: place}
	r.SetHosted(term, hosted)
	if r.Log.hasRoom() {
		r.rows[term].logged = len(r.Log.Lives)
		r.Log.serviceOf[id] = r.places[place].Service
		r.Log.Lives = append(r.Log.Lives, Life{Term: id, Place: r.places[place].Place, Span: Span{r.now(), sim.Never}})
	}
}

// SetHosted records whether the router of a row hosts it.
func (r *Record) SetHosted(term int32, hosted bool) {
	x := &r.rows[term]
	r.longest.Unhosted.keepLonger(x.unhosted.set(!hosted, r.now()), r.places[x.place].Place)
}

// CountDelete records who has asked for the delete of a row. It must be called before RemoveRow.
func (r *Record) CountDelete(term int32, by model.Origin) {
	const eventsKept = 3
	r.Deletes++
	x := &r.rows[term]
	if r.Log.hasRoom() {
		r.Log.Lives[x.logged].DeletedBy = by
	}
	if p := &r.places[x.place]; p.timers[Wanted].running && by != model.ByOperator {
		p.recreations.Count++
		if len(p.recreations.After) < eventsKept {
			p.recreations.After = slices.Compact(append(p.recreations.After, r.cluster.LastEvent(x.place)))
		}
	}
}

// RemoveRow records that a row is gone.
func (r *Record) RemoveRow(term int32) {
	r.SetHosted(term, true) // This ends its time as an orphan.
	if r.Log.hasRoom() {
		r.Log.Lives[r.rows[term].logged].To = r.now()
	}
}

// MostRecreations returns those of the first place that has the most.
func (r *Record) MostRecreations() (most Recreations) {
	for i := range r.places {
		if x := &r.places[i].recreations; x.Count > most.Count {
			most = *x
		}
	}
	most.After = slices.Clone(most.After)
	return most
}

// Longest returns the longest spans so far. Those that have not ended count until now. Of several such spans that are
// equally long, it returns that of the first router and service.
func (r *Record) Longest() Longest {
	var open Longest
	keep := func(longest *PlaceSpan, t timer, p ledger.Place) {
		s := t.until(r.now())
		if cmp.Or(cmp.Compare(longest.Length(), s.Length()), cmp.Compare(p.Router, longest.Router),
			cmp.Compare(p.Service, longest.Service)) < 0 {
			*longest = PlaceSpan{s, p}
		}
	}
	for i := range r.places {
		p := &r.places[i]
		keep(&open.NoRow, p.timers[NoRow], p.Place)
		keep(&open.Unreachable, p.hosting.unreachable, p.Place)
	}
	for _, x := range r.rows {
		keep(&open.Unhosted, x.unhosted, r.places[x.place].Place)
	}
	longest := r.longest
	longest.NoRow.keepLonger(open.NoRow.Span, open.NoRow.Place)
	longest.Unhosted.keepLonger(open.Unhosted.Span, open.Unhosted.Place)
	longest.Unreachable.keepLonger(open.Unreachable.Span, open.Unreachable.Place)
	return longest
}

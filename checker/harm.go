package checker

import (
	"cmp"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/checker/internal/property"
	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Harm is the worst that the users of a cluster have suffered in a run. It is a plain count, which knows no excuse.
type Harm struct {
	// Outage is the longest time for which no client could reach a service that should be hosted, or for which the
	// clients of one controller could not for over a minute. A new service has a minute to appear.
	Outage     sim.Duration
	OutageFrom sim.Time
	Service    model.ServiceID
	// OutageAfter has the times of the last outside events that reached the service before its start and its end.
	OutageAfter []sim.Time
	// OutageAt has the controllers whose clients that outage has hit. It is nil if it has hit all clients.
	OutageAt []sim.NodeID
	// TotalOutage is the longest outage of any service that has hit all clients.
	TotalOutage sim.Duration
	// LongOutages has every outage of over a second, ordered by service and then by start.
	LongOutages []LongOutage
	// FailedCalls has the calls that have failed although a healthy host was there, which no outage above covers.
	FailedCalls view.FailedCalls

	// Recreations is how often the cluster has deleted one terminator although it was wanted, at most.
	Recreations uint64
	Recreated   verdict.Subject
	// RecreatedAfter has the times of the first few outside events that those deletes have followed.
	RecreatedAfter []sim.Time
	// Writes has the terminators that have had needless writes or unprompted deletes, by router, service and index.
	Writes []Writes

	// Loops has the series of writes that may be oscillations, in the order in which they have become that long.
	Loops []property.Loop

	// Exemptions names the situations that have excused a repair beyond its deadline, such as no-majority.
	Exemptions []string
}

// A LongOutage is a time in which some clients could not reach a service.
type LongOutage struct {
	Service  model.ServiceID
	From, To sim.Time
	IsTotal  bool // it has hit all clients
	// LastEvent is the time of the last outside event that reached the service before its end.
	LastEvent sim.Time
	// Due is the first deadline of reachable that the service has missed since its start, or sim.Never.
	Due sim.Time
	// OwedFrom is From, unless the outage has begun with the start of the cluster, which explains its first minutes.
	OwedFrom sim.Time
	Router   sim.NodeID // one that should host the service
}

// Writes has the times of the writes of one terminator that the log could have been spared.
type Writes struct {
	verdict.Subject
	// UnpromptedDeletes are those while it was wanted, unless its router has decided on them when it learned of an edit.
	UnpromptedDeletes []sim.Time
	OwnDeletes        []sim.Time // those of them that have followed a fault, and not an edit
	Needless          []sim.Time // writes that have changed nothing
}

// OutagesOf returns the part of LongOutages that is about a service.
func (h *Harm) OutagesOf(service model.ServiceID) []LongOutage {
	byService := func(o LongOutage, s model.ServiceID) int { return cmp.Compare(o.Service, s) }
	first, _ := slices.BinarySearchFunc(h.LongOutages, service, byService)
	end, _ := slices.BinarySearchFunc(h.LongOutages, service+1, byService)
	return h.LongOutages[first:end]
}

// WritesOf returns the writes of a terminator, whichever id it has.
func (h *Harm) WritesOf(s verdict.Subject) Writes {
	i, ok := slices.BinarySearchFunc(h.Writes, s, func(w Writes, s verdict.Subject) int {
		return cmp.Or(cmp.Compare(w.Router, s.Router), cmp.Compare(w.Service, s.Service), cmp.Compare(w.Index, s.Index))
	})
	if !ok {
		return Writes{}
	}
	return h.Writes[i]
}

// Length returns how long the outage has lasted.
func (o LongOutage) Length() sim.Duration { return o.To.Sub(o.From) }

// harm picks the worst of the history.
func (c *Checker) harm(end *property.End) Harm {
	record, h := c.view.History, Harm{Exemptions: c.run.Deadlines.Needed(), Loops: end.Loops}
	var worst history.Outage
	for o := range record.LongestOutages {
		if isBrief := o.Length() <= clock.OutageLimit; isBrief && (o.Initial || o.Controller != 0) {
			continue
		}
		if o.Controller == 0 {
			h.TotalOutage = max(h.TotalOutage, o.Length())
		}
		if o.Length() > worst.Length() {
			worst = o
		}
	}
	if worst.Length() > 0 {
		h.Outage, h.OutageFrom, h.Service, h.OutageAfter = worst.Length(), worst.From, worst.Service, worst.After[:]
		h.OutageAt = controllersHit(record, worst)
	}
	h.LongOutages, h.FailedCalls = c.longOutages(), c.view.MostFailedCalls()
	most := record.MostRecreations()
	h.Recreations, h.RecreatedAfter = most.Count, most.After
	h.Recreated = verdict.Subject{Router: most.Router, Service: most.Service, Index: most.Index}
	for _, place := range end.Places {
		if int(place) < len(c.writes) && len(c.writes[place].UnpromptedDeletes)+len(c.writes[place].Needless) > 0 {
			w := c.writes[place]
			w.Subject = c.run.Subject(place, 0)
			h.Writes = append(h.Writes, w)
		}
	}
	return h
}

// countUnprompted handles the delete of the row of t.
func (c *Checker) countUnprompted(t *view.Term, by model.Origin) {
	if by == model.ByOperator || c.view.Places[t.Place].Want != ledger.Wanted || c.run.Causes.Of(t).ByEdit {
		return
	}
	w := c.writesOf(t.Place)
	w.UnpromptedDeletes = append(w.UnpromptedDeletes, c.view.Now)
	s := c.run.ScopeOf(t.Place)
	if c.view.Clock.Phase(s) == c.view.Clock.Phase(scope.Scope{Router: s.Router, Program: s.Program}) {
		w.OwnDeletes = append(w.OwnDeletes, c.view.Now)
	}
}

// countNeedless handles a write that has changed nothing. A router has to delete even an id that has never had a row.
func (c *Checker) countNeedless(id model.TermID, by model.Origin) {
	i := c.view.Term(id)
	if place, ok := c.view.PlaceOfRow(id); ok && by != model.ByOperator && (i < 0 || c.view.Terms[i].Created != 0) {
		w := c.writesOf(place)
		w.Needless = append(w.Needless, c.view.Now)
	}
}

// writesOf returns the writes of a place so far.
func (c *Checker) writesOf(place int32) *Writes {
	c.writes = append(c.writes, make([]Writes, max(0, int(place)+1-len(c.writes)))...)
	return &c.writes[place]
}

func (c *Checker) longOutages() (all []LongOutage) {
	hosts := map[model.ServiceID]sim.NodeID{}
	for i := range c.view.Places {
		if p := &c.view.Places[i]; hosts[p.Service] == 0 || p.Want == ledger.Wanted {
			hosts[p.Service] = p.Router
		}
	}
	for _, o := range c.view.History.LongOutages() {
		long := LongOutage{o.Service, o.From, o.To, o.Controller == 0, o.After[1], sim.Never, o.From, hosts[o.Service]}
		if o.Initial && o.From < sim.Time(clock.BootTime) {
			long.OwedFrom = clock.BootRepaired
		}
		if c.run.Config.Params.ReachableWithin <= clock.OutageLimit { // Otherwise the deadlines do not count.
			long.Due = c.run.Deadlines.MissedSince(o.Service, o.From)
		}
		all = append(all, long)
	}
	slices.SortStableFunc(all, func(a, b LongOutage) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.From, b.From))
	})
	return all
}

// controllersHit returns the controllers whose clients have had an outage, or nil if all clients have. Routers
// reconnect to one controller after the other, so clients count if they have had nine tenths of it.
func controllersHit(record *history.Record, outage history.Outage) (hit []sim.NodeID) {
	for o := range record.LongestOutages {
		shared := min(o.To, outage.To).Sub(max(o.From, outage.From))
		if o.Service != outage.Service || shared < outage.Length()/10*9 {
			continue
		}
		if o.Controller == 0 {
			return nil
		}
		hit = append(hit, o.Controller)
	}
	return hit
}

package checker

import (
	"cmp"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/checker/internal/property"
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
	// Unprompted counts such deletes for each terminator that has had several, without those that a router has decided
	// on when it learned of an edit.
	Unprompted []Recreations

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
}

// Recreations says how often a terminator was deleted although it was wanted.
type Recreations struct {
	verdict.Subject
	Count uint64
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
	for place, count := range c.unprompted {
		if count > 1 {
			h.Unprompted = append(h.Unprompted, Recreations{c.run.Subject(int32(place), 0), count})
		}
	}
	return h
}

// countUnprompted handles the delete of the row of t.
func (c *Checker) countUnprompted(t *view.Term, by model.Origin) {
	if by == model.ByOperator || c.view.Places[t.Place].Want != ledger.Wanted || c.run.Causes.Of(t).ByEdit {
		return
	}
	c.unprompted = append(c.unprompted, make([]uint64, max(0, int(t.Place)+1-len(c.unprompted)))...)
	c.unprompted[t.Place]++
}

func (c *Checker) longOutages() (all []LongOutage) {
	for _, o := range c.view.History.LongOutages() {
		long := LongOutage{o.Service, o.From, o.To, o.Controller == 0, o.After[1], sim.Never}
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

package checker

import (
	"slices"

	"gyre/checker/internal/scope"
	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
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

	// Recreations is how often the cluster has deleted one terminator although it was wanted, at most.
	Recreations uint64
	Recreated   verdict.Subject
	// RecreatedAfter has the times of the first few outside events that those deletes have followed.
	RecreatedAfter []sim.Time

	// Exemptions names the situations that have excused a repair beyond its deadline, such as no-majority.
	Exemptions []string
}

// A harmMeter measures the Harm of a run.
type harmMeter struct {
	places   []placeHarm
	services []serviceHarm
	longest  Harm // of the outages that have ended
}

type placeHarm struct {
	wanted, reached int // 0 or 1
	recreations     uint64
	after           []sim.Time
}

type serviceHarm struct {
	wanted, reached       int // places
	darkSince             sim.Time
	firstEvent, lastEvent sim.Time // see Harm.OutageAfter
	wasReached            bool
}

func (s *serviceHarm) isDark() bool { return s.wanted > 0 && s.reached == 0 }

func (h *harmMeter) placeChanged(v *view.View, i int32) {
	p := &v.Places[i]
	for int(i) >= len(h.places) {
		h.places = append(h.places, placeHarm{})
	}
	for int(p.Service) >= len(h.services) {
		h.services = append(h.services, serviceHarm{})
	}
	was, s, wanted, reached := &h.places[i], &h.services[p.Service], 0, 0
	if p.Want == ledger.Wanted {
		wanted = 1
	}
	if p.Reached() {
		reached = 1
	}
	if wanted == was.wanted && reached == was.reached {
		return
	}
	s.lastEvent = v.Clock.Phase(scope.OfPlace(p.Place, &v.SDKs)).Since
	if s.isDark() {
		h.longest.keepOutage(p.Service, s, v.Now)
	} else {
		s.darkSince, s.firstEvent = v.Now, s.lastEvent
	}
	s.wanted, s.reached = s.wanted+wanted-was.wanted, s.reached+reached-was.reached
	was.wanted, was.reached, s.wasReached = wanted, reached, s.wanted > 0 && (s.wasReached || s.reached > 0)
}

// keepOutage keeps the present outage of a service if it is the longest. A new service may take a minute to appear.
func (h *Harm) keepOutage(id model.ServiceID, s *serviceHarm, now sim.Time) {
	if length := now.Sub(s.darkSince); length > h.Outage && (s.wasReached || length > defaultOutageLimit) {
		h.Outage, h.OutageFrom, h.Service = length, s.darkSince, id
		h.OutageAfter = []sim.Time{s.firstEvent, s.lastEvent}
	}
}

func (h *harmMeter) deleting(c *Checker, place int32, e *model.Entry) {
	const eventsKept = 3
	if x := &h.places[place]; x.wanted > 0 && e.Origin != model.ByOperator {
		x.recreations++
		if len(x.after) < eventsKept {
			x.after = slices.Compact(append(x.after, c.phaseOf(place).Since))
		}
	}
}

func (h *harmMeter) worst(c *Checker) Harm {
	worst := h.longest
	worst.Exemptions = c.monitor.Needed()
	for id := range h.services {
		if s := &h.services[id]; s.isDark() {
			worst.keepOutage(model.ServiceID(id), s, c.now)
		}
	}
	for id := range c.view.Lamps {
		for _, o := range c.view.Lamps[id].Outages(c.now) {
			if o.Span > max(worst.Outage, defaultOutageLimit) {
				worst.Outage, worst.OutageFrom, worst.Service = o.Span, o.From, model.ServiceID(id)
				worst.OutageAfter = []sim.Time{o.From, o.From.Add(o.Span)}
			}
		}
	}
	for i, x := range h.places {
		if x.recreations > worst.Recreations {
			worst.Recreations, worst.RecreatedAfter = x.recreations, slices.Clone(x.after)
			worst.Recreated = c.subject(int32(i), noTerm)
		}
	}
	return worst
}

// Package wanted summarizes when a run has wanted terminators. Its size depends on the routers, the services and the
// steps of the scenario, so every run can afford it. Every checker.Report has a summary, but only code that can import
// this package reaches it, through [Of].
package wanted

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// A Summary has the periods in which each router should have hosted something, and when each service was last wanted.
// The zero value is empty.
type Summary struct {
	periods  []Period  // those of the routers that have ended
	routers  []counter // by node
	services []counter // by service
}

// A Period is a time in which a router should have hosted at least one terminator.
type Period struct {
	Router   sim.NodeID
	From, To sim.Time // To is sim.Never if the period lasts to the end of the run
}

// A counter counts the wanted terminators of a router or a service.
type counter struct {
	count     int
	since     sim.Time // when count last left zero
	lastEnded sim.Time // the end of the last period, or 0
}

// add changes the count, and reports whether that ends a period. A state that lasts no time is no period.
func (c *counter) add(n int, now sim.Time) (hasEnded bool) {
	if c.count == 0 {
		c.since = now
	}
	c.count += n
	hasEnded = c.count == 0 && now > c.since
	if hasEnded {
		c.lastEnded = now
	}
	return hasEnded
}

func grown(table *[]counter, i int) *counter {
	if i >= len(*table) {
		*table = append(*table, make([]counter, i+1-len(*table))...)
	}
	return &(*table)[i]
}

// Add records that n more terminators of a service are wanted on a router, or fewer if n is negative.
func (s *Summary) Add(now sim.Time, router sim.NodeID, service model.ServiceID, n int) {
	grown(&s.services, int(service)).add(n, now)
	if c := grown(&s.routers, int(router)); c.add(n, now) {
		s.periods = append(s.periods, Period{router, c.since, now})
	}
}

// Periods returns the periods of all routers.
func (s *Summary) Periods() []Period {
	periods := slices.Clone(s.periods)
	for id, c := range s.routers {
		if c.count > 0 {
			periods = append(periods, Period{sim.NodeID(id), c.since, sim.Never})
		}
	}
	return periods
}

// Until returns when a service was last wanted: sim.Never if it still is, and 0 if it never was.
func (s *Summary) Until(service model.ServiceID) sim.Time {
	switch {
	case int(service) >= len(s.services):
		return 0
	case s.services[service].count > 0:
		return sim.Never
	}
	return s.services[service].lastEnded
}

// A Holder is embedded in checker.Report. It has no exported field or method, so it adds nothing to the public API.
type Holder struct{ summary Summary }

func (h *Holder) held() *Summary { return &h.summary }

// Snapshot returns a holder with a copy of the summary.
func (s *Summary) Snapshot() Holder {
	return Holder{Summary{slices.Clone(s.periods), slices.Clone(s.routers), slices.Clone(s.services)}}
}

// Of returns the summary within a *checker.Report.
func Of(report interface{ held() *Summary }) *Summary { return report.held() }

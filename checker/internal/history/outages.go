package history

import (
	"gyre/model"
	"gyre/sim"
	"slices"
)

// Routes says how clients fare with one service. Each field is a set of controllers, with one bit for each.
type Routes struct {
	Serving uint16 // clients ask them: they are members, run, and do not hang
	Reached uint16 // a call through them would succeed
	Known   uint16 // a running router that should host the service has known them
}

// An Outage is a span in which a service was wanted, and some clients could not reach it.
type Outage struct {
	Span
	Service    model.ServiceID
	Controller sim.NodeID // whose clients it has hit, or 0 for all clients
	Initial    bool       // those clients had not reached the service since it became wanted
	// After has the times of the last outside events that reached the service before the start and the end.
	After [2]sim.Time
}

// A Service has the outages of one service.
type Service struct {
	places       []int32
	wanted       int // places
	routes       Routes
	all          clients
	byController []clients
}

// clients follows the outages of a service for all clients, or for those of one controller.
type clients struct {
	outage           timer
	present          Outage
	wasReached       bool
	initial, regular Outage // the longest that have ended

	// These count only the time in which a router that should host the service is running.
	hostUp                 timer
	longestHostUp, inFocus Span
}

// NoPlace stands for the place behind a change that concerns all of them.
const NoPlace = -1

// Service returns the outages of a service.
func (r *Record) Service(id model.ServiceID) *Service {
	s := at(&r.services, int(id))
	if *s == nil {
		*s = &Service{all: clients{present: Outage{Service: id}}, byController: make([]clients, len(r.cluster.Controllers))}
		for k, ctl := range r.cluster.Controllers {
			(*s).byController[k].present = Outage{Service: id, Controller: ctl}
		}
	}
	return *s
}

// SetRoutes records how clients fare with a service after a change of a place.
func (r *Record) SetRoutes(s *Service, routes Routes, place int32) {
	if routes != s.routes {
		s.routes = routes
		r.updateOutages(s, place)
	}
}

func (r *Record) updateOutages(s *Service, place int32) {
	now, isWanted := r.now(), s.wanted > 0
	isTotal := isWanted && s.routes.Serving&s.routes.Reached == 0
	for k := range s.byController {
		c, bit := &s.byController[k], uint16(1)<<k
		fails := s.routes.Serving&^s.routes.Reached&bit != 0
		// The clients of a controller that stops ask another, which does not help them during a total outage.
		r.setOutage(s, c, isWanted && fails || isTotal && c.outage.running, place)
		ended := c.hostUp.set(fails && s.routes.Known&bit != 0, now)
		c.longestHostUp.keepLonger(ended)
		if now > *r.cluster.Focus {
			c.inFocus.keepLonger(ended)
		}
		c.wasReached = isWanted && (c.wasReached || !fails && !isTotal)
	}
	r.setOutage(s, &s.all, isTotal, place)
	s.all.wasReached = isWanted && (s.all.wasReached || !isTotal)
}

func (r *Record) setOutage(s *Service, c *clients, hasOutage bool, place int32) {
	if hasOutage == c.outage.running {
		return
	}
	event := r.now()
	if place != NoPlace {
		event = r.cluster.LastEvent(place)
	}
	if hasOutage {
		c.present.Initial, c.present.After = !c.wasReached, [2]sim.Time{event, event}
	} else if ended, ok := s.presentOutage(c, r.now()); ok {
		ended.After[1] = event
		c.keepLonger(ended)
		if ended.Length() > longOutage {
			r.longOutages = append(r.longOutages, ended)
		}
		if r.outageEnded != nil {
			r.outageEnded(ended)
		}
	}
	c.outage.set(hasOutage, r.now())
}

// presentOutage returns the outage that some clients have now. It reports false if they have none, or if theirs lies
// within an outage of all clients.
func (s *Service) presentOutage(c *clients, now sim.Time) (Outage, bool) {
	o := c.present
	o.Span = c.outage.until(now)
	return o, o.Length() > 0 && (c == &s.all || o.From < s.all.outage.since())
}

func (c *clients) keepLonger(o Outage) {
	longest := &c.regular
	if o.Initial {
		longest = &c.initial
	}
	if o.Length() > longest.Length() {
		*longest = o
	}
}

// eachClients yields each service with all its clients, and then with those of each controller.
func (r *Record) eachClients(yield func(*Service, *clients) bool) {
	for _, s := range r.services {
		if s == nil {
			continue
		}
		if !yield(s, &s.all) {
			return
		}
		for k := range s.byController {
			if !yield(s, &s.byController[k]) {
				return
			}
		}
	}
}

// LongestOutages yields, for each service and group of clients, the longest initial outage, the longest other one, and
// the present one.
func (r *Record) LongestOutages(yield func(Outage) bool) {
	for s, c := range r.eachClients {
		if present, ok := s.presentOutage(c, r.now()); ok && !yield(present) {
			return
		}
		if c.initial.Length() > 0 && !yield(c.initial) || c.regular.Length() > 0 && !yield(c.regular) {
			return
		}
	}
}

// longOutage is what an outage must exceed to be listed.
const longOutage = sim.Second

// LongOutages returns every outage of over a second, including the present ones.
func (r *Record) LongOutages() []Outage {
	all := slices.Clone(r.longOutages)
	for s, c := range r.eachClients {
		if present, ok := s.presentOutage(c, r.now()); ok && present.Length() > longOutage {
			all = append(all, present)
		}
	}
	return all
}

// FailingSince returns since when the clients of the k-th controller have failed to reach the service although a router
// that should host it is running, or Never.
func (s *Service) FailingSince(k int) sim.Time { return s.byController[k].hostUp.since() }

// LongestFailure returns the longest such span so far, and the longest that was not over by the time of the focus.
func (s *Service) LongestFailure(k int, now sim.Time) (longest, inFocus Span) {
	c := &s.byController[k]
	longest, inFocus = c.longestHostUp, c.inFocus
	longest.keepLonger(c.hostUp.until(now))
	inFocus.keepLonger(c.hostUp.until(now))
	return longest, inFocus
}

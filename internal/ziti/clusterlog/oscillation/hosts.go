package oscillation

import (
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// hosts is what the log says of the programs that host services with an SDK, and of the clients that look for them.
type hosts struct {
	Seen    bool                 // the log says when identities are online
	Offline map[string]time.Time // identities that are not
	Back    map[string]time.Time // when those came back that were not
	SDK     map[string]string    // of identities
	Version string               // of the controllers
	Refused map[string]*attempts // of clients that found no terminator, by service
	Asked   map[Place]*attempts  // of programs to host a service; the places have no router
	Clues   map[string]*attempts // messages that tell why something went wrong
}

// attempts are the newest in a row that had no success.
type attempts struct {
	From, To   time.Time
	Times      uint64
	Cause      string // the last one, in OpenZiti's words
	Controller string // that was asked last, if the log says so
	Quote      string // of a clue: the newest line, if it has a reason
	Spoken     bool   // it is from an ordinary log
}

// hostsMax limits each map of hosts.
const hostsMax = 100_000

func newHosts() hosts {
	return hosts{
		Offline: map[string]time.Time{}, Back: map[string]time.Time{}, SDK: map[string]string{},
		Refused: map[string]*attempts{}, Asked: map[Place]*attempts{}, Clues: map[string]*attempts{},
	}
}

// note takes every event.
func (h *hosts) note(e *eventlog.Event) {
	if e.Version != "" && e.Version != h.Version {
		h.Version = e.Version
	}
	service := e.Terminator.Service
	switch e.Kind {
	case eventlog.HostOnline:
		h.Seen = true
		if _, was := h.Offline[e.ID]; was {
			set(h.Back, e.ID, e.Time)
		}
		delete(h.Offline, e.ID)
	case eventlog.HostOffline:
		h.Seen = true
		set(h.Offline, e.ID, e.Time)
	case eventlog.CircuitCreated:
		delete(h.Refused, service)
	case eventlog.TerminatorOnline:
		h.online(service, e.Controller)
	case eventlog.CircuitFailed:
		if e.Cause == noTerminators || e.Cause == noneOnline {
			again(h.Refused, service, e)
		}
	case eventlog.Clue:
		again(h.Clues, e.Cause, e)
	case eventlog.BindAsked:
		again(h.Asked, Place{Service: service, Host: e.ID}, e)
	case eventlog.Created, eventlog.Updated:
		if e.SDK != "" {
			set(h.SDK, e.ID, e.SDK)
		}
	case eventlog.Deleted:
		delete(h.Refused, e.ID)
	}
}

// answered notes that a service has got a terminator or lost it. Older attempts do not matter then.
func (h *hosts) answered(p Place, created bool) {
	if len(h.Asked) > 0 {
		delete(h.Asked, Place{Service: p.Service, Host: p.Host})
	}
	if created {
		delete(h.Refused, p.Service)
	}
}

func set[K comparable, V any](m map[K]V, key K, value V) {
	if len(m) < hostsMax {
		m[key] = value
	}
}

// echoMax is how long after another program a program may write the same.
const echoMax = 100 * time.Millisecond

// again counts one more attempt.
func again[K comparable](m map[K]*attempts, key K, e *eventlog.Event) {
	a := m[key]
	if a == nil {
		a = &attempts{From: e.Time}
		set(m, key, a)
	} else if e.Spoken && e.Time.Sub(a.To) < echoMax {
		return // controller, router and client write the same
	}
	a.To, a.Cause, a.Controller, a.Quote, a.Spoken = e.Time, e.Cause, e.Controller, e.Quote, e.Spoken
	a.Times++
}

// Why a client gets no connection, in OpenZiti's words.
const (
	noTerminators = "NO_TERMINATORS"
	noneOnline    = "NO_ONLINE_TERMINATORS" // there are some, and their routers are away
)

// online notes that a router with a terminator of the service has connected to a controller. Clients that have asked
// another one are still refused.
func (h *hosts) online(service, controller string) {
	if a := h.Refused[service]; a != nil && (a.Cause != noneOnline || a.Controller == controller || a.Controller == "") {
		delete(h.Refused, service)
	}
}

// A program that hosts a service may need some minutes to find another router. Where several terminators go at the same
// moment, nobody has stopped their programs one by one.
const (
	hostMax  = 5 * time.Minute
	crowdMin = 5
	crowdMax = 30 * time.Second
)

// An inspection is how some routers delete a terminator that works: twelve minutes after it was created.
const (
	inspectionMin = 11 * time.Minute
	inspectionMax = 14 * time.Minute
)

// Inspected reports whether a terminator was deleted as such a router does it.
func (f *Finding) Inspected() bool {
	return f.Host != f.Router && f.deleter() != ByOperator && f.Age > inspectionMin && f.Age < inspectionMax
}

// scene is what the judge must know of all places to say what is missing.
type scene struct {
	now    time.Time
	hosted map[Place]int // terminators by service and host
	crowds map[crowd]int // deletes
}

// crowd is a moment at a router.
type crowd struct {
	router string
	moment int64
}

func crowdOf(p *place, g *gap) crowd {
	return crowd{p.Router, g.At.Unix() / int64(crowdMax/time.Second)}
}

func (j *Judge) scene(now time.Time) *scene {
	s := &scene{now, map[Place]int{}, map[crowd]int{}}
	for _, r := range j.Rows {
		s.hosted[Place{Service: r.Place.Service, Host: r.Place.Host}]++
	}
	for _, p := range j.Places {
		if n := len(p.Gaps); n > 0 && p.Rows == 0 {
			s.crowds[crowdOf(p, &p.Gaps[n-1])]++
		}
	}
	return s
}

// vanished returns a finding if a terminator was deleted and has not come back, though no operator wanted that.
func (j *Judge) vanished(p *place, g *gap, s *scene) (f Finding, found bool) {
	sdk := p.Host != p.Router
	since := g.At.Add(-missingMax)
	if !sdk { // a router may learn late of an edit
		since = latest(g.Row.Created, j.From)
	}
	_, gone := j.Hosts.Offline[p.Host]
	early := s.now.Sub(g.At) <= hostMax
	if p.Rows > 0 || early && !(j.ended && sdk) || g.By == ByOperator && g.Tunnel ||
		s.hosted[Place{Service: p.Service, Host: p.Host}] > 0 || sdk && gone || j.Outside.edited(p, since) {
		return f, false
	}
	f = j.wrong(p, NoMissing, g.At, s.now, true, g.Who)
	f.Deletes, f.Before = map[Deleter]uint64{g.By: 1}, j.Outside.newest(p, g.At.Add(-beforeMax)).Kind
	if !g.Row.Created.IsZero() {
		f.Age = g.At.Sub(g.Row.Created)
	}
	if r := j.Hosts.Refused[p.Service]; r != nil && r.To.After(g.At) {
		f.Refused, f.Failure = r.Times, r.Cause
	}
	if g.Spoken && f.Refused == 0 && !f.Inspected() {
		return f, false
	}
	c := crowdOf(p, g)
	next, last := c, c
	next.moment++
	last.moment--
	switch {
	case f.Refused > 0:
		return f, true
	case early && !f.Inspected():
		f.Hidden = []string{"what happened afterwards"}
	case !j.Seen.Edits:
		f.Hidden = []string{"who edits services and policies"}
	case !sdk && j.Outside.edited(p, j.From): // it may have gone for an edit that is older than the terminator
		f.Hidden = []string{"whether the router shall host the service"}
	case !sdk || f.Inspected() || s.crowds[c]+s.crowds[next]+s.crowds[last] >= crowdMin:
		return f, true
	case j.Hosts.Seen:
		f.Hidden = []string{"whether the program has stopped to listen"}
	default:
		f.Hidden = []string{"whether the program still runs"}
	}
	f.doubt()
	return f, true
}

// unserved calls yield for the services that clients ask for in vain, and for the programs that may not host theirs.
func (j *Judge) unserved(s *scene, told map[string]bool, yield func(Finding) bool) bool {
	at := func(p Place, a *attempts, cause string) Finding {
		known := &place{Place: p}
		j.rename(known)
		f := j.wrong(known, NoMissing, a.From, s.now, true, "")
		f.Refused, f.Failure = a.Times, cause
		if cause == noneOnline {
			j.offline(&f, a.Controller)
		}
		if a.Spoken && s.now.Sub(a.To) > hostMax {
			f.Hidden = []string{"whether it has got one since then"}
			f.doubt()
		}
		return f
	}
	served := map[string]bool{}
	for p := range s.hosted {
		served[p.Service] = true
	}
	for service, a := range j.Hosts.Refused {
		// The client asked for that of another instance, or an ordinary log has times of another zone.
		known := served[service] && (a.Cause == noTerminators || a.Spoken && j.Seen.Events)
		if !told[service] && !known && !yield(at(Place{Service: service}, a, a.Cause)) {
			return false
		}
	}
	for p, a := range j.Hosts.Asked {
		_, gone := j.Hosts.Offline[p.Host]
		if s.hosted[p] == 0 && !gone && s.now.Sub(a.From) > hostMax && !yield(at(p, a, BindRefused)) {
			return false
		}
	}
	return true
}

// BindRefused is the failure of a program that asked to host a service and got no terminator.
const BindRefused = "Bind"

// doubt turns a finding into a question.
func (f *Finding) doubt() { f.Verdict.Status, f.Verdict.Rung = unknown() }

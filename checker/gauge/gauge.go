// Package gauge collects the metrics of a run: how many requests there were, how many of them changed nothing, and
// how long clients could not reach a service. It checks no properties; see package checker for that.
package gauge

import (
	"cmp"
	"maps"
	"slices"

	"gyre/checker/ledger"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// Reading is the result of measuring a run.
type Reading struct {
	Creates uint64 // create requests that routers sent
	Removes uint64 // terminators that routers asked to remove
	Busy    uint64 // replies that said busy
	Refused uint64 // replies with any other error
	Peak    uint64 // most requests of one router within one second
	Checked uint64 // terminators that controllers asked routers about
	Log     uint64 // log entries about terminators
	Idle    uint64 // those of them that changed nothing

	Missing Span // longest time for which a wanted terminator had no row
	Dark    Span // longest time for which no client could reach a service on a router, after one could
	Orphan  Span // longest time for which a row was not hosted by its router

	Gossip *Gossip // nil unless the run has ziti-gossip
}

// Span is a stretch of time, with the router and service concerned. Its length is 0 if there was none.
type Span struct {
	Length  sim.Duration
	From    sim.Time
	Router  sim.NodeID
	Service model.ServiceID
}

// Gauge watches one run. It is a sim.Observer.
type Gauge struct {
	reading   Reading
	view      *view.View
	missing   []sim.Time // by place: since when a wanted terminator has no row; Never: it has one, or should have none
	serviceOf []*service // by place
	all       map[ledger.Place]*service

	orphans map[model.TermID]sim.Time // since when the router of a row does not host it
	seconds []second                  // by router

	gossip Gossip
	rows   map[int32][]model.TermID // by place, with gossip
}

// service is a service on a router.
type service struct {
	router       sim.NodeID
	id           model.ServiceID
	places       []int32
	wasReachable bool // a client has been able to reach it
	// unreachableSince is Never while clients can reach the service, or are not meant to.
	unreachableSince sim.Time
}

// second counts the requests of a router within one second.
type second struct {
	at    int64
	count uint64
}

// New returns a gauge for one run of cfg. Entries of cfg.Genesis count as applied before the run.
func New(cfg *model.Config) *Gauge {
	g := &Gauge{view: view.New(cfg), all: map[ledger.Place]*service{}, orphans: map[model.TermID]sim.Time{},
		seconds: make([]second, len(cfg.Routers)), rows: map[int32][]model.TermID{}}
	g.view.Changed = g.updateTimers
	for i := range cfg.Genesis {
		g.view.Begin(&cfg.Genesis[i])
	}
	return g
}

// Input implements sim.Observer. It counts dropped gossip messages, and the busy and error replies that routers
// receive.
func (g *Gauge) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	g.view.Input(s, in)
	if in.Kind == sim.Overflow && hasEntries(&in.Msg) {
		g.gossip.Dropped++
	}
	isReply := in.Kind == sim.Deliver && (in.Msg.Kind == model.CreateReply || in.Msg.Kind == model.RemoveReply)
	if atRouter := g.view.Router(s.Node) >= 0; !isReply || !atRouter {
		return
	}
	switch in.Msg.Code {
	case model.OK: // Successes are not counted.
	case model.Busy:
		g.reading.Busy++
	default:
		g.reading.Refused++
	}
}

// Effect implements sim.Observer. It counts create, remove and validation requests, including refused creates that
// were fast-forwarded instead of simulated, and new log entries.
func (g *Gauge) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	indexBefore := g.view.Log.Index()
	g.view.Effect(s, e)
	g.gossip.count(e)
	m := &e.Msg
	switch {
	case e.Kind == sim.Send && m.Kind == model.CreateRequest:
		g.reading.Creates++
		g.countRate(s, 1)
	// The note stands for m.N creates that were each answered with "busy".
	case e.Kind == sim.Note && m.Kind == model.NoteRefused:
		g.reading.Creates += uint64(m.N)
		g.reading.Busy += uint64(m.N)
		g.countRate(s, uint64(m.N))
	case e.Kind == sim.Send && m.Kind == model.RemoveRequest:
		n := uint64(1)
		if list, ok := m.Body.(*model.TermList); ok {
			n = uint64(len(list.Terms))
		}
		g.reading.Removes += n
		g.countRate(s, 1)
	case e.Kind == sim.Send && m.Kind == model.ValidateRequest:
		if list, ok := m.Body.(*model.CheckList); ok {
			g.reading.Checked += uint64(len(list.Checks))
		}
	// The log has grown, so this effect was the first apply of an entry.
	case g.view.Log.Index() != indexBefore:
		g.countEntry(m.Body.(*model.Entry))
	}
}

// Event implements sim.Observer.
func (g *Gauge) Event(at sim.Time, e sim.Outside) { g.view.Event(at, e) }

// countRate adds n requests to the router's count for the current second and updates the peak rate. It ignores
// other nodes.
func (g *Gauge) countRate(s sim.Stamp, n uint64) {
	router := g.view.Router(s.Node)
	if router < 0 {
		return
	}
	current := &g.seconds[router]
	if thisSecond := int64(s.At) / int64(sim.Second); thisSecond != current.at {
		*current = second{at: thisSecond}
	}
	current.count += n
	g.reading.Peak = max(g.reading.Peak, current.count)
}

// countEntry counts a newly applied log entry about terminators, and whether it changed nothing. If the entry deleted
// an orphan (a terminator in the database that its router does not host), the orphan's timer is stopped.
func (g *Gauge) countEntry(e *model.Entry) {
	changed := false
	for _, fact := range g.view.Log.Facts() { // what applying e has done
		setPolicy := fact.Kind == ledger.Ruled
		changed = changed || fact.Kind == ledger.Created || fact.Kind == ledger.Deleted || setPolicy
		since, wasOrphan := g.orphans[fact.Row.Term]
		// A deleted terminator remains an orphan for as long as some controller's gossip store lists it.
		if wasOrphan && fact.Kind == ledger.Deleted && !g.view.Gossiped(fact.Row.Term) {
			g.keepLongest(&g.reading.Orphan, since, fact.Row.Router, fact.Row.Service)
			delete(g.orphans, fact.Row.Term)
		}
	}
	// The verbs that create and delete terminators come first, up to DeleteTerm.
	if aboutTerminators := e.Verb <= model.DeleteTerm; aboutTerminators {
		g.reading.Log++
		if !changed {
			g.reading.Idle++ // an entry that changed nothing
		}
	}
}

// updateTimers starts or stops three timers after a change of a place (a router's slot for one terminator): for a
// wanted terminator without a database row, for each row that its router does not host, and for an outage of the
// service.
func (g *Gauge) updateTimers(place int32) {
	// Start tracking the places that the view has added since the last call.
	for i := len(g.serviceOf); i <= int(place); i++ {
		g.addPlace(int32(i))
	}
	if g.view.Gossip != nil {
		g.closeHiddenRows(place) // With gossip, rows also disappear without a log entry.
	}
	p, svc := &g.view.Places[place], g.serviceOf[place]
	isMissing := p.Want == ledger.Wanted && len(p.Rows) == 0
	g.setTimer(&g.reading.Missing, &g.missing[place], isMissing, svc)
	for _, i := range p.Rows {
		g.updateOrphanTimer(&g.view.Terms[i], svc)
	}
	g.updateOutageTimer(svc)
}

// updateOrphanTimer starts or stops the timer that measures for how long the database row of t is not hosted by its
// router.
func (g *Gauge) updateOrphanTimer(t *view.Term, svc *service) {
	since, ok := g.orphans[t.ID]
	if !ok {
		since = sim.Never // The timer is not running.
	}
	isOrphan := !g.view.Hosts(t)
	g.setTimer(&g.reading.Orphan, &since, isOrphan, svc)
	g.orphans[t.ID] = since
}

// updateOutageTimer starts or stops the timer for an outage of a service on one router, and keeps the longest outage in
// g.reading.Dark. An outage is a time in which the service is wanted there and clients cannot reach it, although they
// could before.
func (g *Gauge) updateOutageTimer(svc *service) {
	reachable, wanted, hostedBySDK := false, false, false
	for _, i := range svc.places {
		p := &g.view.Places[i]
		reachable, wanted = reachable || p.Reached(), wanted || p.Want == ledger.Wanted
		hostedBySDK = hostedBySDK || p.Index >= model.SDKIndex
	}
	// Forget that the service was reachable once it is no longer wanted. Services of SDK programs are exempt, because a
	// program that restarts wants nothing for a moment.
	svc.wasReachable = (svc.wasReachable || reachable) && (wanted || hostedBySDK)
	inOutage := svc.wasReachable && !reachable && wanted
	g.setTimer(&g.reading.Dark, &svc.unreachableSince, inOutage, svc)
}

// addPlace starts tracking a place. Places must be added in the order of their indexes.
func (g *Gauge) addPlace(place int32) {
	p := &g.view.Places[place]
	at := ledger.Place{Router: p.Router, Service: p.Service}
	x := g.all[at]
	if x == nil {
		x = &service{router: p.Router, id: p.Service, unreachableSince: sim.Never}
		g.all[at] = x
	}
	x.places = append(x.places, place)
	g.serviceOf, g.missing = append(g.serviceOf, x), append(g.missing, sim.Never)
}

// setTimer starts a clock when something goes wrong, and stops it when that is over.
func (g *Gauge) setTimer(longest *Span, since *sim.Time, wrong bool, of *service) {
	switch {
	case wrong && *since == sim.Never:
		*since = g.view.Now
	case !wrong:
		g.keepLongest(longest, *since, of.router, of.id)
		*since = sim.Never
	}
}

// keepLongest stores the interval from since until now in longest if it is longer. It does nothing if since is
// Never.
func (g *Gauge) keepLongest(longest *Span, since sim.Time, router sim.NodeID, service model.ServiceID) {
	if since != sim.Never && g.view.Now.Sub(since) > longest.Length {
		*longest = Span{Length: g.view.Now.Sub(since), From: since, Router: router, Service: service}
	}
}

// Read returns the metrics of the run up to now. A problem that is still going on, such as a missing terminator, counts
// as if it ended now. That does not affect later readings, so the run can continue.
func (g *Gauge) Read(now sim.Time) Reading {
	g.view.Now = now
	reading := g.reading

	// Sort the services, so that the same one is reported each time if several intervals are equally long.
	services := slices.SortedFunc(maps.Values(g.all), func(a, b *service) int {
		return cmp.Or(cmp.Compare(a.router, b.router), cmp.Compare(a.id, b.id))
	})
	for _, svc := range services {
		g.addOpenIntervals(&reading, svc)
	}
	reading.Gossip = g.readGossip(now)
	return reading
}

// addOpenIntervals updates the longest intervals in reading with the problems that svc has at present: a wanted
// terminator is not in the database (Missing), one in the database is not hosted by its router (Orphan), or clients
// cannot reach the service (Dark).
func (g *Gauge) addOpenIntervals(reading *Reading, svc *service) {
	for _, place := range svc.places {
		missingSince := g.missing[place]
		g.keepLongest(&reading.Missing, missingSince, svc.router, svc.id)
		for _, row := range g.view.Places[place].Rows {
			orphanSince := g.orphans[g.view.Terms[row].ID]
			g.keepLongest(&reading.Orphan, orphanSince, svc.router, svc.id)
		}
	}
	g.keepLongest(&reading.Dark, svc.unreachableSince, svc.router, svc.id)
}

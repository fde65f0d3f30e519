package view

import (
	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// This file measures the part of an outage that the cluster could have avoided. A place is calm while there is a leader
// and no fault that reaches the place is in force. Each outside event that reaches it begins a new calm period. An
// outage is avoidable during the calm periods of any place that could end it: one that is wanted, on a router that is
// connected to the clients' controller, and to the issuer of a legacy session.

const (
	// minEventCost is the least time by which one outside event may delay a repair. See eventCost.
	minEventCost = 5 * sim.Second
	// persistentAfter is how much avoidable time makes an outage persistent. It is three times what a single calm
	// period may take, because an event can also make a router wait for its next retry.
	persistentAfter = 3 * sim.Minute
	// maxMildDelay is the longest injected delay that is merely high latency, and so prevents no repair.
	maxMildDelay = 300 * sim.Millisecond
)

// calm holds what is needed to tell since when a place has been calm.
type calm struct {
	hasLeader bool
	byScope   map[scope.Scope]disturbance
	// eventCost is the part of each calm period that the event at its start explains: the time for a delete and a
	// create.
	eventCost sim.Duration
	outages   int // the number of routes that have an avoidable outage now
}

// A disturbance sums up the outside events that have one scope.
type disturbance struct {
	ends   sim.Time // the time of the last event, or of the end of its effect on timers
	faults int      // in force
}

func newCalm(p *model.Params) calm {
	const hopsPerWrite = 8
	return calm{hasLeader: true, byScope: map[scope.Scope]disturbance{},
		eventCost: max(minEventCost, 2*hopsPerWrite*(p.Latency+p.Jitter))}
}

// calmSince returns the start of the current calm period of the terminators in s, or Never.
func (v *View) calmSince(s scope.Scope) sim.Time {
	since := nowOrNever(v.calm.hasLeader, 0)
	for enclosing := range s.Enclosing {
		d := v.calm.byScope[enclosing]
		if d.faults > 0 {
			return sim.Never
		}
		since = max(since, d.ends)
	}
	return since
}

// Healthy reports whether all members of the cluster are up, one of them leads, and no fault that reaches p is in
// force.
func (v *View) Healthy(p *Place) bool {
	return v.serving == v.net.members && v.calmSince(scope.OfPlace(p.Place, &v.SDKs)) <= v.Now
}

// HasFaultFor reports whether a fault is in force that reaches the terminators of a program on a router.
func (v *View) HasFaultFor(router, program sim.NodeID) bool {
	for enclosing := range (scope.Scope{Router: router, Program: program}).Enclosing {
		if v.calm.byScope[enclosing].faults > 0 {
			return true
		}
	}
	return false
}

// disturb handles an event that reaches the places in s: it ends their calm periods.
func (v *View) disturb(s scope.Scope) { v.disturbUntil(s, v.Now) }

// disturbUntil is like disturb, for an event whose effect lasts until a known time.
func (v *View) disturbUntil(s scope.Scope, end sim.Time) {
	d := v.calm.byScope[s]
	if v.calm.outages > 0 && v.Now.Sub(d.ends) >= minEventCost { // Shorter periods never count.
		v.eachPlaceIn(s, func(i int32) { v.countCalmPeriod(&v.Places[i]) })
	}
	d.ends = max(d.ends, end)
	v.calm.byScope[s] = d
}

// leaderChanged handles the election or the loss of a leader, or the crash of a controller.
func (v *View) leaderChanged() {
	v.disturb(scope.All())
	// The first election does not excuse an outage, unless a controller has crashed.
	v.calm.hasLeader = v.Leader.Node != 0 || v.Leader.Term == 0 && !v.net.ctlCrashed
}

// eachPlaceIn visits the places in s.
func (v *View) eachPlaceIn(s scope.Scope, visit func(place int32)) {
	var candidates []int32
	switch {
	case s.Router != 0:
		candidates = v.Routers[v.Router(s.Router)].places
	case s.Service != 0:
		candidates = v.servicePlaces[s.Service]
	case s.Program != 0:
		v.eachPlaceOf(s.Program, visit)
	default:
		for i := range v.Places {
			visit(int32(i))
		}
	}
	for _, i := range candidates {
		if s.Contains(scope.OfPlace(v.Places[i].Place, &v.SDKs)) {
			visit(i)
		}
	}
}

// countCalmPeriod adds the calm period of p so far to the outages that p could end.
func (v *View) countCalmPeriod(p *Place) {
	if p.routes.connected == 0 {
		return
	}
	routes := v.Lamps[p.Service].routes()
	for k := range routes {
		v.addAvoidable(&routes[k], v.avoidableThrough(p, k))
	}
}

// avoidableThrough returns since when p has been calm and could have ended the outage of the clients of the k-th
// controller, or Never.
func (v *View) avoidableThrough(p *Place, k int) sim.Time {
	since := v.Lamps[p.Service].routes()[k].avoidableSince
	if since == sim.Never || !p.routes.connected.has(k) {
		return sim.Never
	}
	since = max(since, v.reachesIssuerSince(p))
	return max(since, p.wantedSince, v.Routers[p.Owner].routableSince[k], v.calmSince(scope.OfPlace(p.Place, &v.SDKs)))
}

// reachesIssuerSince returns since when the router of p has been connected to the controller that has issued the legacy
// session of p's program, or Never. No other controller can verify that session. Without such a session it returns 0.
func (v *View) reachesIssuerSince(p *Place) sim.Time {
	k, isLegacy := v.net.issuers[p.Index]
	if !isLegacy {
		return 0
	}
	r := &v.Routers[p.Owner]
	return nowOrNever(r.routableFrom.has(k), r.routableSince[k])
}

// countCalmPeriods adds the current calm periods of all places of a service to x, its route for the k-th controller.
func (v *View) countCalmPeriods(x *route, s model.ServiceID, k int) {
	if x.avoidableSince == sim.Never || v.Now.Sub(x.avoidableSince) <= min(minEventCost, x.longestAvoidable.Span) {
		return // Such a short outage changes no result.
	}
	earliest := sim.Never
	for _, i := range v.servicePlaces[s] {
		earliest = min(earliest, v.avoidableThrough(&v.Places[i], k))
	}
	v.addAvoidable(x, earliest)
}

// addAvoidable records that the outage of x has been avoidable from a time until now. The periods of several places may
// overlap, and no moment counts twice.
func (v *View) addAvoidable(x *route, from sim.Time) {
	if from >= v.Now {
		return
	}
	x.longestAvoidable.keepLonger(from, v.Now)
	unexplained := v.Now.Sub(max(from.Add(v.calm.eventCost), x.countedUntil))
	if unexplained <= 0 {
		return
	}
	if x.avoidableSum == 0 {
		x.sumSince = x.outageSince
	}
	x.avoidableSum, x.countedUntil = x.avoidableSum+unexplained, v.Now
	if x.avoidableSum > persistentAfter {
		x.longestPersistent.keepLonger(x.sumSince, v.Now)
	}
}

// Late returns the longest avoidable outage of a service for each controller. It is like Lamp.Outages, but counts only
// time in which there was a leader, and a router that should host the service was connected to the controller and free
// of faults. Each outside event that reaches that router's terminator restarts the timer.
func (v *View) Late(s model.ServiceID) []Outage {
	var list []Outage
	for k, x := range v.Lamps[s].routes() {
		v.countCalmPeriods(&x, s, k)
		list = append(list, x.longestAvoidable)
	}
	return list
}

// Persistent returns, for each controller, the longest outage of a service that repeated events do not explain. Each
// event explains the time for a delete and a create, at least five seconds. An outage is persistent if more than three
// minutes remain of the time that Late counts.
func (v *View) Persistent(s model.ServiceID) []Outage {
	var list []Outage
	for k, x := range v.Lamps[s].routes() {
		v.countCalmPeriods(&x, s, k)
		list = append(list, x.longestPersistent)
	}
	return list
}

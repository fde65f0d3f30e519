package view

import (
	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// This file measures the part of an outage that the cluster could have avoided. A place is calm while its clock runs,
// and each restart of that clock begins a new calm period. An outage is avoidable during the calm periods of any place
// that could end it: one that is wanted, on a router that is connected to the clients' controller, to the healthy core,
// and to the issuer of a legacy session.

// EventCost returns the part of each calm period that the event at its start explains: the time for a delete and a
// create.
func (v *View) EventCost() sim.Duration {
	return max(clock.MinEventCost, clock.HopsPerRepair*(v.params.Latency+v.params.Jitter))
}

// Healthy reports whether the cluster has a healthy core, which the router and the program of p can reach.
func (v *View) Healthy(p *Place) bool { return v.healthySince(p) <= v.Now }

// healthySince returns since when the scenario has excused nothing that concerns p, or Never if it does now.
func (v *View) healthySince(p *Place) sim.Time {
	since := v.Clock.UndisturbedSince(scope.OfPlace(p.Place, &v.SDKs))
	return nowOrNever(since != sim.Never && !v.IsProgramCutOff(p) && !v.HasStalePolicies(p), since)
}

// HasFaultFor reports whether a fault is in force that reaches the terminators of a program on a router.
func (v *View) HasFaultFor(router, program sim.NodeID) bool {
	for enclosing := range (scope.Scope{Router: router, Program: program}).Enclosing {
		if v.net.faultsIn[enclosing] > 0 {
			return true
		}
	}
	return false
}

// IsInForce reports whether a fault of a node, or of its link to a peer, has begun and not ended. The kind of a command
// is the name of its message.
func (v *View) IsInForce(kind sim.OutsideKind, node, peer sim.NodeID) bool {
	return v.net.faults[fault{kind, node, peer}] || kind == sim.Crashed && v.net.killed[node]
}

// endCalmPeriods is called before the clock of the places in s restarts, which it has last done at the given time.
func (v *View) endCalmPeriods(s scope.Scope, last sim.Time) {
	if v.avoidableOutages > 0 && v.Now.Sub(last) >= clock.MinEventCost { // Shorter periods never count.
		v.eachPlaceIn(s, func(i int32) { v.countCalmPeriod(&v.Places[i]) })
	}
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
	routes := v.Lamps[p.Service].routes
	for k := range routes {
		v.addAvoidable(&routes[k], v.avoidableThrough(p, k))
	}
}

// avoidableThrough returns since when p has been calm and could have ended the outage of the clients of the k-th
// controller, or Never.
func (v *View) avoidableThrough(p *Place, k int) sim.Time {
	since := v.Lamps[p.Service].routes[k].avoidableSince
	if since == sim.Never || !p.routes.connected.has(k) {
		return sim.Never
	}
	s := scope.OfPlace(p.Place, &v.SDKs)
	since = max(since, v.reachesIssuerSince(p), p.wantedSince, v.Routers[p.Owner].routableSince[k],
		v.reachesCoreSince(&v.Routers[p.Owner]), v.healthySince(p), v.net.unnoticedUntil[[2]sim.NodeID{p.Router, s.Program}])
	if v.Gossip != nil { // The controller may have to fill its store again.
		since = max(since, v.disturbed[k])
	}
	missesGossip := v.Gossip != nil && !v.InCore(v.net.ctls[k])
	if since == sim.Never || missesGossip {
		return sim.Never
	}
	return since.Add(v.SlackSince(s, since))
}

// reachesCoreSince returns when the oldest of a router's working channels to the healthy core began to work, or Never.
// A router cannot write without one, and the time to get one has the longer limit of a redial.
func (v *View) reachesCoreSince(r *Router) sim.Time {
	since := sim.Never
	for k := range v.net.ctls {
		if (r.routableFrom & v.core.members).has(k) {
			since = min(since, r.routableSince[k])
		}
	}
	return since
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
	if x.avoidableSince == sim.Never || v.Now.Sub(x.avoidableSince) <= min(clock.MinEventCost, x.longestAvoidable.Span) {
		return // Such a short outage changes no result.
	}
	v.addAvoidable(x, v.avoidableSince(s, k))
}

// avoidableSince is avoidableThrough for the place of a service that has been calm for longest.
func (v *View) avoidableSince(s model.ServiceID, k int) sim.Time {
	earliest := sim.Never
	for _, i := range v.servicePlaces[s] {
		earliest = min(earliest, v.avoidableThrough(&v.Places[i], k))
	}
	return earliest
}

// addAvoidable records that the outage of x has been avoidable from a time until now.
func (v *View) addAvoidable(x *route, from sim.Time) {
	if from < v.Now {
		x.longestAvoidable.keepLonger(from, v.Now)
	}
}

// AvoidableOutages yields the services and controllers whose clients have an outage that the cluster could end. Each
// Outage covers the time for which that has been so without an interruption. lost is the start of their first outage
// since those clients last reached the service.
func (v *View) AvoidableOutages(yield func(s model.ServiceID, o Outage, lost sim.Time)) {
	for s := 0; v.avoidableOutages > 0 && s < len(v.Lamps); s++ {
		for k := range v.Lamps[s].routes {
			x := &v.Lamps[s].routes[k]
			if x.avoidableSince == sim.Never {
				continue
			}
			if since := v.avoidableSince(model.ServiceID(s), k); since != sim.Never {
				yield(model.ServiceID(s), Outage{since, v.Now.Sub(since), x.controller}, x.lost)
			}
		}
	}
}

// Late returns the longest avoidable outage of a service for each controller. It is like Lamp.Outages, but counts only
// time in which a router that should host the service was connected to the controller, and could reach a healthy
// core. Each outside event that reaches that router's terminator restarts the timer.
func (v *View) Late(s model.ServiceID) []Outage {
	var list []Outage
	for k, x := range v.Lamps[s].routes {
		v.countCalmPeriods(&x, s, k)
		list = append(list, x.longestAvoidable)
	}
	return list
}

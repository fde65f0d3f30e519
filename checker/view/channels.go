package view

import (
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file finds the outages that a router could end by connecting to a controller.

// Estranged returns the current outages of service s that are due to a missing connection, at most one for each
// controller. Such a controller is connected to no router that should host the service, although one of those
// routers knows the controller and could connect to it.
func (v *View) Estranged(s model.ServiceID) (list []Outage) {
	// The service's Lamp tracks its reachability, with one route for each controller k.
	for k, route := range v.Lamps[s].routes {
		ctl := v.net.ctls[k]
		since := v.Lamps[s].history.FailingSince(k)
		inOutage, hasNoRouter := since != sim.Never, route.connected == 0
		if inOutage && hasNoRouter && v.RouterFor(s, ctl) != 0 {
			list = append(list, Outage{From: since, Span: v.Now.Sub(since), At: ctl})
		}
	}
	return list
}

// RouterFor returns a router that should host service s, knows a controller or can hear of it, and that nothing keeps
// from connecting to it. Of several, it is the one that has been undisturbed for longest. It returns 0 if there is
// none.
func (v *View) RouterFor(s model.ServiceID, ctl sim.NodeID) (best sim.NodeID) {
	k := slices.Index(v.net.ctls, ctl)
	since := func(router sim.NodeID) sim.Time { return v.CouldConnectSince(router, ctl) }
	for _, i := range v.servicePlaces[s] {
		r, shouldHost := &v.Routers[v.Places[i].Owner], v.Places[i].routes.expected != 0
		if shouldHost && k >= 0 && v.shouldDial(r, k) && !v.net.paused[r.Node] &&
			v.net.canConnect(r.Node, ctl) && (best == 0 || since(r.Node) < since(best)) {
			best = r.Node
		}
	}
	return best
}

// shouldDial reports whether a router knows the k-th controller, or can hear of it. One that the router has dropped
// after its removal is in no list of members until its return is committed, which takes a majority.
func (v *View) shouldDial(r *Router, k int) bool {
	awaitsMajority := (r.retired & v.net.joining).has(k) && v.core.obstacle != clock.None
	return r.mayDial(k) && !awaitsMajority || v.hearsOf(r, k)
}

// listedFor returns the controllers that a router should find in the lists of members that it is sent, and dial.
// Whether it does is the system's own state, which excuses nothing.
func (v *View) listedFor(r *Router) controllers {
	if r.routableFrom&v.net.members == 0 {
		return 0
	}
	spares := ^controllers(1<<v.net.founders - 1)
	return v.net.members & (spares | v.net.listed) &^ v.net.joining &^ r.forgotten
}

// hearsOf reports whether a router is connected to a healthy leader, which has to tell it of the k-th controller.
func (v *View) hearsOf(r *Router, k int) bool {
	return v.listedFor(r).has(k) && v.InCore(v.Leader.Node) && r.routableFrom&v.net.bitOf(v.Leader.Node) != 0
}

// UnroutableSince returns since when a controller has had no working channel to a router, given that it has none now.
func (v *View) UnroutableSince(router, ctl sim.NodeID) sim.Time {
	return v.Routers[v.Router(router)].routableSince[slices.Index(v.net.ctls, ctl)]
}

// WithoutRouterSince is UnroutableSince for the last of the routers that should host a service.
func (v *View) WithoutRouterSince(s model.ServiceID, ctl sim.NodeID) (since sim.Time) {
	for _, i := range v.servicePlaces[s] {
		if p := &v.Places[i]; p.Want == ledger.Wanted {
			since = max(since, v.UnroutableSince(p.Router, ctl))
		}
	}
	return since
}

// CouldConnectSince returns the time of the last event that may have kept a router from connecting to a controller: one
// of either node, or of their link. If the members of the cluster have changed, or routers share an identity, the
// connection depends on other nodes too, and all events that reach the router count.
func (v *View) CouldConnectSince(router, ctl sim.NodeID) sim.Time {
	x := &v.net
	since := x.dialDisturbedAt(ctl, router)
	r, leader := &v.Routers[v.Router(router)], slices.Index(x.ctls, v.Leader.Node)
	if leader >= 0 && !r.mayDial(slices.Index(x.ctls, ctl)) { // It has yet to learn the address from the leader.
		return max(since, v.Clock.LastRestart(scope.Scope{Router: router}), r.routableSince[leader])
	}
	if x.hasTwins || x.left != 0 || x.members >= 1<<x.founders {
		return max(since, v.Clock.LastRestart(scope.Scope{Router: router}))
	}
	return since
}

// IsDisplacedByTwin reports whether a router has no control channel while another one with its identity has.
func (v *View) IsDisplacedByTwin(router sim.NodeID) bool {
	i := v.Router(router)
	return v.net.hasTwins && i >= 0 && !v.Routers[i].Connected() &&
		slices.ContainsFunc(v.Routers, func(r Router) bool { return r.identity == v.Routers[i].identity && r.Connected() })
}

// releaseIdentity restarts the clocks of the routers that r has displaced until now.
func (v *View) releaseIdentity(r *Router) {
	if !v.net.hasTwins {
		return
	}
	for i := range v.Routers {
		if twin := &v.Routers[i]; twin != r && twin.identity == r.identity && !twin.Connected() {
			v.Clock.Extend(scope.Scope{Router: twin.Node}, v.Now)
		}
	}
}

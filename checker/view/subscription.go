package view

import (
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// A router of OpenZiti subscribes to the policies of one controller, and cannot tell if that has stopped sending them.
// Every algorithm of the model shares that code. This file finds the faults that keep a change from a router.

// A subscription is a router's last request for its policies.
type subscription struct {
	source sim.NodeID
	id     uint64 // of the request, or 0 for a poll
}

// A policyChange has the time and the log index of a change.
type policyChange struct {
	at    sim.Time
	index uint64
}

// HasStalePolicies reports whether a fault keeps the last change of a place's policies from its router: the router's
// controller lags or is out of the core, and has not applied the change.
func (v *View) HasStalePolicies(p *Place) bool {
	change := v.lastChange(p)
	return change.at != 0 && v.isHeldBack(&v.Routers[p.Owner], change)
}

func (v *View) lastChange(p *Place) policyChange {
	if program, ok := v.SDKs.Host(p.Index); ok { // A listener that opens or closes needs no new policy.
		return v.programRuled[program]
	}
	return policyChange{p.wantedSince, p.wantedIndex}
}

// isHeldBack reports whether a fault explains why the controller to which a router subscribes has not applied a change,
// while the router can reach it and so has no reason to leave it.
func (v *View) isHeldBack(r *Router, change policyChange) bool {
	source := r.subscription.source
	k := slices.Index(v.net.ctls, source)
	if k < 0 || v.applied[k] >= change.index || !v.serving.has(k) || !v.net.canConnect(r.Node, source) {
		return false
	}
	if !v.core.members.has(k) {
		return true
	}
	// A lag explains its length for each entry of the backlog. Beyond that, the controller has the usual limit.
	limit := v.timeToApply(k, change.index) + clock.OutageLimit
	since := max(change.at, v.Clock.LastRestart(scope.All()), v.net.touched[[2]sim.NodeID{0, source}])
	return v.net.lag[source] > 0 && v.Now.Sub(since) <= limit
}

// CaughtUpTo notes that a controller has applied the log up to an index, or restored it from a snapshot.
func (v *View) CaughtUpTo(ctl sim.NodeID, index uint64) {
	k := slices.Index(v.net.ctls, ctl)
	if k < 0 {
		return
	}
	if !v.core.members.has(k) || v.net.lag[ctl] > 0 {
		v.endWaitsFor(ctl, index)
	}
	if !v.net.left.has(k) { // Only a member is sent entries. One that has left may replay its old ones.
		v.confirmJoin(ctl)
	}
	if ctl == v.Leader.Node {
		v.load.lastEntry = v.Now
	}
	v.calls.wiped.put(1<<k, false)
	v.applied[k] = index
	if index >= v.Log.Index() || index < v.lastCurrent[k] {
		v.lastCurrent[k] = index
	}
}

// endWaitsFor restarts the clocks of the places that wait for a controller to apply their last change, if that is not
// beyond an index. It must be called before their exemption ends, or the time for which they have waited would count.
func (v *View) endWaitsFor(ctl sim.NodeID, upTo uint64) {
	for i := range v.Routers {
		r := &v.Routers[i]
		if r.subscription.source != ctl {
			continue
		}
		for _, place := range r.places {
			p := &v.Places[place]
			change := v.lastChange(p)
			if change.at != 0 && change.index <= upTo && v.isHeldBack(r, change) {
				v.Clock.Extend(scope.OfPlace(p.Place, &v.SDKs), v.Now)
			}
		}
	}
}

// askedForPolicies handles a subscription or a poll that has arrived at a controller.
func (v *View) askedForPolicies(ctl, router sim.NodeID, m *model.Msg) {
	i := v.Router(router)
	if i < 0 {
		return
	}
	r := &v.Routers[i]
	var id uint64
	if m.Kind == model.Subscribe {
		id = m.Req
		if id < r.subscription.id {
			return // A fault has held it up, and the router has subscribed elsewhere since.
		}
	}
	if r.subscription.source != ctl {
		for _, place := range r.places {
			if p := &v.Places[place]; v.HasStalePolicies(p) {
				v.Clock.Extend(scope.OfPlace(p.Place, &v.SDKs), v.Now)
			}
		}
	}
	r.subscription = subscription{source: ctl, id: id}
}

package view

import (
	"slices"

	"gyre/checker/internal/scope"
	"gyre/sim"
)

// A router of OpenZiti subscribes to the policies of one controller, and cannot tell if that has stopped sending them.
// Every algorithm of the model shares that code. This file finds the faults that keep a change from a router.

// A subscription is a router's last request for its policies.
type subscription struct {
	source sim.NodeID
	at     sim.Time
	// The sums of the jumps since then: forward of the source's clock, and back of the router's.
	endsEarlier, renewedLater sim.Duration
}

// HasStalePolicies reports whether a fault keeps the last change of a place's policies from its router. Either the
// router's controller has been out of the core since before the change, or a clock has jumped, so that the lease has
// ended before the router is due to renew it.
func (v *View) HasStalePolicies(p *Place) bool {
	sub, changed := &v.Routers[p.Owner].subscription, p.wantedSince
	if program, ok := v.SDKs.Host(p.Index); ok { // A listener that opens or closes needs no new policy.
		changed = v.programRuled[program]
	}
	if changed == 0 {
		return false
	}
	sentBy, leaseEnd := changed.Add(v.EventCost()), sub.at.Add(v.params.LeaseTime)
	if k, isOutside := v.sourceOutsideCore(&v.Routers[p.Owner]); isOutside && sentBy >= v.leftCore[k] {
		return true
	}
	return sub.endsEarlier+sub.renewedLater > 0 && sentBy >= max(sub.at, leaseEnd.Add(-sub.endsEarlier)) &&
		v.Now <= leaseEnd.Add(sub.renewedLater+v.params.LeaseCheck+v.EventCost())
}

func (v *View) sourceOutsideCore(r *Router) (k int, isOutside bool) {
	k = slices.Index(v.net.ctls, r.subscription.source)
	return k, k >= 0 && (v.serving &^ v.core.members).has(k) && v.net.canConnect(r.Node, r.subscription.source)
}

// clockJumped notes that the clock of a node was set forward or, by a negative time, back.
func (v *View) clockJumped(node sim.NodeID, by sim.Duration) {
	for i := range v.Routers {
		if r := &v.Routers[i]; node == r.Node {
			r.subscription.renewedLater += max(0, -by)
		} else if node == r.subscription.source {
			r.subscription.endsEarlier += max(0, by)
		}
	}
}

// askedForPolicies handles a subscription or a poll that has arrived at a controller.
func (v *View) askedForPolicies(ctl, router sim.NodeID) {
	i := v.Router(router)
	if i < 0 {
		return
	}
	r := &v.Routers[i]
	if old := r.subscription; old.source != ctl || old.endsEarlier+old.renewedLater > 0 {
		for _, place := range r.places {
			if p := &v.Places[place]; v.HasStalePolicies(p) {
				v.Clock.Extend(scope.OfPlace(p.Place, &v.SDKs), v.Now)
			}
		}
	}
	r.subscription = subscription{source: ctl, at: v.Now}
}

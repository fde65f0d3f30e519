package view

import (
	"slices"

	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// This file decides what a fault of a follower reaches. If the leader keeps a majority without that follower, it
// reaches only the routers and programs that are using the follower.

// A use describes what a router or a program has asked of one controller.
type use struct {
	conn    sim.ConnID // the newest between them
	opened  sim.Time   // when that connection was made
	asked   sim.Time   // when it has last sent a write or, if it is a program, any request
	open    int        // those requests since excused, less the writes that have succeeded
	excused sim.Time   // when a fault of the controller has last reached it for that reason
	// mayReact is set if a fault has spared a router, but may have broken its channel to the controller.
	mayReact bool
}

func (v *View) usesOf(host sim.NodeID) *[maxControllers]use {
	if v.uses[host] == nil {
		v.uses[host] = new([maxControllers]use)
	}
	return v.uses[host]
}

// connected notes a new connection of a node.
func (v *View) connected(node sim.NodeID, in *sim.Input[model.Msg]) {
	if k := slices.Index(v.net.ctls, in.From); k >= 0 && v.net.bitOf(node) == 0 {
		u := &v.usesOf(node)[k]
		u.conn, u.opened = in.Conn, v.Now
	}
}

// Sent notes which controller a router or a program is using, given a message that it sends.
func (v *View) Sent(node sim.NodeID, e *sim.Effect[model.Msg]) {
	isWrite := e.Msg.Kind == model.CreateRequest || e.Msg.Kind == model.RemoveRequest
	if e.Msg.Kind == model.Route {
		v.routed(node, &e.Msg)
	}
	if e.Msg.Kind == model.ValidateSessions {
		v.reactedToReconnect(node)
	}
	if isProgram := node > v.net.lastRouter; !isWrite && !isProgram {
		return
	}
	uses := v.usesOf(node)
	for k := range v.net.ctls {
		if uses[k].conn == e.Conn {
			uses[k].asked = v.Now
			uses[k].open++
		}
	}
}

// answered handles the reply to a router's write.
func (v *View) answered(router sim.NodeID, in *sim.Input[model.Msg]) {
	v.History.Answered(in)
	if k := slices.Index(v.net.ctls, in.From); k >= 0 && in.Msg.Code == model.OK {
		u := &v.usesOf(router)[k]
		u.open = max(0, u.open-1)
	}
}

// reactedToReconnect handles a router that checks or recreates its terminators because a controller has connected, as
// old releases do even for a follower. The fault that broke the channel has then reached it after all.
func (v *View) reactedToReconnect(router sim.NodeID) {
	for k := range v.net.ctls {
		u := &v.usesOf(router)[k]
		justConnected := v.Now.Sub(u.opened) <= v.EventCost() // The channel may be closed again by now.
		if u.mayReact && (justConnected || v.Routers[v.Router(router)].routableFrom.has(k)) {
			u.mayReact = false
			v.reachLate(scope.Scope{Router: router}, v.Now)
		}
	}
}

func (v *View) reachLate(s scope.Scope, at sim.Time) {
	v.Clock.Record(s, at)
	if v.ReachedLate != nil {
		v.ReachedLate(s)
	}
}

// dispensable returns the position of the follower that a fault of a node, or of its link to a peer, concerns. It
// returns -1 unless there is exactly one, and the leader has a healthy majority without it.
func (v *View) dispensable(node, peer sim.NodeID) int {
	follower := v.scopes.FollowerOf(node, peer)
	k := slices.Index(v.net.ctls, follower)
	if k < 0 || !v.net.members.has(k) || !v.InCore(v.Leader.Node) || v.HasMixedVersions() {
		return -1
	}
	affectsRaft := v.scopes.OfLink(node, peer) == scope.All()
	if affectsRaft && !v.net.isMajority(v.core.members&^(1<<k)) {
		return -1
	}
	return k
}

// Reached returns the parts of s that a fault of a node, or of its link to a peer, reaches. s is what it could reach at
// most. Calls at the same time give the same answer.
func (v *View) Reached(s scope.Scope, node, peer sim.NodeID) []scope.Scope {
	k := v.dispensable(node, peer)
	if k < 0 {
		return []scope.Scope{s}
	}
	var parts []scope.Scope
	for i := range v.Routers {
		r := &v.Routers[i]
		switch whole := (scope.Scope{Router: r.Node}); {
		case !s.Contains(whole):
		case v.Gossip != nil && r.subscription.source == v.net.ctls[k]: // The router gossips to that controller.
			parts = append(parts, whole)
		case !v.canUseLeader(r) || v.takeUse(r.Node, k, min(v.Now, nowOrNever(r.Wrong > 0, r.wrongSince))):
			parts = append(parts, whole)
		default:
			for _, place := range r.places {
				if p := &v.Places[place]; v.needs(p, k) {
					parts = append(parts, scope.OfPlace(p.Place, &v.SDKs))
				}
			}
		}
	}
	for _, program := range v.SDKs.Hosts {
		whole := scope.Scope{Program: program}
		if s.Contains(whole) && (s == whole || !v.net.canConnect(program, v.Leader.Node) || v.takeUse(program, k, 0)) {
			parts = append(parts, whole)
		}
	}
	return parts
}

// canUseLeader reports whether the scenario lets a router connect to the leader.
func (v *View) canUseLeader(r *Router) bool {
	return r.mayDial(slices.Index(v.net.ctls, v.Leader.Node)) && v.net.canConnect(r.Node, v.Leader.Node)
}

// takeUse reports whether a fault of the k-th controller may hit a request of a host. Each request makes only the next
// fault count, or one that is lost would let the controller's faults excuse the host for ever. Requests from long
// before the host's present work do not count.
func (v *View) takeUse(host sim.NodeID, k int, busySince sim.Time) bool {
	u := &v.usesOf(host)[k]
	if u.open > 0 && busySince.Sub(u.asked) <= v.params.RequestTimeout+v.EventCost() {
		u.excused, u.open = v.Now, 0
	}
	return u.excused == v.Now
}

// needs reports whether a place depends on the k-th controller, because that has issued its program's legacy session,
// or has to tell its router of a change of policy.
func (v *View) needs(p *Place, k int) bool {
	if issuer, isLegacy := v.net.issuers[p.Index]; isLegacy && issuer == k {
		return true
	}
	change := v.lastChange(p)
	isPending := p.Wrong && p.wrongFrom <= change.at || change.at != 0 && v.applied[k] < change.index
	return isPending && v.Routers[p.Owner].subscription.source == v.net.ctls[k]
}

// recordFault restarts the clocks of what a fault of a node or a link reaches within s.
func (v *View) recordFault(s scope.Scope, node, peer sim.NodeID) {
	if k := v.dispensable(node, peer); k >= 0 && s == scope.All() {
		v.disturbed[k], v.lastFollowerFault = max(v.disturbed[k], v.Now), v.Now
	}
	for _, part := range v.Reached(s, node, peer) {
		v.Clock.Record(part, v.Now)
	}
}

// expectReconnects notes the routers that an injected fault has spared, although it may break one of their channels.
func (v *View) expectReconnects(s scope.Scope, e sim.Outside) {
	k := v.dispensable(e.Node, e.Peer)
	for i := 0; k >= 0 && i < len(v.Routers); i++ {
		if r := &v.Routers[i]; r.Up && (e.Peer == 0 || s.Router == r.Node) {
			v.usesOf(r.Node)[k].mayReact = v.Clock.Phase(scope.Scope{Router: r.Node}).Since < v.Now
		}
	}
}

// extendFor restarts the deadlines of a controller and of what depends on it, and explains no delete.
func (v *View) extendFor(ctl, peer sim.NodeID) {
	if k := v.dispensable(ctl, peer); k >= 0 {
		v.disturbed[k] = max(v.disturbed[k], v.Now)
	}
	for _, part := range v.Reached(scope.All(), ctl, peer) {
		v.Clock.Extend(part, v.Now)
	}
}

// DisturbedAt returns the time of the last event that has concerned a controller, but not all terminators.
func (v *View) DisturbedAt(ctl sim.NodeID) sim.Time {
	if k := slices.Index(v.net.ctls, ctl); k >= 0 {
		return v.disturbed[k]
	}
	return 0
}

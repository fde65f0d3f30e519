package view

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file tracks what can keep a client from a program besides a missing row: a broken link, a paused process, or
// a router that is not connected to the client's controller. The view learns of faults when they are injected, not
// from what the processes believe.

// controllers is a set of controllers, by their position in Config.Controllers and then Config.Spares.
type controllers uint16

// network holds the faults and cluster membership that decide whether clients can reach routers and programs.
type network struct {
	ctls   []sim.NodeID
	up     controllers
	member controllers
	hung   map[sim.NodeID]bool
	links  map[[2]sim.NodeID]linkState // links has an element for each direction of a link that is faulty.
	faults map[fault]bool              // in force
	// calmSince is since when there has been a leader, no fault and no outside event, or Never.
	calmSince  sim.Time
	ahead      map[sim.NodeID]sim.Duration
	ctlCrashed bool     // a controller has crashed
	skewEnds   sim.Time // skewEnds is when the delays caused by a clock jump are over.
}

// linkState is one direction between two nodes.
type linkState struct {
	cut  bool
	dead bool // its present connections carry nothing
	slow sim.Duration
}

// fault is one that lasts, such as a cut from one node to another.
type fault struct {
	kind       sim.OutsideKind
	node, peer sim.NodeID
}

func newNetwork(cfg *model.Config) network {
	x := network{member: 1<<len(cfg.Controllers) - 1, hung: map[sim.NodeID]bool{}, links: map[[2]sim.NodeID]linkState{},
		faults: map[fault]bool{}, ahead: map[sim.NodeID]sim.Duration{}}
	x.ctls = append(append(x.ctls, cfg.Controllers...), cfg.Spares...)
	return x
}

// bitOf returns the set with one controller in it; it is empty for any other node.
func (x *network) bitOf(node sim.NodeID) controllers {
	for i, id := range x.ctls {
		if id == node {
			return 1 << i
		}
	}
	return 0
}

func (s *controllers) put(of controllers, in bool) {
	*s &^= of
	if in {
		*s |= of
	}
}

// asked returns the controllers that clients ask: the members that are up and do not hang.
func (x *network) asked() controllers {
	set := x.up & x.member
	for i, id := range x.ctls {
		if x.hung[id] {
			set &^= 1 << i
		}
	}
	return set
}

// carries reports whether messages pass between two nodes in both directions, soon enough for a dial.
func (x *network) carries(a, b sim.NodeID) bool {
	if len(x.links) == 0 {
		return true
	}
	to, from := x.links[[2]sim.NodeID{a, b}], x.links[[2]sim.NodeID{b, a}]
	return !to.cut && !from.cut && !to.dead && !from.dead && to.slow+from.slow < model.DialWait
}

// canConnect reports whether a new connection between two nodes would carry messages. It is up to them to notice that
// the present one is dead.
func (x *network) canConnect(a, b sim.NodeID) bool {
	to, from := x.links[[2]sim.NodeID{a, b}], x.links[[2]sim.NodeID{b, a}]
	stalled := x.faults[fault{sim.LinkStalled, a, b}] || x.faults[fault{sim.LinkStalled, b, a}]
	return !to.cut && !from.cut && !stalled && to.slow+from.slow < model.DialWait
}

// updateLink applies a change to one direction of a link, and forgets the link once it is healthy.
func (x *network) updateLink(from, to sim.NodeID, change func(l *linkState)) {
	pair := [2]sim.NodeID{from, to}
	l := x.links[pair]
	change(&l)
	if l == (linkState{}) {
		delete(x.links, pair)
	} else {
		x.links[pair] = l
	}
}

// reviveLink handles a new connection between two nodes, which works even if the earlier ones were half-open.
func (v *View) reviveLink(a, b sim.NodeID) {
	if len(v.net.links) > 0 {
		v.net.updateLink(a, b, func(l *linkState) { l.dead = false })
		v.net.updateLink(b, a, func(l *linkState) { l.dead = false })
		v.linkChanged(a, b)
	}
}

// Outside handles an outside event, usually an injected fault or its repair. It updates the state of links, pauses
// and clocks, records whether the fault stays in force, and recomputes the reachability of the nodes involved.
func (v *View) Outside(at sim.Time, e sim.Outside) {
	v.Now = at
	net, lasts := &v.net, false
	f := fault{kind: e.Kind(), node: e.Node, peer: e.Peer}
	switch e.Kind() {
	case sim.Restarted, sim.Commanded, sim.Invoked: // the system's own doing; commands count when they arrive
		return
	case sim.LinkCut, sim.LinkMended:
		f.kind, lasts = sim.LinkCut, e.Kind() == sim.LinkCut
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.cut = lasts })
	case sim.LinkStalled, sim.LinkUnstalled:
		f.kind, lasts = sim.LinkStalled, e.Kind() == sim.LinkStalled
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.dead = lasts })
	case sim.HalfOpened:
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.dead = true })
	case sim.LinkSlowed:
		lasts = e.Span > 0
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.slow = e.Span })
	case sim.Paused, sim.Resumed:
		f.kind, lasts = sim.Paused, e.Kind() == sim.Paused
		v.setPaused(e.Node, lasts)
	// A clock jump can delay timers by as much as the size of the jump.
	case sim.Skewed:
		lasts = e.Span != 0
		net.skewEnds = max(net.skewEnds, at.Add(max(e.Span-net.ahead[e.Node], net.ahead[e.Node]-e.Span)))
		net.ahead[e.Node] = e.Span
	case sim.Crashed:
		net.ctlCrashed = net.ctlCrashed || net.bitOf(e.Node) != 0
	case sim.Overloaded:
		lasts = e.Count > 1
	default:
	}
	v.setFault(f, lasts)
	if e.Peer != 0 {
		v.linkChanged(e.Node, e.Peer)
	}
}

// Told handles an operator's command when it arrives at a node: connecting a router, changing the membership, or
// switching lag or read-only mode. Every command except a lookup or a call counts as a disturbance.
func (v *View) Told(node sim.NodeID, m *model.Msg) {
	net, lasts := &v.net, false
	switch m.Kind {
	case model.OpLookup, model.OpCall:
		return
	case model.OpConnect, model.OpDisconnect:
		if i := v.Router(node); i >= 0 {
			v.Routers[i].learn(net.bitOf(m.Peer), m.Kind == model.OpConnect)
			v.updateSeenBy(i)
		}
	// m.Peer joins the cluster if the flag On is set, and otherwise leaves it.
	case model.OpMember:
		net.member.put(net.bitOf(m.Peer), m.Flags&model.On != 0)
		v.updateServingControllers()
	// m.Aux is the delay of each apply; 0 ends the lag.
	case model.OpLag:
		lasts = m.Aux > 0
	case model.OpReadOnly:
		lasts = m.Flags&model.On != 0
	default:
	}
	// Even a command that does not last restarts the time since the last disturbance.
	v.setFault(fault{kindOf(m.Kind), node, 0}, lasts)
}

func kindOf(command model.Kind) sim.OutsideKind { return sim.OutsideKind(command.String()) }

// endProcessFaults ends the faults that end with a process.
func (x *network) endProcessFaults(node sim.NodeID) {
	for _, kind := range []sim.OutsideKind{sim.Paused, kindOf(model.OpLag), kindOf(model.OpReadOnly)} {
		delete(x.faults, fault{kind, node, 0})
	}
}

// setFault records whether a fault is in force from now on, and restarts the calm period.
func (v *View) setFault(f fault, lasts bool) {
	if lasts {
		v.net.faults[f] = true
	} else {
		delete(v.net.faults, f)
	}
	v.restartCalm()
}

// setPaused records that a process was paused or resumed, and updates what depends on it: a router's connections, the
// set of controllers that serve clients, or the places (a router's slots for terminators) of an SDK host.
func (v *View) setPaused(node sim.NodeID, paused bool) {
	if v.net.hung[node] == paused {
		return
	}
	if paused {
		v.net.hung[node] = true
	} else {
		delete(v.net.hung, node)
	}
	switch i := v.Router(node); {
	case i >= 0:
		r := &v.Routers[i]
		before := r.Connected()
		r.hung = paused
		v.updateSeenBy(i)
		v.updateConnected(r, before)
	case v.net.bitOf(node) != 0:
		v.updateServingControllers()
	default:
		v.eachPlaceOf(node, v.recount)
	}
}

// Hangs reports whether a process is paused. Nothing is expected of it meanwhile, as of one that is down.
func (v *View) Hangs(node sim.NodeID) bool { return v.net.hung[node] }

// Stalled reports whether a place is not hosted, and the program that would have to ask for that hangs.
func (v *View) Stalled(p *Place) bool {
	if len(v.net.hung) == 0 || len(p.Rows) > 0 {
		return false
	}
	host, ok := v.SDKs.Host(p.Index)
	return ok && v.Hangs(host)
}

// linkChanged updates reachability after a change of the link between two nodes.
func (v *View) linkChanged(a, b sim.NodeID) {
	for _, node := range []sim.NodeID{a, b} {
		if i := v.Router(node); i >= 0 {
			v.updateSeenBy(i)
		}
	}
}

// updateSeenBy recomputes which controllers can route a call to a router: those with a control channel over a
// working link, unless the router is paused.
func (v *View) updateSeenBy(router int32) {
	r := &v.Routers[router]
	r.seen = 0
	for _, c := range r.channels {
		if !v.net.hung[r.Node] && v.net.carries(r.Node, c.peer) {
			r.seen |= v.net.bitOf(c.peer)
		}
	}
	for _, i := range r.places {
		v.placeChanged(i)
	}
}

// answers reports whether the program behind a place would answer a dial. A router answers by itself.
func (v *View) answers(p *Place) bool {
	if len(v.net.hung) == 0 && len(v.net.links) == 0 {
		return true
	}
	host, ok := v.SDKs.Host(p.Index)
	return !ok || !v.net.hung[host] && v.net.carries(host, p.Router)
}

// Estranged returns the current outages of service s that are due to a missing connection, at most one for each
// controller. Such a controller is connected to no router that should host the service, although one of those
// routers knows the controller and could connect to it.
func (v *View) Estranged(s model.ServiceID) (list []Outage) {
	// x is the reachability of the service through the k-th controller. Bit k of r.knows is set if router r knows that
	// controller.
	for k, x := range v.Lamps[s].routes() {
		at := v.net.ctls[k]
		if x.outageSince == sim.Never || x.connected > 0 || !slices.ContainsFunc(v.Places, func(p Place) bool {
			r := &v.Routers[p.Owner]
			return p.Service == s && p.routes.expected != 0 && r.knows>>k&1 == 1 && !v.net.hung[r.Node] &&
				v.net.canConnect(r.Node, at)
		}) {
			continue
		}
		list = append(list, Outage{From: x.outageSince, Span: v.Now.Sub(x.outageSince), At: at})
	}
	return list
}

package view

import (
	"slices"

	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// This file tracks what can keep a client from a program besides a missing row: a broken link, a paused process, or
// a router that is not connected to the client's controller. The view learns of faults when they are injected, not
// from what the processes believe.

// controllers is a set of controllers, by their position in Config.Controllers and then Config.Spares.
type controllers uint16

const maxControllers = 16

// network holds the faults and cluster membership that decide whether clients can reach routers and programs.
type network struct {
	ctls    []sim.NodeID
	up      controllers
	members controllers
	// joining has the controllers that a leader was asked to add, and that nobody has listed as members yet.
	joining controllers
	// left has the controllers that the operator has ever removed, and rejoining those of them that it has added again.
	left, rejoining controllers
	listIndex       uint64 // of the newest list of members that a leader has sent
	paused          map[sim.NodeID]bool
	links           map[[2]sim.NodeID]linkState // links has an element for each direction of a link that is faulty.
	faults          map[fault]bool              // in force
	// unaware has the pairs of controllers of which the first may still hold a half-open connection to the second.
	unaware    [][2]sim.NodeID
	clockSkew  map[sim.NodeID]sim.Duration
	ctlCrashed bool // a controller has crashed
	// keepAlive is set if routers drop the terminators of a program from which they are partitioned.
	keepAlive bool
	// issuers maps the index of a listener with a legacy session to the position of its issuer in ctls.
	issuers map[uint16]int
}

// linkState is one direction between two nodes.
type linkState struct {
	partitioned bool
	halfOpen    bool // its present connections carry nothing
	delay       sim.Duration
}

// fault is one that lasts, such as a cut from one node to another.
type fault struct {
	kind       sim.OutsideKind
	node, peer sim.NodeID
}

func newNetwork(cfg *model.Config) network {
	x := network{members: 1<<len(cfg.Controllers) - 1, paused: map[sim.NodeID]bool{}, links: map[[2]sim.NodeID]linkState{},
		faults: map[fault]bool{}, clockSkew: map[sim.NodeID]sim.Duration{}, keepAlive: cfg.Params.KeepAlive > 0}
	x.ctls = append(append(x.ctls, cfg.Controllers...), cfg.Spares...)
	x.issuers = map[uint16]int{}
	for i := range cfg.Hosted {
		if k := slices.Index(x.ctls, cfg.Hosted[i].Issuer); k >= 0 {
			x.issuers[cfg.Hosted[i].Index] = k
		}
	}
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

// has reports whether the k-th controller is in the set.
func (s controllers) has(k int) bool { return s>>k&1 == 1 }

// servingControllers returns the controllers that clients ask: the members that are up and do not hang.
func (x *network) servingControllers() controllers {
	set := x.up & x.members
	for i, id := range x.ctls {
		if x.paused[id] {
			set &^= 1 << i
		}
	}
	return set
}

// passesMessages reports whether messages pass between two nodes in both directions, soon enough for a dial.
func (x *network) passesMessages(a, b sim.NodeID) bool {
	if len(x.links) == 0 {
		return true
	}
	to, from := x.links[[2]sim.NodeID{a, b}], x.links[[2]sim.NodeID{b, a}]
	return !to.partitioned && !from.partitioned && !to.halfOpen && !from.halfOpen && to.delay+from.delay < model.DialWait
}

// canConnect reports whether a new connection between two nodes would carry messages. It is up to them to notice that
// the present one is dead.
func (x *network) canConnect(a, b sim.NodeID) bool {
	to, from := x.links[[2]sim.NodeID{a, b}], x.links[[2]sim.NodeID{b, a}]
	stalled := x.faults[fault{sim.LinkStalled, a, b}] || x.faults[fault{sim.LinkStalled, b, a}]
	return !to.partitioned && !from.partitioned && !stalled && to.delay+from.delay < model.DialWait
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
		v.net.updateLink(a, b, func(l *linkState) { l.halfOpen = false })
		v.net.updateLink(b, a, func(l *linkState) { l.halfOpen = false })
		v.linkChanged(a, b)
	}
}

// peerGreeted handles a hello that a controller has received from another one, and so accepted their new connection.
// While it holds a half-open one, it refuses new ones and may miss the whole log. That fault ends only here.
func (v *View) peerGreeted(receiver, sender sim.NodeID) {
	before := len(v.net.unaware)
	v.net.unaware = slices.DeleteFunc(v.net.unaware, func(pair [2]sim.NodeID) bool {
		return pair == [2]sim.NodeID{receiver, sender}
	})
	if len(v.net.unaware) < before {
		v.disturb(scope.All())
	}
}

// Outside handles an outside event, usually an injected fault or its repair. It updates the state of links, pauses
// and clocks, records whether the fault stays in force, and recomputes the reachability of the nodes involved.
func (v *View) Outside(at sim.Time, e sim.Outside) {
	v.Now = at
	net, staysInForce := &v.net, false
	// f is the key under which the fault is recorded. A repair takes the kind of its fault, so that it clears that record.
	f := fault{kind: e.Kind(), node: e.Node, peer: e.Peer}
	switch e.Kind() {
	case sim.Restarted, sim.Commanded, sim.Invoked: // the system's own doing; commands count when they arrive
		return
	case sim.LinkCut, sim.LinkMended:
		f.kind, staysInForce = sim.LinkCut, e.Kind() == sim.LinkCut
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.partitioned = staysInForce })
		if net.keepAlive {
			v.eachPlaceOf(max(e.Node, e.Peer), v.updateWrong) // Programs have the highest IDs.
		}
	case sim.LinkStalled, sim.LinkUnstalled:
		f.kind, staysInForce = sim.LinkStalled, e.Kind() == sim.LinkStalled
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.halfOpen = staysInForce })
	case sim.HalfOpened:
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.halfOpen = true })
		// A controller refuses new connections from a peer while it holds a half-open one; see peerGreeted.
		if betweenControllers := net.bitOf(e.Node) != 0 && net.bitOf(e.Peer) != 0; betweenControllers {
			net.unaware = append(net.unaware, [2]sim.NodeID{e.Peer, e.Node})
		}
	case sim.LinkSlowed:
		staysInForce = e.Span > maxMildDelay
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.delay = e.Span })
	case sim.Paused, sim.Resumed:
		f.kind, staysInForce = sim.Paused, e.Kind() == sim.Paused
		v.setPaused(e.Node, staysInForce)
	// A clock jump can delay timers by as much as the size of the jump.
	case sim.Skewed:
		staysInForce = e.Span != 0
		jump := e.Span - net.clockSkew[e.Node]
		v.disturbUntil(v.scopes.OfNode(e.Node), at.Add(max(jump, -jump)))
		net.clockSkew[e.Node] = e.Span
	case sim.Crashed:
		if isController := net.bitOf(e.Node) != 0; isController {
			net.ctlCrashed = true // From now on, even the first election excuses an outage.
			v.leaderChanged()
		}
	case sim.Cloned:
		reached, _ := v.scopes.OfEvent(e)
		v.disturb(reached)
	case sim.Overloaded:
		slowdown := e.Count
		staysInForce = slowdown > 1
	default:
	}

	v.setFault(f, staysInForce)
	if e.Peer != 0 {
		v.linkChanged(e.Node, e.Peer)
	}
}

// Told updates the view when an operator's command arrives at a node. The command may connect or disconnect a router,
// change the raft membership, or switch lag or read-only mode. It ends the calm period of the places that it
// reaches. Lag and read-only mode also count as faults for as long as they are on.
func (v *View) Told(node sim.NodeID, m *model.Msg) {
	reached, ok := v.scopes.OfCommand(node, m)
	if !ok {
		return
	}
	net, staysInForce := &v.net, false
	switch m.Kind {
	case model.OpEntry:
		v.disturb(reached)
		return
	case model.OpConnect, model.OpDisconnect:
		if i := v.Router(node); i >= 0 {
			v.Routers[i].setKnown(net.bitOf(m.Peer), m.Kind == model.OpConnect)
			v.updateRoutableFrom(i)
		}
	case model.OpMember:
		if m.Flags&model.On != 0 {
			v.askedToAdd(node, m.Peer)
			break
		}
		for _, set := range []*controllers{&net.members, &net.joining, &net.rejoining} {
			set.put(net.bitOf(m.Peer), false)
		}
		v.updateServingControllers()
		net.left |= net.bitOf(m.Peer)
		for i := range v.Routers {
			v.Routers[i].retired |= net.bitOf(m.Peer)
		}
	case model.OpLag:
		applyDelay := sim.Duration(m.Aux)
		staysInForce = applyDelay > maxMildDelay
	case model.OpReadOnly:
		staysInForce = m.Flags&model.On != 0
	default:
	}
	// Even a command that does not last restarts the time since the last disturbance.
	v.setFault(fault{kindOf(m.Kind), node, 0}, staysInForce)
}

func kindOf(command model.Kind) sim.OutsideKind { return sim.OutsideKind(command.String()) }

// endProcessFaults ends the faults that end with a process.
func (v *View) endProcessFaults(node sim.NodeID) {
	for _, kind := range []sim.OutsideKind{sim.Paused, kindOf(model.OpLag), kindOf(model.OpReadOnly)} {
		if f := (fault{kind, node, 0}); v.net.faults[f] {
			v.setFault(f, false)
		}
	}
}

// HasFault reports whether a fault is in force.
func (v *View) HasFault() bool { return len(v.net.faults) > 0 }

// setFault records whether a fault is in force from now on, and ends the calm period of the places that it reaches.
func (v *View) setFault(f fault, lasts bool) {
	reached := v.scopes.OfLink(f.node, f.peer)
	v.disturb(reached)
	d := v.calm.byScope[reached]
	switch {
	case lasts && !v.net.faults[f]:
		v.net.faults[f] = true
		d.faults++
	case !lasts && v.net.faults[f]:
		delete(v.net.faults, f)
		d.faults--
	}
	v.calm.byScope[reached] = d
}

// setPaused records that a process was paused or resumed, and updates what depends on it: a router's connections, the
// set of controllers that serve clients, or the places (a router's slots for terminators) of an SDK host.
func (v *View) setPaused(node sim.NodeID, paused bool) {
	if v.net.paused[node] == paused {
		return
	}
	if paused {
		v.net.paused[node] = true
	} else {
		delete(v.net.paused, node)
	}
	switch i := v.Router(node); {
	case i >= 0:
		r := &v.Routers[i]
		wasConnected := r.Connected()
		r.paused = paused
		v.updateRoutableFrom(i)
		v.updateConnected(r, wasConnected)
	case v.net.bitOf(node) != 0: // a controller
		v.updateServingControllers()
	default: // a program with an SDK
		v.eachPlaceOf(node, v.updateWrong)
	}
}

// Hangs reports whether a process is paused. Nothing is expected of it meanwhile, as of one that is down.
func (v *View) Hangs(node sim.NodeID) bool { return v.net.paused[node] }

// Stalled reports whether a place is not hosted, and the program that would have to ask for that hangs or is
// partitioned from the router.
func (v *View) Stalled(p *Place) bool {
	if len(v.net.paused) == 0 && len(v.net.links) == 0 || len(p.Rows) > 0 {
		return false
	}
	host, ok := v.SDKs.Host(p.Index)
	return ok && (v.Hangs(host) || v.net.keepAlive && v.net.partitioned(host, p.Router))
}

// partitioned reports whether the link between two nodes is cut in either direction.
func (x *network) partitioned(a, b sim.NodeID) bool {
	return x.links[[2]sim.NodeID{a, b}].partitioned || x.links[[2]sim.NodeID{b, a}].partitioned
}

// linkChanged updates reachability after a change of the link between two nodes.
func (v *View) linkChanged(a, b sim.NodeID) {
	for _, node := range []sim.NodeID{a, b} {
		if i := v.Router(node); i >= 0 {
			v.updateRoutableFrom(i)
		}
	}
}

// updateRoutableFrom recomputes which controllers can route a call to a router: those with a control channel over a
// working link, unless the router is paused. router is an index into v.Routers.
func (v *View) updateRoutableFrom(router int32) {
	r := &v.Routers[router]
	before := r.routableFrom
	r.routableFrom = 0 // a set with one bit for each controller
	for _, c := range r.channels {
		if !v.net.paused[r.Node] && v.net.passesMessages(r.Node, c.peer) {
			r.routableFrom |= v.net.bitOf(c.peer)
		}
	}
	for k := range v.net.ctls {
		if r.routableFrom.has(k) && !before.has(k) {
			r.routableSince[k] = v.Now
		}
	}
	// Whether clients can reach the router's terminators (its places) depends on that set.
	for _, i := range r.places {
		v.placeChanged(i)
	}
}

// programAnswers reports whether the program behind a place would answer a dial. A router answers by itself.
func (v *View) programAnswers(p *Place) bool {
	if len(v.net.paused) == 0 && len(v.net.links) == 0 {
		return true
	}
	host, ok := v.SDKs.Host(p.Index)
	return !ok || !v.net.paused[host] && v.net.passesMessages(host, p.Router)
}

// Estranged returns the current outages of service s that are due to a missing connection, at most one for each
// controller. Such a controller is connected to no router that should host the service, although one of those
// routers knows the controller and could connect to it.
func (v *View) Estranged(s model.ServiceID) (list []Outage) {
	// The service's Lamp tracks its reachability, with one route for each controller k.
	for k, route := range v.Lamps[s].routes() {
		ctl := v.net.ctls[k]
		inOutage, hasNoRouter := route.outageSince != sim.Never, route.connected == 0
		if inOutage && hasNoRouter && v.hostCouldConnect(s, k) {
			list = append(list, Outage{From: route.outageSince, Span: v.Now.Sub(route.outageSince), At: ctl})
		}
	}
	return list
}

// hostCouldConnect reports whether some router that should host service s knows the k-th controller, and nothing keeps
// it from connecting to that controller.
func (v *View) hostCouldConnect(s model.ServiceID, k int) bool {
	return slices.ContainsFunc(v.Places, func(p Place) bool {
		r := &v.Routers[p.Owner]
		shouldHost := p.Service == s && p.routes.expected != 0
		return shouldHost && r.mayDial(k) && !v.net.paused[r.Node] && v.net.canConnect(r.Node, v.net.ctls[k])
	})
}

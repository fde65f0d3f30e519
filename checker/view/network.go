package view

import (
	"cmp"
	"math/bits"
	"slices"

	"gyre/checker/internal/clock"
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
	ctls      []sim.NodeID
	up        controllers
	members   controllers
	nonVoters controllers
	demoted   controllers            // voters whose vote the operator has taken away, unless raft has lost that request
	founders  int                    // the members at the start, which come first in ctls
	versions  [maxControllers]uint64 // as in their hellos; 0 is not known
	// joining has the controllers that a leader was asked to add, and that nobody has listed as members yet.
	joining controllers
	// left has the controllers that the operator has ever removed, and rejoining those of them that it has added again.
	left, rejoining controllers
	listed          controllers // that any list of members has named
	leftAt          uint64      // the end of the log at the last removal
	listIndex       uint64      // of the newest list of members that a leader has sent
	paused          map[sim.NodeID]bool
	links           map[[2]sim.NodeID]linkState // links has an element for each direction of a link that is faulty.
	faults          map[fault]bool              // in force
	faultsIn        map[scope.Scope]int         // their number
	killed          map[sim.NodeID]bool         // by the scenario; a process that has exited owes its restart
	lag             map[sim.NodeID]sim.Duration
	load            map[sim.NodeID]int
	// touched has the time of the last event of each link, under its nodes in order, and of each node, under 0 and itself.
	touched map[[2]sim.NodeID]sim.Time
	// dialsDisturbed is like touched, without the faults that cannot make a dial fail.
	dialsDisturbed map[[2]sim.NodeID]sim.Time
	hasTwins       bool
	// unaware has the pairs of controllers of which the first may still hold a half-open connection to the second.
	unaware    [][2]sim.NodeID
	lastRouter sim.NodeID // Programs have higher IDs.
	ctlCrashed bool       // a controller has crashed
	// unnoticedUntil says, for a router and a program, until when the program may hold a connection that the router
	// has lost.
	unnoticedUntil map[[2]sim.NodeID]sim.Time
	// halfOpenedAt says when the first node last lost a connection without the second noticing.
	halfOpenedAt map[[2]sim.NodeID]sim.Time
	// keepAlive is set if routers drop the terminators of a program from which they are partitioned.
	keepAlive bool
	// issuers maps the index of a listener with a legacy session to the position of its issuer in ctls.
	issuers map[uint16]int

	totalDelay   sim.Duration // the sum over links
	longestDelay sim.Duration // of any link so far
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
		faults: map[fault]bool{}, keepAlive: cfg.Params.KeepAlive > 0}
	x.ctls = append(append(x.ctls, cfg.Controllers...), cfg.Spares...)
	x.issuers, x.faultsIn, x.killed = map[uint16]int{}, map[scope.Scope]int{}, map[sim.NodeID]bool{}
	x.lag, x.load, x.founders = map[sim.NodeID]sim.Duration{}, map[sim.NodeID]int{}, len(cfg.Controllers)
	x.touched, x.hasTwins = map[[2]sim.NodeID]sim.Time{}, len(cfg.Twins) > 0
	x.dialsDisturbed, x.unnoticedUntil = map[[2]sim.NodeID]sim.Time{}, map[[2]sim.NodeID]sim.Time{}
	x.halfOpenedAt = map[[2]sim.NodeID]sim.Time{}
	x.lastRouter = slices.Max(append([]sim.NodeID{0}, cfg.Routers...))
	x.nonVoters = x.members &^ (1<<cmp.Or(cfg.Voters, x.founders) - 1)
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

// isMajority reports whether a set has more than half of the voters. Nothing tells whether a demotion has been
// committed, so that has to hold with it and without it.
func (x *network) isMajority(set controllers) bool {
	isMostOf := func(voters controllers) bool {
		return 2*bits.OnesCount16(uint16(set&voters)) > bits.OnesCount16(uint16(voters))
	}
	voters := x.members &^ x.nonVoters
	return isMostOf(voters) && (voters&^x.demoted == 0 || isMostOf(voters&^x.demoted))
}

// setVote records whether the operator wants a controller to vote.
func (x *network) setVote(ctl sim.NodeID, votes bool) {
	if bit := x.bitOf(ctl); votes || x.members&bit == 0 {
		x.nonVoters.put(bit, !votes)
		x.demoted &^= bit
	} else {
		x.demoted |= bit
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
	if len(x.faults) == 0 {
		return true
	}
	return !x.isBlocked(a, b) && x.roundTrip(a, b) < model.DialWait
}

// isBlocked reports whether the scenario lets no round trip between two nodes end, however long they wait.
func (x *network) isBlocked(a, b sim.NodeID) bool {
	// A stall holds up only the present connections, and a router dials a controller again.
	isControlChannel := x.bitOf(min(a, b)) != 0 && x.bitOf(max(a, b)) == 0 && max(a, b) <= x.lastRouter
	stalled := (x.faults[fault{sim.LinkStalled, a, b}] || x.faults[fault{sim.LinkStalled, b, a}]) && !isControlChannel
	return x.partitioned(a, b) || stalled
}

// BlocksAnswers reports whether the scenario lets no answer to a write reach a router, or else a program on it,
// whatever their timeouts are. A delay never does that.
func (v *View) BlocksAnswers(router, program sim.NodeID) bool {
	x, i := &v.net, v.Router(router)
	switch {
	case len(x.faults) == 0 || i < 0:
		return false
	case program != 0 && x.isBlocked(program, router):
		return true
	}
	for k, ctl := range x.ctls {
		isKnown := v.Routers[i].mayDial(k) || v.Routers[i].To(ctl)
		if isKnown && v.serving.has(k) && !x.isBlocked(router, ctl) && !x.isBlocked(ctl, v.Leader.Node) {
			return false
		}
	}
	return true
}

// AddedRoundTrip returns how much longer the links that are slowed now can make a write and its answer take.
func (v *View) AddedRoundTrip() sim.Duration {
	return min(v.net.totalDelay, hopsPerWrite*v.net.longestDelay)
}

// dialDisturbedAt returns the time of the last event that may have broken a connection between two nodes. a has the
// lower ID.
func (x *network) dialDisturbedAt(a, b sim.NodeID) sim.Time {
	return max(x.dialsDisturbed[[2]sim.NodeID{a, b}], x.dialsDisturbed[[2]sim.NodeID{0, a}],
		x.dialsDisturbed[[2]sim.NodeID{0, b}])
}

// updateLink applies a change to one direction of a link, and forgets the link once it is healthy.
func (x *network) updateLink(from, to sim.NodeID, change func(l *linkState)) {
	pair := [2]sim.NodeID{from, to}
	l := x.links[pair]
	x.totalDelay -= l.delay
	change(&l)
	x.totalDelay, x.longestDelay = x.totalDelay+l.delay, max(x.longestDelay, l.delay)
	if l == (linkState{}) {
		delete(x.links, pair)
	} else {
		x.links[pair] = l
	}
}

// reviveLink handles a new connection between two nodes, which works even if the earlier ones were half-open.
func (v *View) reviveLink(a, b sim.NodeID) {
	if len(v.net.links) > 0 {
		if pair := [2]sim.NodeID{a, b}; v.net.unnoticedUntil[pair] > v.Now {
			v.net.unnoticedUntil[pair] = v.Now
		}
		v.net.updateLink(a, b, func(l *linkState) { l.halfOpen = false })
		v.net.updateLink(b, a, func(l *linkState) { l.halfOpen = false })
		v.linkChanged(a, b)
	}
}

// peerGreeted handles a hello that a controller has received from another one, and so accepted their new connection.
// While it holds a half-open one, it refuses new ones and may miss the whole log. That fault ends only here.
func (v *View) peerGreeted(receiver, sender sim.NodeID, version uint64) {
	if k := slices.Index(v.net.ctls, sender); k >= 0 {
		wasMixed := v.HasMixedVersions()
		v.net.versions[k] = version
		if v.HasMixedVersions() != wasMixed { // The restart of a follower turns out to have been an upgrade.
			v.Clock.Extend(scope.All(), v.Now)
		}
	}
	before := len(v.net.unaware)
	v.net.unaware = slices.DeleteFunc(v.net.unaware, func(pair [2]sim.NodeID) bool {
		return pair == [2]sim.NodeID{receiver, sender}
	})
	if len(v.net.unaware) < before && !v.scopes.IsAmongFollowers(receiver, sender) {
		v.extendFor(receiver, sender)
	}
}

// Outside handles an outside event, usually an injected fault or its repair. It updates the state of links, pauses
// and clocks, records whether the fault stays in force, and recomputes the reachability of the nodes involved.
func (v *View) Outside(at sim.Time, e sim.Outside) {
	v.Now = at
	reached, reaches := v.scopes.OfEvent(e)
	if reaches {
		v.recordFault(reached, e.Node, e.Peer)
		v.expectReconnects(reached, e)
	}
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
		net.unnoticedUntil[[2]sim.NodeID{e.Node, e.Peer}] = at.Add(clock.ProgramProbe)
		net.halfOpenedAt[[2]sim.NodeID{e.Node, e.Peer}] = at
		// A controller refuses new connections from a peer while it holds a half-open one; see peerGreeted.
		if betweenControllers := net.bitOf(e.Node) != 0 && net.bitOf(e.Peer) != 0; betweenControllers {
			net.unaware = append(net.unaware, [2]sim.NodeID{e.Peer, e.Node})
		}
	case sim.LinkSlowed:
		staysInForce = e.Span > 0
		if was := net.links[[2]sim.NodeID{e.Node, e.Peer}].delay; reaches && e.Span < was && was >= model.DialWait {
			defer v.awaitDrain(reached, e.Node, e.Peer, at.Add(was)) // once the core is up to date
		}
		net.updateLink(e.Node, e.Peer, func(l *linkState) { l.delay = e.Span })
	case sim.Paused, sim.Resumed:
		f.kind, staysInForce = sim.Paused, e.Kind() == sim.Paused
		v.setPaused(e.Node, staysInForce)
	case sim.Skewed:
		staysInForce = e.Span != 0
	case sim.Crashed:
		net.killed[e.Node], net.ctlCrashed = true, net.ctlCrashed || net.bitOf(e.Node) != 0
	case sim.Overloaded:
		net.load[e.Node], staysInForce = e.Count, e.Count > 1
	case sim.Wiped:
		v.calls.wiped |= net.bitOf(e.Node)
		v.loseSavedList(e.Node)
	case sim.Cloned:
		v.loseSavedList(e.Peer)
	case sim.Started, sim.CrashArmed, sim.LinkBroken, sim.DatagramLost: // Nothing of these lasts.
	}

	v.disturbStores(e.Node, e.Peer)
	v.setFault(f, staysInForce)
	if e.Peer != 0 {
		v.linkChanged(e.Node, e.Peer)
	}
}

// awaitDrain handles the repair of a link that was too slow to use. It delivers in order, so what is in it keeps it
// unusable until the given time. s is what a fault of the link can reach.
func (v *View) awaitDrain(s scope.Scope, a, b sim.NodeID, until sim.Time) {
	v.net.dialsDisturbed[[2]sim.NodeID{min(a, b), max(a, b)}] = until
	if k := v.dispensable(a, b); k >= 0 && s == scope.All() {
		v.disturbed[k] = until
	}
	for _, part := range v.Reached(s, a, b) {
		v.Clock.Extend(part, until)
	}
}

// loseSavedList handles the loss of a node's disk. A router is left with the controllers of its configuration.
func (v *View) loseSavedList(node sim.NodeID) {
	if i := v.Router(node); i >= 0 {
		v.Routers[i].known &= 1<<v.net.founders - 1
	}
}

// Told updates the view when an operator's command arrives at a node. The command may connect or disconnect a router,
// change the raft membership, or switch lag or read-only mode. It ends the calm period of the places that it
// reaches. Lag and read-only mode also count as faults for as long as they are on.
func (v *View) Told(node sim.NodeID, m *model.Msg) {
	if reached, ok := v.scopes.OfCommand(node, m); ok {
		v.Clock.Record(reached, v.Now)
	}
	net, staysInForce := &v.net, false
	switch m.Kind {
	case model.OpEntry, model.OpLookup, model.OpCall, model.OpSnapshot:
		return
	case model.OpConnect, model.OpDisconnect:
		if i := v.Router(node); i >= 0 {
			r, retired := &v.Routers[i], v.Routers[i].retired
			r.setKnown(net.bitOf(m.Peer), m.Kind == model.OpConnect)
			// At its start a router is told of its configuration, which does not undo a list of members that it has saved.
			if v.Now == r.bootedAt {
				r.retired = retired
			}
			r.forgotten.put(net.bitOf(m.Peer), m.Kind == model.OpDisconnect)
			v.updateRoutableFrom(i)
		}
	case model.OpMember:
		if m.Flags&model.On != 0 {
			net.setVote(m.Peer, m.Flags&model.NonVoter == 0)
			v.askedToAdd(node, m.Peer)
			break
		}
		if isLastVoter := net.members&^net.nonVoters == net.bitOf(m.Peer); isLastVoter {
			// Raft refuses to remove it, unless an election has lost an earlier removal. The leader's lists will tell.
			if net.left != 0 {
				net.rejoining |= net.left | net.bitOf(m.Peer)
			}
			break
		}
		for _, set := range []*controllers{&net.members, &net.joining, &net.rejoining} {
			set.put(net.bitOf(m.Peer), false)
		}
		v.updateServingControllers()
		net.left, net.leftAt = net.left|net.bitOf(m.Peer), v.Log.Index()
		for i := range v.Routers {
			v.Routers[i].retired |= net.bitOf(m.Peer)
			v.updateCutOff(&v.Routers[i])
		}
	case model.OpLag:
		v.endWaitsFor(node, v.Log.Index())
		net.lag[node], staysInForce = sim.Duration(m.Aux), m.Aux > 0
	case model.OpReadOnly:
		staysInForce = m.Flags&model.On != 0
	default:
	}
	v.setFault(fault{kindOf(m.Kind), node, 0}, staysInForce)
}

func kindOf(command model.Kind) sim.OutsideKind { return sim.OutsideKind(command.String()) }

// endProcessFaults ends the faults that end with a process.
func (v *View) endProcessFaults(node sim.NodeID) {
	delete(v.net.lag, node)
	for _, kind := range []sim.OutsideKind{sim.Paused, kindOf(model.OpLag), kindOf(model.OpReadOnly)} {
		if f := (fault{kind, node, 0}); v.net.faults[f] {
			v.setFault(f, false)
		}
	}
}

// setFault records whether a fault is in force from now on, and what it prevents.
func (v *View) setFault(f fault, lasts bool) {
	subject := [2]sim.NodeID{min(f.node, f.peer), max(f.node, f.peer)}
	v.net.touched[subject] = v.Now
	if f.kind != sim.Overloaded && f.kind != sim.Skewed && f.kind != kindOf(model.OpLag) &&
		f.kind != kindOf(model.OpReadOnly) {
		v.net.dialsDisturbed[subject] = max(v.net.dialsDisturbed[subject], v.Now)
	}
	reached := v.scopes.OfLink(f.node, f.peer)
	switch {
	case lasts && !v.net.faults[f]:
		v.net.faults[f] = true
		v.net.faultsIn[reached]++
	case !lasts && v.net.faults[f]:
		delete(v.net.faults, f)
		v.net.faultsIn[reached]--
	}
	if reached == scope.All() {
		v.updateCore()
	} else if i := v.Router(reached.Router); i >= 0 {
		v.updateCutOff(&v.Routers[i])
	}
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
	v.updateCutOff(r)
	before := r.routableFrom
	r.routableFrom = 0 // a set with one bit for each controller
	for _, c := range r.channels {
		if !v.net.paused[r.Node] && v.net.passesMessages(r.Node, c.peer) {
			r.routableFrom |= v.net.bitOf(c.peer)
		}
	}
	r.everKnown |= v.listedFor(r)
	for k := range v.net.ctls {
		if r.routableFrom.has(k) != before.has(k) {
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

package view

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// What stands between a client and a program, besides missing rows: a line that carries nothing, a process that hangs,
// a router that the controller which the client asks does not see. The view learns of faults as they happen, and not
// from what the processes believe.

// controllers is a set of controllers, by their position in Config.Controllers and then Config.Spares.
type controllers uint16

// reach is what the view knows of the way from clients to routers and programs.
type reach struct {
	ctls   []sim.NodeID
	up     controllers
	member controllers
	hung   map[sim.NodeID]bool
	lines  map[[2]sim.NodeID]line // by direction: only those with something the matter
	faults map[fault]bool         // in force
	calm   sim.Time               // since when there is a leader, no fault, and nothing from outside; Never: not now
	ahead  map[sim.NodeID]sim.Duration
	bereft bool     // a controller has crashed
	jumped sim.Time // until then, what a clock that was set has delayed may still be late
}

// line is one direction between two nodes.
type line struct {
	cut  bool
	dead bool // its present connections carry nothing
	slow sim.Duration
}

// fault is one that lasts, such as a cut from one node to another.
type fault struct {
	kind       sim.OutsideKind
	node, peer sim.NodeID
}

func newReach(cfg *model.Config) reach {
	x := reach{member: 1<<len(cfg.Controllers) - 1, hung: map[sim.NodeID]bool{}, lines: map[[2]sim.NodeID]line{},
		faults: map[fault]bool{}, ahead: map[sim.NodeID]sim.Duration{}}
	x.ctls = append(append(x.ctls, cfg.Controllers...), cfg.Spares...)
	return x
}

// set returns the set with one controller in it; it is empty for any other node.
func (x *reach) set(node sim.NodeID) controllers {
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
func (x *reach) asked() controllers {
	set := x.up & x.member
	for i, id := range x.ctls {
		if x.hung[id] {
			set &^= 1 << i
		}
	}
	return set
}

// carries reports whether messages pass between two nodes in both directions, soon enough for a dial.
func (x *reach) carries(a, b sim.NodeID) bool {
	if len(x.lines) == 0 {
		return true
	}
	to, from := x.lines[[2]sim.NodeID{a, b}], x.lines[[2]sim.NodeID{b, a}]
	return !to.cut && !from.cut && !to.dead && !from.dead && to.slow+from.slow < model.DialWait
}

// open reports whether a new connection between two nodes would carry messages. It is up to them to notice that the
// present one is dead.
func (x *reach) open(a, b sim.NodeID) bool {
	to, from := x.lines[[2]sim.NodeID{a, b}], x.lines[[2]sim.NodeID{b, a}]
	stalled := x.faults[fault{sim.LinkStalled, a, b}] || x.faults[fault{sim.LinkStalled, b, a}]
	return !to.cut && !from.cut && !stalled && to.slow+from.slow < model.DialWait
}

// change changes one direction between two nodes.
func (x *reach) change(from, to sim.NodeID, change func(l *line)) {
	pair := [2]sim.NodeID{from, to}
	l := x.lines[pair]
	change(&l)
	if l == (line{}) {
		delete(x.lines, pair)
	} else {
		x.lines[pair] = l
	}
}

// renew takes a new connection between two nodes, which carries what the ones before did not.
func (v *View) renew(a, b sim.NodeID) {
	if len(v.reach.lines) > 0 {
		v.reach.change(a, b, func(l *line) { l.dead = false })
		v.reach.change(b, a, func(l *line) { l.dead = false })
		v.line(a, b)
	}
}

// Outside takes an event from outside.
func (v *View) Outside(at sim.Time, e sim.Outside) {
	v.Now = at
	x, lasts := &v.reach, false
	on := fault{kind: e.Kind(), node: e.Node, peer: e.Peer}
	switch e.Kind() {
	case sim.Restarted, sim.Commanded, sim.Invoked: // the system's own doing; commands count when they arrive
		return
	case sim.LinkCut, sim.LinkMended:
		on.kind, lasts = sim.LinkCut, e.Kind() == sim.LinkCut
		x.change(e.Node, e.Peer, func(l *line) { l.cut = lasts })
	case sim.LinkStalled, sim.LinkUnstalled:
		on.kind, lasts = sim.LinkStalled, e.Kind() == sim.LinkStalled
		x.change(e.Node, e.Peer, func(l *line) { l.dead = lasts })
	case sim.HalfOpened:
		x.change(e.Node, e.Peer, func(l *line) { l.dead = true })
	case sim.LinkSlowed:
		lasts = e.Span > 0
		x.change(e.Node, e.Peer, func(l *line) { l.slow = e.Span })
	case sim.Paused, sim.Resumed:
		on.kind, lasts = sim.Paused, e.Kind() == sim.Paused
		v.hang(e.Node, lasts)
	case sim.Skewed:
		lasts = e.Span != 0
		x.jumped = max(x.jumped, at.Add(max(e.Span-x.ahead[e.Node], x.ahead[e.Node]-e.Span)))
		x.ahead[e.Node] = e.Span
	case sim.Crashed:
		x.bereft = x.bereft || x.set(e.Node) != 0
	case sim.Overloaded:
		lasts = e.Count > 1
	default:
	}
	v.force(on, lasts)
	if e.Peer != 0 {
		v.line(e.Node, e.Peer)
	}
}

// Told takes the command of an operator that has arrived. A lookup or a call disturbs nothing.
func (v *View) Told(node sim.NodeID, m *model.Msg) {
	x, lasts := &v.reach, false
	switch m.Kind {
	case model.OpLookup, model.OpCall:
		return
	case model.OpConnect, model.OpDisconnect:
		if i := v.Router(node); i >= 0 {
			v.Routers[i].learn(x.set(m.Peer), m.Kind == model.OpConnect)
			v.see(i)
		}
	case model.OpMember:
		x.member.put(x.set(m.Peer), m.Flags&model.On != 0)
		v.relight()
	case model.OpLag:
		lasts = m.Aux > 0
	case model.OpReadOnly:
		lasts = m.Flags&model.On != 0
	default:
	}
	v.force(fault{kindOf(m.Kind), node, 0}, lasts)
}

func kindOf(command model.Kind) sim.OutsideKind { return sim.OutsideKind(command.String()) }

// over ends the faults that end with a process.
func (x *reach) over(node sim.NodeID) {
	for _, kind := range []sim.OutsideKind{sim.Paused, kindOf(model.OpLag), kindOf(model.OpReadOnly)} {
		delete(x.faults, fault{kind, node, 0})
	}
}

// force takes an event from outside, and whether a fault is in force from then on.
func (v *View) force(f fault, lasts bool) {
	if lasts {
		v.reach.faults[f] = true
	} else {
		delete(v.reach.faults, f)
	}
	v.disturbed()
}

// hang takes that a process hangs, or goes on.
func (v *View) hang(node sim.NodeID, hangs bool) {
	if v.reach.hung[node] == hangs {
		return
	}
	if hangs {
		v.reach.hung[node] = true
	} else {
		delete(v.reach.hung, node)
	}
	switch i := v.Router(node); {
	case i >= 0:
		r := &v.Routers[i]
		before := r.Connected()
		r.hung = hangs
		v.see(i)
		v.reconnected(r, before)
	case v.reach.set(node) != 0:
		v.relight()
	default:
		v.eachPlaceOf(node, v.recount)
	}
}

// Hangs reports whether a process is paused. Nothing is expected of it meanwhile, as of one that is down.
func (v *View) Hangs(node sim.NodeID) bool { return v.reach.hung[node] }

// Stalled reports whether a place is not hosted, and the program that would have to ask for that hangs.
func (v *View) Stalled(p *Place) bool {
	if len(v.reach.hung) == 0 || len(p.Rows) > 0 {
		return false
	}
	host, ok := v.SDKs.Host(p.Index)
	return ok && v.Hangs(host)
}

// line updates what two nodes see of each other.
func (v *View) line(a, b sim.NodeID) {
	for _, node := range []sim.NodeID{a, b} {
		if i := v.Router(node); i >= 0 {
			v.see(i)
		}
	}
}

// see updates which controllers see a router.
func (v *View) see(router int32) {
	r := &v.Routers[router]
	r.seen = 0
	for _, c := range r.channels {
		if !v.reach.hung[r.Node] && v.reach.carries(r.Node, c.peer) {
			r.seen |= v.reach.set(c.peer)
		}
	}
	for _, i := range r.places {
		v.touch(i)
	}
}

// answers reports whether the program behind a place would answer a dial. A router answers by itself.
func (v *View) answers(p *Place) bool {
	if len(v.reach.hung) == 0 && len(v.reach.lines) == 0 {
		return true
	}
	host, ok := v.SDKs.Host(p.Index)
	return !ok || !v.reach.hung[host] && v.reach.carries(host, p.Router)
}

// Estranged returns the controllers that see no router that should host a service, although such a router knows them,
// and nothing stands in between; and since when their clients cannot reach the service.
func (v *View) Estranged(s model.ServiceID) (list []Outage) {
	for k, x := range v.Lamps[s].rays() {
		at := v.reach.ctls[k]
		if x.dark == sim.Never || x.ready > 0 || !slices.ContainsFunc(v.Places, func(p Place) bool {
			r := &v.Routers[p.Owner]
			return p.Service == s && p.way.able != 0 && r.knows>>k&1 == 1 && !v.reach.hung[r.Node] && v.reach.open(r.Node, at)
		}) {
			continue
		}
		list = append(list, Outage{From: x.dark, Span: v.Now.Sub(x.dark), At: at})
	}
	return list
}

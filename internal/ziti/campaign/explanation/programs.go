package explanation

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/explain"
	"gyre/model"
	"gyre/sim"
)

// This file logs the steps that decide whether a program with an SDK hosts: what controllers and routers tell it, and
// where it stops trying.

// A programLog is the part of an eventLog that follows programs.
type programLog struct {
	programs  map[sim.NodeID]*program
	listeners map[place][]*program // those that have wanted a terminator there

	members      []sim.NodeID // of the cluster, in the newest list that a router has got
	membersIndex uint64
}

type program struct {
	self       place
	index      uint16                  // of its terminators
	routers    []sim.NodeID            // at which it wants one
	issuer     sim.NodeID              // of the session of its last bind
	failedDial map[sim.NodeID]sim.Time // by router, unless a dial has succeeded since
	unbound    map[sim.NodeID]event    // by router, the end of its last bind, unless another has followed
}

func newProgramLog() programLog {
	return programLog{programs: map[sim.NodeID]*program{}, listeners: map[place][]*program{}}
}

func (l *eventLog) programEffect(s sim.Stamp, m *model.Msg) {
	if m.Kind != model.NoteListener {
		return
	}
	p, at := l.programs[s.Node], place{router: m.Peer, service: m.Service}
	if p == nil {
		p = &program{
			self: place{router: s.Node, service: m.Service}, index: m.N,
			failedDial: map[sim.NodeID]sim.Time{}, unbound: map[sim.NodeID]event{},
		}
		l.programs[s.Node] = p
	}
	if m.Code != model.None {
		l.add(s.At, s.Node, p.self, explain.Event, "gives up its listener ("+m.Code.String()+")")
		return
	}
	p.routers = slices.DeleteFunc(p.routers, func(router sim.NodeID) bool { return router == m.Peer })
	if m.Flags&model.On != 0 {
		p.routers = append(p.routers, m.Peer)
	}
	if !slices.Contains(l.listeners[at], p) {
		l.listeners[at] = append(l.listeners[at], p)
	}
}

func (l *eventLog) programInput(s sim.Stamp, in *sim.Input[model.Msg]) {
	m, p := &in.Msg, l.programs[s.Node]
	switch sender := l.programs[in.From]; {
	case in.Kind == sim.Down && p != nil:
		l.noteUnbound(s, p, in.From, "loses its connection to "+l.node(in.From))
	case in.Kind == sim.DialFailed && p != nil && slices.Contains(p.routers, in.From):
		p.failedDial[in.From] = s.At
	case in.Kind == sim.Up && p != nil && p.failedDial[in.From] != 0:
		pause := (explain.At(s.At) - explain.At(p.failedDial[in.From])).Round(time.Second)
		l.add(s.At, s.Node, p.self, explain.Event, fmt.Sprintf("dials %s again, after a pause of %v", l.node(in.From), pause))
		delete(p.failedDial, in.From)
	case in.Kind != sim.Deliver:
	case m.Kind == model.CtrlAddresses:
		l.noteMembers(s, m)
	case m.Kind == model.SDKBind && sender != nil:
		sender.issuer = m.Token.Issuer()
		delete(sender.unbound, s.Node)
	case m.Kind == model.SDKClosed && p != nil && m.Code != model.WhyNewer: // After WhyNewer, its next bind has come.
		text := fmt.Sprintf("hears that %s has ended its bind (%s)", l.node(in.From), m.Code)
		if m.Code == model.NoChannel { // No terminator has an event for this.
			text = "hears that " + l.node(in.From) + " has no controller for its session"
			l.add(s.At, s.Node, p.self, explain.Event, text)
		}
		l.noteUnbound(s, p, in.From, text)
	case m.Kind == model.SDKAnswer && p != nil:
		l.noteAnswer(s, p, in.From, m)
	}
}

func (l *eventLog) noteUnbound(s sim.Stamp, p *program, router sim.NodeID, text string) {
	if s.At <= l.until && slices.Contains(p.routers, router) {
		p.unbound[router] = event{about: p.self, exact: explain.At(s.At), Step: explain.Step{
			Kind: explain.Event, At: explain.At(s.At).Truncate(time.Millisecond), Actor: l.node(s.Node),
			Text: text + ", and never binds there again",
		}}
	}
}

// noteAnswer adds an answer of a controller that keeps a program from binding.
func (l *eventLog) noteAnswer(s sim.Stamp, p *program, ctrl sim.NodeID, m *model.Msg) {
	from := l.node(ctrl)
	if l.members != nil && !slices.Contains(l.members, ctrl) {
		from += ", which has left the cluster,"
	}
	say := func(text string) { l.add(s.At, s.Node, p.self, explain.Event, "hears from "+from+" that "+text) }
	switch list, ok := m.Body.(*model.NodeList); {
	case m.Code == model.InvalidService:
		say("it may not host " + l.service(p.self.service))
	case m.Code == model.Unauthorized:
		say("its login has expired")
	case ok:
		for _, router := range p.routers {
			if !slices.Contains(list.Nodes, router) {
				say("it cannot use " + l.node(router))
			}
		}
	}
}

// noteMembers follows a list of the cluster's members, and adds the removal of the issuer of a legacy session.
func (l *eventLog) noteMembers(s sim.Stamp, m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	if !ok || len(list.Nodes) == 0 || m.Index <= l.membersIndex {
		return
	}
	for node, p := range l.programs { // Each has its own events, so the order does not matter.
		if slices.Contains(l.members, p.issuer) && !slices.Contains(list.Nodes, p.issuer) {
			l.add(s.At, p.issuer, p.self, explain.Event,
				"has left the cluster, and no other controller knows the session of "+l.node(node))
		}
	}
	l.members, l.membersIndex = list.Nodes, m.Index
}

// eventsOfProgram returns the events of the program whose terminator at a place has the given index, if there is one.
// With all, it returns those of every program there.
func (l *eventLog) eventsOfProgram(at place, index uint16, all bool) (events []event) {
	for _, p := range l.listeners[at] {
		if p.index != index && !all {
			continue
		}
		events = append(events, l.byPlace[p.self]...)
		if end, ok := p.unbound[at.router]; ok {
			events = append(events, end)
		}
	}
	return events
}

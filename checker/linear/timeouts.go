package linear

import (
	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// longWait is how long a program must have waited for a terminator before it may give up, as the Go SDK does.
const longWait = sim.Minute

// timeouts finds the binds that programs give up because of a fault that lasts, and the connections that they close
// because their link is too slow for their probes. The program cannot know of its terminator, so such a timeout is a
// cause. But once a terminator of that program has been written since the first of a series, the program's own work may
// be what it waits for. Later timeouts then explain nothing, unless the scenario lets no answer reach the program.
type timeouts struct {
	// These are nil if that is not known.
	hasFault, blocksAnswers func(router, program sim.NodeID) bool

	unconfirmed map[bind]*wait
	givenUp     map[bind]scope.Scope // until the router hears of it; the id 0 stands for the whole connection
	delays      map[[2]sim.NodeID]delay
	series      map[scope.Scope]timeoutSeries
	lastWrite   map[scope.Scope]int64 // by router and program
}

// A timeoutSeries has the arrivals of the first and the last of some timeouts, between which no other cause has come.
type timeoutSeries struct{ first, last int64 }

// A delay is what the scenario adds to one direction of a link.
type delay struct {
	length sim.Duration
	// drainedAt is when the link has delivered all that was sent while it was too slow to use.
	drainedAt sim.Time
}

// A bind identifies a program's request for a terminator.
type bind struct {
	conn sim.ConnID
	id   uint64
}

// A wait is that of a program for the confirmation of a bind.
type wait struct {
	listener     scope.Scope
	since        sim.Time
	beganInFault bool
	// inTransit says that the network has the bind or its confirmation. A link can hold them long after its repair.
	inTransit bool
}

// WatchFaultsOf gives the judge two functions about the terminators of a program on a router, or with the program 0
// about the router's own. One reports whether a fault is in force that reaches them, and the other whether no answer
// can reach their host. Without them, only a message that is still in the network explains why a program gives up.
func (j *Judge) WatchFaultsOf(inForce, blocksAnswers func(router, program sim.NodeID) bool) {
	j.timeouts.hasFault, j.timeouts.blocksAnswers = inForce, blocksAnswers
}

func (t *timeouts) getsNoAnswer(s scope.Scope) bool {
	return t.blocksAnswers != nil && t.blocksAnswers(s.Router, s.Program)
}

func (t *timeouts) faultReaches(listener scope.Scope) bool {
	return t.hasFault != nil && t.hasFault(listener.Router, listener.Program)
}

// bindMessageSent handles the sending of a bind, of its confirmation, or of an unbind.
func (j *Judge) bindMessageSent(node sim.NodeID, conn sim.ConnID, m *model.Msg) {
	t, b := &j.timeouts, bind{conn, m.Req}
	switch w := t.unconfirmed[b]; {
	case m.Kind == model.SDKBind:
		listener := scope.Scope{Router: j.connections.peer(conn, node), Program: node, Service: m.Service}
		t.unconfirmed[b] = &wait{listener: listener, since: j.at, beganInFault: t.faultReaches(listener), inTransit: true}
	case w == nil:
	case m.Kind == model.SDKBindSuccess:
		w.inTransit = true
	default:
		delete(t.unconfirmed, b)
		if j.at.Sub(w.since) >= longWait && (w.beganInFault || t.faultReaches(w.listener) || w.inTransit) {
			t.givenUp[b] = w.listener
		}
	}
}

// bindMessageArrived handles a message between a program and a router, and ignores all others.
func (j *Judge) bindMessageArrived(node sim.NodeID, in *sim.Input[model.Msg]) {
	t, b := &j.timeouts, bind{in.Conn, in.Msg.Req}
	switch in.Msg.Kind {
	case model.SDKBind:
		if w := t.unconfirmed[b]; w != nil {
			w.inTransit = false
		}
		j.bindArrived(scope.Scope{Router: node, Program: in.From, Service: in.Msg.Service})
	case model.SDKBindSuccess, model.SDKClosed:
		delete(t.unconfirmed, b)
	case model.SDKUnbind:
		j.timeoutArrived(b)
	default:
	}
}

// linkSlowed handles a change of the delay from one node to another.
func (j *Judge) linkSlowed(from, to sim.NodeID, by sim.Duration) {
	d := j.timeouts.delays[[2]sim.NodeID{from, to}]
	if j.isTooSlow(from, to) {
		d.drainedAt = max(d.drainedAt, j.at.Add(d.length))
	}
	j.timeouts.delays[[2]sim.NodeID{from, to}] = delay{by, d.drainedAt}
}

// isTooSlow reports whether the scenario delays a round trip between two nodes beyond the timeout of a dial.
func (j *Judge) isTooSlow(a, b sim.NodeID) bool {
	to, from := j.timeouts.delays[[2]sim.NodeID{a, b}], j.timeouts.delays[[2]sim.NodeID{b, a}]
	return to.length+from.length >= model.DialWait || j.at < max(to.drainedAt, from.drainedAt)
}

// connectionClosed handles a node that closes a connection.
func (j *Judge) connectionClosed(node sim.NodeID, conn sim.ConnID) {
	peer := j.connections.peer(conn, node)
	if link := j.causes.cluster.OfLink(node, peer); link.Program == node && link.Router != 0 && j.isTooSlow(node, peer) {
		j.timeouts.givenUp[bind{conn: conn}] = link
	}
}

// timeoutArrived handles the message by which a router learns that a program has given up a bind or a connection.
func (j *Judge) timeoutArrived(b bind) {
	t := &j.timeouts
	s, ok := t.givenUp[b]
	if !ok {
		return
	}
	delete(t.givenUp, b)
	series := t.series[s]
	goesOn := series.last != 0 && series.last == j.causes.lastArrivals(s)[0].at && !t.getsNoAnswer(s)
	if goesOn && t.lastWrite[scope.Scope{Router: s.Router, Program: s.Program}] > series.first {
		return
	}
	j.addCause(s, Mark{Name: "a timeout of", Node: s.Program})
	series.last = j.causes.lastArrivals(s)[0].at
	if !goesOn {
		series.first = series.last
	}
	t.series[s] = series
}

// Package modellog writes the event logs that OpenZiti's controllers would write in a run of the model.
package modellog

import (
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// eventLogger is an observer that writes the event log of each controller, as OpenZiti's controllers do with their
// default settings: the leader writes the changes of the model, and every controller writes what happens to its own
// connections.
type eventLogger struct {
	plan        *plan.Plan
	names       *model.Names
	identities  []sim.NodeID  // by node: the router that a process says it is
	release     model.Release // of a controller that has not said hello to another one
	write       Write
	buffer      []byte // of the newest line
	serial      uint64 // of the newest eventId
	ledger      *ledger.Ledger
	terminators map[model.TermID]ledger.Row
	changes     [changesKept]change // by log index modulo changesKept
	controllers map[sim.NodeID]*controller
}

// changesKept is how many entries a leader may be behind the first controller that applied them. The log lacks what a
// leader applies still later.
const changesKept = 1 << 10

// change has the terminators that an entry of the replicated log created and deleted.
type change struct {
	index            uint64
	created, deleted []ledger.Row
}

// controller is a running process.
type controller struct {
	node           sim.NodeID
	release        model.Release
	leads          bool
	forcedReadOnly bool // the operator says that a controller has another version
	readOnly       bool
	peers          map[sim.ConnID]sim.NodeID
	versions       map[sim.NodeID]model.Release // of the peers
	arriving       map[sim.ConnID]sim.NodeID    // connections of processes that are not accepted yet
	routers        map[sim.ConnID]sim.NodeID    // those that are, and which router the process says it is
}

// Write adds a line to the log of a controller. It must not keep the line.
type Write func(controller sim.NodeID, line []byte)

// Events returns an observer that writes the event log of each controller in a run of a scenario, in the format
// that gyre check reads.
func Events(p *plan.Plan, release model.Release, write Write) sim.Observer[model.Msg] {
	x := &eventLogger{
		plan: p, names: p.Names(), release: release, write: write, ledger: ledger.New(),
		terminators: map[model.TermID]ledger.Row{}, controllers: map[sim.NodeID]*controller{},
	}
	// Each node has its own identity, except for a twin: a second process that runs with the keys of another router.
	for node, name := range x.names.Nodes {
		x.identities = append(x.identities, sim.NodeID(node))
		for _, twin := range p.Twins {
			if process, identity := twin[0], twin[1]; process == name {
				x.identities[node] = p.Node(identity)
			}
		}
	}
	return x
}

// Input observes each input of a simulated node (it implements sim.Observer) and writes the event log lines that
// it causes. It tracks the start of processes, each controller's connections, and the versions of its peers.
func (x *eventLogger) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Kind == sim.Boot {
		switch {
		case x.plan.IsController(s.Node):
			x.boot(s)
		case x.plan.IsSDK(s.Node):
			x.login(s)
		}
		return
	}
	c := x.controllers[s.Node]
	if c == nil {
		return
	}
	switch in.Kind {
	case sim.Up:
		if x.plan.IsController(in.From) {
			x.peerUp(s, c, in.Conn, in.From)
		} else {
			c.arriving[in.Conn] = in.From // It is logged once the controller accepts it.
		}
	case sim.Down:
		x.connectionClosed(s, c, in.Conn)
	case sim.Deliver:
		if in.Msg.Kind == model.PeerHello && x.plan.IsController(in.From) {
			c.versions[in.From] = helloRelease(&in.Msg)
			x.updateReadOnly(s, c)
		}
	case sim.Command:
		if in.Msg.Kind == model.OpReadOnly {
			c.forcedReadOnly = isOn(&in.Msg)
			x.updateReadOnly(s, c)
		}
	}
}

// Effect observes each effect of a simulated controller (it implements sim.Observer) and writes the event log
// lines for it: accepted and closed connections, changes of leadership, and applied raft entries.
func (x *eventLogger) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	c := x.controllers[s.Node]
	if c == nil {
		return
	}
	switch e.Kind {
	case sim.Close:
		x.connectionClosed(s, c, e.Conn)
	case sim.Send:
		switch e.Msg.Kind {
		case model.PeerHello:
			c.release = helloRelease(&e.Msg)
		case model.CtrlAddresses: // the first message to a router that is accepted
			x.accept(s, c, e.Conn)
		}
	case sim.Note:
		switch e.Msg.Kind {
		case model.NoteLeader:
			x.logLeadership(s.At, c, isOn(&e.Msg))
		case model.NoteFollows:
			x.logLeader(s.At, c, e.Msg.Peer)
		case model.NoteApplied:
			x.applied(s, c, &e.Msg)
		}
	}
}

// helloRelease returns the release of the controller that sent a PeerHello.
func helloRelease(m *model.Msg) model.Release { return model.Release(m.Aux) }

// isOn reports whether m switches something on rather than off, or says that something began rather than ended.
func isOn(m *model.Msg) bool { return m.Flags&model.On != 0 }

// Event implements sim.Observer.
func (x *eventLogger) Event(_ sim.Time, e sim.Outside) {
	if e.Kind() == sim.Crashed {
		delete(x.controllers, e.Node)
	}
}

package cluster

import (
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// subject is what a write of the operator concerns: a service on a router, a service, a router, or none of these.
type subject struct {
	service model.ServiceID
	router  sim.NodeID
}

// clusterObserver observes what the cluster must know of a run: who leads, which processes started, and which
// operations were answered. It also feeds the raft monitor.
type clusterObserver struct {
	monitor *raftlog.Monitor
	leader  sim.NodeID // the controller that says it leads; 0 is nobody
	term    uint64

	listening map[sim.NodeID]bool // programs with an open listener that their SDK has not given up

	hasPending bool // booted or answered is not empty
	booted     []sim.NodeID
	answered   []reply
}

// Interest returns what the observer of a cluster looks at.
func Interest() sim.Interest {
	return sim.Interest{Inputs: []sim.InputKind{sim.Boot}, Effects: []sim.EffectKind{sim.Reply, sim.Note}}
}

// Input implements sim.Observer.
func (w *clusterObserver) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Kind == sim.Boot {
		w.booted, w.hasPending = append(w.booted, s.Node), true
		w.clearLeader(s.Node)
	}
}

// Effect watches what nodes do (see sim.Observer). It queues replies to client operations for Attend to handle. It
// passes notes, with which nodes report state changes, to the raft monitor, and uses them to track the leader and which
// SDK processes listen.
func (w *clusterObserver) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch e.Kind {
	case sim.Reply:
		w.answered, w.hasPending = append(w.answered, reply{e.Op, e.Msg.Code}), true
	case sim.Note:
		w.monitor.Observe(s.Node, &e.Msg)
		switch e.Msg.Kind {
		case model.NoteLeader:
			w.noteLeadership(s.Node, &e.Msg)
		case model.NoteListener:
			opened, closedBySDK := e.Msg.Flags&model.On != 0, e.Msg.Code != model.None
			w.listening[s.Node] = opened && !closedBySDK
		}
	}
}

// Event implements sim.Observer.
func (w *clusterObserver) Event(_ sim.Time, e sim.Outside) {
	if e.Kind() == sim.Crashed {
		w.clearLeader(e.Node)
	}
}

// clearLeader forgets the leader if it is id.
func (w *clusterObserver) clearLeader(id sim.NodeID) {
	if w.leader == id {
		w.leader = 0
	}
}

// noteLeadership handles a controller's note that it has gained or lost leadership. A claim for an older term is
// ignored.
func (w *clusterObserver) noteLeadership(id sim.NodeID, m *model.Msg) {
	switch {
	case m.Flags&model.On == 0:
		w.clearLeader(id)
	case m.Index >= w.term:
		w.leader, w.term = id, m.Index
	}
}

// A reply is the result of an operation.
type reply struct {
	op   sim.OpID
	code model.Code
}

package view

import (
	"gyre/model"
	"gyre/sim"
)

// Leader is the controller that leads the cluster.
type Leader struct {
	Node sim.NodeID // 0: nobody
	Term uint64     // raft term of the newest leader
	Lost sim.Time   // when the last one was lost
}

// Note handles a controller's note that it became the leader or stepped down (model.NoteLeader). The highest raft
// term wins.
func (l *Leader) Note(at sim.Time, node sim.NodeID, m *model.Msg) {
	switch {
	case m.Flags&model.On == 0:
		l.Lose(at, node)
	case m.Index >= l.Term:
		l.Node, l.Term = node, m.Index
	}
}

// Lose records that node is no longer the leader, if it was.
func (l *Leader) Lose(at sim.Time, node sim.NodeID) {
	if l.Node == node {
		l.Node, l.Lost = 0, at
	}
}

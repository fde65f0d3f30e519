package raftlog

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

// A member that lost its disk starts again from the genesis, under its old name. Raft does not allow that.
// hashicorp/raft copes: the leader finds the member's log too short and sends the missing entries. etcd's library would
// fail in three places, which are handled here.

// noVoteMax is the maximum time for which a member that may have lost its disk refuses to vote. Without a limit, a
// majority that lost its disks could never elect a leader.
const noVoteMax = sim.Minute

// screen checks a message before the library gets it. It returns the message to process, or nil.
func (l *replica) screen(m *raftpb.Message) *raftpb.Message {
	switch m.GetType() {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		// This member may have confirmed entries that it has lost. It must not help to elect a leader without them.
		if l.now < l.noVoteUntil {
			return nil
		}
	case raftpb.MsgHeartbeat:
		// The leader believes that this member still has everything it once confirmed.
		if last := l.disk.last(); m.GetCommit() > last {
			return &raftpb.Message{
				Type: m.Type, To: m.To, From: m.From, Term: m.Term, Commit: new(last), Context: m.Context,
			}
		}
	case raftpb.MsgAppResp:
		if m.GetReject() && l.led != 0 && m.GetTerm() == l.led && m.GetRejectHint() < l.progress(m.GetFrom()).Match {
			l.startOver(m.GetFrom())
			return nil
		}
	}
	return m
}

// trusted lets a member vote again once it has everything that its leader knows to be committed.
func (l *replica) trusted(m *raftpb.Message) {
	if m.GetType() == raftpb.MsgApp && l.committed >= m.GetCommit() && m.GetTerm() == l.term {
		l.noVoteUntil = 0
	}
}

// startOver makes this leader forget how far a member's log reaches. The library does that only for a member that
// joins. So the member leaves and joins again, in this leader's view only. While it is gone, quorums may be smaller,
// and must not commit anything. So there must be nothing to commit, or the quorum must keep its size. Otherwise the
// leader steps down instead.
func (l *replica) startOver(id uint64) {
	if voters := len(l.disk.conf.voters); l.committed < l.disk.last() && voters%2 == 0 && l.voter(id) {
		l.checkQuorum()
		l.checkQuorum()
		return // step down: the next leader knows nothing of any member's log
	}
	kind := raftpb.ConfChangeAddNode
	if !l.voter(id) {
		kind = raftpb.ConfChangeAddLearnerNode
	}
	for _, k := range [...]raftpb.ConfChangeType{raftpb.ConfChangeRemoveNode, kind} {
		l.node.ApplyConfChange(&raftpb.ConfChangeV2{
			Changes: []*raftpb.ConfChangeSingle{{Type: k.Enum(), NodeId: &id}},
		})
	}
}

// voter reports whether this member knows a node as a voter.
func (l *replica) voter(id uint64) bool { return slices.Contains(l.disk.conf.voters, id) }

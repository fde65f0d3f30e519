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

// filterMessage protects the engine from messages that it cannot handle after a member has lost its disk. It
// returns the message to process, possibly corrected, or nil to drop it.
func (l *replica) filterMessage(m *raftpb.Message) *raftpb.Message {
	switch m.GetType() {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		// This member may have confirmed entries that it has lost. It must not help to elect a leader without them.
		if l.now < l.noVoteUntil {
			return nil
		}
	case raftpb.MsgHeartbeat:
		// The leader believes that this member still has everything it once confirmed. Lower the commit index to the end of
		// the log.
		if last := l.disk.last(); m.GetCommit() > last {
			return &raftpb.Message{
				Type: m.Type, To: m.To, From: m.From, Term: m.Term, Commit: new(last), Context: m.Context,
			}
		}
	case raftpb.MsgAppResp:
		rejectsThisLeader := m.GetReject() && l.IsLeader() && m.GetTerm() == l.leadTerm
		// A follower that rejects entries which it had confirmed has lost its log.
		if rejectsThisLeader && m.GetRejectHint() < l.progress(m.GetFrom()).Match {
			l.resetProgress(m.GetFrom())
			return nil
		}
	}
	return m
}

// maybeResumeVoting lets a member that may have lost its disk vote again, once a MsgApp shows that it has
// everything its leader has committed.
func (l *replica) maybeResumeVoting(m *raftpb.Message) {
	if m.GetType() == raftpb.MsgApp && l.committed >= m.GetCommit() && m.GetTerm() == l.term {
		l.noVoteUntil = 0
	}
}

// resetProgress makes this leader forget how much of the log a member has, after the member has lost its disk. The
// raft engine resets that only for a joining member, so the member is removed and added again, in this leader's
// view only. If the smaller quorum in between could wrongly commit an entry, the leader steps down instead.
func (l *replica) resetProgress(id uint64) {
	// With an even number of voters, removing one lowers the quorum.
	shrinksQuorum := l.isVoter(id) && len(l.disk.conf.voters)%2 == 0
	if hasUncommitted := l.committed < l.disk.last(); shrinksQuorum && hasUncommitted {
		l.forceStepDown()
		return // the next leader knows nothing of any member's log
	}
	addAgain := raftpb.ConfChangeAddNode
	if !l.isVoter(id) {
		addAgain = raftpb.ConfChangeAddLearnerNode
	}
	for _, k := range [...]raftpb.ConfChangeType{raftpb.ConfChangeRemoveNode, addAgain} {
		l.engine.ApplyConfChange(&raftpb.ConfChangeV2{
			Changes: []*raftpb.ConfChangeSingle{{Type: k.Enum(), NodeId: &id}},
		})
	}
}

// isVoter reports whether this member knows a node as a voter.
func (l *replica) isVoter(id uint64) bool { return slices.Contains(l.disk.conf.voters, id) }

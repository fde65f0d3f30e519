package raftlog

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// stepFollower handles a heartbeat, entries or a snapshot from the leader of the current term. A candidate that
// receives one becomes a follower.
func (n *leanRaft) stepFollower(m *raftpb.Message) {
	n.becomeRole(raft.StateFollower, n.term, m.GetFrom())
	switch m.GetType() {
	case raftpb.MsgHeartbeat:
		n.commitTo(m.GetCommit())
		n.send(raftpb.MsgHeartbeatResp, n.lead)
	case raftpb.MsgApp:
		n.handleAppendEntries(m)
	case raftpb.MsgSnap:
		n.restore(m.GetSnapshot())
		n.send(raftpb.MsgAppResp, n.lead).index = n.committed
	}
}

// handleAppendEntries handles a MsgApp. If the log has the entry that precedes the new ones, it appends those that
// it lacks and advances the commit index. Otherwise it rejects the message, with a hint of where the two logs may
// still match.
func (n *leanRaft) handleAppendEntries(m *raftpb.Message) {
	resp, prevIndex := n.send(raftpb.MsgAppResp, n.lead), m.GetIndex()
	switch {
	case prevIndex < n.committed: // an outdated message: report what is committed here
		resp.index = n.committed
	case !n.matchTerm(prevIndex, m.GetLogTerm()):
		resp.index, resp.reject = prevIndex, true
		resp.hint, resp.logTerm = n.findConflictByTerm(min(prevIndex, n.lastIndex()), m.GetLogTerm())
	default:
		missing := m.Entries
		for len(missing) > 0 && n.matchTerm(missing[0].GetIndex(), missing[0].GetTerm()) {
			missing = missing[1:]
		}
		if len(missing) > 0 {
			n.truncateAndAppend(missing)
		}
		resp.index = prevIndex + uint64(len(m.Entries))
		n.commitTo(min(m.GetCommit(), resp.index))
	}
}

// restore handles a snapshot from the leader. It ignores a snapshot that is stale or whose configuration lacks
// this member. If the log already has the snapshot's last entry, it only advances the commit index. Otherwise the
// snapshot replaces the log and the configuration.
func (n *leanRaft) restore(s *raftpb.Snapshot) {
	meta := s.GetMetadata()
	index, voters, learners := meta.GetIndex(), meta.GetConfState().GetVoters(), meta.GetConfState().GetLearners()
	isMember := slices.Contains(voters, n.self) || slices.Contains(learners, n.self)
	switch {
	case index <= n.committed || !isMember: // Ignore it.
	case n.matchTerm(index, meta.GetTerm()):
		n.commitTo(index)
	default:
		n.snapshot = s
		n.committed, n.applying, n.applied = index, index, index
		n.setMembers(voters, learners)
	}
}

package raftlog

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// follow handles a heartbeat, entries or a snapshot from the leader of this term.
func (n *lean) follow(m *raftpb.Message) {
	n.become(raft.StateFollower, n.term, m.GetFrom())
	switch m.GetType() {
	case raftpb.MsgHeartbeat:
		n.commit(m.GetCommit())
		n.send(raftpb.MsgHeartbeatResp, n.lead)
	case raftpb.MsgApp:
		n.receive(m)
	case raftpb.MsgSnap:
		n.install(m.GetSnapshot())
		n.send(raftpb.MsgAppResp, n.lead).index = n.committed
	}
}

// receive appends the entries of a message if the log has the entry before them. Otherwise its answer says where the
// two logs may still agree.
func (n *lean) receive(m *raftpb.Message) {
	answer, after := n.send(raftpb.MsgAppResp, n.lead), m.GetIndex()
	switch {
	case after < n.committed:
		answer.index = n.committed
	case !n.has(after, m.GetLogTerm()):
		answer.index, answer.reject = after, true
		answer.hint, answer.logTerm = n.before(min(after, n.last()), m.GetLogTerm())
	default:
		news := m.Entries
		for len(news) > 0 && n.has(news[0].GetIndex(), news[0].GetTerm()) {
			news = news[1:]
		}
		if len(news) > 0 {
			n.extend(news)
		}
		answer.index = after + uint64(len(m.Entries))
		n.commit(min(m.GetCommit(), answer.index))
	}
}

// install replaces the log by a snapshot, unless the log has all of it already.
func (n *lean) install(s *raftpb.Snapshot) {
	meta := s.GetMetadata()
	index, voters, learners := meta.GetIndex(), meta.GetConfState().GetVoters(), meta.GetConfState().GetLearners()
	switch {
	case index <= n.committed, !slices.Contains(voters, n.self) && !slices.Contains(learners, n.self):
	case n.has(index, meta.GetTerm()):
		n.commit(index)
	default:
		n.snapshot, n.committed, n.handed, n.applied = s, index, index, index
		n.seat(voters, learners)
	}
}

package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// ballot is the answer of a member in the present election.
type ballot uint8

const (
	silent ballot = iota
	granted
	denied
)

// election is a way to stand.
type election uint8

const (
	trial  election = iota // asks who would vote, and leaves the term as it is
	actual                 // asks for votes in the next term
	forced                 // the same, and even a member that hears a leader must answer
)

// forcedMark is how the library marks the requests of a forced election.
const forcedMark = "CampaignTransfer"

// Campaign implements engine.
func (n *lean) Campaign() error {
	switch {
	case n.role == raft.StateLeader || !n.eligible():
	case n.preVote:
		n.stand(trial)
	default:
		n.stand(actual)
	}
	return nil
}

// ForgetLeader implements engine.
func (n *lean) ForgetLeader() error {
	if n.role == raft.StateFollower {
		n.lead = raft.None
	}
	return nil
}

// eligible reports whether this member is a voter, and has applied every committed change of the members.
func (n *lean) eligible() bool {
	for _, e := range n.disk.slice(n.applied+1, n.committed+1) {
		if e.GetType() != raftpb.EntryNormal {
			return false
		}
	}
	return n.votes(n.self)
}

// stand asks every voter. The member's own vote comes back to it as a message, once it is saved.
func (n *lean) stand(how election) {
	request, answer, term := raftpb.MsgVote, raftpb.MsgVoteResp, n.term+1
	if how == trial {
		request, answer = raftpb.MsgPreVote, raftpb.MsgPreVoteResp
		n.role, n.lead = raft.StatePreCandidate, raft.None
	} else {
		n.become(raft.StateCandidate, term, raft.None)
		n.vote = n.self
	}
	for i := range n.members {
		s := &n.members[i]
		s.ballot = silent
		switch {
		case s.IsLearner:
		case s.id == n.self:
			n.send(answer, s.id).term = term
		default:
			l := n.send(request, s.id)
			l.term, l.index = term, n.last()
			l.logTerm, _ = n.termAt(l.index)
			if how == forced {
				l.Context = []byte(forcedMark)
			}
		}
	}
}

// loyal reports whether this member ignores a candidate, because it has heard its leader within the lease.
func (n *lean) loyal(m *raftpb.Message) bool {
	return n.lead != raft.None && n.ticks < n.lease && string(m.GetContext()) != forcedMark
}

// castVote answers a candidate. It needs a log that is at least as new as this member's.
func (n *lean) castVote(m *raftpb.Message) {
	from, binding := m.GetFrom(), m.GetType() == raftpb.MsgVote
	free := n.vote == from || n.vote == raft.None && n.lead == raft.None || !binding && m.GetTerm() > n.term
	own, _ := n.termAt(n.last())
	fit := m.GetLogTerm() > own || m.GetLogTerm() == own && m.GetIndex() >= n.last()
	kind := raftpb.MsgPreVoteResp
	if binding {
		kind = raftpb.MsgVoteResp
	}
	answer := n.send(kind, from)
	answer.reject = !free || !fit
	if answer.reject {
		return
	}
	answer.term = m.GetTerm()
	if binding {
		n.vote, n.ticks = from, 0
	}
}

// count takes the first answer of a member, and ends the election if it is decided.
func (n *lean) count(s *seat, yes bool) {
	if s.ballot == silent {
		s.ballot = denied
		if yes {
			s.ballot = granted
		}
	}
	switch won := n.majority(func(s *seat) bool { return s.ballot == granted }); {
	case won && n.role == raft.StatePreCandidate:
		n.stand(actual)
	case won:
		n.ascend()
	case !n.majority(func(s *seat) bool { return s.ballot != denied }):
		n.become(raft.StateFollower, n.term, raft.None)
	}
}

package raftlog

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// lean is an engine that does exactly what the library does for a replica, and nothing else. It has no reads, no joint
// memberships and no election timer. It relies on the replica to save a Ready before it makes another call.
//
// This file has the state, and what all roles do. See lean_vote.go for elections, lean_lead.go and lean_follow.go for
// replication, and lean_ready.go for the output.
type lean struct {
	self    uint64
	lease   int // in ticks
	preVote bool
	members []seat // ascending

	role             raft.StateType
	term, vote, lead uint64
	ticks            int    // since the leader was heard; of a leader: since it checked its lease
	successor        uint64 // to whom the leader is handing over

	disk      *storage
	fresh     []*raftpb.Entry // not saved yet; they replace what the disk has from their first index on
	committed uint64
	handed    uint64 // entries up to here were given to the replica to be applied
	applied   uint64

	output
}

// seat is a member. Only a leader keeps its progress, but IsLearner is always right.
type seat struct {
	id uint64
	tracker.Progress
	ballot ballot
}

func newLean(self uint64, disk *storage, lease int, preVote bool) *lean {
	at := max(disk.base, disk.applied)
	n := &lean{self: self, lease: lease, preVote: preVote, disk: disk, term: disk.term, vote: disk.vote,
		committed: at, handed: at, applied: at}
	n.seat(disk.conf.voters, disk.conf.learners)
	n.output.init(n)
	return n
}

// seat replaces the members.
func (n *lean) seat(voters, learners []uint64) {
	n.members = n.members[:0]
	for _, id := range slices.Sorted(slices.Values(slices.Concat(voters, learners))) {
		n.members = append(n.members, seat{id: id, Progress: tracker.Progress{IsLearner: !slices.Contains(voters, id)}})
	}
}

// member returns the seat of a node, or nil if it has none.
func (n *lean) member(id uint64) *seat {
	for i := range n.members {
		if n.members[i].id == id {
			return &n.members[i]
		}
	}
	return nil
}

// votes reports whether a node is a voter.
func (n *lean) votes(id uint64) bool {
	s := n.member(id)
	return s != nil && !s.IsLearner
}

// majority reports whether something is true of more than half of the voters.
func (n *lean) majority(is func(s *seat) bool) bool {
	lead := 0
	for i := range n.members {
		switch s := &n.members[i]; {
		case s.IsLearner:
		case is(s):
			lead++
		default:
			lead--
		}
	}
	return lead > 0
}

// saved returns the index of the last entry that is on the disk and stays there.
func (n *lean) saved() uint64 {
	if len(n.fresh) > 0 {
		return n.fresh[0].GetIndex() - 1
	}
	return n.disk.last()
}

func (n *lean) last() uint64 { return n.saved() + uint64(len(n.fresh)) }

// termAt returns the term of an entry, or false if the log does not reach there.
func (n *lean) termAt(i uint64) (uint64, bool) {
	saved := n.saved()
	switch {
	case i < n.disk.base || i > saved+uint64(len(n.fresh)):
		return 0, false
	case i > saved:
		return n.fresh[i-saved-1].GetTerm(), true
	}
	return n.disk.termAt(i), true
}

// has reports whether the log has an entry of this index and term.
func (n *lean) has(index, term uint64) bool {
	own, ok := n.termAt(index)
	return ok && own == term
}

// before returns the newest entry up to index that is not of a later term than this one. Two logs cannot agree after
// it. If the log does not reach that far, the term is 0.
func (n *lean) before(index, term uint64) (uint64, uint64) {
	for ; index > 0; index-- {
		if own, ok := n.termAt(index); !ok || own <= term {
			return index, own
		}
	}
	return 0, 0
}

// extend puts entries at the end of the log, or in the place of its end.
func (n *lean) extend(entries []*raftpb.Entry) {
	sim.Assert(len(n.fresh) == 0, "raft: new entries before the last ones were saved")
	sim.Assert(entries[0].GetIndex() > n.committed, "raft: a committed entry would be replaced")
	n.fresh, n.unsaved = entries, true
}

// commit moves the commit index forward.
func (n *lean) commit(index uint64) {
	if index > n.committed {
		sim.Assert(index <= n.last(), "raft: an entry is committed that the log lacks")
		n.committed = index
	}
}

// become changes the role, and forgets what belonged to the one before.
func (n *lean) become(role raft.StateType, term, lead uint64) {
	if term != n.term {
		n.term, n.vote = term, raft.None
	}
	n.role, n.lead, n.ticks, n.successor = role, lead, 0, raft.None
}

// Step implements engine.
func (n *lean) Step(m *raftpb.Message) error {
	kind := m.GetType()
	switch kind {
	case raftpb.MsgStorageAppendResp:
		n.fresh = nil
	case raftpb.MsgStorageApplyResp:
		n.applied = max(n.applied, m.Entries[len(m.Entries)-1].GetIndex())
	case raftpb.MsgCheckQuorum:
		n.checkLease()
	case raftpb.MsgAppResp, raftpb.MsgHeartbeatResp, raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		if s := n.member(m.GetFrom()); s != nil && n.current(m) {
			n.answered(s, m)
		}
	default:
		if n.current(m) {
			n.asked(m)
		}
	}
	return nil
}

// current compares the term of a message with this member's, and reports whether the message counts.
func (n *lean) current(m *raftpb.Message) bool {
	kind, term := m.GetType(), m.GetTerm()
	switch {
	case term == n.term || term == 0: // 0: from the replica itself
	case term < n.term: // the answer tells a deposed leader, or a candidate that is behind, of the newer term
		if kind == raftpb.MsgApp || kind == raftpb.MsgHeartbeat {
			n.send(raftpb.MsgAppResp, m.GetFrom())
		} else if kind == raftpb.MsgPreVote {
			n.send(raftpb.MsgPreVoteResp, m.GetFrom()).reject = true
		}
		return false
	case (kind == raftpb.MsgVote || kind == raftpb.MsgPreVote) && n.loyal(m):
		return false
	case kind == raftpb.MsgPreVote, kind == raftpb.MsgPreVoteResp && !m.GetReject(): // about a term that may never come
	default:
		n.become(raft.StateFollower, term, raft.None)
	}
	return true
}

// asked handles a request of a leader or a candidate.
func (n *lean) asked(m *raftpb.Message) {
	switch m.GetType() {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		n.castVote(m)
	case raftpb.MsgTimeoutNow:
		if n.role == raft.StateFollower && n.eligible() {
			n.stand(forced)
		}
	default:
		if n.role != raft.StateLeader {
			n.follow(m)
		}
	}
}

// answered handles the answer of a member, unless it was for a role that this one no longer has.
func (n *lean) answered(s *seat, m *raftpb.Message) {
	switch kind := m.GetType(); {
	case n.role == raft.StateLeader && kind == raftpb.MsgAppResp:
		n.acknowledged(s, m)
	case n.role == raft.StateLeader && kind == raftpb.MsgHeartbeatResp:
		n.alive(s)
	case n.role == raft.StateCandidate && kind == raftpb.MsgVoteResp,
		n.role == raft.StatePreCandidate && kind == raftpb.MsgPreVoteResp:
		n.count(s, !m.GetReject())
	}
}

// ApplyConfChange implements engine, for a change of one member.
func (n *lean) ApplyConfChange(cc raftpb.ConfChangeI) *raftpb.ConfState {
	change := cc.AsV2().GetChanges()[0]
	id, learner := change.GetNodeId(), change.GetType() == raftpb.ConfChangeAddLearnerNode
	i := 0
	for i < len(n.members) && n.members[i].id < id {
		i++
	}
	switch s := n.member(id); {
	case change.GetType() == raftpb.ConfChangeRemoveNode:
		if s != nil {
			n.members = slices.Delete(n.members, i, i+1)
		}
	case s != nil:
		s.IsLearner = learner
	default: // it counts as active, or the next check of the lease could end the leadership
		n.members = slices.Insert(n.members, i, seat{id: id, Progress: tracker.Progress{
			Next: max(1, n.last()), IsLearner: learner, RecentActive: true, Inflights: tracker.NewInflights(inflightMax, 0),
		}})
	}
	state := &raftpb.ConfState{}
	for i := range n.members {
		if s := &n.members[i]; s.IsLearner {
			state.Learners = append(state.Learners, s.id)
		} else {
			state.Voters = append(state.Voters, s.id)
		}
	}
	sim.Assert(len(state.Voters) > 0, "raft: no voter is left")
	if n.role == raft.StateLeader {
		n.regroup()
	}
	return state
}

// TickQuiesced implements engine.
func (n *lean) TickQuiesced() { n.ticks++ }

// BasicStatus implements engine, as far as the role and a transfer are concerned.
func (n *lean) BasicStatus() raft.BasicStatus {
	return raft.BasicStatus{SoftState: raft.SoftState{Lead: n.lead, RaftState: n.role}, LeadTransferee: n.successor}
}

// WithProgress implements engine, for a leader.
func (n *lean) WithProgress(visit func(id uint64, kind raft.ProgressType, p tracker.Progress)) {
	for i := range n.members {
		s, kind := &n.members[i], raft.ProgressTypePeer
		if s.IsLearner {
			kind = raft.ProgressTypeLearner
		}
		visit(s.id, kind, s.Progress)
	}
}

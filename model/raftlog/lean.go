package raftlog

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// leanRaft is an engine that does exactly what etcd's raft does for a replica, with fewer allocations, and uses
// the same names. It has no reads, no joint consensus and no election timer. It relies on the replica to save a
// Ready before it makes another call.
//
// This file has the state, and what all roles do. See lean_election.go for elections, lean_leader.go and
// lean_follower.go for replication, and lean_ready.go for the output.
type leanRaft struct {
	self            uint64
	electionTimeout int // in ticks
	preVote         bool
	members         []leanMember // ascending

	role             raft.StateType
	term, vote, lead uint64
	electionElapsed  int    // ticks since the last message from the leader; on a leader, since the last quorum check
	leadTransferee   uint64 // to whom the leader is handing over

	disk      *storage
	unstable  []*raftpb.Entry // not saved yet; they replace what the disk has from their first index on
	committed uint64
	applying  uint64 // highest index that was handed to the replica to be applied
	applied   uint64

	readyState
}

// leanMember is a voter or learner. Only a leader maintains Progress, but IsLearner is valid in every role.
type leanMember struct {
	id uint64
	tracker.Progress
	vote voteResult
}

func newLeanRaft(self uint64, disk *storage, lease int, preVote bool) *leanRaft {
	at := max(disk.base, disk.applied)
	n := &leanRaft{self: self, electionTimeout: lease, preVote: preVote, disk: disk, term: disk.term, vote: disk.vote,
		committed: at, applying: at, applied: at}
	n.setMembers(disk.conf.voters, disk.conf.learners)
	n.readyState.init(n)
	return n
}

// setMembers replaces the members.
func (n *leanRaft) setMembers(voters, learners []uint64) {
	n.members = n.members[:0]
	for _, id := range slices.Sorted(slices.Values(slices.Concat(voters, learners))) {
		n.members = append(n.members, leanMember{id: id, Progress: tracker.Progress{IsLearner: !slices.Contains(voters, id)}})
	}
}

// findMember returns the member with the given id, or nil.
func (n *leanRaft) findMember(id uint64) *leanMember {
	for i := range n.members {
		if n.members[i].id == id {
			return &n.members[i]
		}
	}
	return nil
}

// isVoter reports whether a node is a voter.
func (n *leanRaft) isVoter(id uint64) bool {
	s := n.findMember(id)
	return s != nil && !s.IsLearner
}

// hasQuorum reports whether pred holds for more than half of the voters. Learners do not count.
func (n *leanRaft) hasQuorum(pred func(member *leanMember) bool) bool {
	yesMinusNo := 0
	for i := range n.members {
		switch member := &n.members[i]; {
		case member.IsLearner: // Skip it.
		case pred(member):
			yesMinusNo++
		default:
			yesMinusNo--
		}
	}
	return yesMinusNo > 0
}

// stableIndex returns the index of the last entry that is on the disk and stays there.
func (n *leanRaft) stableIndex() uint64 {
	if len(n.unstable) > 0 {
		return n.unstable[0].GetIndex() - 1
	}
	return n.disk.last()
}

func (n *leanRaft) lastIndex() uint64 { return n.stableIndex() + uint64(len(n.unstable)) }

// termAt returns the term of an entry, or false if the log does not reach there.
func (n *leanRaft) termAt(i uint64) (uint64, bool) {
	saved := n.stableIndex()
	switch {
	case i < n.disk.base || i > saved+uint64(len(n.unstable)):
		return 0, false
	case i > saved:
		return n.unstable[i-saved-1].GetTerm(), true
	}
	return n.disk.termAt(i), true
}

// matchTerm reports whether the log has an entry of this index and term.
func (n *leanRaft) matchTerm(index, term uint64) bool {
	own, ok := n.termAt(index)
	return ok && own == term
}

// findConflictByTerm returns the index and term of the last entry at or before index whose term is at most term.
// This log cannot match another one, which has that term at index, beyond the result. The returned term is 0 if
// the entry is not in the log.
func (n *leanRaft) findConflictByTerm(index, term uint64) (uint64, uint64) {
	for ; index > 0; index-- {
		if own, ok := n.termAt(index); !ok || own <= term {
			return index, own
		}
	}
	return 0, 0
}

// truncateAndAppend makes entries the unstable tail of the log, replacing any entries from their first index on.
func (n *leanRaft) truncateAndAppend(entries []*raftpb.Entry) {
	sim.Assert(len(n.unstable) == 0, "raft: new entries before the last ones were saved")
	sim.Assert(entries[0].GetIndex() > n.committed, "raft: a committed entry would be replaced")
	n.unstable, n.unsaved = entries, true
}

// commitTo raises the commit index. It never lowers it.
func (n *leanRaft) commitTo(index uint64) {
	if index > n.committed {
		sim.Assert(index <= n.lastIndex(), "raft: an entry is committed that the log lacks")
		n.committed = index
	}
}

// becomeRole sets the role, term and leader, and resets the timer and any leadership transfer. A new term clears
// the vote.
func (n *leanRaft) becomeRole(role raft.StateType, term, lead uint64) {
	if term != n.term {
		n.term, n.vote = term, raft.None
	}
	n.role, n.lead, n.electionElapsed, n.leadTransferee = role, lead, 0, raft.None
}

// Step advances the raft state machine by one message from another member or from the local storage, like Step in
// etcd's raft. Responses from nodes that are not members are dropped.
func (n *leanRaft) Step(m *raftpb.Message) error {
	kind := m.GetType()
	switch kind {
	case raftpb.MsgStorageAppendResp:
		n.unstable = nil
	case raftpb.MsgStorageApplyResp:
		n.applied = max(n.applied, m.Entries[len(m.Entries)-1].GetIndex())
	case raftpb.MsgCheckQuorum:
		n.checkQuorum()
	case raftpb.MsgAppResp, raftpb.MsgHeartbeatResp, raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		if sender := n.findMember(m.GetFrom()); sender != nil && n.checkTerm(m) {
			n.stepResponse(sender, m)
		}
	default:
		if n.checkTerm(m) {
			n.stepRequest(m)
		}
	}
	return nil
}

// checkTerm applies raft's term rules to a message, and reports whether the message should be processed. A message
// of an older term is dropped. A message of a newer term makes this member a follower in that term. The exceptions
// are pre-votes, which change no term, and vote requests during the current leader's lease, which are dropped.
func (n *leanRaft) checkTerm(m *raftpb.Message) bool {
	kind, term := m.GetType(), m.GetTerm()
	isLocal := term == 0 // The replica's messages to itself have no term.
	requestsVote := kind == raftpb.MsgVote || kind == raftpb.MsgPreVote
	switch {
	case term == n.term || isLocal: // The term stays as it is.
	case term < n.term:
		// The answer tells a deposed leader, or a candidate that is behind, of the newer term.
		if kind == raftpb.MsgApp || kind == raftpb.MsgHeartbeat {
			n.send(raftpb.MsgAppResp, m.GetFrom())
		} else if kind == raftpb.MsgPreVote {
			n.send(raftpb.MsgPreVoteResp, m.GetFrom()).reject = true
		}
		return false
	case requestsVote && n.inLease(m):
		return false
	case kind == raftpb.MsgPreVote, kind == raftpb.MsgPreVoteResp && !m.GetReject():
		// A pre-vote and its grant carry a future term, which may never begin.
	default:
		n.becomeRole(raft.StateFollower, term, raft.None)
	}
	return true
}

// stepRequest handles a message from a leader or candidate that has passed checkTerm: a vote request, an order to
// campaign at once (leadership transfer), or replication.
func (n *leanRaft) stepRequest(m *raftpb.Message) {
	switch m.GetType() {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		n.handleVoteRequest(m)
	case raftpb.MsgTimeoutNow:
		if n.role == raft.StateFollower && n.promotable() {
			n.campaign(campaignTransfer)
		}
	default:
		if n.role != raft.StateLeader {
			n.stepFollower(m)
		}
	}
}

// stepResponse handles a member's response that has passed checkTerm. It ignores responses to requests that were
// sent in an earlier role.
func (n *leanRaft) stepResponse(sender *leanMember, m *raftpb.Message) {
	switch kind := m.GetType(); {
	case n.role == raft.StateLeader && kind == raftpb.MsgAppResp:
		n.handleAppendResponse(sender, m)
	case n.role == raft.StateLeader && kind == raftpb.MsgHeartbeatResp:
		n.handleHeartbeatResponse(sender)
	case n.role == raft.StateCandidate && kind == raftpb.MsgVoteResp,
		n.role == raft.StatePreCandidate && kind == raftpb.MsgPreVoteResp:
		n.poll(sender, !m.GetReject())
	}
}

// ApplyConfChange implements engine. It adds, removes, promotes or demotes a single member, keeping the members
// sorted by id, and returns the new configuration.
func (n *leanRaft) ApplyConfChange(cc raftpb.ConfChangeI) *raftpb.ConfState {
	change := cc.AsV2().GetChanges()[0]
	id, learner := change.GetNodeId(), change.GetType() == raftpb.ConfChangeAddLearnerNode
	i, found := slices.BinarySearchFunc(n.members, id, func(m leanMember, id uint64) int { return cmp.Compare(m.id, id) })
	switch {
	case change.GetType() == raftpb.ConfChangeRemoveNode:
		if found {
			n.members = slices.Delete(n.members, i, i+1)
		}
	case found:
		n.members[i].IsLearner = learner
	default: // a new member counts as active, or the next check of the lease could end the leadership
		n.members = slices.Insert(n.members, i, leanMember{id: id, Progress: tracker.Progress{
			Next: max(1, n.lastIndex()), IsLearner: learner, RecentActive: true,
			Inflights: tracker.NewInflights(maxInflightMsgs, 0),
		}})
	}
	state := n.confState()
	sim.Assert(len(state.Voters) > 0, "raft: no voter is left")
	if n.role == raft.StateLeader {
		n.switchToConfig()
	}
	return state
}

func (n *leanRaft) confState() *raftpb.ConfState {
	state := &raftpb.ConfState{}
	for i := range n.members {
		if m := &n.members[i]; m.IsLearner {
			state.Learners = append(state.Learners, m.id)
		} else {
			state.Voters = append(state.Voters, m.id)
		}
	}
	return state
}

// TickQuiesced implements engine.
func (n *leanRaft) TickQuiesced() { n.electionElapsed++ }

// BasicStatus implements engine, as far as the role and a transfer are concerned.
func (n *leanRaft) BasicStatus() raft.BasicStatus {
	return raft.BasicStatus{SoftState: raft.SoftState{Lead: n.lead, RaftState: n.role}, LeadTransferee: n.leadTransferee}
}

// WithProgress implements engine, for a leader.
func (n *leanRaft) WithProgress(visit func(id uint64, kind raft.ProgressType, p tracker.Progress)) {
	for i := range n.members {
		s, kind := &n.members[i], raft.ProgressTypePeer
		if s.IsLearner {
			kind = raft.ProgressTypeLearner
		}
		visit(s.id, kind, s.Progress)
	}
}

package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// voteResult is a member's response in the current election.
type voteResult uint8

const (
	votePending voteResult = iota
	voteGranted
	voteRejected
)

// campaignType is the kind of an election.
type campaignType uint8

const (
	campaignPreElection campaignType = iota // asks who would vote, and leaves the term as it is
	campaignElection                        // asks for votes in the next term
	campaignTransfer                        // the same, and even a member that hears a leader must answer
)

// transferContext is the context by which etcd's raft marks the vote requests of a campaignTransfer.
const transferContext = "CampaignTransfer"

// Campaign starts an election, or a pre-election if pre-vote is on. It does nothing on a leader, or on a member that
// may not campaign.
func (n *leanRaft) Campaign() error {
	switch {
	case n.role == raft.StateLeader || !n.promotable(): // There is nothing to do.
	case n.preVote:
		n.campaign(campaignPreElection)
	default:
		n.campaign(campaignElection)
	}
	return nil
}

// ForgetLeader implements engine.
func (n *leanRaft) ForgetLeader() error {
	if n.role == raft.StateFollower {
		n.lead = raft.None
	}
	return nil
}

// promotable reports whether this member may campaign: it is a voter, and has applied every committed
// configuration change.
func (n *leanRaft) promotable() bool {
	for _, e := range n.disk.slice(n.applied+1, n.committed+1) {
		if e.GetType() != raftpb.EntryNormal {
			return false
		}
	}
	return n.isVoter(n.self)
}

// campaign starts an election or a pre-election, and sends a request to every other voter. The member's own vote
// comes back to it as a message, once it is saved.
func (n *leanRaft) campaign(kind campaignType) {
	request, response, term := raftpb.MsgVote, raftpb.MsgVoteResp, n.term+1
	if kind == campaignPreElection {
		request, response = raftpb.MsgPreVote, raftpb.MsgPreVoteResp
		n.role, n.lead = raft.StatePreCandidate, raft.None
	} else {
		n.becomeRole(raft.StateCandidate, term, raft.None)
		n.vote = n.self
	}
	for i := range n.members {
		member := &n.members[i]
		member.vote = votePending
		switch {
		case member.IsLearner: // Learners do not vote.
		case member.id == n.self:
			n.send(response, member.id).term = term
		default:
			msg := n.send(request, member.id)
			msg.term, msg.index = term, n.lastIndex()
			msg.logTerm, _ = n.termAt(msg.index)
			if kind == campaignTransfer {
				msg.Context = []byte(transferContext)
			}
		}
	}
}

// inLease reports whether this member must ignore a vote request because it has heard from its leader within the
// election timeout. A leadership transfer overrides the lease.
func (n *leanRaft) inLease(m *raftpb.Message) bool {
	return n.lead != raft.None && n.electionElapsed < n.electionTimeout && string(m.GetContext()) != transferContext
}

// handleVoteRequest responds to a MsgVote or MsgPreVote. It grants the vote if this member is free to vote for the
// candidate, and the candidate's log is at least as up to date as its own. A pre-vote is not recorded.
func (n *leanRaft) handleVoteRequest(m *raftpb.Message) {
	candidate, isPreVote := m.GetFrom(), m.GetType() != raftpb.MsgVote
	repeatsOwnVote := n.vote == candidate
	undecided := n.vote == raft.None && n.lead == raft.None
	asksAboutFutureTerm := isPreVote && m.GetTerm() > n.term
	canVote := repeatsOwnVote || undecided || asksAboutFutureTerm

	lastTerm, _ := n.termAt(n.lastIndex())
	upToDate := m.GetLogTerm() > lastTerm || m.GetLogTerm() == lastTerm && m.GetIndex() >= n.lastIndex()
	granted := canVote && upToDate

	kind := raftpb.MsgVoteResp
	if isPreVote {
		kind = raftpb.MsgPreVoteResp
	}
	resp := n.send(kind, candidate) // The queued message can still be filled in.
	resp.reject = !granted
	if granted {
		resp.term = m.GetTerm() // For a pre-vote, that is a future term, and not this member's.
		if !isPreVote {
			n.vote, n.electionElapsed = candidate, 0
		}
	}
}

// poll records a member's vote, of which only the first counts, and tallies the election. Winning a pre-election
// starts the real one, winning that makes this member the leader, and losing either makes it a follower.
func (n *leanRaft) poll(voter *leanMember, granted bool) {
	if voter.vote == votePending {
		voter.vote = voteRejected
		if granted {
			voter.vote = voteGranted
		}
	}
	won := n.hasQuorum(func(m *leanMember) bool { return m.vote == voteGranted })
	notRejected := func(m *leanMember) bool { return m.vote != voteRejected }
	switch {
	case won && n.role == raft.StatePreCandidate:
		n.campaign(campaignElection)
	case won:
		n.becomeLeader()
	case !n.hasQuorum(notRejected): // The election is lost.
		n.becomeRole(raft.StateFollower, n.term, raft.None)
	}
}

package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// Canon implements Log: it writes the replica's state fingerprint, by which the simulator detects that a state
// recurs. Indexes are relative to the end of the log, and terms to the current term. The start of the log is
// omitted: it only decides whether a slow member gets entries or a snapshot, and with it a livelock that appends
// entries would never return to the same state.
//
// The strings only label the values. What is inside c.Same goes only into the digest and the trace of a run.
func (l *replica) Canon(c *sim.Canon) {
	last := l.disk.last()
	c.Kind(uint64(l.role), roleNames[l.role])
	c.Node("leader", l.leader)
	c.Node("vote", sim.NodeID(l.disk.vote))
	c.Count("term", l.term, l.term)
	c.Count("log-term", l.disk.termAt(last), l.term)
	c.Count("last", last, last)
	c.Count("committed", l.committed, last)
	c.Count("applied", l.disk.applied, last)
	c.Same(func(c *sim.Canon) {
		c.Count("base", l.disk.base, 0)
		c.Count("chain", l.disk.chainAt(last), 0)
		c.Count("drawn", l.rng.Drawn(), 0)
	})
	// The membership and the unapplied entries are hashed, but left out of the text form.
	if !c.Rendering() {
		l.disk.conf.Canon(c)
		firstUnapplied := max(l.disk.applied, l.disk.base) - l.disk.base
		for _, e := range l.disk.entries[firstUnapplied:] {
			canonEntry(c, e, last, l.term)
		}
	}
	c.Int("queue", int64(len(l.applyQueue)))
	if len(l.applyQueue) > 0 {
		c.When("due", l.applyDue)
		c.When("since", l.frontSince)
	}
	c.Span("lag", l.applyLag)
	if l.timerAt != 0 {
		c.When("armed", l.timerAt)
	}
	if l.IsLeader() {
		l.canonLeader(c)
	} else {
		l.canonFollower(c)
	}
}

// canonFollower adds the election timeout of a member that does not lead to the fingerprint.
func (l *replica) canonFollower(c *sim.Canon) {
	c.Span("patience", l.jitter)
	if l.noVoteUntil > 0 {
		c.When("wary", l.noVoteUntil)
	}
	if l.electionDeadline != sim.Never {
		c.When("deadline", l.electionDeadline)
	}
}

// canonLeader adds the state that only a raft leader has to the fingerprint by which the simulator detects a
// recurring state: pending proposals, membership changes, and each member's replication progress. The strings only
// label the values.
func (l *replica) canonLeader(c *sim.Canon) {
	l.leaveIdle() // An idle leader bypasses the raft engine, which has to catch up before its state is read.
	c.Int("ticks", int64(l.ticks))
	c.Int("pending", int64(len(l.pendingProposals)))
	for _, ticket := range l.pendingProposals {
		c.Count("", uint64(ticket), uint64(l.lastTicket)) // relative to the newest, since tickets only grow
	}
	// A state that recurs proves a livelock only if no random number was drawn in between. So include how many random
	// delays of commit notices were drawn.
	c.Int("delays", int64(l.commitNoticeRNG.Drawn()))
	l.canonMembershipChanges(c)
	l.canonReplication(c)
}

// canonMembershipChanges writes a leader's unfinished membership changes and leadership transfer to the fingerprint.
func (l *replica) canonMembershipChanges(c *sim.Canon) {
	c.Int("changes", int64(len(l.queuedConfChanges)))
	for _, ch := range l.queuedConfChanges {
		c.Node("", ch.node)
		c.Flag("join", ch.join)
		c.Flag("learner", ch.learner)
	}
	c.Flag("changing", l.pendingConfIndex > l.disk.applied)
	transferee := raft.None
	if l.transferring {
		transferee = l.engine.BasicStatus().LeadTransferee
	}
	c.Node("transferee", sim.NodeID(transferee))
}

// canonReplication writes what a leader knows of each member to the fingerprint: first the replica's own records, and
// then the raft engine's. Log indexes are written relative to the end of the log.
func (l *replica) canonReplication(c *sim.Canon) {
	last := l.disk.last()
	for i := range l.peers {
		// p.lastSent is left out. It only affects the delay of commit notices, whose draws canonLeader counts.
		p := &l.peers[i]
		c.Node("peer", sim.NodeID(p.id))
		c.When("heard", p.lastContact)
		c.Int("waiting", int64(p.snapshotTicks))
		if p.backoffEnd != 0 {
			c.When("backoff", p.backoffEnd)
		}
		if p.commitNotice != nil { // a delayed message that announces the commit index
			c.When("news", p.commitNoticeAt)
			c.Count("commit", p.commitNotice.GetCommit(), last)
		}
	}
	l.engine.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		c.Node("progress", sim.NodeID(id))
		c.Int("", int64(p.State))
		c.Count("match", p.Match, last)
		c.Count("next", p.Next, last)
		if p.State == tracker.StateSnapshot {
			c.Count("snapshot", p.PendingSnapshot, last)
		}
		c.Flag("active", p.RecentActive)
		c.Flag("paused", p.MsgAppFlowPaused)
	})
}

var roleNames = [...]string{ //tidy:ok constant table
	raft.StateFollower:     "follower",
	raft.StateCandidate:    "candidate",
	raft.StateLeader:       "leader",
	raft.StatePreCandidate: "pre-candidate",
}

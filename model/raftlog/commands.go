package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/model"
	"gyre/sim"
)

// Propose appends a command to the leader's log, and returns a ticket under which Host.Outcome later reports the
// result. It refuses if this member does not lead, or is transferring leadership.
func (l *replica) Propose(now sim.Time, e *model.Entry, out *sim.Outbox[model.Msg]) (Ticket, model.Code) {
	l.now, l.out = now, out
	if code := l.checkLeadership(); code != model.OK {
		return 0, code
	}
	// An idle leader bypasses the raft engine, which has to catch up first.
	l.leaveIdle()
	l.tickets++
	t := l.tickets
	err := l.node.Propose(encodeCommand(proposal{node: l.self, life: l.life, ticket: t}, e))
	sim.Assert(err == nil, "raft: proposal refused: %v", err)
	l.pending = append(l.pending, t)
	l.drainReady()
	if l.applyDue <= now {
		// A single voter commits at once. But the caller must know the ticket before it gets the outcome, so wait for a
		// timer.
		out.Arm(timerApply, 0)
	}
	return t, model.OK
}

// checkLeadership returns OK if this member leads and is not handing over leadership.
func (l *replica) checkLeadership() model.Code {
	if l.leadTerm == 0 {
		return model.Leaderless
	}
	l.transferring = l.transferring && l.node.BasicStatus().LeadTransferee != raft.None
	if l.transferring {
		return model.TransferInProgress
	}
	return model.OK
}

// Elect forces this member to start an election, unless it is the leader. A follower sends itself MsgTimeoutNow,
// as in a leadership transfer. That skips the pre-vote and overrides the leader's lease, without which the other
// members would refuse to vote while the leader is healthy.
func (l *replica) Elect(now sim.Time, out *sim.Outbox[model.Msg]) {
	l.now, l.out = now, out
	if l.leadTerm == 0 { // not the leader
		l.replayTicks()
		if l.role == raft.StateFollower {
			from := uint64(l.self)
			_ = l.node.Step(&raftpb.Message{Type: raftpb.MsgTimeoutNow.Enum(), From: &from})
		} else {
			_ = l.node.Campaign()
		}
		l.resetElectionTimeout()
	}
	l.processAll()
}

// Transfer starts a leadership transfer to the voter preferred or, if that is 0, to the voter with the longest
// matching log. It returns an error code if this member does not lead, or if there is no such voter.
func (l *replica) Transfer(now sim.Time, preferred sim.NodeID, out *sim.Outbox[model.Msg]) model.Code {
	l.now, l.out = now, out
	if code := l.checkLeadership(); code != model.OK {
		return code
	}
	l.leaveIdle() // an idle leader bypasses the raft engine, which has to catch up first
	target, match := uint64(0), uint64(0)
	l.node.WithProgress(func(id uint64, typ raft.ProgressType, p tracker.Progress) {
		if id == uint64(l.self) || typ == raft.ProgressTypeLearner || preferred != 0 && id != uint64(preferred) {
			return
		}
		if target == 0 || p.Match > match {
			target, match = id, p.Match
		}
	})
	if target == 0 {
		// Other is the code for an unspecific error.
		return model.Other
	}
	l.node.TransferLeader(target)
	l.transferring = true
	l.ticks = 0
	l.processAll()
	return model.OK
}

// Member requests a membership change on the leader: node is added if join is true (as a non-voter if learner is
// true), and removed otherwise. Raft allows one change at a time, so the change is queued; it is lost if this
// member stops leading. Member returns the error code Other if no voter would be left.
func (l *replica) Member(now sim.Time, node sim.NodeID, join, learner bool, out *sim.Outbox[model.Msg]) model.Code {
	l.now, l.out = now, out
	if code := l.checkLeadership(); code != model.OK {
		return code
	}
	c := confChange{node: node, join: join, learner: learner}
	if l.removesLastVoter(c) {
		return model.Other
	}
	l.leaveIdle() // an idle leader bypasses the raft engine, which has to catch up first
	l.changes = append(l.changes, c)
	l.processAll()
	return model.OK
}

// removesLastVoter reports whether a change would leave no voter.
func (l *replica) removesLastVoter(c confChange) bool {
	voters := l.disk.conf.voters
	return (!c.join || c.learner) && len(voters) == 1 && voters[0] == uint64(c.node)
}

// maybeProposeConfChange proposes the next queued membership change, and reports whether it did. Raft allows one
// change at a time, so it waits until the previous one is applied. It drops changes that would leave no voter.
func (l *replica) maybeProposeConfChange() bool {
	for len(l.changes) > 0 && l.disk.applied >= l.pendingConfIndex && l.checkLeadership() == model.OK {
		c := l.changes[0]
		l.changes = append(l.changes[:0], l.changes[1:]...)
		if l.removesLastVoter(c) {
			continue
		}
		kind := raftpb.ConfChangeRemoveNode
		if c.join && c.learner {
			kind = raftpb.ConfChangeAddLearnerNode
		} else if c.join {
			kind = raftpb.ConfChangeAddNode
		}
		id := uint64(c.node)
		err := l.node.ProposeConfChange(&raftpb.ConfChangeV2{
			Changes: []*raftpb.ConfChangeSingle{{Type: kind.Enum(), NodeId: &id}},
		})
		sim.Assert(err == nil, "raft: membership change refused: %v", err)
		l.drainReady()
		l.pendingConfIndex = l.disk.last()
		return true
	}
	return false
}

// SetLag implements Log.
func (l *replica) SetLag(now sim.Time, d sim.Duration, out *sim.Outbox[model.Msg]) {
	l.now, l.out = now, out
	l.lag = d
	if len(l.queue) > 0 {
		l.setApplyTimer()
	}
	l.processAll()
}

// Compact implements Log. The host saves its own state. A member that needs a snapshot gets the state of that moment.
func (l *replica) Compact(now sim.Time, out *sim.Outbox[model.Msg]) {
	l.now, l.out = now, out
	if keep := l.trailingLogs(); l.disk.applied > keep {
		l.compact(l.disk.applied - keep)
	}
}

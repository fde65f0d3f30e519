package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/model"
	"gyre/sim"
)

// Propose appends a command to the leader's log, and returns an id (ticket) under which Host.Outcome later reports the
// result. It refuses if this member does not lead, or is transferring leadership.
func (l *replica) Propose(now sim.Time, e *model.Entry, out *sim.Outbox[model.Msg]) (Ticket, model.Code) {
	l.now, l.out = now, out
	if code := l.checkLeadership(); code != model.OK {
		return 0, code
	}
	// An idle leader bypasses the raft engine, which has to catch up first.
	l.leaveIdle()
	l.lastTicket++
	ticket := l.lastTicket
	err := l.engine.Propose(encodeCommand(proposal{node: l.self, bootCount: l.bootCount, ticket: ticket}, e))
	sim.Assert(err == nil, "raft: proposal refused: %v", err)
	l.pendingProposals = append(l.pendingProposals, ticket)
	l.drainReady() // Save the entry and send it.
	if l.applyDue <= now {
		// A single voter commits at once. But the caller must know the ticket before it gets the outcome, so wait for a
		// timer.
		out.Arm(timerApply, 0)
	}
	return ticket, model.OK
}

// ProposeEmpty implements Log.
func (l *replica) ProposeEmpty(now sim.Time, out *sim.Outbox[model.Msg]) {
	l.now, l.out = now, out
	if l.checkLeadership() != model.OK {
		return
	}
	l.leaveIdle()
	err := l.engine.Propose(nil)
	sim.Assert(err == nil, "raft: proposal refused: %v", err)
	l.processAll()
}

// checkLeadership returns OK if this member leads and is not handing over leadership.
func (l *replica) checkLeadership() model.Code {
	if !l.IsLeader() {
		return model.Leaderless
	}
	l.transferring = l.transferring && l.engine.BasicStatus().LeadTransferee != raft.None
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
	if !l.IsLeader() {
		if l.role == raft.StateFollower {
			from := uint64(l.self)
			_ = l.engine.Step(&raftpb.Message{Type: raftpb.MsgTimeoutNow.Enum(), From: &from})
		} else {
			_ = l.engine.Campaign()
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
	target, targetMatch := raft.None, uint64(0)
	l.engine.WithProgress(func(id uint64, typ raft.ProgressType, p tracker.Progress) {
		isOtherVoter := id != uint64(l.self) && typ != raft.ProgressTypeLearner
		eligible := isOtherVoter && (preferred == 0 || id == uint64(preferred))
		if eligible && (target == raft.None || p.Match > targetMatch) {
			target, targetMatch = id, p.Match
		}
	})
	if target == raft.None {
		return model.Other
	}
	l.engine.TransferLeader(target)
	l.transferring = true
	l.ticks = 0 // The engine restarts its own count of ticks when a transfer begins.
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
	l.queuedConfChanges = append(l.queuedConfChanges, c)
	l.processAll()
	return model.OK
}

// removesLastVoter reports whether a change would leave no voter.
func (l *replica) removesLastVoter(c confChange) bool {
	voters := l.disk.conf.voters
	return (!c.join || c.learner) && len(voters) == 1 && voters[0] == uint64(c.node)
}

// resignation is the context of a change by which a leader removes or demotes itself.
const resignation = "resignation"

// maybeProposeConfChange proposes the next queued membership change, and reports whether it did. Raft allows one
// change at a time, so it waits until the previous one is applied. It drops changes that would leave no voter.
func (l *replica) maybeProposeConfChange() bool {
	previousApplied := l.disk.applied >= l.pendingConfIndex
	for len(l.queuedConfChanges) > 0 && previousApplied && l.checkLeadership() == model.OK {
		change := l.queuedConfChanges[0]
		l.queuedConfChanges = append(l.queuedConfChanges[:0], l.queuedConfChanges[1:]...)
		if l.removesLastVoter(change) {
			continue
		}
		kind := raftpb.ConfChangeRemoveNode
		if change.join && change.learner {
			kind = raftpb.ConfChangeAddLearnerNode
		} else if change.join {
			kind = raftpb.ConfChangeAddNode
		}
		id := uint64(change.node)
		proposed := &raftpb.ConfChangeV2{Changes: []*raftpb.ConfChangeSingle{{Type: kind.Enum(), NodeId: &id}}}
		if change.node == l.self && kind != raftpb.ConfChangeAddNode {
			proposed.Context = []byte(resignation)
		}
		err := l.engine.ProposeConfChange(proposed)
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
	l.applyLag = d
	if len(l.applyQueue) > 0 {
		l.setApplyTimer()
	}
	l.processAll()
}

// Compact implements Log. The host saves its own state. A member that needs a snapshot gets the state of that moment.
func (l *replica) Compact(now sim.Time, out *sim.Outbox[model.Msg]) {
	l.now, l.out = now, out
	l.takeSnapshot()
}

package raftlog

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"gyre/model"
	"gyre/sim"
)

// processAll handles all consequences of a call to the engine: it saves, sends, applies and reports until nothing
// is left.
func (l *replica) processAll() {
	for more := true; more; {
		l.drainReady()
		more = l.applyDueEntries() || l.maybeProposeConfChange()
	}
	l.armElectionTimer()
}

// finishFastStep ends a step that did not call the engine. It is cheaper than processAll unless entries are due to
// be applied.
func (l *replica) finishFastStep() {
	if l.applyDueEntries() {
		l.processAll()
	}
	l.armElectionTimer()
}

// drainReady handles the engine's output until there is none.
func (l *replica) drainReady() {
	for l.engine.HasReady() {
		rd := l.engine.Ready()
		l.handleReady(&rd)
	}
	l.disk.outgoing = l.disk.outgoing[:0]
}

// handleReady handles one batch of output (Ready) of the raft engine. For crash safety it saves the hard state,
// snapshot and entries before it sends messages. It then acts on what has changed, acknowledges the writes to the
// engine, and queues the committed entries to be applied.
func (l *replica) handleReady(rd *raft.Ready) {
	prevTerm, prevVote := l.disk.term, l.disk.vote
	if !raft.IsEmptyHardState(rd.HardState) {
		l.handleHardState(rd.HardState)
	}
	hasSnapshot := !raft.IsEmptySnap(rd.Snapshot)
	if hasSnapshot {
		l.installSnapshot(l.incomingSnapshot(rd.Snapshot))
	}
	if len(rd.Entries) > 0 {
		l.saveEntries(rd.Entries)
	}

	saveRequest, applyRequest := l.sendReadyMessages(rd.Messages)

	if hasSnapshot {
		l.restoreHost() // The state machine loads the snapshot.
	}
	if rd.SoftState != nil {
		l.handleSoftState(rd.SoftState)
	}
	newTerm, newVote := l.term != prevTerm, l.disk.vote != prevVote && l.disk.vote != raft.None
	if l.role == raft.StateFollower && (newTerm || newVote) {
		// A new term or a granted vote restarts the election timeout, so that the candidate has time to win.
		if l.leader != 0 || newVote {
			l.randomizeNextCheck()
		} else {
			l.randomizeJitter()
		}
		l.resetHeartbeatTimeout()
	}

	for _, m := range saveRequest.GetResponses() {
		if acknowledgesWrite := m.GetTo() == uint64(l.self); acknowledgesWrite {
			_ = l.engine.Step(m)
		}
	}
	if applyRequest != nil {
		l.enqueueCommitted(applyRequest.GetEntries())
	}
}

// sendReadyMessages sends those messages of a Ready that are for other members, after the Ready has been saved. It
// returns the two that the engine addresses to the local storage, either of which may be nil: the request to save, and
// the request to apply committed entries.
func (l *replica) sendReadyMessages(messages []*raftpb.Message) (saveRequest, applyRequest *raftpb.Message) {
	for _, m := range messages {
		switch m.GetTo() {
		case raft.LocalAppendThread:
			saveRequest = m
		case raft.LocalApplyThread:
			applyRequest = m
		default:
			l.send(m)
		}
	}
	// The request to save carries the responses that had to wait for the write.
	for _, m := range saveRequest.GetResponses() {
		if m.GetTo() != uint64(l.self) {
			l.send(m)
		}
	}
	return saveRequest, applyRequest
}

// handleHardState records the commit index, and saves the term and the vote if they have changed.
func (l *replica) handleHardState(h *raftpb.HardState) {
	l.committed = h.GetCommit()
	if h.GetTerm() == l.disk.term && h.GetVote() == l.disk.vote {
		return
	}
	l.term = h.GetTerm()
	l.disk.term, l.disk.vote = h.GetTerm(), h.GetVote()
	l.saveVote()
}

// handleSoftState handles a change of role or leader: it starts or stops leading, restarts the election timeout,
// and tells the host of a new leader.
func (l *replica) handleSoftState(s *raft.SoftState) {
	prevRole, prevLeadTerm := l.role, l.leadTerm
	leader := sim.NodeID(s.Lead)
	leaderChanged := leader != l.leader
	l.role, l.leader = s.RaftState, leader
	l.leadTerm = 0
	if s.RaftState == raft.StateLeader {
		l.leadTerm = l.term
	}
	switch wasLeader := prevLeadTerm != 0; {
	case !wasLeader && l.IsLeader():
		l.startLeading()
	case wasLeader && !l.IsLeader():
		l.stopLeading(prevLeadTerm)
	case prevRole == raft.StateFollower && s.RaftState != raft.StateFollower: // It has become a candidate.
		l.resetElectionTimeout()
	case prevRole == raft.StatePreCandidate && s.RaftState == raft.StateCandidate:
		l.resetElectionTimeout()
	case leader != 0 && leaderChanged: // It follows a new leader.
		l.randomizeNextCheck()
		l.resetHeartbeatTimeout()
	}
	if leaderChanged {
		l.host.LeaderChanged(leader, l.term)
	}
}

// startLeading resets the leader's state after an election was won, and starts the heartbeat timer.
func (l *replica) startLeading() {
	l.ticks, l.transferring = 0, false
	l.pendingConfIndex = l.disk.last()
	sim.Assert(len(l.pendingProposals) == 0, "raft: %d proposals outlived their leader", len(l.pendingProposals))
	l.peers = nil
	l.updatePeers()
	l.out.Note(model.Msg{Kind: model.NoteLeader, Flags: model.On, Index: l.leadTerm})
	l.out.Arm(timerTick, l.tick)
}

// stopLeading ends this member's leadership of the given term, and restarts its election timeout as a follower.
// Queued membership changes are dropped. Pending proposals fail with LeadershipLost, which means that their
// outcome is unknown: the next leader may still commit them.
func (l *replica) stopLeading(term uint64) {
	l.out.Disarm(timerTick)
	// Tell observers. Without the flag On, this note means that the leadership has ended.
	l.out.Note(model.Msg{Kind: model.NoteLeader, Index: term})
	l.randomizeJitter()
	l.resetHeartbeatTimeout()
	l.queuedConfChanges = l.queuedConfChanges[:0]
	lost := l.pendingProposals
	l.pendingProposals = nil
	for _, t := range lost {
		l.host.Outcome(t, model.LeadershipLost, 0)
	}
}

// send sends a raft message to another member. A message that only announces a new commit index may be delayed, as
// in hashicorp/raft. A snapshot message gets the state machine's data attached. Heartbeats are also cached, so
// that an idle leader can resend them cheaply.
func (l *replica) send(m *raftpb.Message) {
	if l.isBackingOff(m) || l.deferCommitNotice(m) {
		return
	}
	p := &Packet{m: m}
	if m.GetType() == raftpb.MsgSnap {
		index := m.GetSnapshot().GetMetadata().GetIndex()
		p.state = l.disk.stateAt(index)
		if to := l.peer(m.GetTo()); to != nil {
			to.snapshotInFlight = true
		}
	}
	if m.GetType() == raftpb.MsgHeartbeat {
		l.idle.heartbeats = append(l.idle.heartbeats, p)
		p = l.withoutEarlyCommit(p)
	}
	l.host.SendPacket(sim.NodeID(m.GetTo()), p)
}

// incomingSnapshot combines the snapshot metadata from the engine with the host state in the packet that is being
// received.
func (l *replica) incomingSnapshot(s *raftpb.Snapshot) snapshot {
	meta := s.GetMetadata()
	sim.Assert(l.incoming.state != nil, "raft: snapshot %d without a state", meta.GetIndex())
	return snapshot{
		index: meta.GetIndex(), term: meta.GetTerm(), chain: binary.BigEndian.Uint64(s.GetData()),
		conf: membership{
			index:    meta.GetIndex(),
			voters:   meta.GetConfState().GetVoters(),
			learners: meta.GetConfState().GetLearners(),
		},
		state: l.incoming.state,
	}
}

// restoreHost replaces the host's state by the snapshot that was just saved. The snapshot covers all entries that wait
// to be applied.
func (l *replica) restoreHost() {
	dropped := l.applyQueue
	l.applyQueue = nil
	l.setApplyTimer()
	l.host.Restore(l.disk.applied, l.incoming.state)
	l.notifyMembersChanged()
	if len(dropped) > 0 {
		l.ackApplied(dropped)
	}
}

package raftlog

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"gyre/model"
	"gyre/sim"
)

// run handles all consequences of a call to the library: it saves, sends, applies and reports.
func (l *replica) run() {
	for more := true; more; {
		l.ready()
		more = l.applyDueEntries() || l.proposeChange()
	}
	l.rearm()
}

// goOn is run after a step without a call to the library.
func (l *replica) goOn() {
	if l.applyDueEntries() {
		l.run()
	}
	l.rearm()
}

// ready handles the library's output until there is none.
func (l *replica) ready() {
	for l.node.HasReady() {
		rd := l.node.Ready()
		l.take(&rd)
	}
	l.disk.made = l.disk.made[:0]
}

// take handles one Ready. It saves first, then sends, then calls the host, and then confirms to the library.
func (l *replica) take(rd *raft.Ready) {
	term, vote := l.disk.term, l.disk.vote
	if !raft.IsEmptyHardState(rd.HardState) {
		l.takeHardState(rd.HardState)
	}
	restored := !raft.IsEmptySnap(rd.Snapshot)
	if restored {
		l.takeSnapshot(l.arrived(rd.Snapshot))
	}
	if len(rd.Entries) > 0 {
		l.saveEntries(rd.Entries)
	}
	var appended, committed *raftpb.Message
	for _, m := range rd.Messages {
		switch m.GetTo() {
		case raft.LocalAppendThread:
			appended = m
		case raft.LocalApplyThread:
			committed = m
		default:
			l.send(m)
		}
	}
	for _, m := range appended.GetResponses() {
		if m.GetTo() != uint64(l.self) {
			l.send(m)
		}
	}
	if restored {
		l.restore()
	}
	if rd.SoftState != nil {
		l.takeRole(rd.SoftState)
	}
	if l.role == raft.StateFollower && (l.term != term || l.disk.vote != vote && l.disk.vote != raft.None) {
		// A new term, or a vote for a candidate, restarts the wait like a message of the leader. So the candidate gets time.
		l.drawPatience()
		l.expectLeader()
	}
	for _, m := range appended.GetResponses() {
		if m.GetTo() == uint64(l.self) {
			_ = l.node.Step(m)
		}
	}
	if committed != nil {
		l.enqueue(committed.GetEntries())
	}
}

// takeHardState saves the term and the vote.
func (l *replica) takeHardState(h *raftpb.HardState) {
	l.committed = h.GetCommit()
	if h.GetTerm() == l.disk.term && h.GetVote() == l.disk.vote {
		return
	}
	l.term = h.GetTerm()
	l.disk.term, l.disk.vote = h.GetTerm(), h.GetVote()
	l.saveVote()
}

// takeRole handles a change of role or leader.
func (l *replica) takeRole(s *raft.SoftState) {
	was, led := l.role, l.led
	leader := sim.NodeID(s.Lead)
	heard := leader != l.leader
	l.role, l.leader = s.RaftState, leader
	l.led = 0
	if s.RaftState == raft.StateLeader {
		l.led = l.term
	}
	switch {
	case led == 0 && l.led != 0:
		l.ascend()
	case led != 0 && l.led == 0:
		l.stopLeading(led)
	case was == raft.StateFollower && s.RaftState != raft.StateFollower:
		l.expectVotes()
	case leader != 0 && heard:
		l.drawPatience()
		l.expectLeader()
	}
	if heard {
		l.host.LeaderChanged(leader, l.term)
	}
}

func (l *replica) ascend() {
	l.ticks, l.transferring = 0, false
	l.confOpen = l.disk.last()
	sim.Assert(len(l.pending) == 0, "raft: %d proposals outlived their leader", len(l.pending))
	l.peers = nil
	l.updatePeers()
	l.out.Note(model.Msg{Kind: model.NoteLeader, Flags: model.On, Index: l.led})
	l.out.Arm(timerTick, Tick)
}

// stopLeading ends the leadership. The outcome of this member's own proposals is unknown: the next leader may still
// commit them.
func (l *replica) stopLeading(led uint64) {
	l.out.Disarm(timerTick)
	l.out.Note(model.Msg{Kind: model.NoteLeader, Index: led})
	l.caughtUp = l.now
	l.drawPatience()
	l.expectLeader()
	l.changes = l.changes[:0]
	lost := l.pending
	l.pending = nil
	for _, t := range lost {
		l.host.Outcome(t, model.LeadershipLost, 0)
	}
}

// send gives a message to the host. A snapshot gets the host's state.
func (l *replica) send(m *raftpb.Message) {
	if l.withhold(m) {
		return
	}
	p := &Packet{m: m}
	if m.GetType() == raftpb.MsgSnap {
		index := m.GetSnapshot().GetMetadata().GetIndex()
		p.state = l.disk.stateAt(index)
		if to := l.peer(m.GetTo()); to != nil {
			to.snapshot = true
		}
	}
	if m.GetType() == raftpb.MsgHeartbeat {
		l.idle.beats = append(l.idle.beats, p)
	}
	l.host.SendPacket(sim.NodeID(m.GetTo()), p)
}

// arrived returns the complete snapshot from the packet that is being received.
func (l *replica) arrived(s *raftpb.Snapshot) snapshot {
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

// restore replaces the host's state by the snapshot that was just saved. The snapshot covers all entries that wait to
// be applied.
func (l *replica) restore() {
	dropped := l.queue
	l.queue = nil
	l.setApplyTimer()
	l.host.Restore(l.disk.applied, l.incoming.state)
	l.tellMembers()
	if len(dropped) > 0 {
		l.confirm(dropped)
	}
}

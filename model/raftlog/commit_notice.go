package raftlog

import (
	"go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

// The library tells followers at once what is committed. A leader of hashicorp/raft tells them with the next entry, or
// when it has sent nothing for CommitTimeout and up to twice that (replication.go, pipelineReplicate, 1.7.3). So a
// write through a follower takes much longer than one through the leader, unless others write, too. A commit notice is
// a MsgApp that only conveys the commit index. A leader keeps the newest one for each member until it is due.

// deferCommitNotice holds back a commit notice, a MsgApp without entries that only announces the commit index, and
// reports whether it did. This imitates hashicorp/raft, which sends one only after a random one to two
// CommitTimeouts without entries. A MsgApp with entries cancels the waiting notice.
func (l *replica) deferCommitNotice(m *raftpb.Message) bool {
	if l.cfg.Params.CommitTimeout == 0 || m.GetType() != raftpb.MsgApp {
		return false
	}
	follower := l.peer(m.GetTo())
	if follower == nil {
		return false
	}
	if len(m.GetEntries()) > 0 {
		follower.commitNotice, follower.lastSent = nil, l.now
		return false
	}
	// If an earlier notice is waiting, m replaces it and inherits its time.
	if follower.commitNotice == nil {
		follower.commitNoticeAt = l.drawCommitNoticeTime(follower.lastSent)
	}
	follower.commitNotice = m
	l.armCommitNoticeTimer()
	return true
}

// withoutEarlyCommit takes the commit index from a heartbeat that would overtake a commit notice. The heartbeats of
// hashicorp/raft have none.
func (l *replica) withoutEarlyCommit(heartbeat *Packet) *Packet {
	m := heartbeat.m
	if to := l.peer(m.GetTo()); to == nil || to.commitNotice == nil {
		return heartbeat
	}
	return &Packet{m: &raftpb.Message{Type: m.Type, To: m.To, From: m.From, Term: m.Term}}
}

// drawCommitNoticeTime returns when hashicorp/raft would next send a commit notice to a follower to which it last sent
// something at lastSent. Its timer has a random period of one to two CommitTimeouts.
func (l *replica) drawCommitNoticeTime(lastSent sim.Time) sim.Time {
	randomBelow := func(limit sim.Duration) sim.Duration { return sim.Duration(l.commitNoticeRNG.Below(uint64(limit))) }
	timeout := l.cfg.Params.CommitTimeout
	period := timeout + randomBelow(timeout)
	if at := lastSent.Add(period); at > l.now {
		return at
	}
	// The timer has fired and restarted since, so it is at a random point of its period. The 1 keeps it in the future.
	return l.now.Add(1 + randomBelow(period))
}

// armCommitNoticeTimer sets the timer for the earliest deferred commit notice.
func (l *replica) armCommitNoticeTimer() {
	first := sim.Never
	for i := range l.peers {
		if p := &l.peers[i]; p.commitNotice != nil {
			first = min(first, p.commitNoticeAt)
		}
	}
	if first != sim.Never {
		l.out.Arm(timerCommitNotice, max(0, first.Sub(l.now)))
	}
}

// sendDueCommitNotices sends the deferred commit notices whose time has come, and sets the timer for the rest.
func (l *replica) sendDueCommitNotices() {
	if !l.IsLeader() {
		return
	}
	for i := range l.peers {
		if p := &l.peers[i]; p.commitNotice != nil && p.commitNoticeAt <= l.now {
			l.host.SendPacket(sim.NodeID(p.id), &Packet{m: p.commitNotice})
			p.commitNotice, p.lastSent = nil, l.now
		}
	}
	l.armCommitNoticeTimer()
}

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
	timeout := l.cfg.Params.CommitTimeout
	if timeout == 0 || m.GetType() != raftpb.MsgApp {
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
	if follower.commitNotice == nil {
		delay := timeout + sim.Duration(l.commitNoticeRNG.Below(uint64(timeout)))
		follower.commitNoticeAt = follower.lastSent.Add(delay)
		// If that time has passed, hashicorp/raft's timer has fired and restarted, so pick a random point of its period.
		if follower.commitNoticeAt <= l.now {
			follower.commitNoticeAt = l.now.Add(1 + sim.Duration(l.commitNoticeRNG.Below(uint64(delay))))
		}
	}
	follower.commitNotice = m
	l.armCommitNoticeTimer()
	return true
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

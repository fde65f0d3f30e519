package raftlog

import (
	"go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

// The library tells followers at once what is committed. A leader of hashicorp/raft tells them with the next entry, or
// when it has sent nothing for CommitTimeout and up to twice that (replication.go, pipelineReplicate, 1.7.3). So a
// write through a follower takes much longer than one through the leader, unless others write, too. News are the
// library's messages that only tell what is committed. A leader keeps the newest for each member until it is due.

// withhold reports whether a message to a member is news that has to wait.
func (l *replica) withhold(m *raftpb.Message) bool {
	timeout := l.cfg.Params.CommitTimeout
	if timeout == 0 || m.GetType() != raftpb.MsgApp {
		return false
	}
	to := l.peer(m.GetTo())
	if to == nil {
		return false
	}
	if len(m.GetEntries()) > 0 {
		to.news, to.told = nil, l.now
		return false
	}
	if to.news == nil {
		span := timeout + sim.Duration(l.delays.Below(uint64(timeout)))
		to.newsAt = to.told.Add(span)
		if to.newsAt <= l.now { // the round that began with the last entry is over: this is a later one
			to.newsAt = l.now.Add(1 + sim.Duration(l.delays.Below(uint64(span))))
		}
	}
	to.news = m
	l.armNews()
	return true
}

// armNews sets the timer for the first news that are due.
func (l *replica) armNews() {
	first := sim.Never
	for i := range l.peers {
		if p := &l.peers[i]; p.news != nil {
			first = min(first, p.newsAt)
		}
	}
	if first != sim.Never {
		l.out.Arm(timerNews, max(0, first.Sub(l.now)))
	}
}

// tellNews sends the news that are due.
func (l *replica) tellNews() {
	if l.led == 0 {
		return
	}
	for i := range l.peers {
		if p := &l.peers[i]; p.news != nil && p.newsAt <= l.now {
			l.host.SendPacket(sim.NodeID(p.id), &Packet{m: p.news})
			p.news, p.told = nil, l.now
		}
	}
	l.armNews()
}

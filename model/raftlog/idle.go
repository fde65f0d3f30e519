package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/model"
	"gyre/sim"
)

// idle is what a leader does without the library while nothing happens but heartbeats: most of the time of most runs.
// The library would count a tick, make the same heartbeats again, and note who answers. The leader does that itself,
// and lets the library catch up before its next call. Messages and verdicts are the same.
type idle struct {
	on      bool
	beats   []*Packet // of the newest tick
	from    int       // ticks, when the leader became idle
	checked bool      // the lease has been checked since
}

// rest makes a leader idle if every member has the whole log, and has applied it as far as this one knows.
func (l *replica) rest() {
	last := l.disk.last()
	l.idle.on = l.committed == last && l.disk.applied == last && len(l.changes) == 0 && l.mayLead() == model.OK
	if !l.idle.on {
		return
	}
	l.node.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		if p.Match != last || p.State != tracker.StateReplicate {
			l.idle.on = false
		}
		if to := l.peer(id); to != nil {
			to.active = p.RecentActive
		}
	})
	l.idle.from, l.idle.checked = l.ticks, false
}

// idleTick does a tick of an idle leader. It reports false if the library has to do it, because the leader is not idle
// or lacks a quorum.
func (l *replica) idleTick() bool {
	if !l.idle.on {
		return false
	}
	if l.ticks+1 == l.leaseTicks() {
		if !l.quorumActive() {
			return false
		}
		l.idle.checked = true
		for i := range l.peers {
			l.peers[i].active = false
		}
	}
	l.ticks = (l.ticks + 1) % l.leaseTicks()
	for _, p := range l.idle.beats {
		l.host.SendPacket(sim.NodeID(p.m.GetTo()), p)
	}
	l.out.Arm(timerTick, Tick)
	return true
}

// quorumActive reports whether a quorum has answered since the lease was last checked.
func (l *replica) quorumActive() bool {
	active := 0
	if l.voter(uint64(l.self)) {
		active++
	}
	for i := range l.peers {
		if p := &l.peers[i]; p.voter && p.active {
			active++
		}
	}
	return active > len(l.disk.conf.voters)/2
}

// wake lets the library catch up with a leader that was idle.
func (l *replica) wake() {
	if !l.idle.on {
		return
	}
	l.idle.on = false
	counted := l.idle.from
	if l.idle.checked {
		l.answered(func(*peer) bool { return true }) // or the check would end the leadership
		for ; counted < l.leaseTicks()-1; counted++ {
			l.node.TickQuiesced()
		}
		l.node.Tick()
		l.node.Ready() // heartbeats, which were sent
		counted = 0
	}
	for ; counted < l.ticks; counted++ {
		l.node.TickQuiesced()
	}
	l.answered(func(p *peer) bool { return p.active })
}

// answered tells the library that some members have answered a heartbeat.
func (l *replica) answered(by func(p *peer) bool) {
	for i := range l.peers {
		if p := &l.peers[i]; by(p) {
			_ = l.node.Step(&raftpb.Message{Type: raftpb.MsgHeartbeatResp.Enum(), From: &p.id, Term: &l.led})
		}
	}
}

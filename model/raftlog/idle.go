package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/model"
	"gyre/sim"
)

// idleLeader is the state of a fast path for a leader that only exchanges heartbeats, which is most of the time in
// most runs. The engine would count a tick, build the same heartbeats again, and record who answers. The replica
// does that itself, and replays it to the engine before the next call (see leaveIdle). Messages and verdicts are
// the same.
type idleLeader struct {
	active        bool
	heartbeats    []*Packet // of the newest tick
	startTicks    int       // the tick count when the leader became idle
	quorumChecked bool      // a quorum check has passed while the leader was idle
}

// maybeEnterIdle switches the leader to idle mode, an optimization in which it resends cached heartbeats without
// calling the raft engine. It does so only if there is nothing to replicate: the whole log is committed and
// applied, every member has it, and no membership change or leadership transfer is pending.
func (l *replica) maybeEnterIdle() {
	last := l.disk.last()
	allApplied := l.committed == last && l.disk.applied == last
	l.idle.active = allApplied && len(l.queuedConfChanges) == 0 && l.checkLeadership() == model.OK
	if !l.idle.active {
		return
	}
	// One member that lags rules idle mode out after all. The same pass takes over from the engine which peers have
	// answered recently, because an idle leader checks for a quorum by itself.
	l.engine.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		if caughtUp := p.Match == last && p.State == tracker.StateReplicate; !caughtUp {
			l.idle.active = false
		}
		if to := l.peer(id); to != nil {
			to.active = p.RecentActive
		}
	})
	// Remember where the engine's clock stopped, so that leaveIdle can replay the missed ticks.
	l.idle.startTicks, l.idle.quorumChecked = l.ticks, false
}

// idleTick handles a leader's tick in idle mode, an optimization that bypasses the raft engine while there is
// nothing to replicate. It resends the cached heartbeats, and on the last tick of each lease period checks that a
// quorum has answered. It returns false if the engine must handle the tick, because the leader is not idle or has
// no quorum.
func (l *replica) idleTick() bool {
	if !l.idle.active {
		return false
	}
	if l.ticks+1 == l.leaseTicks() {
		if !l.quorumActive() {
			return false
		}
		l.idle.quorumChecked = true
		for i := range l.peers {
			l.peers[i].active = false
		}
	}
	l.ticks = (l.ticks + 1) % l.leaseTicks()
	for _, p := range l.idle.heartbeats {
		l.host.SendPacket(sim.NodeID(p.m.GetTo()), p)
	}
	l.out.Arm(timerTick, l.tick)
	return true
}

// quorumActive reports whether a quorum has answered since the lease was last checked.
func (l *replica) quorumActive() bool {
	active := 0
	if l.isVoter(uint64(l.self)) {
		active++
	}
	for i := range l.peers {
		if p := &l.peers[i]; p.voter && p.active {
			active++
		}
	}
	return active > len(l.disk.conf.voters)/2
}

// leaveIdle ends the optimization by which a leader with nothing to replicate sends heartbeats without calling the
// raft engine. It replays the ticks and heartbeat responses that the engine has missed, so it must precede any
// other use of the engine.
func (l *replica) leaveIdle() {
	if !l.idle.active {
		return
	}
	l.idle.active = false
	engineTicks := l.idle.startTicks // how far the engine's clock is into the lease period
	if periodHasEnded := l.idle.quorumChecked; periodHasEnded {
		l.finishEngineLeasePeriod(engineTicks)
		engineTicks = 0
	}
	// Catch up with the current period: its ticks so far, and the peers that have answered in it.
	for ; engineTicks < l.ticks; engineTicks++ {
		l.engine.TickQuiesced() // only advances the clock
	}
	l.replayHeartbeatResponses(func(p *peer) bool { return p.active })
}

// finishEngineLeasePeriod advances the raft engine, which is engineTicks into a lease period, to the end of that
// period. There the engine checks for a quorum. The idle leader has passed that check already, so the engine must pass
// it too.
func (l *replica) finishEngineLeasePeriod(engineTicks int) {
	l.replayHeartbeatResponses(func(*peer) bool { return true }) // Pretend that all peers have answered.
	for ; engineTicks < l.leaseTicks()-1; engineTicks++ {
		l.engine.TickQuiesced() // only advances the clock
	}
	l.engine.Tick()  // runs the check
	l.engine.Ready() // discards the heartbeats of that tick, which idleTick has sent
}

// replayHeartbeatResponses steps the engine with a heartbeat response from each peer for which include is true.
func (l *replica) replayHeartbeatResponses(include func(p *peer) bool) {
	for i := range l.peers {
		if p := &l.peers[i]; include(p) {
			_ = l.engine.Step(&raftpb.Message{Type: raftpb.MsgHeartbeatResp.Enum(), From: &p.id, Term: &l.leadTerm})
		}
	}
}

package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"gyre/model"
	"gyre/sim"
)

// This file gives the engine the timing of hashicorp/raft 1.8.0, against which internal/ziti/upstream/rafttiming tests
// it. A leader of that library sends something ten times a second, and one here only once in a tick. When a link fails,
// the last message is therefore older by half a tick on average, and each timeout that counts from it is that much
// longer.

// TickOf returns the time between two heartbeats of a leader. It is Tick, unless the timeouts need a shorter one.
func TickOf(cfg *model.Config) sim.Duration {
	const shortest = 10 * sim.Millisecond
	return max(shortest, min(tickPeriod, cfg.Params.RaftLease/2, cfg.Params.RaftHeartbeat/2))
}

// LongestElection returns how long followers can take to miss their leader, and then to wait for votes once.
func LongestElection(p *model.Params) sim.Duration { return 3*p.RaftHeartbeat + 2*p.RaftElection }

// randomizeNextCheck draws how long after its heartbeat timeout a follower notices that its leader is gone. runFollower
// checks at random intervals of one to two timeouts. From an arbitrary moment, the next check is within one timeout in
// two cases of three, and the probability of a later one falls linearly.
func (l *replica) randomizeNextCheck() {
	l.randomizeJitter()
	if timeout := l.cfg.Params.RaftHeartbeat; l.rng.Chance(1, 3) {
		l.jitter = timeout + min(l.jitter, l.randomBelow(timeout))
	}
	l.jitter += l.tick / 2
}

// forgetLeaderIfCandidate lets a follower vote for the member that it still takes for its leader. It refuses every
// other candidate until its own timeout (requestVote and requestPreVote).
func (l *replica) forgetLeaderIfCandidate(request *raftpb.Message) {
	if l.leader == sim.NodeID(request.GetFrom()) && request.GetTerm() > l.term {
		_ = l.engine.ForgetLeader()
	}
}

// contactEnd returns the last moment at which a peer counts towards the leader's lease (checkLeaderLease).
func (l *replica) contactEnd(p *peer) sim.Time {
	lease := l.cfg.Params.RaftLease
	if p.lastContact == p.addedAt { // A new leader writes to its peers at once, so their first answer is not late.
		return p.lastContact.Add(lease)
	}
	return p.lastContact.Add(lease + l.tick/2)
}

// hasLeaseAt reports whether the answers so far keep the leader in office at a time.
func (l *replica) hasLeaseAt(t sim.Time) bool {
	contacted := 0
	if l.isVoter(uint64(l.self)) {
		contacted++
	}
	for i := range l.peers {
		if p := &l.peers[i]; p.voter && t <= l.contactEnd(p) {
			contacted++
		}
	}
	return contacted > len(l.disk.conf.voters)/2
}

// checkLease makes a leader step down if its lease has ended, and sets a timer if it may end before the next tick.
func (l *replica) checkLease() {
	next := l.now.Add(l.tick)
	if !l.IsLeader() || l.hasLeaseAt(next) {
		return
	}
	if !l.hasLeaseAt(l.now) {
		l.leaveIdle()
		l.forceStepDown()
		l.drainReady()
		return
	}
	for i := range l.peers {
		if end := l.contactEnd(&l.peers[i]) + 1; !l.hasLeaseAt(end) {
			next = min(next, end)
		}
	}
	l.out.Arm(timerLease, next.Sub(l.now))
}

// After each failure to reach a peer, replicateTo waits twice as long, from firstBackoff to longestBackoff. Heartbeats
// have a shorter backoff of their own, so a returning follower knows its leader before it gets the entries.
const (
	firstBackoff   = 10 * sim.Millisecond
	longestBackoff = firstBackoff << 10
)

// Reconnected tells a log that its host has a connection to a node again, which could not be reached from lost to
// back. A leader sends that node no entries until its backoff ends.
func Reconnected(log Log, now sim.Time, node sim.NodeID, lost, back sim.Time, out *sim.Outbox[model.Msg]) {
	l, ok := log.(*replica)
	if !ok || !l.IsLeader() {
		return
	}
	p := l.peer(uint64(node))
	if p == nil {
		return
	}
	l.now, l.out = now, out
	if p.backoffEnd == 0 || p.backoffEnd < back {
		p.backoffEnd = max(now+1, l.firstAttemptAfter(max(lost, p.addedAt), back))
	}
	p.commitNotice = nil
	l.armBackoffTimer()
}

// firstAttemptAfter returns when a leader first tries to replicate after back, if all attempts since lost have failed.
func (l *replica) firstAttemptAfter(lost, back sim.Time) sim.Time {
	pause := l.cfg.Params.CommitTimeout * 3 / 2 // The loop of replicate waits that long on average.
	attempt := lost
	for backoff := firstBackoff; attempt < back; backoff = min(2*backoff, longestBackoff) {
		attempt = attempt.Add(pause + backoff)
	}
	return attempt
}

func (l *replica) armBackoffTimer() {
	first := sim.Never
	for i := range l.peers {
		if end := l.peers[i].backoffEnd; end != 0 {
			first = min(first, end)
		}
	}
	if first != sim.Never {
		l.out.Arm(timerBackoff, max(0, first.Sub(l.now)))
	}
}

// isBackingOff reports whether m must not be sent, because it replicates to a peer whose backoff has not ended.
func (l *replica) isBackingOff(m *raftpb.Message) bool {
	if m.GetType() != raftpb.MsgApp && m.GetType() != raftpb.MsgSnap {
		return false
	}
	p := l.peer(m.GetTo())
	return p != nil && p.backoffEnd != 0
}

// endBackoffs sends the peers whose backoff has ended all that they have not acknowledged.
func (l *replica) endBackoffs() {
	if !l.IsLeader() {
		return
	}
	for i := range l.peers {
		p := &l.peers[i]
		if p.backoffEnd == 0 || p.backoffEnd > l.now {
			continue
		}
		p.backoffEnd = 0
		if l.progress(p.id).Match == l.disk.last() {
			continue
		}
		l.leaveIdle()
		l.engine.ReportSnapshot(p.id, raft.SnapshotFailure)
		l.engine.ReportUnreachable(p.id)
		l.replayHeartbeatResponses(func(other *peer) bool { return other == p })
		l.drainReady()
	}
	l.armBackoffTimer()
}

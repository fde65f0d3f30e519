package raftlog

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// Timers of the log.
const (
	timerTick         = timerBase     // of a leader, for heartbeats
	timerElection     = timerBase + 1 // of other members: it may be time to start an election
	timerApply        = timerBase + 2 // the next committed entry is due
	timerCommitNotice = timerBase + 3 // of a leader: a member is told what is committed
	timerLease        = timerBase + 4 // of a leader: its lease may have ended
	timerBackoff      = timerBase + 5 // of a leader: it replicates to a member again
)

// Heartbeats returns the timers that send heartbeats or wait for them.
func Heartbeats() []sim.TimerID { return []sim.TimerID{timerTick, timerElection, timerLease} }

// electionClock decides when a member that does not lead starts an election. A message from the leader only moves
// the deadline, and not the simulator's timer. If the timer fires before the deadline, it is set again.
type electionClock struct {
	rng              sim.Stream
	jitter           sim.Duration // random part of the wait for a leader, drawn once per leader and not per heartbeat
	electionDeadline sim.Time
	timerAt          sim.Time // when the timer fires; 0 if it is not set
	ticks            int      // ticks as leader, modulo the lease
}

// leaseTicks returns the engine's timeout in ticks, after which it checks for a quorum and gives up a transfer of
// leadership. It outlasts the real lease, which checkLease keeps.
func (l *replica) leaseTicks() int {
	p := &l.cfg.Params
	return int(max(p.RaftElection, p.RaftLease+2*l.tick) / l.tick)
}

// resetHeartbeatTimeout restarts the wait for a message of the leader.
func (l *replica) resetHeartbeatTimeout() {
	l.electionDeadline = l.now.Add(l.cfg.Params.RaftHeartbeat + l.jitter)
}

// HeartbeatTimeout returns how long a member waits for a heartbeat, as it has drawn that for its present leader. The
// result is 0 if it knows no leader, and infinite for the leader itself.
func HeartbeatTimeout(log Log) sim.Duration {
	l, ok := log.(*replica)
	switch {
	case log.IsLeader():
		return sim.Duration(sim.Never)
	case !ok || l.Leader() == 0:
		return 0
	}
	return l.cfg.Params.RaftHeartbeat + l.jitter
}

// resetElectionTimeout starts the wait of a candidate for votes.
func (l *replica) resetElectionTimeout() {
	wait := l.cfg.Params.RaftElection
	l.electionDeadline = l.now.Add(wait + l.randomBelow(wait))
}

func (l *replica) randomizeJitter() { l.jitter = l.randomBelow(l.cfg.Params.RaftHeartbeat) }

func (l *replica) randomBelow(d sim.Duration) sim.Duration {
	if d < 1 {
		return 0
	}
	return sim.Duration(l.rng.Below(uint64(d)))
}

// armElectionTimer sets the timer if it is not set, or would fire too late.
func (l *replica) armElectionTimer() {
	if l.IsLeader() || l.electionDeadline == sim.Never || l.timerAt != 0 && l.timerAt <= l.electionDeadline {
		return
	}
	l.timerAt = max(l.electionDeadline, l.now)
	l.out.Arm(timerElection, l.timerAt.Sub(l.now))
}

// maybeCampaign handles the election timer, and reports whether it tried to start an election. Messages from the
// leader move the deadline without re-arming the timer, so the timer may fire before the deadline has passed.
func (l *replica) maybeCampaign() bool {
	l.timerAt = 0 // The timer has fired, so it is no longer set.
	if l.IsLeader() || l.now < l.electionDeadline {
		return false
	}
	l.resetElectionTimeout()
	l.commitRemovalOfOtherVoter()
	_ = l.engine.Campaign()
	if refused := l.engine.BasicStatus().RaftState == raft.StateFollower; refused {
		l.waitAsFollower()
	}
	return true
}

// commitRemovalOfOtherVoter handles one of two voters that has missed its leader, and in whose log the other has
// given up its own vote. In hashicorp/raft a change of membership counts from when it is appended, so this member can
// win alone. The engine waits for the commit, of which the other may never tell once it has left. So it is told here.
// That is safe, because both voters have the entry.
func (l *replica) commitRemovalOfOtherVoter() {
	voters, self := l.disk.conf.voters, uint64(l.self)
	if len(voters) != 2 || !l.isVoter(self) {
		return
	}
	entries := l.disk.slice(max(l.disk.applied, l.disk.conf.index)+1, l.disk.last()+1)
	i := slices.IndexFunc(entries, func(e *raftpb.Entry) bool { return e.GetType() != raftpb.EntryNormal })
	if i < 0 || entries[i].GetIndex() <= l.committed {
		return
	}
	change := decodeConfChange(entries[i])
	other, term, index := change.GetChanges()[0].GetNodeId(), l.term, entries[i].GetIndex()
	if string(change.GetContext()) != resignation || other == self {
		return
	}
	_ = l.engine.Step(&raftpb.Message{Type: raftpb.MsgHeartbeat.Enum(), From: &other, Term: &term, Commit: &index})
}

// waitAsFollower handles a member that has missed its leader but may not stand for election, because it is no voter or
// has to apply a membership change first. It forgets the leader, as runFollower in hashicorp/raft 1.7.3 does. A voter
// tries again after another timeout, and any other member waits until it hears from a leader.
func (l *replica) waitAsFollower() {
	_ = l.engine.ForgetLeader()
	l.randomizeJitter()
	l.resetHeartbeatTimeout()
	if !l.isVoter(uint64(l.self)) {
		l.electionDeadline = sim.Never
	}
}

// tickLeader is the periodic work of a leader: it steps down if no quorum has answered within the lease, and otherwise
// sends heartbeats. To save time, a leader with nothing to replicate is "idle": it resends cached heartbeats without
// calling the raft engine. leaveIdle brings the engine up to date, and so precedes each use of it.
func (l *replica) tickLeader() {
	l.checkLease()
	if !l.IsLeader() {
		return // A follower's engine must not tick: it would read the library's global random timeout.
	}
	if handledWhileIdle := l.idleTick(); handledWhileIdle {
		return
	}
	l.leaveIdle()
	l.tickEngine()
}

// tickEngine gives a leader's tick to the raft engine, which sends heartbeats, and repeats lost snapshots. If the
// member still leads afterwards, it schedules the next tick.
func (l *replica) tickEngine() {
	l.idle.heartbeats = l.idle.heartbeats[:0] // The heartbeats of this tick replace the cached ones.
	l.ticks = (l.ticks + 1) % l.leaseTicks()  // the position within the current lease period
	l.retrySnapshots()
	l.engine.Tick()
	l.drainReady()
	if l.IsLeader() {
		l.out.Arm(timerTick, l.tick)
		l.maybeEnterIdle()
	}
}

func (l *replica) checkQuorum() {
	from := raft.LocalAppendThread // Step accepts this message only from a local sender
	_ = l.engine.Step(&raftpb.Message{Type: raftpb.MsgCheckQuorum.Enum(), From: &from})
}

// forceStepDown makes the engine give up leadership. The first quorum check clears the record of who was active, so
// the second finds no quorum.
func (l *replica) forceStepDown() {
	l.checkQuorum()
	l.checkQuorum()
}

// recordContact records that a member has answered this leader.
func (l *replica) recordContact(id, term uint64) {
	if !l.IsLeader() || term != l.leadTerm {
		return
	}
	if p := l.peer(id); p != nil {
		p.lastContact = l.now
	}
}

// peer returns what this leader remembers of another member, or nil if the node is not a member.
func (l *replica) peer(id uint64) *peer {
	for i := range l.peers {
		if l.peers[i].id == id {
			return &l.peers[i]
		}
	}
	return nil
}

// retrySnapshots runs on each tick of a leader. It reports a snapshot as failed to the engine if the member has
// not responded within the election timeout. The engine would otherwise wait forever for a snapshot that was lost.
func (l *replica) retrySnapshots() {
	timeoutTicks := max(1, int(l.cfg.Params.RaftElection/l.tick))
	for i := range l.peers {
		p := &l.peers[i]
		if !p.snapshotInFlight {
			continue
		}
		if l.progress(p.id).State != tracker.StateSnapshot {
			p.snapshotInFlight, p.snapshotTicks = false, 0
			continue
		}
		p.snapshotTicks++
		if p.snapshotTicks > timeoutTicks {
			p.snapshotTicks = 0
			l.engine.ReportSnapshot(p.id, raft.SnapshotFailure)
		}
	}
}

// progress returns the library's progress of a member. It is zero if the node is not a member.
func (l *replica) progress(id uint64) (found tracker.Progress) {
	l.engine.WithProgress(func(other uint64, _ raft.ProgressType, p tracker.Progress) {
		if other == id {
			found = p
		}
	})
	return found
}

// updatePeers rebuilds the leader's list of the other members from the current membership, and keeps what is known
// of those that stay.
func (l *replica) updatePeers() {
	old := l.peers
	l.peers = nil
	add := func(ids []uint64, voter bool) {
		for _, id := range ids {
			if id == uint64(l.self) {
				continue
			}
			// A new peer counts as just heard from. snapshotInFlight only says that a snapshot may be on its way, and makes
			// retrySnapshots ask the engine.
			p := peer{id: id, addedAt: l.now, lastContact: l.now, snapshotInFlight: true}
			for _, o := range old {
				if o.id == id {
					p = o
				}
			}
			p.voter = voter
			l.peers = append(l.peers, p)
		}
	}
	const asVoter, asLearner = true, false
	add(l.disk.conf.voters, asVoter)
	add(l.disk.conf.learners, asLearner)
}

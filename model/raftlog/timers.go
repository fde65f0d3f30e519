package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// Timers of the log.
const (
	timerTick  = TimerBase     // of a leader, for heartbeats
	timerStand = TimerBase + 1 // of other members: it may be time to stand for election
	timerApply = TimerBase + 2 // the next committed entry is due
	timerNews  = TimerBase + 3 // of a leader: a member is told what is committed
)

// Heartbeats returns the timers that send heartbeats or wait for them.
func Heartbeats() []sim.TimerID { return []sim.TimerID{timerTick, timerStand} }

// clock decides when a member that does not lead stands for election. A message of the leader only moves the deadline,
// and not the simulator's timer. If the timer fires before the deadline, it is set again.
type clock struct {
	draws    sim.Stream
	patience sim.Duration // random part of the wait for a leader, drawn once per leader and not per heartbeat
	deadline sim.Time
	armed    sim.Time // when the timer fires; 0 if it is not set
	caughtUp sim.Time // time up to which the library has counted its ticks
	ticked   bool     // whether it has counted any since the last message of the leader
	ticks    int      // ticks as leader, modulo the lease
}

// leaseTicks returns the length of the library's lease in ticks.
func (l *replica) leaseTicks() int { return max(2, int(l.cfg.Params.RaftLease/Tick)) }

// expectLeader restarts the wait for a message of the leader.
func (l *replica) expectLeader() {
	l.deadline = l.now.Add(l.cfg.Params.RaftHeartbeat + l.patience)
}

// expectVotes starts the wait of a candidate for votes.
func (l *replica) expectVotes() {
	wait := l.cfg.Params.RaftElection
	l.deadline = l.now.Add(wait + l.drawBelow(wait))
}

func (l *replica) drawPatience() { l.patience = l.drawBelow(l.cfg.Params.RaftHeartbeat) }

func (l *replica) drawBelow(d sim.Duration) sim.Duration {
	if d < 1 {
		return 0
	}
	return sim.Duration(l.draws.Below(uint64(d)))
}

// catchUp lets the library count the ticks that have passed. A follower refuses to vote during a lease, and the library
// measures the lease in ticks. TickQuiesced only counts.
func (l *replica) catchUp() {
	if l.led != 0 {
		return
	}
	n := l.now.Sub(l.caughtUp) / Tick
	l.caughtUp = l.caughtUp.Add(n * Tick)
	for i := min(n, sim.Duration(l.leaseTicks())); i > 0; i-- {
		l.node.TickQuiesced()
		l.ticked = true
	}
}

// rearm sets the timer if it is not set, or would fire too late.
func (l *replica) rearm() {
	if l.led != 0 || l.deadline == sim.Never || l.armed != 0 && l.armed <= l.deadline {
		return
	}
	l.armed = max(l.deadline, l.now)
	l.out.Arm(timerStand, l.armed.Sub(l.now))
}

// stand stands for election if the deadline has passed. It reports whether it called the library.
func (l *replica) stand() bool {
	l.armed = 0
	if l.deadline != sim.Never && l.deadline.Sub(l.now) > 2*max(l.cfg.Params.RaftHeartbeat, l.cfg.Params.RaftElection) {
		l.expectLeader() // the deadline is far ahead, so the clock was set back
	}
	if l.led != 0 || l.now < l.deadline {
		return false
	}
	l.catchUp()
	l.expectVotes()
	_ = l.node.Campaign()
	if l.node.BasicStatus().RaftState == raft.StateFollower {
		// This member is not a voter, or has to apply a membership change first. It remains a follower, and forgets its
		// leader, as runFollower in hashicorp/raft 1.7.3 does in any case.
		_ = l.node.ForgetLeader()
		l.drawPatience()
		l.expectLeader()
		if !l.voter(uint64(l.self)) {
			l.deadline = sim.Never // until it hears from a leader
		}
	}
	return true
}

// tick is the periodic work of a leader: it checks its lease, sends heartbeats, and repeats lost snapshots.
func (l *replica) tick() {
	if l.led == 0 {
		return
	}
	if l.quorumSilent() {
		// The library checks whether a quorum was active since the last check, and checks once per lease. So it might notice
		// a lease too late. Check twice: the first check resets the activity, the second finds none.
		l.wake()
		l.checkQuorum()
		l.checkQuorum()
		l.ready()
	}
	if l.led == 0 {
		return // do not call Tick: for a follower it reads the library's global random timeout
	}
	if l.idleTick() {
		return
	}
	l.wake()
	l.idle.beats = l.idle.beats[:0]
	l.ticks = (l.ticks + 1) % l.leaseTicks()
	l.retrySnapshots()
	l.node.Tick()
	l.ready()
	if l.led != 0 {
		l.out.Arm(timerTick, Tick)
		l.rest()
	}
}

func (l *replica) checkQuorum() {
	from := raft.LocalAppendThread // Step accepts this message only from a local sender
	_ = l.node.Step(&raftpb.Message{Type: raftpb.MsgCheckQuorum.Enum(), From: &from})
}

// quorumSilent reports whether no quorum has answered for longer than the lease (hashicorp/raft 1.7.3,
// checkLeaderLease). Heartbeats are a tick apart, so the lease is a tick at least.
func (l *replica) quorumSilent() bool {
	near, lease := 0, max(l.cfg.Params.RaftLease, Tick)
	if l.voter(uint64(l.self)) {
		near++
	}
	for i := range l.peers {
		if p := &l.peers[i]; p.voter && l.now.Sub(p.heard) <= lease {
			near++
		}
	}
	return near <= len(l.disk.conf.voters)/2
}

// heard records that a member has answered this leader.
func (l *replica) heard(id, term uint64) {
	if l.led == 0 || term != l.led {
		return
	}
	if p := l.peer(id); p != nil {
		p.heard = l.now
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

// retrySnapshots reports unanswered snapshots to the library as failed. Otherwise it would wait for ever.
func (l *replica) retrySnapshots() {
	wait := max(1, int(l.cfg.Params.RaftElection/Tick))
	for i := range l.peers {
		p := &l.peers[i]
		if !p.snapshot {
			continue
		}
		if l.progress(p.id).State != tracker.StateSnapshot {
			p.snapshot, p.waiting = false, 0
			continue
		}
		p.waiting++
		if p.waiting > wait {
			p.waiting = 0
			l.node.ReportSnapshot(p.id, raft.SnapshotFailure)
		}
	}
}

// progress returns the library's progress of a member. It is zero if the node is not a member.
func (l *replica) progress(id uint64) (found tracker.Progress) {
	l.node.WithProgress(func(other uint64, _ raft.ProgressType, p tracker.Progress) {
		if other == id {
			found = p
		}
	})
	return found
}

// updatePeers updates the list of the other members, and keeps what is known of those that stay.
func (l *replica) updatePeers() {
	old := l.peers
	l.peers = nil
	add := func(ids []uint64, voter bool) {
		for _, id := range ids {
			if id == uint64(l.self) {
				continue
			}
			p := peer{id: id, heard: l.now, snapshot: true}
			for _, o := range old {
				if o.id == id {
					p = o
				}
			}
			p.voter = voter
			l.peers = append(l.peers, p)
		}
	}
	add(l.disk.conf.voters, true)
	add(l.disk.conf.learners, false)
}

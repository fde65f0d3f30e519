package raftkv

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// Raft draws its election timeout from a global source of randomness, and reads it only when a follower or a candidate
// ticks. So only a leader ticks here. The others campaign when a timer fires whose duration comes from the run's seed.

const (
	heartbeatInterval = sim.Second
	quorumTicks       = 3 // the heartbeats after which a leader checks that a majority has responded

	minElectionTimeout, maxElectionTimeout = 2 * sim.Second, 3 * sim.Second
	// firstElectionTimeout is short, so that a test need not wait for its store.
	firstElectionTimeout = 200 * sim.Millisecond
)

// timing is the state of the one timer of a replica, which is that of the heartbeats or that of the election.
//
// The timer stops while the store is idle. A leader that has had no request for a whole interval, and whose followers
// have its whole log, marks its heartbeats. A follower that gets such a heartbeat stops its timer, and the leader stops
// its own when all have responded. Any other message of raft, and any request that needs raft, starts the timer again.
type timing struct {
	stopTimer func()       // nil while the timer is stopped
	isBusy    bool         // there has been such a message or request since the latest heartbeat
	quiesces  bool         // the messages of the present step are marked
	quiesced  []sim.NodeID // the followers that have responded to the latest heartbeat, if it was marked
}

func (r *replica) startTimer() {
	r.stop()
	switch {
	case r.isLeader:
		r.stopTimer = r.p.After(heartbeatInterval, r.heartbeat)
	case !r.hasStarted:
		r.stopTimer = r.p.After(r.random.Between(sim.Millisecond, firstElectionTimeout), r.campaign)
	default:
		r.stopTimer = r.p.After(r.random.Between(minElectionTimeout, maxElectionTimeout), r.campaign)
	}
	r.hasStarted = true
}

func (r *replica) stop() {
	if r.stopTimer != nil {
		r.stopTimer()
		r.stopTimer = nil
	}
}

func (r *replica) wake() {
	r.isBusy, r.quiesced = true, nil
	if r.stopTimer == nil {
		r.startTimer()
	}
}

func (r *replica) campaign() {
	r.startTimer()
	must(r.node.Campaign())
	r.handleReady()
}

func (r *replica) heartbeat() {
	r.quiesces, r.quiesced, r.isBusy = !r.isBusy && r.isReplicated(), nil, false
	if r.quiesces && len(r.store.hosts) == 1 {
		r.stop()
	} else {
		r.startTimer()
	}
	r.node.Tick()
	r.handleReady()
}

func (r *replica) hasAppliedAll() bool { return r.applied == r.last.GetIndex() }

// isReplicated reports whether the leader has applied its whole log, and every follower has that log.
func (r *replica) isReplicated() bool {
	all := r.hasAppliedAll()
	r.node.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) { all = all && p.Match == r.applied })
	return all
}

func (r *replica) setRole(s *raft.SoftState) {
	r.leader, r.isLeader = s.Lead, s.RaftState == raft.StateLeader
	r.startTimer()
	r.wake()
	r.editsProposed = 0
	r.proposeEdits()
}

// follows reports whether m is a heartbeat or an append of the present leader.
func (r *replica) follows(m *pb.Message) bool {
	return (m.GetType() == pb.MsgHeartbeat || m.GetType() == pb.MsgApp) && m.GetTerm() >= r.term
}

// adjustTimer starts or stops the timer after raft has handled m.
func (r *replica) adjustTimer(from sim.NodeID, m *peerMessage) {
	switch {
	case r.follows(m.raft) && m.quiesces && r.hasAppliedAll(): // Otherwise the heartbeat has been overtaken.
		r.stop()
	case r.follows(m.raft):
		r.startTimer()
	case !r.isLeader || m.raft.GetType() != pb.MsgHeartbeatResp:
		r.wake()
	case m.quiesces && !r.isBusy && !slices.Contains(r.quiesced, from) && r.isReplicated() && m.commit == r.applied:
		r.quiesced = append(r.quiesced, from)
		if len(r.quiesced) == len(r.store.hosts)-1 {
			r.stop()
		}
	}
}

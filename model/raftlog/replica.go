package raftlog

import (
	"slices"
	"strconv"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"gyre/model"
	"gyre/sim"
)

// tickPeriod is the longest time between two heartbeats of a leader: see TickOf.
const tickPeriod = sim.Second

// replica implements Log.
type replica struct {
	self   sim.NodeID
	cfg    *model.Config
	host   Host
	disk   *storage
	engine engine
	tick   sim.Duration // between two heartbeats

	now       sim.Time // time of the current step
	out       *sim.Outbox[model.Msg]
	bootCount uint32

	// What this member believes, as of the last Ready.
	role      raft.StateType
	leader    sim.NodeID
	term      uint64
	committed uint64
	leadTerm  uint64 // term in which this member leads; 0 if it does not

	noVoteUntil  sim.Time // it does not vote before this time, because it may have lost its disk
	transferring bool     // whether leadership was being handed over at the last look

	lastTicket        Ticket
	pendingProposals  []Ticket     // own proposals without an outcome, ascending
	queuedConfChanges []confChange // membership changes that wait for the one before them
	pendingConfIndex  uint64       // the next membership change is proposed only after this index is applied
	incoming          snapshot     // the snapshot in the packet that is being received

	applyQueue []*raftpb.Entry // committed entries that are not applied yet
	applyDue   sim.Time        // when the first of them is applied; Never if there is none
	frontSince sim.Time        // when it became the first
	applyLag   sim.Duration

	applyResp     *raftpb.Message // reused message that tells the library what was applied
	heartbeatResp *Packet         // reused answer to the heartbeats of one leader in one term

	electionClock
	snapshots       snapshotClock
	idle            idleLeader
	peers           []peer     // the other members; only a leader has them
	commitNoticeRNG sim.Stream // random delays of commit notices
}

// confChange is a membership change.
type confChange struct {
	node          sim.NodeID
	join, learner bool
}

// peer is what a leader remembers of another member, in addition to what the library knows.
type peer struct {
	id               uint64
	voter            bool
	addedAt          sim.Time // when this leader began to replicate to it
	lastContact      sim.Time // time of its last answer
	backoffEnd       sim.Time // it gets no entries before this time; 0 if there is no backoff
	active           bool     // of an idle leader: it has answered since the lease was last checked
	snapshotInFlight bool     // a snapshot may be on its way to it
	snapshotTicks    int      // ticks since the snapshot was sent

	lastSent       sim.Time        // when it was last sent an entry or a commit notice
	commitNotice   *raftpb.Message // deferred until commitNoticeAt; nil if there is none
	commitNoticeAt sim.Time
}

// New returns the log of a controller. It does nothing before Boot. It calls host's methods during its own. It uses the
// initial members, the parameters and the seed in cfg. If cfg.Standalone is set, the log has no raft.
func New(self sim.NodeID, cfg *model.Config, host Host) Log {
	if cfg.Standalone {
		return &local{self: self, params: &cfg.Params, host: host}
	}
	return &replica{self: self, cfg: cfg, host: host, tick: TickOf(cfg)}
}

// Boot loads the raft log from disk, brings the state machine up to date, and starts as a follower. bootCount is
// how often the process has been started. With an empty disk, a founding member bootstraps the cluster's initial
// configuration, and any other node waits until a leader adds it.
func (l *replica) Boot(now sim.Time, disk *sim.Disk[model.Msg], bootCount uint32, out *sim.Outbox[model.Msg]) {
	l.now, l.out, l.bootCount = now, out, bootCount
	l.disk = &storage{host: l.host, digest: sim.NewDigest()}
	l.applyDue = sim.Never
	// Each start of each node has random streams of its own.
	stream := "raft/" + l.cfg.Names.Name(sim.Nodes, uint64(l.self)) + "/" + strconv.FormatUint(uint64(bootCount), 10)
	l.electionClock.rng, l.commitNoticeRNG = l.cfg.Seed.Stream(stream), l.cfg.Seed.Stream(stream+"/news")

	// Load or create the log, and bring the state machine (the host) in line with it.
	snap, hasLog := l.loadFromDisk(disk)
	if !hasLog && l.isInitialMember() {
		snap, hasLog = l.bootstrap(), true
		// An empty disk after a restart means that the disk was lost, so voting is unsafe until the log has caught up.
		if bootCount > 1 {
			l.noVoteUntil = now.Add(noVoteMax)
		}
	}
	if hasLog {
		l.syncHost(snap)
		l.noteAppended(l.disk.last()) // tells observers where the log ends
	}

	l.startSnapshotClock(snap, l.cfg.Seed.Stream(stream+"/snapshots"))

	// Start the raft engine as a follower, with a random election timeout. What has been applied is known to be committed.
	l.engine = l.newEngine()
	l.term, l.committed = l.disk.term, max(l.disk.base, l.disk.applied)
	l.randomizeJitter()
	l.resetHeartbeatTimeout()
	if hasLog {
		l.notifyMembersChanged()
	}
	l.processAll() // handles the first output of the engine, and arms the election timer
}

// isInitialMember reports whether this node is a member at the start of the run.
func (l *replica) isInitialMember() bool { return slices.Contains(l.cfg.Controllers, l.self) }

// bootstrap creates and saves the initial snapshot of a new cluster. The snapshot covers the run's initial entries
// (cfg.Genesis) and one more entry for the initial membership, in which the first cfg.Voters controllers vote.
func (l *replica) bootstrap() snapshot {
	conf := membership{index: uint64(len(l.cfg.Genesis)) + 1}
	for i, id := range l.cfg.Controllers {
		if i < l.cfg.Voters {
			conf.voters = append(conf.voters, uint64(id))
		} else {
			conf.learners = append(conf.learners, uint64(id))
		}
	}
	snap := snapshot{index: conf.index, term: 1, conf: conf}
	l.disk.reset(snap)
	// reset has marked the snapshot as applied, but the state machine has yet to catch up with it.
	l.disk.applied, l.disk.firstOnDisk, l.disk.term = 0, snap.index+1, 1
	l.saveSnapshot(snap)
	return snap
}

// syncHost makes the log and its state machine (the host) agree on the applied index after a restart. A host that
// is behind the snapshot with which the log begins catches up: from the snapshot's state, or, in a new cluster, by
// applying empty entries. Otherwise the log continues where the host is.
func (l *replica) syncHost(snap snapshot) {
	if l.host.Applied() < snap.index {
		if snap.state != nil {
			l.host.Restore(snap.index, snap.state) // a crash interrupted the restore
		} else {
			first := l.host.Applied() + 1
			sim.Assert(first > uint64(len(l.cfg.Genesis)), "raft: the host lacks the genesis")
			for i := first; i <= snap.index; i++ {
				l.host.Apply(i, snap.term, nil)
			}
		}
		l.disk.applied = snap.index
		return
	}
	l.disk.applied = l.host.Applied()
	sim.Assert(l.disk.applied >= l.disk.base && l.disk.applied <= l.disk.last(),
		"raft: applied %d is outside of the log %d..%d", l.disk.applied, l.disk.base, l.disk.last())
}

func (l *replica) notifyMembersChanged() {
	conf := &l.disk.conf
	l.host.MembersChanged(conf.index, toNodeIDs(conf.voters), toNodeIDs(conf.learners))
}

func toNodeIDs(ids []uint64) []sim.NodeID {
	list := make([]sim.NodeID, len(ids))
	for i, id := range ids {
		list[i] = sim.NodeID(id)
	}
	return list
}

// Receive implements Log. It passes a peer's message to the raft engine, and restarts the election timeout if the
// message is from a leader. To save time, heartbeats and their responses bypass the engine if they would change nothing
// in it.
func (l *replica) Receive(now sim.Time, from sim.NodeID, p *Packet, out *sim.Outbox[model.Msg]) {
	l.now, l.out = now, out
	l.maybeSnapshot()
	m := p.m
	sim.Assert(sim.NodeID(m.GetFrom()) == from, "raft: packet of %d came from %d", m.GetFrom(), from)
	if l.isPlainHeartbeat(m) {
		l.answerHeartbeat(m)
		return
	}
	// An idle leader, which has nothing to replicate, only notes that the peer is alive.
	answersOwnHeartbeat := m.GetType() == raftpb.MsgHeartbeatResp && m.GetTerm() == l.leadTerm
	if l.idle.active && answersOwnHeartbeat {
		if sender := l.peer(m.GetFrom()); sender != nil {
			sender.lastContact, sender.active = now, true
		}
		return
	}
	l.passToEngine(now, p)
}

// passToEngine lets the raft engine process a packet that arrived at now, and handles the engine's output. It also
// records the contact with the sender, on which a follower's election timeout and a leader's lease depend.
func (l *replica) passToEngine(now sim.Time, p *Packet) {
	// Bring the engine up to date with the heartbeats and ticks that have bypassed it.
	l.leaveIdle()
	l.incoming = snapshot{state: p.state} // the content of a snapshot travels beside the message

	m := p.m
	fromLeader := false
	switch m.GetType() {
	case raftpb.MsgApp, raftpb.MsgHeartbeat, raftpb.MsgSnap:
		fromLeader = m.GetTerm() >= l.term
	case raftpb.MsgAppResp, raftpb.MsgHeartbeatResp:
		l.recordContact(m.GetFrom(), m.GetTerm())
	case raftpb.MsgVote, raftpb.MsgPreVote:
		l.forgetLeaderIfCandidate(m)
	}
	// If a member has lost its disk, the message may have to be corrected or dropped.
	if filtered := l.filterMessage(m); filtered != nil {
		// Errors come from messages of nodes that are no longer members. Ignore them.
		_ = l.engine.Step(filtered)
	}
	if fromLeader {
		l.afterLeaderMessage(now, m)
	}
	l.processAll()
}

// afterLeaderMessage restarts a follower's election timeout after the engine has processed the leader's message m.
func (l *replica) afterLeaderMessage(now sim.Time, m *raftpb.Message) {
	l.drainReady() // The steps below must see the role and the log as m has left them.
	l.resetHeartbeatTimeout()
	l.maybeResumeVoting(m) // a member that has lost its disk may have caught up
}

// isPlainHeartbeat reports whether the library would do nothing but answer this message. That is so if a follower gets
// a heartbeat from the leader it knows, without a newer commit index. Most events in a quiet cluster are such
// heartbeats.
func (l *replica) isPlainHeartbeat(m *raftpb.Message) bool {
	return m.GetType() == raftpb.MsgHeartbeat && l.role == raft.StateFollower &&
		l.leader == sim.NodeID(m.GetFrom()) && l.term == m.GetTerm() && l.committed >= m.GetCommit() &&
		m.Context == nil
}

// answerHeartbeat is a fast path by which a follower answers a heartbeat that tells it nothing new, without
// calling the raft engine. It restarts the election timeout, and reuses the response packet while the leader and
// the term stay the same.
func (l *replica) answerHeartbeat(m *raftpb.Message) {
	l.resetHeartbeatTimeout()
	if l.heartbeatResp == nil || l.heartbeatResp.m.GetTo() != m.GetFrom() || l.heartbeatResp.m.GetTerm() != m.GetTerm() {
		l.heartbeatResp = &Packet{m: &raftpb.Message{
			Type: raftpb.MsgHeartbeatResp.Enum(), To: m.From, From: m.To, Term: m.Term,
		}}
	}
	l.host.SendPacket(l.leader, l.heartbeatResp)
	l.finishFastStep()
}

// Expire implements Log. It returns false for a timer that belongs to the host.
func (l *replica) Expire(now sim.Time, timer sim.TimerID, out *sim.Outbox[model.Msg]) bool {
	if timer < timerBase || timer >= TimerEnd {
		return false
	}
	l.now, l.out = now, out
	l.maybeSnapshot()
	switch timer {
	case timerTick:
		l.tickLeader()
		if l.idle.active { // an idle leader has bypassed the raft engine, so there is no output to process
			return true
		}
	case timerElection:
		if !l.maybeCampaign() {
			// No election is due, so the engine has not been called and has no output.
			l.finishFastStep()
			return true
		}
	case timerLease:
		l.checkLease()
	case timerBackoff:
		l.endBackoffs()
	case timerCommitNotice:
		l.sendDueCommitNotices()
	case timerApply:
		// The timer has fired, so the first entry is due. Do not compare times: the clock may have been set back.
		if len(l.applyQueue) > 0 {
			l.applyDue = now
		}
	}
	l.processAll()
	return true
}

// IsLeader implements Log.
func (l *replica) IsLeader() bool { return l.leadTerm != 0 }

// Leader implements Log.
func (l *replica) Leader() sim.NodeID { return l.leader }

// Term implements Log.
func (l *replica) Term() uint64 { return l.term }

// Applied implements Log.
func (l *replica) Applied() uint64 { return l.disk.applied }

// Committed implements Log.
func (l *replica) Committed() uint64 { return l.committed }

// LastIndex implements Log.
func (l *replica) LastIndex() uint64 { return l.disk.last() }

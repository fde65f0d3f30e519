package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// ascend begins a leadership, with an empty entry. Nothing is known yet of the other logs.
func (n *lean) ascend() {
	n.become(raft.StateLeader, n.term, n.self)
	for i := range n.members {
		s := &n.members[i]
		s.Progress = tracker.Progress{
			Next: n.last() + 1, IsLearner: s.IsLearner, Inflights: tracker.NewInflights(inflightMax, 0),
		}
		if s.id == n.self {
			s.Match, s.State, s.RecentActive = n.last(), tracker.StateReplicate, true
		}
	}
	n.write(raftpb.EntryNormal, nil)
}

// Propose implements engine.
func (n *lean) Propose(data []byte) error { return n.propose(raftpb.EntryNormal, data) }

// ProposeConfChange implements engine. The replica sees to it that the change before is applied.
func (n *lean) ProposeConfChange(change raftpb.ConfChangeI) error {
	kind, data, err := raftpb.MarshalConfChange(change)
	if err != nil {
		return err
	}
	return n.propose(kind, data)
}

func (n *lean) propose(kind raftpb.EntryType, data []byte) error {
	if n.role != raft.StateLeader || n.successor != raft.None {
		return raft.ErrProposalDropped
	}
	n.write(kind, data)
	return nil
}

// record is an entry together with the values that its fields point to.
type record struct {
	raftpb.Entry
	term, index uint64
	kind        raftpb.EntryType
	list        [1]*raftpb.Entry
}

// write appends an entry and sends it. The leader acknowledges it to itself like any member, once it is saved.
func (n *lean) write(kind raftpb.EntryType, data []byte) {
	r := &record{term: n.term, index: n.last() + 1, kind: kind}
	r.Term, r.Index, r.Type, r.Data, r.list[0] = &r.term, &r.index, &r.kind, data, &r.Entry
	n.extend(r.list[:])
	n.own.term, n.own.index = n.term, r.index
	n.answers = append(n.answers, &n.own.Message)
	n.feedAll(true)
}

// feedAll feeds every other member.
func (n *lean) feedAll(always bool) {
	for i := range n.members {
		if s := &n.members[i]; s.id != n.self {
			n.feed(s, always)
		}
	}
}

// feed sends a member the next entries, or a snapshot if the log no longer has them. With always, it sends a message
// without entries, too. It reports whether it sent anything.
func (n *lean) feed(s *seat, always bool) bool {
	if s.IsPaused() {
		return false
	}
	logTerm, ok := n.termAt(s.Next - 1)
	if !ok {
		return n.sendSnapshot(s)
	}
	var entries []*raftpb.Entry
	if s.State != tracker.StateReplicate || !s.Inflights.Full() {
		entries = n.batch(s.Next)
	}
	if len(entries) == 0 && !always {
		return false
	}
	l := n.send(raftpb.MsgApp, s.id)
	l.index, l.logTerm, l.commit, l.Entries = s.Next-1, logTerm, n.committed, entries
	s.SentEntries(len(entries), 0)
	s.SentCommit(n.committed)
	return true
}

// batch returns the entries of one message, from an index on. Fresh ones do not count towards its limit.
func (n *lean) batch(from uint64) []*raftpb.Entry {
	saved := n.saved()
	switch {
	case from > saved:
		return n.fresh[from-saved-1:]
	case saved-from >= batchMax:
		return n.disk.slice(from, from+batchMax)
	}
	return append(n.disk.slice(from, saved+1), n.fresh...)
}

func (n *lean) sendSnapshot(s *seat) bool {
	if !s.RecentActive {
		return false
	}
	snapshot, err := n.disk.Snapshot()
	sim.Assert(err == nil, "raft: %v", err)
	s.BecomeSnapshot(snapshot.GetMetadata().GetIndex())
	n.send(raftpb.MsgSnap, s.id).Snapshot = snapshot
	return true
}

// ReportSnapshot implements engine, for a snapshot that has failed.
func (n *lean) ReportSnapshot(to uint64, _ raft.SnapshotStatus) {
	if s := n.member(to); n.role == raft.StateLeader && s != nil && s.State == tracker.StateSnapshot {
		s.PendingSnapshot = 0
		s.BecomeProbe()
		s.MsgAppFlowPaused = true // until it answers a heartbeat
	}
}

// acknowledged handles the answer of a member to entries.
func (n *lean) acknowledged(s *seat, m *raftpb.Message) {
	s.RecentActive = true
	index := m.GetIndex()
	if m.GetReject() {
		n.stepBack(s, m)
		return
	}
	if !s.MaybeUpdate(index) && (s.Match != index || s.State != tracker.StateProbe) {
		return // an old answer
	}
	switch {
	case s.State == tracker.StateReplicate:
		s.Inflights.FreeLE(index)
	case s.State == tracker.StateProbe:
		s.BecomeReplicate()
	case s.Match >= n.disk.base: // it needs the snapshot no longer
		s.BecomeProbe()
		s.BecomeReplicate()
	}
	other := s.id != n.self
	if n.advance() {
		n.feedAll(true)
	} else if other && s.CanBumpCommit(n.committed) {
		n.feed(s, true)
	}
	for more := other; more; {
		more = n.feed(s, false)
	}
	if s.id == n.successor && s.Match == n.last() {
		n.send(raftpb.MsgTimeoutNow, s.id)
	}
}

// stepBack tries earlier entries, because a member has refused some.
func (n *lean) stepBack(s *seat, m *raftpb.Message) {
	agreed := m.GetRejectHint()
	if m.GetLogTerm() > 0 {
		agreed, _ = n.before(agreed, m.GetLogTerm())
	}
	if !s.MaybeDecrTo(m.GetIndex(), agreed) {
		return
	}
	if s.State == tracker.StateReplicate {
		s.BecomeProbe()
	}
	n.feed(s, true)
}

// alive handles the answer of a member to a heartbeat.
func (n *lean) alive(s *seat) {
	s.RecentActive, s.MsgAppFlowPaused = true, false
	if s.Match < n.last() || s.State == tracker.StateProbe {
		n.feed(s, true)
	}
}

// advance commits what a majority has, if it ends with an entry of this term. It reports whether that is news.
func (n *lean) advance() bool {
	upTo := n.committed
	for i := range n.members {
		if index := n.members[i].Match; index > upTo && n.majority(func(s *seat) bool { return s.Match >= index }) {
			upTo = index
		}
	}
	if upTo == n.committed || !n.has(upTo, n.term) {
		return false
	}
	n.committed = upTo
	return true
}

// regroup goes on with other members. A leader that is no voter any more steps down.
func (n *lean) regroup() {
	if !n.votes(n.self) {
		n.become(raft.StateFollower, n.term, raft.None)
		return
	}
	n.feedAll(n.advance())
	if !n.votes(n.successor) {
		n.successor = raft.None
	}
}

// Tick implements engine, for a leader. A transfer that has lasted for a lease is given up.
func (n *lean) Tick() {
	n.ticks++
	if n.ticks >= n.lease {
		n.ticks, n.successor = 0, raft.None
		n.checkLease()
	}
	for i := range n.members {
		if s := &n.members[i]; n.role == raft.StateLeader && s.id != n.self {
			known := min(s.Match, n.committed)
			n.send(raftpb.MsgHeartbeat, s.id).commit = known
			s.SentCommit(known)
		}
	}
}

// checkLease ends the leadership unless a majority has answered since the last check.
func (n *lean) checkLease() {
	if n.role != raft.StateLeader {
		return
	}
	if !n.majority(func(s *seat) bool { return s.RecentActive }) {
		n.become(raft.StateFollower, n.term, raft.None)
	}
	for i := range n.members {
		n.members[i].RecentActive = n.members[i].id == n.self
	}
}

// TransferLeader implements engine, for a leader that is not handing over yet, and another voter. That is told to stand
// as soon as it has the whole log.
func (n *lean) TransferLeader(to uint64) {
	n.successor, n.ticks = to, 0
	if s := n.member(to); s.Match == n.last() {
		n.send(raftpb.MsgTimeoutNow, to)
	} else {
		n.feed(s, true)
	}
}

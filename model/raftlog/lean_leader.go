package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

// becomeLeader makes this member the leader. It knows nothing of the other logs yet, so it probes them. It appends
// an empty entry, because entries of earlier terms are only committed by one of the current term.
func (n *leanRaft) becomeLeader() {
	n.becomeRole(raft.StateLeader, n.term, n.self)
	for i := range n.members {
		member := &n.members[i]
		member.Progress = tracker.Progress{
			Next: n.lastIndex() + 1, IsLearner: member.IsLearner, Inflights: tracker.NewInflights(maxInflightMsgs, 0),
		}
		if member.id == n.self {
			member.Match, member.State, member.RecentActive = n.lastIndex(), tracker.StateReplicate, true
		}
	}
	n.appendEntry(raftpb.EntryNormal, nil)
}

// Propose implements engine.
func (n *leanRaft) Propose(data []byte) error { return n.propose(raftpb.EntryNormal, data) }

// ProposeConfChange implements engine. The replica ensures that the previous change has been applied.
func (n *leanRaft) ProposeConfChange(change raftpb.ConfChangeI) error {
	kind, data, err := raftpb.MarshalConfChange(change)
	if err != nil {
		return err
	}
	return n.propose(kind, data)
}

func (n *leanRaft) propose(kind raftpb.EntryType, data []byte) error {
	if n.role != raft.StateLeader || n.leadTransferee != raft.None {
		return raft.ErrProposalDropped
	}
	n.appendEntry(kind, data)
	return nil
}

// entryBuf is an entry together with the values that its pointer fields refer to, so that it takes one allocation.
type entryBuf struct {
	raftpb.Entry
	term, index uint64
	kind        raftpb.EntryType
	list        [1]*raftpb.Entry
}

// appendEntry appends an entry and sends it. The leader acknowledges it to itself like any member, once it is saved.
func (n *leanRaft) appendEntry(kind raftpb.EntryType, data []byte) {
	r := &entryBuf{term: n.term, index: n.lastIndex() + 1, kind: kind}
	r.Term, r.Index, r.Type, r.Data, r.list[0] = &r.term, &r.index, &r.kind, data, &r.Entry
	n.truncateAndAppend(r.list[:])
	n.selfAck.term, n.selfAck.index = n.term, r.index
	n.msgsAfterAppend = append(n.msgsAfterAppend, &n.selfAck.Message)
	n.bcastAppend(true)
}

// bcastAppend calls maybeSendAppend for every other member.
func (n *leanRaft) bcastAppend(sendIfEmpty bool) {
	for i := range n.members {
		if s := &n.members[i]; s.id != n.self {
			n.maybeSendAppend(s, sendIfEmpty)
		}
	}
}

// maybeSendAppend sends a member its next entries, or a snapshot if they have been compacted, and reports whether
// it sent anything. It sends nothing while flow control pauses the member. With sendIfEmpty it also sends a
// message without entries, which conveys the commit index.
func (n *leanRaft) maybeSendAppend(member *leanMember, sendIfEmpty bool) bool {
	if member.IsPaused() {
		return false
	}
	logTerm, ok := n.termAt(member.Next - 1)
	if !ok {
		return n.maybeSendSnapshot(member)
	}
	var entries []*raftpb.Entry
	if member.State != tracker.StateReplicate || !member.Inflights.Full() {
		entries = n.entriesFrom(member.Next)
	}
	if len(entries) == 0 && !sendIfEmpty {
		return false
	}
	msg := n.send(raftpb.MsgApp, member.id)
	msg.index, msg.logTerm = member.Next-1, logTerm // These identify the entry that precedes the new ones.
	msg.commit, msg.Entries = n.committed, entries
	member.SentEntries(len(entries), 0) // The size in bytes is 0, because flow control counts only messages.
	member.SentCommit(n.committed)
	return true
}

// entriesFrom returns the entries for one MsgApp, starting at an index. Unstable entries do not count towards
// maxAppendEntries.
func (n *leanRaft) entriesFrom(from uint64) []*raftpb.Entry {
	saved := n.stableIndex()
	switch {
	case from > saved:
		return n.unstable[from-saved-1:]
	case saved-from >= maxAppendEntries:
		return n.disk.slice(from, from+maxAppendEntries)
	}
	return append(n.disk.slice(from, saved+1), n.unstable...)
}

// maybeSendSnapshot sends a snapshot to a member that was recently active, and reports whether it did.
func (n *leanRaft) maybeSendSnapshot(s *leanMember) bool {
	if !s.RecentActive {
		return false
	}
	snapshot, err := n.disk.Snapshot()
	sim.Assert(err == nil, "raft: %v", err)
	s.BecomeSnapshot(snapshot.GetMetadata().GetIndex())
	n.send(raftpb.MsgSnap, s.id).Snapshot = snapshot
	return true
}

// ReportUnreachable implements engine. The leader goes back to what the member has acknowledged.
func (n *leanRaft) ReportUnreachable(to uint64) {
	if s := n.findMember(to); n.role == raft.StateLeader && s != nil && s.State == tracker.StateReplicate {
		s.BecomeProbe()
	}
}

// ReportSnapshot implements engine, for a snapshot that has failed.
func (n *leanRaft) ReportSnapshot(to uint64, _ raft.SnapshotStatus) {
	if s := n.findMember(to); n.role == raft.StateLeader && s != nil && s.State == tracker.StateSnapshot {
		s.PendingSnapshot = 0
		s.BecomeProbe()
		s.MsgAppFlowPaused = true // until it answers a heartbeat
	}
}

// handleAppendResponse handles a MsgAppResp on the leader. It updates the member's progress, commits what a quorum
// now has, and sends the member what it still lacks. If the member is the target of a leadership transfer and has
// caught up, it is told to campaign.
func (n *leanRaft) handleAppendResponse(member *leanMember, m *raftpb.Message) {
	member.RecentActive = true
	if m.GetReject() {
		n.handleAppendRejection(member, m)
		return
	}
	if stale := !n.recordMatch(member, m.GetIndex()); stale {
		return
	}

	isPeer := member.id != n.self // The leader also acknowledges its own writes to itself.
	const evenIfEmpty, onlyWithEntries = true, false
	if n.maybeCommit() {
		n.bcastAppend(evenIfEmpty) // Tell all members the new commit index.
	} else if isPeer && member.CanBumpCommit(n.committed) {
		n.maybeSendAppend(member, evenIfEmpty) // Only this member has yet to learn the commit index.
	}
	// Send as many further entries as flow control allows.
	for sent := isPeer; sent; {
		sent = n.maybeSendAppend(member, onlyWithEntries)
	}
	if member.id == n.leadTransferee && member.Match == n.lastIndex() {
		n.send(raftpb.MsgTimeoutNow, member.id)
	}
}

// recordMatch records that a member's log matches the leader's up to index, and resumes normal replication to it if
// possible. It returns false if that is nothing new.
func (n *leanRaft) recordMatch(member *leanMember, index uint64) bool {
	advanced := member.MaybeUpdate(index)
	confirmsProbe := member.Match == index && member.State == tracker.StateProbe
	if !advanced && !confirmsProbe {
		return false
	}
	switch {
	case member.State == tracker.StateReplicate:
		member.Inflights.FreeLE(index) // The messages up to index no longer count for flow control.
	case member.State == tracker.StateProbe:
		member.BecomeReplicate()
	case member.Match >= n.disk.base: // it was waiting for a snapshot, but can now be served from the log
		member.BecomeProbe() // as in etcd's raft, the way out of the snapshot state leads through probing
		member.BecomeReplicate()
	}
	return true
}

// handleAppendRejection handles a follower's rejection of a MsgApp. It moves the follower's next index back to
// where the logs may match, according to the hint, and probes from there. It ignores stale rejections.
func (n *leanRaft) handleAppendRejection(member *leanMember, m *raftpb.Message) {
	nextProbe := m.GetRejectHint()
	if m.GetLogTerm() > 0 {
		nextProbe, _ = n.findConflictByTerm(nextProbe, m.GetLogTerm())
	}
	if !member.MaybeDecrTo(m.GetIndex(), nextProbe) {
		return
	}
	if member.State == tracker.StateReplicate {
		member.BecomeProbe()
	}
	const evenIfEmpty = true
	n.maybeSendAppend(member, evenIfEmpty)
}

// handleHeartbeatResponse marks a member as active, and resumes replication to it if it is behind.
func (n *leanRaft) handleHeartbeatResponse(s *leanMember) {
	s.RecentActive, s.MsgAppFlowPaused = true, false
	if s.Match < n.lastIndex() || s.State == tracker.StateProbe {
		n.maybeSendAppend(s, true)
	}
}

// maybeCommit advances the commit index to the highest index that a quorum has, and reports whether it changed.
// That entry must be of the current term (section 5.4.2 of the raft paper).
func (n *leanRaft) maybeCommit() bool {
	upTo := n.committed
	for i := range n.members {
		index := n.members[i].Match
		if index > upTo && n.hasQuorum(func(m *leanMember) bool { return m.Match >= index }) {
			upTo = index
		}
	}
	if upTo == n.committed || !n.matchTerm(upTo, n.term) {
		return false
	}
	n.committed = upTo
	return true
}

// switchToConfig adapts a leader to a changed configuration, in which the quorum may be smaller. A leader that is
// no longer a voter steps down.
func (n *leanRaft) switchToConfig() {
	if !n.isVoter(n.self) {
		n.becomeRole(raft.StateFollower, n.term, raft.None)
		return
	}
	n.bcastAppend(n.maybeCommit())
	if !n.isVoter(n.leadTransferee) {
		n.leadTransferee = raft.None
	}
}

// Tick implements engine, for a leader only. It sends heartbeats. Once per election timeout it also checks that a
// quorum is active, and aborts a leadership transfer that has not finished.
func (n *leanRaft) Tick() {
	n.electionElapsed++
	if n.electionElapsed >= n.electionTimeout {
		n.electionElapsed, n.leadTransferee = 0, raft.None
		n.checkQuorum()
	}
	for i := range n.members {
		if member := &n.members[i]; n.role == raft.StateLeader && member.id != n.self {
			// Never announce a commit index beyond the entries that the member is known to have.
			commit := min(member.Match, n.committed)
			n.send(raftpb.MsgHeartbeat, member.id).commit = commit
			member.SentCommit(commit)
		}
	}
}

// checkQuorum makes a leader step down unless a quorum has responded since the previous check.
func (n *leanRaft) checkQuorum() {
	if n.role != raft.StateLeader {
		return
	}
	if !n.hasQuorum(func(s *leanMember) bool { return s.RecentActive }) {
		n.becomeRole(raft.StateFollower, n.term, raft.None)
	}
	for i := range n.members {
		n.members[i].RecentActive = n.members[i].id == n.self
	}
}

// TransferLeader implements engine. The target is told to campaign as soon as it has the whole log. The caller
// must be a leader without a transfer in progress, and the target another voter.
func (n *leanRaft) TransferLeader(to uint64) {
	n.leadTransferee, n.electionElapsed = to, 0
	if s := n.findMember(to); s.Match == n.lastIndex() {
		n.send(raftpb.MsgTimeoutNow, to)
	} else {
		n.maybeSendAppend(s, true)
	}
}

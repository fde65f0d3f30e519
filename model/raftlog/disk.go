package raftlog

import (
	"go.etcd.io/raft/v3/raftpb"

	"gyre/model"
	"gyre/sim"
)

// Files of the log on its host's disk, and the slots of the first.
const (
	fileState    = fileBase     // slotVote and slotConf
	fileEntries  = fileBase + 1 // slot = index
	fileSnapshot = fileBase + 2 // slot 0: the start of the log, or the last snapshot from a leader

	slotVote = 0
	slotConf = 1
)

// membership is the membership of the cluster since a log index. The lists are ascending. It is immutable.
type membership struct {
	index    uint64
	voters   []uint64
	learners []uint64
}

func (m *membership) state() *raftpb.ConfState {
	return &raftpb.ConfState{Voters: m.voters, Learners: m.learners}
}

// Canon implements sim.Canonical.
func (m *membership) Canon(c *sim.Canon) {
	c.Count("members-at", m.index, m.index)
	for _, set := range [...][]uint64{m.voters, m.learners} {
		c.Int("", int64(len(set)))
		for _, id := range set {
			c.Node("", sim.NodeID(id))
		}
	}
}

// savedEntry is the body of an entry's record.
type savedEntry struct{ e *raftpb.Entry }

// Canon implements sim.Canonical.
func (b savedEntry) Canon(c *sim.Canon) {
	if c.Rendering() {
		c.Int("bytes", int64(len(b.e.GetData())))
		return
	}
	canonEntry(c, b.e, b.e.GetIndex(), b.e.GetTerm())
}

// savedSnapshot is the body of the snapshot's record. The state is nil if the host has it from its genesis.
type savedSnapshot struct {
	conf  membership
	state Snapshot
}

// Canon implements sim.Canonical.
func (b *savedSnapshot) Canon(c *sim.Canon) {
	b.conf.Canon(c)
	c.Flag("state", b.state != nil)
	if b.state != nil && !c.Rendering() {
		b.state.Canon(c)
	}
}

func (l *replica) saveVote() {
	l.out.Save(fileState, slotVote, model.Msg{Kind: model.Record, Index: l.disk.term, Peer: sim.NodeID(l.disk.vote)})
}

func (l *replica) saveConf() {
	conf := l.disk.conf
	l.out.Save(fileState, slotConf, model.Msg{Kind: model.Record, Index: conf.index, Body: &conf})
}

func (l *replica) saveSnapshot(s snapshot) {
	l.out.Save(fileSnapshot, 0, model.Msg{
		Kind: model.Record, Index: s.index, Aux: s.term, Req: s.chain,
		Body: &savedSnapshot{conf: s.conf, state: s.state},
	})
}

// saveEntries appends raft entries to the log, on disk and in memory. It first erases a conflicting tail,
// beginning with the last entry, so that a crash leaves a shorter log, and never a mixture of two.
func (l *replica) saveEntries(entries []*raftpb.Entry) {
	first := entries[0].GetIndex()
	for i := l.disk.last(); i > first; i-- {
		l.out.Erase(fileEntries, i)
	}
	l.disk.append(entries)
	for _, e := range entries {
		i := e.GetIndex()
		record := model.Msg{Kind: model.Record, Index: i, Body: savedEntry{e}}
		l.out.Save(fileEntries, i, withEntryID(record, entryID{e.GetTerm(), l.disk.chainAt(i)}))
		l.noteAppended(i)
	}
}

// withEntryID stores an entry's term and chain hash in a record or note, from which entryIDOf reads them.
func withEntryID(m model.Msg, id entryID) model.Msg {
	m.Aux, m.Req = id.term, id.chain
	return m
}

func entryIDOf(m *model.Msg) entryID { return entryID{term: m.Aux, chain: m.Req} }

// installSnapshot replaces the log by a snapshot. It saves the snapshot before it erases entries, because this member
// has confirmed to others that it has these entries.
func (l *replica) installSnapshot(s snapshot) {
	l.saveSnapshot(s)
	for i := l.disk.last(); i >= l.disk.firstOnDisk && i > 0; i-- {
		l.out.Erase(fileEntries, i)
	}
	l.disk.reset(s)
	l.disk.firstOnDisk, l.snapshots.index = s.index+1, s.index
	l.noteAppended(s.index)
}

// compact drops the log up to and including an applied index. The entry at that index stays on disk, because its term
// is needed.
func (l *replica) compact(index uint64) {
	if index <= l.disk.base {
		return
	}
	for i := l.disk.firstOnDisk; i < index; i++ {
		l.out.Erase(fileEntries, i)
	}
	l.disk.firstOnDisk = index
	l.disk.compactTo(index)
}

func (l *replica) noteAppended(index uint64) {
	l.out.Note(model.Msg{
		Kind: model.NoteAppended, Index: index, Aux: l.disk.termAt(index), Req: l.disk.chainAt(index),
	})
}

// loadFromDisk rebuilds the in-memory log from the disk after a restart. It returns the snapshot with which the
// log begins, or false if there is no log. If a crash interrupted the installation of a snapshot, stale entries
// remain on disk, and are erased here.
func (l *replica) loadFromDisk(disk *sim.Disk[model.Msg]) (snapshot, bool) {
	store := l.disk
	if vote, ok := disk.Get(fileState, slotVote); ok {
		store.term, store.vote = vote.Index, uint64(vote.Peer) // saveVote keeps the term in Index, and the vote in Peer
	}
	m, ok := disk.Get(fileSnapshot, 0)
	if !ok {
		sim.Assert(disk.Len(fileEntries) == 0, "raft: entries on disk and no beginning")
		return snapshot{}, false
	}
	body, id := m.Body.(*savedSnapshot), entryIDOf(&m)
	snap := snapshot{index: m.Index, term: id.term, chain: id.chain, conf: body.conf, state: body.state}
	store.reset(snap)
	store.applied, store.firstOnDisk = 0, snap.index+1
	store.term = max(store.term, snap.term)
	// A membership change after the snapshot has a record of its own.
	if m, ok := disk.Get(fileState, slotConf); ok && m.Index > snap.index {
		store.conf = *m.Body.(*membership)
	}

	indexes := disk.Slots(fileEntries)
	if entriesAreStale(disk, indexes, snap) {
		// Begin with the last, so that a crash meanwhile leaves no gap in the log.
		for i := len(indexes) - 1; i >= 0; i-- {
			l.out.Erase(fileEntries, indexes[i])
		}
		indexes = nil
	}
	l.loadEntries(disk, indexes)
	return snap, true
}

// entriesAreStale reports whether the entries on disk, at the given indexes, belong to a log that snap has replaced.
// They do if they reach back to the snapshot, but lack its last entry or have another term there.
func entriesAreStale(disk *sim.Disk[model.Msg], indexes []uint64, snap snapshot) bool {
	if len(indexes) == 0 || indexes[0] > snap.index {
		return false
	}
	last, ok := disk.Get(fileEntries, snap.index)
	return !ok || entryIDOf(&last).term != snap.term
}

// loadEntries appends the saved entries at the given indexes to the in-memory log, which so far has only its snapshot.
// Each is saved with a chain hash, a hash of the log up to and including it, which is checked to make sure that the
// entries belong together.
func (l *replica) loadEntries(disk *sim.Disk[model.Msg], indexes []uint64) {
	if len(indexes) == 0 {
		return
	}
	store, first := l.disk, indexes[0]
	store.firstOnDisk = first
	// Compaction keeps some entries that the snapshot covers. The oldest of them then becomes the base of the log: the
	// position before its first entry, of which only the term and the hash are kept.
	if followsSnapshot := first == store.base+1; !followsSnapshot {
		record, _ := disk.Get(fileEntries, first)
		id := entryIDOf(&record)
		store.base, store.baseTerm, store.baseHash = first, id.term, id.chain
		indexes = indexes[1:]
	}

	for _, index := range indexes {
		sim.Assert(index == store.last()+1, "raft: entry %d on disk follows %d", index, store.last())
		record, _ := disk.Get(fileEntries, index)
		e, savedHash := record.Body.(savedEntry).e, entryIDOf(&record).chain
		wantHash := store.chainHash(store.chainAt(store.last()), e)
		sim.Assert(savedHash == wantHash, "raft: entry %d on disk is of another log", index)
		store.entries = append(store.entries, e)
		store.chainHashes = append(store.chainHashes, savedHash)
	}
}

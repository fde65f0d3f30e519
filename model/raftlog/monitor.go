package raftlog

import (
	"gyre/model"
	"gyre/sim"
)

// Monitor checks raft's safety invariants for one cluster, from the notes that its members emit: election safety
// (at most one leader per term), log matching, state machine safety (all members apply the same entry at an
// index), and leader completeness. A violation is a bug in Gyre. Each note costs constant time. The monitor
// remembers at least the last windowMin indexes.
type Monitor struct {
	digest         *sim.Canon
	slots          window // by index
	leaders        map[uint64]sim.NodeID
	maxTerm        uint64 // highest term of any leader so far
	maxApplied     uint64 // highest index that any member has applied
	maxTermAtApply uint64 // maxTerm when maxApplied was first applied: no later term has committed that index
	members        []memberLog
	diskLost       bool
}

// windowMin is the minimum number of indexes, and of terms, that the monitor remembers. It forgets as many at a time.
const windowMin = 4096

// indexRecord is what the monitor knows of one index.
type indexRecord struct {
	applied  bool
	term     uint64    // of the applied entry
	command  uint64    // digest of the applied entry and its result
	versions []entryID // all entries that any member has had there, by term
}

// entryID identifies an entry and all entries before it: its term, and the chain hash up to it.
type entryID struct{ term, chain uint64 }

// memberLog is the log of one member, according to its notes.
type memberLog struct {
	node sim.NodeID
	log  logTail
}

// NewMonitor returns a monitor for a new cluster.
func NewMonitor() *Monitor {
	return &Monitor{digest: sim.NewDigest(), leaders: map[uint64]sim.NodeID{}}
}

// DiskLost is called when a member has lost its disk. Raft guarantees nothing after that, so the monitor checks nothing
// more. OpenZiti would lose the same entries, and the checker's properties show the effects.
func (v *Monitor) DiskLost(sim.NodeID) { v.diskLost = true }

// Observe checks one event (note) that a member has emitted against raft's safety invariants. It handles appended
// entries, applied entries and elections, and ignores everything else. It panics with a sim.Fault if an invariant is
// broken. After a member has lost its disk, raft guarantees nothing, and nothing is checked.
func (v *Monitor) Observe(node sim.NodeID, m *model.Msg) {
	if v.diskLost {
		return
	}
	switch m.Kind {
	case model.NoteAppended:
		v.checkLogMatching(node, m.Index, entryIDOf(m))
	case model.NoteApplied:
		v.checkAgreement(node, m)
	case model.NoteLeader:
		if elected, term := m.Flags&model.On != 0, m.Index; elected {
			v.checkElection(node, term)
		}
	}
}

// checkLogMatching records that a node has appended an entry, and checks log matching: if two logs have an entry
// with the same index and term, they are equal up to it.
func (v *Monitor) checkLogMatching(node sim.NodeID, index uint64, appended entryID) {
	v.logOf(node).truncateAndAppend(index, appended)
	record := v.slots.recordAt(index)
	if record == nil {
		return // too old to be remembered
	}
	for _, other := range record.versions {
		if other.term == appended.term {
			if other.chain != appended.chain {
				sim.Fail("raft: log matching: node %d has another log up to index %d term %d",
					node, index, appended.term)
			}
			return
		}
	}
	record.versions = append(record.versions, appended)
}

// checkAgreement records that a node has applied the entry in the event m, and checks state machine safety: all members
// apply the same entry at an index, with the same result.
func (v *Monitor) checkAgreement(node sim.NodeID, m *model.Msg) {
	record := v.slots.recordAt(m.Index)
	if record == nil {
		return // too old to be remembered
	}
	term, command := m.Aux, v.hashApplied(m)
	if record.applied {
		if record.term != term {
			sim.Fail("raft: agreement: node %d applied index %d of term %d, another one of term %d",
				node, m.Index, term, record.term)
		}
		if record.command != command {
			sim.Fail("raft: agreement: node %d applied another entry at index %d", node, m.Index)
		}
		return
	}
	record.applied, record.term, record.command = true, term, command
	if m.Index > v.maxApplied {
		v.maxApplied, v.maxTermAtApply = m.Index, v.maxTerm
	}
}

// hashApplied hashes the entry of a NoteApplied together with its result.
func (v *Monitor) hashApplied(m *model.Msg) uint64 {
	v.digest.Reset(0)
	v.digest.Int("", int64(m.Code))
	v.digest.Flag("", m.Body != nil)
	if m.Body != nil {
		m.Body.Canon(v.digest)
	}
	return v.digest.Sum()
}

// checkElection records that a node has become the leader of a term, and checks two raft invariants: election safety
// (no other node has led that term) and leader completeness.
func (v *Monitor) checkElection(node sim.NodeID, term uint64) {
	other, ok := v.leaders[term]
	sim.Assert(!ok || other == node, "raft: election safety: node %d leads term %d, so did node %d", node, term, other)
	v.leaders[term] = node
	v.maxTerm = max(v.maxTerm, term)
	if term > windowMin {
		delete(v.leaders, term-windowMin) // Forget old terms, to bound memory.
	}
	v.checkLeaderCompleteness(node, term)
}

// checkLeaderCompleteness checks that the log of the new leader of a term has the highest entry that any member has
// applied (v.maxApplied).
func (v *Monitor) checkLeaderCompleteness(node sim.NodeID, term uint64) {
	// Raft promises that only for terms after the one that committed the entry, which is at most v.maxTermAtApply.
	isPromised := v.maxApplied > 0 && term > v.maxTermAtApply
	if !isPromised {
		return
	}
	log := v.logOf(node)
	sim.Assert(log.last() >= v.maxApplied,
		"raft: leader completeness: node %d leads term %d with a log up to %d, %d is committed",
		node, term, log.last(), v.maxApplied)
	applied, inLog := v.slots.recordAt(v.maxApplied), log.at(v.maxApplied)
	forgotten, inSnapshot := applied == nil, inLog.term == 0
	if forgotten || inSnapshot {
		return // There is nothing to compare. A snapshot is safe, because it contains only applied entries.
	}
	sim.Assert(inLog.term == applied.term,
		"raft: leader completeness: node %d leads term %d with index %d of term %d, committed is term %d",
		node, term, v.maxApplied, inLog.term, applied.term)
}

func (v *Monitor) logOf(node sim.NodeID) *logTail {
	for i := range v.members {
		if v.members[i].node == node {
			return &v.members[i].log
		}
	}
	v.members = append(v.members, memberLog{node: node})
	return &v.members[len(v.members)-1].log
}

// window is a sliding window of the records of consecutive indexes.
type window struct {
	first uint64
	slots []indexRecord
}

// recordAt returns the record of a log index, or nil if the window has slid past it. It extends the window up to
// index if needed, and drops the oldest records to bound its size.
func (w *window) recordAt(index uint64) *indexRecord {
	if len(w.slots) == 0 {
		w.first = index
	}
	if index < w.first {
		return nil
	}
	if index > w.first+uint64(len(w.slots))+windowMin {
		w.first, w.slots = index, nil // a snapshot skipped many indexes
	}
	for index >= w.first+uint64(len(w.slots)) {
		w.slots = append(w.slots, indexRecord{})
	}
	if n := len(w.slots); n >= 2*windowMin {
		w.slots = append([]indexRecord(nil), w.slots[n-windowMin:]...)
		w.first += uint64(n - windowMin)
		if index < w.first {
			return nil
		}
	}
	return &w.slots[index-w.first]
}

// logTail holds the last entries of a member's log.
type logTail struct {
	first uint64
	ids   []entryID
}

func (e *logTail) last() uint64 {
	if len(e.ids) == 0 {
		return 0
	}
	return e.first + uint64(len(e.ids)) - 1
}

// truncateAndAppend makes entry the last of the log, at the given index. If index is not contiguous with the known
// entries, as after a snapshot, the known entries are forgotten. Old entries are dropped to bound memory.
func (e *logTail) truncateAndAppend(index uint64, entry entryID) {
	if contiguous := len(e.ids) > 0 && e.first <= index && index <= e.last()+1; contiguous {
		e.ids = e.ids[:index-e.first]
	} else {
		e.first, e.ids = index, e.ids[:0]
	}
	e.ids = append(e.ids, entry)
	if n := len(e.ids); n >= 2*windowMin {
		e.first += uint64(n - windowMin)
		e.ids = append([]entryID(nil), e.ids[n-windowMin:]...)
	}
}

// at returns the entry at index. It is zero if the log does not have it, or the monitor has forgotten it.
func (e *logTail) at(index uint64) entryID {
	if len(e.ids) == 0 || index < e.first || index > e.last() {
		return entryID{}
	}
	return e.ids[index-e.first]
}

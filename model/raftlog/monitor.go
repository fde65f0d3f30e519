package raftlog

import (
	"gyre/model"
	"gyre/sim"
)

// Monitor checks the guarantees of raft for the members of one cluster, by their notes. There is at most one leader per
// term. If two logs have the same entry, they are equal up to it. All members apply the same entry at each index. The
// leader of a later term has every committed entry. If a guarantee is broken, that is a fault in Gyre. Each note costs
// constant time. The monitor remembers at least the last windowMin indexes.
type Monitor struct {
	digest  *sim.Canon
	slots   window // by index
	leaders map[uint64]sim.NodeID
	newest  uint64 // highest term of any leader so far
	commits uint64 // highest index that any member has applied
	settled uint64 // value of newest at that time: no later term has committed this index
	members []memberLog
	lossy   bool
}

// windowMin is the minimum number of indexes, and of terms, that the monitor remembers. It forgets as many at a time.
const windowMin = 4096

// slot is what the monitor knows of one index.
type slot struct {
	applied bool
	term    uint64 // of the applied entry
	command uint64 // digest of the applied entry and its result
	marks   []mark // all entries that any member has had there, by term
}

// mark identifies an entry and all entries before it: its term, and the chain hash up to it.
type mark struct{ term, chain uint64 }

// memberLog is the log of one member, according to its notes.
type memberLog struct {
	node sim.NodeID
	log  entries
}

// NewMonitor returns a monitor for a new cluster.
func NewMonitor() *Monitor {
	return &Monitor{digest: sim.NewDigest(), leaders: map[uint64]sim.NodeID{}}
}

// DiskLost is called when a member has lost its disk. Raft guarantees nothing after that, so the monitor checks nothing
// more. OpenZiti would lose the same entries, and the checker's properties show the effects.
func (v *Monitor) DiskLost(sim.NodeID) { v.lossy = true }

// Observe takes a note of a node. It ignores all notes except NoteAppended, NoteApplied and NoteLeader. It panics with
// a sim.Fault if a guarantee is broken.
func (v *Monitor) Observe(node sim.NodeID, m *model.Msg) {
	if v.lossy {
		return
	}
	switch m.Kind {
	case model.NoteAppended:
		v.appended(node, m.Index, mark{term: m.Aux, chain: m.Req})
	case model.NoteApplied:
		v.applied(node, m)
	case model.NoteLeader:
		if m.Flags&model.On != 0 {
			v.elected(node, m.Index)
		}
	}
}

// appended checks log matching: if two logs have an entry with the same index and term, they are equal up to it.
func (v *Monitor) appended(node sim.NodeID, index uint64, m mark) {
	v.member(node).put(index, m)
	s := v.slots.at(index)
	if s == nil {
		return // too old to be remembered
	}
	for _, other := range s.marks {
		if other.term == m.term {
			if other.chain != m.chain {
				sim.Fail("raft: log matching: node %d has another log up to index %d term %d",
					node, index, m.term)
			}
			return
		}
	}
	s.marks = append(s.marks, m)
}

// applied checks agreement: all members apply the same entry at an index, with the same result.
func (v *Monitor) applied(node sim.NodeID, m *model.Msg) {
	s := v.slots.at(m.Index)
	if s == nil {
		return
	}
	v.digest.Reset(0)
	v.digest.Int("", int64(m.Code))
	v.digest.Flag("", m.Body != nil)
	if m.Body != nil {
		m.Body.Canon(v.digest)
	}
	command := v.digest.Sum()
	if s.applied {
		if s.term != m.Aux {
			sim.Fail("raft: agreement: node %d applied index %d of term %d, another one of term %d",
				node, m.Index, m.Aux, s.term)
		}
		if s.command != command {
			sim.Fail("raft: agreement: node %d applied another entry at index %d", node, m.Index)
		}
		return
	}
	s.applied, s.term, s.command = true, m.Aux, command
	if m.Index > v.commits {
		v.commits, v.settled = m.Index, v.newest
	}
}

// elected checks election safety and leader completeness. A node may learn late that it was elected, when a later term
// has already committed entries without it. Raft guarantees nothing about the log of such a leader.
func (v *Monitor) elected(node sim.NodeID, term uint64) {
	other, ok := v.leaders[term]
	sim.Assert(!ok || other == node, "raft: election safety: node %d leads term %d, so did node %d", node, term, other)
	v.leaders[term] = node
	v.newest = max(v.newest, term)
	if term > windowMin {
		delete(v.leaders, term-windowMin)
	}
	if v.commits == 0 || term <= v.settled {
		return
	}
	log := v.member(node)
	sim.Assert(log.last() >= v.commits,
		"raft: leader completeness: node %d leads term %d with a log up to %d, %d is committed",
		node, term, log.last(), v.commits)
	s, have := v.slots.at(v.commits), log.at(v.commits)
	if s == nil || have.term == 0 {
		return // it was compacted: a snapshot covers it, which has only applied entries
	}
	sim.Assert(have.term == s.term,
		"raft: leader completeness: node %d leads term %d with index %d of term %d, committed is term %d",
		node, term, v.commits, have.term, s.term)
}

func (v *Monitor) member(node sim.NodeID) *entries {
	for i := range v.members {
		if v.members[i].node == node {
			return &v.members[i].log
		}
	}
	v.members = append(v.members, memberLog{node: node})
	return &v.members[len(v.members)-1].log
}

// window holds the slots of consecutive indexes. It drops the oldest.
type window struct {
	first uint64
	slots []slot
}

// at returns the slot of an index, or nil if it was dropped. It extends the window if needed.
func (w *window) at(index uint64) *slot {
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
		w.slots = append(w.slots, slot{})
	}
	if n := len(w.slots); n >= 2*windowMin {
		w.slots = append([]slot(nil), w.slots[n-windowMin:]...)
		w.first += uint64(n - windowMin)
		if index < w.first {
			return nil
		}
	}
	return &w.slots[index-w.first]
}

// entries has the last entries of a member's log.
type entries struct {
	first uint64
	marks []mark
}

func (e *entries) last() uint64 {
	if len(e.marks) == 0 {
		return 0
	}
	return e.first + uint64(len(e.marks)) - 1
}

// put sets the entry at index. It becomes the last one.
func (e *entries) put(index uint64, m mark) {
	switch {
	case len(e.marks) == 0 || index < e.first || index > e.last()+1:
		e.first, e.marks = index, e.marks[:0]
	default:
		e.marks = e.marks[:index-e.first]
	}
	e.marks = append(e.marks, m)
	if n := len(e.marks); n >= 2*windowMin {
		e.first += uint64(n - windowMin)
		e.marks = append([]mark(nil), e.marks[n-windowMin:]...)
	}
}

// at returns the entry at index. It is zero if the log does not have it, or the monitor has forgotten it.
func (e *entries) at(index uint64) mark {
	if len(e.marks) == 0 || index < e.first || index > e.last() {
		return mark{}
	}
	return e.marks[index-e.first]
}

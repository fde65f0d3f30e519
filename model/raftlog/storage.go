package raftlog

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

// maxAppendEntries is the maximum number of entries in one append (hashicorp/raft 1.7.3, MaxAppendEntries).
const maxAppendEntries = 64

// storage is the log as the raft library reads it. It mirrors the disk, and changes only together with it.
type storage struct {
	host        Host
	digest      *sim.Canon
	term        uint64 // of the hard state
	vote        uint64
	base        uint64 // index of the entry before the first one in entries; its term and chain hash are known
	baseTerm    uint64
	baseHash    uint64
	entries     []*raftpb.Entry // from index base+1 on
	chainHashes []uint64        // by entry: chain hash of the log up to and including it
	conf        membership      // as of the last membership change applied here
	applied     uint64          // index of the last entry that the host has applied
	outgoing    []snapshot      // for messages that the library is still sending
	firstOnDisk uint64          // no entry below this index is on disk
}

// snapshot is a state of the host, and the log index and term it belongs to.
type snapshot struct {
	index, term, chain uint64
	conf               membership
	state              Snapshot
}

func (s *storage) last() uint64 { return s.base + uint64(len(s.entries)) }

// termAt returns the term of an entry in the log, or of the base. For other indexes it returns 0.
func (s *storage) termAt(i uint64) uint64 {
	if i == s.base {
		return s.baseTerm
	}
	if i < s.base || i > s.last() {
		return 0
	}
	return s.entries[i-s.base-1].GetTerm()
}

// chainAt returns the chain hash up to an entry in the log, or up to the base.
func (s *storage) chainAt(i uint64) uint64 {
	if i == s.base {
		return s.baseHash
	}
	return s.chainHashes[i-s.base-1]
}

// InitialState implements raft.Storage. It gives the applied index as the commit index, because hashicorp/raft does not
// save a commit index either.
func (s *storage) InitialState() (*raftpb.HardState, *raftpb.ConfState, error) {
	term, vote, commit := s.term, s.vote, max(s.base, s.applied)
	return &raftpb.HardState{Term: &term, Vote: &vote, Commit: &commit}, s.conf.state(), nil
}

// Entries implements raft.Storage. The size limit is a number of entries here, as in hashicorp/raft. The library passes
// a limit only when it fills messages.
func (s *storage) Entries(lo, hi, maxSize uint64) ([]*raftpb.Entry, error) {
	if lo <= s.base {
		return nil, raft.ErrCompacted
	}
	if hi > s.last()+1 {
		return nil, raft.ErrUnavailable
	}
	fillsMessage := maxSize <= maxMsgSize
	if fillsMessage && hi-lo > maxAppendEntries {
		hi = lo + maxAppendEntries
	}
	return s.slice(lo, hi), nil
}

// slice returns the entries from lo up to, but without, hi. To append to it makes a copy.
func (s *storage) slice(lo, hi uint64) []*raftpb.Entry {
	from, to := lo-s.base-1, hi-s.base-1
	return s.entries[from:to:to]
}

// Term implements raft.Storage.
func (s *storage) Term(i uint64) (uint64, error) {
	if i < s.base {
		return 0, raft.ErrCompacted
	}
	if i > s.last() {
		return 0, raft.ErrUnavailable
	}
	return s.termAt(i), nil
}

// LastIndex implements raft.Storage.
func (s *storage) LastIndex() (uint64, error) { return s.last(), nil }

// FirstIndex implements raft.Storage.
func (s *storage) FirstIndex() (uint64, error) { return s.base + 1, nil }

// Snapshot implements raft.Storage. It returns the current state of the host. Raft requires that a member which
// restores a snapshot is in the snapshot's membership. That is so because the snapshot is made when the member needs
// it.
func (s *storage) Snapshot() (*raftpb.Snapshot, error) {
	index, term := s.applied, s.termAt(s.applied)
	if n := len(s.outgoing); n == 0 || s.outgoing[n-1].index != index {
		s.outgoing = append(s.outgoing, snapshot{index: index, state: s.host.Snapshot()})
	}
	return &raftpb.Snapshot{
		Data:     binary.BigEndian.AppendUint64(nil, s.chainAt(index)),
		Metadata: &raftpb.SnapshotMetadata{ConfState: s.conf.state(), Index: &index, Term: &term},
	}, nil
}

// stateAt returns the state of a snapshot that was made for a message.
func (s *storage) stateAt(index uint64) Snapshot {
	for i := range s.outgoing {
		if s.outgoing[i].index == index {
			return s.outgoing[i].state
		}
	}
	sim.Assert(false, "raft: snapshot %d is sent and was not made", index)
	return nil
}

// chainHash returns the chain hash up to e, given the chain hash up to the entry before.
func (s *storage) chainHash(chain uint64, e *raftpb.Entry) uint64 {
	s.digest.Reset(0)
	s.digest.Count("", chain, 0)
	s.digest.Count("", e.GetIndex(), 0)
	s.digest.Count("", e.GetTerm(), 0)
	s.digest.Int("", int64(e.GetType()))
	canonBytes(s.digest, e.GetData())
	return s.digest.Sum()
}

// append appends entries to the in-memory log and computes their chain hashes. It first truncates the log at the
// index of the first new entry.
func (s *storage) append(entries []*raftpb.Entry) {
	first := entries[0].GetIndex()
	if first <= s.base || first > s.last()+1 {
		sim.Fail("append at %d, log is %d..%d", first, s.base, s.last())
	}
	keep := first - s.base - 1
	// The library may still hold a slice of the array. So copy the array instead of overwriting it.
	if keep < uint64(len(s.entries)) {
		s.entries = append([]*raftpb.Entry(nil), s.entries[:keep]...)
		s.chainHashes = s.chainHashes[:keep]
	}
	for _, e := range entries {
		chain := s.chainHash(s.chainAt(s.last()), e)
		s.entries = append(s.entries, e)
		s.chainHashes = append(s.chainHashes, chain)
	}
}

// compactTo removes the entries up to index, which becomes the base.
func (s *storage) compactTo(index uint64) {
	n := index - s.base
	baseT, baseH := s.termAt(index), s.chainAt(index)
	s.entries = append([]*raftpb.Entry(nil), s.entries[n:]...)
	s.chainHashes = append([]uint64(nil), s.chainHashes[n:]...)
	s.base, s.baseTerm, s.baseHash = index, baseT, baseH
}

// reset removes all entries. The log then begins after a snapshot.
func (s *storage) reset(snap snapshot) {
	s.entries, s.chainHashes = nil, nil
	s.base, s.baseTerm, s.baseHash = snap.index, snap.term, snap.chain
	s.conf, s.applied = snap.conf, snap.index
}

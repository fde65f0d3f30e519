package raftlog

import (
	"math"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"gyre/sim"
)

const (
	maxMsgSize      = 1 << 40 // bytes in one append: unlimited, because storage limits the number of entries
	maxInflightMsgs = 128     // appends to one member without an answer; hashicorp/raft has 2, of up to 64 entries each
)

// engine is the raft state machine, which decides what a member sends, saves and commits. It has the methods of
// raft.RawNode that a replica uses. It is implemented by etcd's raft ("the library") and by leanRaft.
type engine interface {
	Step(m *raftpb.Message) error
	Tick()
	TickQuiesced()
	Campaign() error
	ForgetLeader() error
	Propose(data []byte) error
	ProposeConfChange(change raftpb.ConfChangeI) error
	ApplyConfChange(change raftpb.ConfChangeI) *raftpb.ConfState
	TransferLeader(to uint64)
	ReportUnreachable(to uint64)
	ReportSnapshot(to uint64, status raft.SnapshotStatus)

	HasReady() bool
	Ready() raft.Ready
	BasicStatus() raft.BasicStatus
	WithProgress(visit func(id uint64, kind raft.ProgressType, p tracker.Progress))
}

// newEngine returns a raft state machine that starts from the contents of the storage: leanRaft if the
// configuration asks for it, and otherwise etcd's RawNode, set up to behave like hashicorp/raft.
func (l *replica) newEngine() engine {
	preVote := l.cfg.Params.PreVote != 0
	if l.cfg.LeanRaft {
		return newLeanRaft(uint64(l.self), l.disk, l.leaseTicks(), preVote)
	}
	node, err := raft.NewRawNode(&raft.Config{
		ID:                        uint64(l.self),
		ElectionTick:              l.leaseTicks(),
		HeartbeatTick:             1,
		Storage:                   l.disk,
		Applied:                   l.disk.applied,
		AsyncStorageWrites:        true, // so that entries can be applied later, one by one, and raft knows how far
		MaxSizePerMsg:             maxMsgSize,
		MaxCommittedSizePerReady:  math.MaxUint64,
		MaxInflightMsgs:           maxInflightMsgs,
		CheckQuorum:               true, // the lease: without a quorum a leader steps down; with it, nobody else gets votes
		PreVote:                   preVote,
		DisableProposalForwarding: true, // OpenZiti forwards commands itself
		StepDownOnRemoval:         true, // as in hashicorp/raft
		Logger:                    discardLogger{},
	})
	sim.Assert(err == nil, "raft: %v", err)
	return node
}

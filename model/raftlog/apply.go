package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"gyre/model"
	"gyre/sim"
)

// enqueue queues committed entries. They are applied one by one, each after the cost of applying.
func (l *replica) enqueue(entries []*raftpb.Entry) {
	if len(l.queue) == 0 {
		l.applyAt = l.now
		l.queue = append(l.queue[:0], entries...)
		l.setApplyTimer()
		return
	}
	l.queue = append(l.queue, entries...)
}

// setApplyTimer computes when the first entry of the queue is due, and sets the timer.
func (l *replica) setApplyTimer() {
	if len(l.queue) == 0 {
		if l.applyDue > l.now && l.applyDue != sim.Never {
			l.out.Disarm(timerApply)
		}
		l.applyDue = sim.Never
		return
	}
	l.applyDue = max(l.now, l.applyAt.Add(l.cfg.Params.ApplyCost+l.lag))
	if l.applyDue > l.now {
		l.out.Arm(timerApply, l.applyDue.Sub(l.now))
	}
}

// applyDueEntries applies what is due and reports whether it applied anything.
func (l *replica) applyDueEntries() bool {
	n := 0
	for n < len(l.queue) && l.applyDue <= l.now {
		l.apply(l.queue[n])
		n++
		l.applyAt = l.now
		l.applyDue = l.now.Add(l.cfg.Params.ApplyCost + l.lag)
	}
	if n == 0 {
		return false
	}
	l.confirm(l.queue[:n])
	rest := copy(l.queue, l.queue[n:])
	clear(l.queue[rest:])
	l.queue = l.queue[:rest]
	l.setApplyTimer()
	if every := l.trail(); l.disk.applied > l.disk.base+2*every {
		l.compact(l.disk.applied - every)
	}
	return true
}

// confirm tells the library that entries were applied.
func (l *replica) confirm(entries []*raftpb.Entry) {
	if l.confirmation == nil {
		to, from := uint64(l.self), raft.LocalApplyThread
		l.confirmation = &raftpb.Message{Type: raftpb.MsgStorageApplyResp.Enum(), To: &to, From: &from}
	}
	l.confirmation.Entries = entries
	_ = l.node.Step(l.confirmation)
	l.confirmation.Entries = nil
}

// apply hands one entry to the host. If this member proposed it and still leads, it reports the outcome.
func (l *replica) apply(e *raftpb.Entry) {
	index := e.GetIndex()
	if index != l.disk.applied+1 {
		sim.Fail("raft: entry %d applied after %d", index, l.disk.applied)
	}
	changed := e.GetType() != raftpb.EntryNormal && l.applyChange(e)
	var by proposal
	var command *model.Entry
	if e.GetType() == raftpb.EntryNormal && len(e.GetData()) > 0 {
		var ok bool
		by, command, ok = decode(e.GetData())
		if !ok {
			sim.Fail("raft: entry %d does not decode", index)
		}
	}
	l.host.Apply(index, e.GetTerm(), command)
	l.disk.applied = index
	if changed {
		l.tellMembers()
	}
	if by.node == l.self && by.life == l.life {
		l.settle(by.ticket, index)
	}
}

// settle reports the outcome of a proposal that was applied here, unless the outcome was reported when leadership
// ended.
func (l *replica) settle(t Ticket, index uint64) {
	for i := range l.pending {
		if l.pending[i] == t {
			l.pending = append(l.pending[:i], l.pending[i+1:]...)
			l.host.Outcome(t, model.OK, index)
			return
		}
	}
}

// applyChange applies a membership change. It saves the membership before the host saves the applied index. If the
// process crashes in between, the entry is applied again, without effect.
func (l *replica) applyChange(e *raftpb.Entry) bool {
	if e.GetIndex() <= l.disk.conf.index {
		return false
	}
	var cc raftpb.ConfChangeV2
	err := proto.Unmarshal(e.GetData(), &cc)
	sim.Assert(err == nil, "raft: membership change %d: %v", e.GetIndex(), err)
	state := l.node.ApplyConfChange(&cc)
	l.disk.conf = membership{index: e.GetIndex(), voters: state.GetVoters(), learners: state.GetLearners()}
	l.saveConf()
	if l.led != 0 {
		l.updatePeers()
	}
	return true
}

// trail is the number of applied entries that a compaction keeps. The log is compacted when it has twice as many.
// hashicorp/raft's own values differ: it keeps 10,240, and compacts every 8,192.
func (l *replica) trail() uint64 {
	if l.cfg.Params.SnapshotEvery == model.RaftSnapshots {
		return 10_240
	}
	return uint64(max(1, l.cfg.Params.SnapshotEvery))
}

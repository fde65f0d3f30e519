package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"gyre/model"
	"gyre/sim"
)

// enqueueCommitted appends committed entries to the apply queue. They are applied one by one, each after
// Params.ApplyCost.
func (l *replica) enqueueCommitted(entries []*raftpb.Entry) {
	if len(l.applyQueue) == 0 {
		l.frontSince = l.now
		l.applyQueue = append(l.applyQueue[:0], entries...)
		l.setApplyTimer()
		return
	}
	l.applyQueue = append(l.applyQueue, entries...)
}

// setApplyTimer arms the timer for applying the next committed entry. The entry is due ApplyCost plus an injected
// lag after it reached the front of the queue (l.frontSince). If no entry is waiting, the timer is cancelled.
func (l *replica) setApplyTimer() {
	if len(l.applyQueue) == 0 {
		if timerArmed := l.applyDue > l.now && l.applyDue != sim.Never; timerArmed {
			l.out.Disarm(timerApply)
		}
		l.applyDue = sim.Never
		return
	}
	l.applyDue = max(l.now, l.frontSince.Add(l.cfg.Params.ApplyCost+l.applyLag))
	if l.applyDue > l.now { // An entry that is due already needs no timer.
		l.out.Arm(timerApply, l.applyDue.Sub(l.now))
	}
}

// applyDueEntries applies the queued entries whose simulated apply time has come. It reports whether it applied
// anything.
func (l *replica) applyDueEntries() bool {
	applied := 0
	for applied < len(l.applyQueue) && l.applyDue <= l.now {
		l.applyEntry(l.applyQueue[applied])
		applied++
		l.frontSince = l.now
		l.applyDue = l.now.Add(l.cfg.Params.ApplyCost + l.applyLag)
	}
	if applied == 0 {
		return false
	}
	l.ackApplied(l.applyQueue[:applied])
	rest := copy(l.applyQueue, l.applyQueue[applied:])
	clear(l.applyQueue[rest:])
	l.applyQueue = l.applyQueue[:rest]
	l.setApplyTimer()
	return true
}

// ackApplied tells the engine that entries have been applied to the state machine.
func (l *replica) ackApplied(entries []*raftpb.Entry) {
	if l.applyResp == nil {
		to, from := uint64(l.self), raft.LocalApplyThread
		l.applyResp = &raftpb.Message{Type: raftpb.MsgStorageApplyResp.Enum(), To: &to, From: &from}
	}
	l.applyResp.Entries = entries
	_ = l.engine.Step(l.applyResp)
	l.applyResp.Entries = nil
}

// applyEntry applies one committed raft entry to the state machine (l.host). Entries must come in index order. If
// the current process of this member proposed the entry, it also reports that the proposal has succeeded.
func (l *replica) applyEntry(e *raftpb.Entry) {
	index := e.GetIndex()
	if index != l.disk.applied+1 {
		sim.Fail("raft: entry %d applied after %d", index, l.disk.applied)
	}
	confChanged := false
	if e.GetType() != raftpb.EntryNormal {
		confChanged = l.applyConfChange(e)
	}
	var proposer proposal
	var command *model.Entry
	if e.GetType() == raftpb.EntryNormal && len(e.GetData()) > 0 {
		var ok bool
		proposer, command, ok = decodeCommand(e.GetData())
		if !ok {
			sim.Fail("raft: entry %d does not decode", index)
		}
	}
	l.host.Apply(index, e.GetTerm(), command)
	l.disk.applied = index
	if confChanged {
		l.notifyMembersChanged()
	}
	if proposedHere := proposer.node == l.self && proposer.bootCount == l.bootCount; proposedHere {
		l.completeProposal(proposer.ticket, index)
	}
}

// completeProposal reports the outcome of a proposal that was applied here, unless the outcome was reported when
// leadership ended.
func (l *replica) completeProposal(t Ticket, index uint64) {
	for i := range l.pendingProposals {
		if l.pendingProposals[i] == t {
			l.pendingProposals = append(l.pendingProposals[:i], l.pendingProposals[i+1:]...)
			l.host.Outcome(t, model.OK, index)
			return
		}
	}
}

// applyConfChange applies a committed membership change, and reports whether it was new. The membership is saved
// before the state machine saves its applied index. After a crash between the two, the entry is applied again and
// recognized as old.
func (l *replica) applyConfChange(e *raftpb.Entry) bool {
	if e.GetIndex() <= l.disk.conf.index {
		return false
	}
	state := l.engine.ApplyConfChange(decodeConfChange(e))
	l.disk.conf = membership{index: e.GetIndex(), voters: state.GetVoters(), learners: state.GetLearners()}
	l.saveConf()
	if l.IsLeader() {
		l.updatePeers()
	}
	return true
}

func decodeConfChange(e *raftpb.Entry) *raftpb.ConfChangeV2 {
	var cc raftpb.ConfChangeV2
	err := proto.Unmarshal(e.GetData(), &cc)
	sim.Assert(err == nil, "raft: membership change %d: %v", e.GetIndex(), err)
	return &cc
}

package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// readyState accumulates the next Ready of a leanRaft. Its buffers are reused, so a Ready is valid only until the
// next one. Only the messages to other members are newly allocated.
type readyState struct {
	msgs, msgsAfterAppend []*raftpb.Message    // msgsAfterAppend wait until the entries or the vote are saved
	spare                 [2][]*raftpb.Message // those of the last Ready
	unsaved               bool                 // the unstable entries have not been in a Ready yet
	snapshot              *raftpb.Snapshot

	// As of the last Ready. hard points to the three numbers.
	soft                           raft.SoftState
	hard                           raftpb.HardState
	prevTerm, prevVote, prevCommit uint64

	storageAppend, storageAppendResp, storageApply messageBuf // reused messages to and from local storage
	selfAck                                        messageBuf // the leader's MsgAppResp to itself
	freeMsgs                                       []messageBuf
}

// messageBuf is a message together with the values that its pointer fields refer to, so that they need no
// allocations.
type messageBuf struct {
	raftpb.Message
	to, from, term, logTerm, index, commit, hint uint64
	kind                                         raftpb.MessageType
	reject                                       bool
}

// messageBatch is the number of messageBufs that are allocated together.
const messageBatch = 8

func (l *messageBuf) setHeader(kind raftpb.MessageType, from, to uint64) {
	l.kind, l.from, l.to = kind, from, to
	l.Type, l.From, l.To, l.Term, l.Reject = &l.kind, &l.from, &l.to, &l.term, &l.reject
	l.LogTerm, l.Index, l.Commit, l.RejectHint = &l.logTerm, &l.index, &l.commit, &l.hint
}

func (o *readyState) init(n *leanRaft) {
	o.prevTerm, o.prevVote, o.prevCommit = n.term, n.vote, n.committed
	o.hard.Term, o.hard.Vote, o.hard.Commit = &o.prevTerm, &o.prevVote, &o.prevCommit
	o.selfAck.setHeader(raftpb.MsgAppResp, n.self, n.self)
	o.storageAppend.setHeader(raftpb.MsgStorageAppend, n.self, raft.LocalAppendThread)
	o.storageAppendResp.setHeader(raftpb.MsgStorageAppendResp, raft.LocalAppendThread, n.self)
	o.storageApply.setHeader(raftpb.MsgStorageApply, n.self, raft.LocalApplyThread)
}

// send queues a raft message of the current term, and returns it so that the caller can fill in the other fields.
// Responses to appends and votes are held back until the state they rely on is saved. Messages are allocated in
// batches (freeMsgs).
func (n *leanRaft) send(kind raftpb.MessageType, to uint64) *messageBuf {
	if len(n.freeMsgs) == 0 {
		n.freeMsgs = make([]messageBuf, messageBatch)
	}
	msg := &n.freeMsgs[0]
	n.freeMsgs = n.freeMsgs[1:]
	msg.setHeader(kind, n.self, to)
	msg.term = n.term
	if kind == raftpb.MsgAppResp || kind == raftpb.MsgVoteResp || kind == raftpb.MsgPreVoteResp {
		n.msgsAfterAppend = append(n.msgsAfterAppend, &msg.Message)
	} else {
		n.msgs = append(n.msgs, &msg.Message)
	}
	return msg
}

func (n *leanRaft) softStateChanged() bool {
	return n.soft.RaftState != n.role || n.soft.Lead != n.lead
}

func (n *leanRaft) hardStateChanged() bool {
	return n.prevCommit != n.committed || n.prevTerm != n.term || n.prevVote != n.vote
}

// maxAppliableIndex returns the index of the last entry that is committed and saved.
func (n *leanRaft) maxAppliableIndex() uint64 { return min(n.committed, n.stableIndex()) }

// HasReady implements engine. It need not check for unstable entries or a snapshot: they always come with a
// response.
func (n *leanRaft) HasReady() bool {
	return len(n.msgs)+len(n.msgsAfterAppend) > 0 || n.softStateChanged() || n.hardStateChanged() ||
		n.applying < n.maxAppliableIndex()
}

// Ready implements engine. It returns what has changed since the previous Ready, in the form that etcd's raft uses
// with AsyncStorageWrites: saving and applying are requested by messages to the local storage threads.
func (n *leanRaft) Ready() (rd raft.Ready) {
	if n.softStateChanged() {
		n.soft = raft.SoftState{Lead: n.lead, RaftState: n.role}
		rd.SoftState = &n.soft
	}
	if n.hardStateChanged() {
		n.prevTerm, n.prevVote, n.prevCommit = n.term, n.vote, n.committed
		rd.HardState = &n.hard // The fields of n.hard are pointers to the three that were just set.
	}
	rd.Snapshot, n.snapshot = n.snapshot, nil
	rd.Entries = n.requestSave()
	n.requestApply()
	rd.Messages = n.msgs
	// Swap each list with its spare buffer, so that the caller can read this Ready while the next is collected.
	n.msgs, n.spare[0] = n.spare[0][:0], n.msgs
	n.msgsAfterAppend, n.spare[1] = n.spare[1][:0], n.msgsAfterAppend
	return rd
}

// requestSave returns the new entries that must be saved, and queues the request to the local storage if one is needed.
// The request carries the messages that may be delivered only after the write (n.msgsAfterAppend).
func (n *leanRaft) requestSave() (entries []*raftpb.Entry) {
	if n.unsaved {
		entries, n.unsaved = n.unstable, false
		// This message will tell the engine itself that the entries are saved.
		n.msgsAfterAppend = append(n.msgsAfterAppend, &n.storageAppendResp.Message)
	}
	if len(n.msgsAfterAppend) > 0 {
		n.storageAppend.Responses = n.msgsAfterAppend
		n.msgs = append(n.msgs, &n.storageAppend.Message)
	}
	return entries
}

// requestApply queues a request to apply the committed entries that follow n.applying, the last index that has been
// requested so far.
func (n *leanRaft) requestApply() {
	if upTo := n.maxAppliableIndex(); n.applying < upTo {
		n.storageApply.Entries = n.disk.slice(n.applying+1, upTo+1)
		n.applying = upTo
		n.msgs = append(n.msgs, &n.storageApply.Message)
	}
}

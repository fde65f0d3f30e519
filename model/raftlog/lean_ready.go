package raftlog

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// output is what the lean engine has to tell its replica. A Ready is valid until the next one: only the messages to
// other members are made anew.
type output struct {
	requests, answers []*raftpb.Message    // answers wait until the entries or the vote are saved
	spare             [2][]*raftpb.Message // those of the last Ready
	unsaved           bool                 // the fresh entries were not in a Ready yet
	snapshot          *raftpb.Snapshot

	// As of the last Ready. hard points to the three numbers.
	soft                           raft.SoftState
	hard                           raftpb.HardState
	toldTerm, toldVote, toldCommit uint64

	save, onDisk, apply letter // the messages by which the library talks to the disk and to the host
	own                 letter // a leader has saved its entry
	letters             []letter
}

// letter is a message together with the values that its fields point to.
type letter struct {
	raftpb.Message
	to, from, term, logTerm, index, commit, hint uint64
	kind                                         raftpb.MessageType
	reject                                       bool
}

// lettersAtOnce is how many letters are allocated together.
const lettersAtOnce = 8

func (l *letter) address(kind raftpb.MessageType, from, to uint64) {
	l.kind, l.from, l.to = kind, from, to
	l.Type, l.From, l.To, l.Term, l.Reject = &l.kind, &l.from, &l.to, &l.term, &l.reject
	l.LogTerm, l.Index, l.Commit, l.RejectHint = &l.logTerm, &l.index, &l.commit, &l.hint
}

func (o *output) init(n *lean) {
	o.toldTerm, o.toldVote, o.toldCommit = n.term, n.vote, n.committed
	o.hard.Term, o.hard.Vote, o.hard.Commit = &o.toldTerm, &o.toldVote, &o.toldCommit
	o.own.address(raftpb.MsgAppResp, n.self, n.self)
	o.save.address(raftpb.MsgStorageAppend, n.self, raft.LocalAppendThread)
	o.onDisk.address(raftpb.MsgStorageAppendResp, raft.LocalAppendThread, n.self)
	o.apply.address(raftpb.MsgStorageApply, n.self, raft.LocalApplyThread)
}

// send queues a message of this term, which the caller completes.
func (n *lean) send(kind raftpb.MessageType, to uint64) *letter {
	if len(n.letters) == 0 {
		n.letters = make([]letter, lettersAtOnce)
	}
	l := &n.letters[0]
	n.letters = n.letters[1:]
	l.address(kind, n.self, to)
	l.term = n.term
	if kind == raftpb.MsgAppResp || kind == raftpb.MsgVoteResp || kind == raftpb.MsgPreVoteResp {
		n.answers = append(n.answers, &l.Message)
	} else {
		n.requests = append(n.requests, &l.Message)
	}
	return l
}

func (n *lean) roleChanged() bool { return n.soft.RaftState != n.role || n.soft.Lead != n.lead }

func (n *lean) stateChanged() bool {
	return n.toldCommit != n.committed || n.toldTerm != n.term || n.toldVote != n.vote
}

// appliable returns the index of the last entry that is committed and saved.
func (n *lean) appliable() uint64 { return min(n.committed, n.saved()) }

// HasReady implements engine. Fresh entries and snapshots always come with an answer.
func (n *lean) HasReady() bool {
	return len(n.requests)+len(n.answers) > 0 || n.roleChanged() || n.stateChanged() || n.handed < n.appliable()
}

// Ready implements engine.
func (n *lean) Ready() (rd raft.Ready) {
	if n.roleChanged() {
		n.soft = raft.SoftState{Lead: n.lead, RaftState: n.role}
		rd.SoftState = &n.soft
	}
	if n.stateChanged() {
		n.toldTerm, n.toldVote, n.toldCommit = n.term, n.vote, n.committed
		rd.HardState = &n.hard
	}
	rd.Snapshot, n.snapshot = n.snapshot, nil
	if n.unsaved {
		rd.Entries, n.unsaved = n.fresh, false
		n.answers = append(n.answers, &n.onDisk.Message)
	}
	if len(n.answers) > 0 {
		n.save.Responses = n.answers
		n.requests = append(n.requests, &n.save.Message)
	}
	if upTo := n.appliable(); n.handed < upTo {
		n.apply.Entries, n.handed = n.disk.slice(n.handed+1, upTo+1), upTo
		n.requests = append(n.requests, &n.apply.Message)
	}
	rd.Messages = n.requests
	n.requests, n.spare[0] = n.spare[0][:0], n.requests
	n.answers, n.spare[1] = n.spare[1][:0], n.answers
	return rd
}

package raftlog

import (
	"gyre/model"
	"gyre/sim"
)

// Ticket pairs a proposal with its outcome.
type Ticket uint64

// Host is the controller that a log belongs to. The log calls it during its own methods. The host must not call methods
// that change the log from there.
type Host interface {
	// SendPacket sends a packet to a peer over the mesh. It may get lost.
	SendPacket(to sim.NodeID, p *Packet)
	// Apply applies a committed entry. Within a life, indexes are consecutive and begin after the saved applied index. e
	// is nil for entries without a command: those of elections, membership changes and ProposeEmpty.
	Apply(index, term uint64, e *model.Entry)
	// Snapshot returns the state after the last applied entry. It is immutable.
	Snapshot() Snapshot
	// Restore replaces the state by a snapshot of the leader, because this member's log was too far behind.
	Restore(index uint64, s Snapshot)
	// Outcome reports the result of a proposal. It is OK with the index once the entry is applied here, LeadershipLost if
	// the result is unknown, or TransferInProgress or Leaderless if it was not applied. Each ticket gets exactly one
	// outcome, unless the process dies.
	Outcome(t Ticket, code model.Code, index uint64)
	// LeaderChanged is called with the node that this member believes to be the leader; 0 is none.
	LeaderChanged(leader sim.NodeID, term uint64)
	// Applied returns the index of the last entry in the saved state. The log calls it in Boot, and then applies what
	// follows. If the disk is empty, it is the number of genesis entries.
	Applied() uint64
	// MembersChanged is called in Boot and after each committed membership change. index is the log index of the change.
	MembersChanged(index uint64, voters, learners []sim.NodeID)
}

// Snapshot is a state of the host. It is immutable.
type Snapshot interface {
	sim.Canonical
}

// Log is one member's replica of the log. Every method gets the time and the outbox of the current step. The log uses
// the timers from timerBase on, and the files from fileBase on.
type Log interface {
	// Boot starts from the saved log, or from the initial configuration if the disk is empty.
	Boot(now sim.Time, disk *sim.Disk[model.Msg], life uint32, out *sim.Outbox[model.Msg])
	// Receive takes a packet from a peer.
	Receive(now sim.Time, from sim.NodeID, p *Packet, out *sim.Outbox[model.Msg])
	// Expire handles a timer. It returns false if the timer does not belong to the log.
	Expire(now sim.Time, timer sim.TimerID, out *sim.Outbox[model.Msg]) bool
	// Propose submits a command. If the code is OK, Outcome follows for the ticket, but never during this call. Otherwise
	// the code is Leaderless if this member is not the leader, or TransferInProgress during a leadership transfer.
	Propose(now sim.Time, e *model.Entry, out *sim.Outbox[model.Msg]) (Ticket, model.Code)
	// ProposeEmpty submits an entry without a command, if this member leads. It stands for a write that the model has no
	// data for, and has no outcome.
	ProposeEmpty(now sim.Time, out *sim.Outbox[model.Msg])
	// Elect starts an election.
	Elect(now sim.Time, out *sim.Outbox[model.Msg])
	// Transfer transfers leadership to a voter. If to is 0, it chooses the most up-to-date one.
	Transfer(now sim.Time, to sim.NodeID, out *sim.Outbox[model.Msg]) model.Code
	// Member proposes that a node joins as a voter or learner, or leaves.
	Member(now sim.Time, node sim.NodeID, join, learner bool, out *sim.Outbox[model.Msg]) model.Code
	// SetLag delays the apply of each committed entry by d, in addition to the cost of applying.
	SetLag(now sim.Time, d sim.Duration, out *sim.Outbox[model.Msg])
	// Compact drops old entries, but keeps the last SnapshotEvery ones. The log also compacts itself every few minutes, if
	// it has grown by that many.
	Compact(now sim.Time, out *sim.Outbox[model.Msg])

	IsLeader() bool     // as far as this member knows
	Leader() sim.NodeID // as far as this member knows; 0 is none
	Term() uint64
	Applied() uint64 // last index applied here
	Committed() uint64
	LastIndex() uint64

	// Canon writes the state fingerprint, with terms and indexes relative to the current ones.
	Canon(c *sim.Canon)
}

// The log shares timers and files with its controller. These are the ranges of the log.
const (
	timerBase sim.TimerID = 1
	TimerEnd  sim.TimerID = 8 // exclusive: the controller's own timers begin here
	fileBase  sim.File    = 1
	FileEnd   sim.File    = 4 // exclusive: the controller's own files begin here
)

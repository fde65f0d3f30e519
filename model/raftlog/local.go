package raftlog

import (
	"gyre/model"
	"gyre/sim"
)

// local is the Log of a standalone controller, which has no raft (LocalDispatcher in controller/command/command.go,
// v1.0.0 to 804f55abb). It leads from the moment that it starts, and applies one command at a time. Commands wait in
// memory, so a crash loses those that were not applied.
type local struct {
	self   sim.NodeID
	params *model.Params
	host   Host

	queue      []*model.Entry
	completed  Ticket   // of the last applied command; those in the queue have the next ones
	frontSince sim.Time // when the first command of the queue became the first
	applyLag   sim.Duration
}

const (
	// localTerm is the term that a standalone controller reports to observers.
	localTerm = 1
	// The last transaction is saved here before it is applied. That is its commit point: a crash that interrupts the
	// host's own saves cannot undo a write that observers have seen.
	fileTransaction, slotTransaction = fileBase, 0
)

// Boot implements Log.
func (l *local) Boot(_ sim.Time, disk *sim.Disk[model.Msg], _ uint32, out *sim.Outbox[model.Msg]) {
	if l.Applied() == 0 { // An initialized database is never empty, and to routers index 0 means no data model.
		l.host.Apply(1, localTerm, nil)
	}
	if last, ok := disk.Get(fileTransaction, slotTransaction); ok && last.Index > l.Applied() {
		e, isEntry := last.Body.(*model.Entry)
		sim.Assert(isEntry, "the saved transaction has no entry")
		l.host.Apply(last.Index, localTerm, e)
	}
	l.host.MembersChanged(0, []sim.NodeID{l.self}, nil)
	out.Note(model.Msg{Kind: model.NoteLeader, Flags: model.On, Index: localTerm})
	l.host.LeaderChanged(l.self, localTerm)
}

// Propose implements Log.
func (l *local) Propose(now sim.Time, e *model.Entry, out *sim.Outbox[model.Msg]) (Ticket, model.Code) {
	l.queue = append(l.queue, e)
	if len(l.queue) == 1 {
		l.frontSince = now
		l.setApplyTimer(now, out)
	}
	return l.completed + Ticket(len(l.queue)), model.OK
}

func (l *local) setApplyTimer(now sim.Time, out *sim.Outbox[model.Msg]) {
	if len(l.queue) > 0 {
		out.Arm(timerApply, max(0, l.frontSince.Add(l.params.ApplyCost+l.applyLag).Sub(now)))
	}
}

// Expire implements Log. It applies the first command of the queue.
func (l *local) Expire(now sim.Time, timer sim.TimerID, out *sim.Outbox[model.Msg]) bool {
	if timer != timerApply {
		return false
	}
	e, index := l.queue[0], l.Applied()+1
	l.queue, l.frontSince = l.queue[1:], now
	l.completed++
	out.Save(fileTransaction, slotTransaction, model.Msg{Kind: model.Record, Index: index, Body: e})
	l.host.Apply(index, localTerm, e)
	l.host.Outcome(l.completed, model.OK, index)
	l.setApplyTimer(now, out)
	return true
}

// SetLag implements Log. Without followers, it stands for a slow disk.
func (l *local) SetLag(now sim.Time, d sim.Duration, out *sim.Outbox[model.Msg]) {
	l.applyLag = d
	l.setApplyTimer(now, out)
}

// Canon implements Log.
func (l *local) Canon(c *sim.Canon) {
	c.Span("lag", l.applyLag)
	c.Int("queue", int64(len(l.queue)))
	if len(l.queue) > 0 {
		c.When("since", l.frontSince)
	}
	for _, e := range l.queue {
		e.Canon(c)
	}
}

func (*local) IsLeader() bool       { return true }
func (l *local) Leader() sim.NodeID { return l.self }
func (*local) Term() uint64         { return localTerm }
func (l *local) Applied() uint64    { return l.host.Applied() }
func (l *local) Committed() uint64  { return l.Applied() }
func (l *local) LastIndex() uint64  { return l.Applied() }

// The remaining methods of Log need raft. They do nothing, or fail as the commands in controller/agent.go do.

func (*local) Receive(sim.Time, sim.NodeID, *Packet, *sim.Outbox[model.Msg]) {}
func (*local) ProposeEmpty(sim.Time, *sim.Outbox[model.Msg])                 {}
func (*local) Elect(sim.Time, *sim.Outbox[model.Msg])                        {}
func (*local) Compact(sim.Time, *sim.Outbox[model.Msg])                      {}

func (*local) Transfer(sim.Time, sim.NodeID, *sim.Outbox[model.Msg]) model.Code { return model.Other }

func (*local) Member(sim.Time, sim.NodeID, bool, bool, *sim.Outbox[model.Msg]) model.Code {
	return model.Other
}

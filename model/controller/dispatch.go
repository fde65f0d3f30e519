package controller

import (
	"slices"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// stage says what an operation waits for.
type stage uint8

const (
	stageFree  stage = iota
	stagePeer        // a connection to the leader
	stageReply       // the leader's reply
	stageLog         // the outcome of its proposal
	stageIndex       // until this controller has applied its index
	stageCrowd       // a place in the limiter's window
)

// purpose says what the controller does with the outcome of an operation.
type purpose uint8

const (
	forCreate   purpose = iota + 1
	forRemove           // reply to the router
	forForward          // reply to the follower
	forOperator         // reply to the operator
	forBatch            // delete rows for RouterMessaging
	forNobody
	forAudit // the leader's audit in the algorithm ideal
)

// asker says who gets the outcome of an operation, and what the request was.
type asker struct {
	purpose purpose
	conn    sim.ConnID
	op      sim.OpID
	msg     model.Msg
	waited  sim.Duration // in the crowd
}

// op is a write that is in progress.
type op struct {
	id       uint64 // unique; the low bits are its place in ops, and a late reply finds another id there
	stage    stage
	slot     bool // it has a slot of the limiter
	peer     sim.NodeID
	conn     sim.ConnID // to the leader
	since    sim.Time   // when it was submitted
	deadline sim.Time
	index    uint64
	entry    *model.Entry
	asker    asker
}

const opSlots = 1 << 20

// result is the error code of an applied entry. It is kept until the outcome is reported.
type result struct {
	index uint64
	code  model.Code
}

const resultsMax = 1024

// result returns the place for the result of an entry.
func (c *controller) result(index uint64) *result {
	at := int(index % resultsMax)
	for at >= len(c.results) {
		c.results = append(c.results, result{})
	}
	return &c.results[at]
}

// outcome is the outcome of a proposal to the log.
type outcome struct {
	ticket raftlog.Ticket
	code   model.Code
	index  uint64
}

// waiter is an operation that waits until this controller has applied an index.
type waiter struct {
	index uint64
	id    uint64
}

// busy reports whether the router is told to retry promptly after a failure (WasRateLimited, WasLeaderless:
// controller/models, apierror; HEAD). Every other error is a hard failure. Before ziti#4160 a missing leader was a hard
// failure, too.
func (c *controller) busy(code model.Code) bool {
	return code == model.RateLimited || code == model.Leaderless && c.prof.leaderlessIsBusy
}

// unheard returns the outcome if the leader cannot be reached, or does not answer in time. Before ziti#3318 this is a
// plain error. Before ziti-1.4.0-pre the difference matters for terminators of SDKs only, because nobody else gets an
// answer.
func (c *controller) unheard(a *asker) model.Code {
	if c.prof.silentLeaderFails || c.release < model.Ziti140Pre && a.msg.Term.SDK() {
		return model.Other
	}
	return model.RateLimited
}

func (c *controller) newOp(e *model.Entry, a asker) *op {
	var slot uint32
	if n := len(c.opsFree); n > 0 {
		slot, c.opsFree = c.opsFree[n-1], c.opsFree[:n-1]
	} else {
		slot = uint32(len(c.ops))
		sim.Assert(slot < opSlots, "too many operations under way")
		c.ops = append(c.ops, op{})
	}
	c.serial++
	o := &c.ops[slot]
	*o = op{id: c.serial*opSlots + uint64(slot), entry: e, asker: a, since: c.now}
	return o
}

// op returns an operation by id, or nil if it has ended. The pointer is valid until the next newOp.
func (c *controller) op(id uint64) *op {
	slot := id % opSlots
	if id == 0 || slot >= uint64(len(c.ops)) || c.ops[slot].id != id {
		return nil
	}
	return &c.ops[slot]
}

// stalled returns the ids of the operations for which is returns true, oldest first.
func (c *controller) stalled(is func(o *op) bool) []uint64 {
	var ids []uint64
	for i := range c.ops {
		if o := &c.ops[i]; o.stage != stageFree && is(o) {
			ids = append(ids, o.id)
		}
	}
	slices.Sort(ids)
	return ids
}

// dispatch is Dispatch, the only way to write to the log (controller/raft/raft.go, HEAD). The asker gets the outcome:
// OK when this controller has applied the entry, NotFound or Duplicate if the entry itself failed, or another error.
// After LeadershipLost, WaitIndexTimeout, Other and RateLimited the entry may still be applied.
func (c *controller) dispatch(e *model.Entry, a asker) {
	o := c.newOp(e, a)
	leader := c.log.Leader()
	switch {
	case c.readOnly():
		c.complete(o, model.ReadOnly, 0)
	case c.log.IsLeader():
		c.submit(o)
	case leader == 0 || leader == c.self:
		c.refuseWrite(o, model.Leaderless)
	default:
		c.forward(o, leader)
	}
}

// submit proposes an entry to the log of this controller (ApplyTwoPhase).
func (c *controller) submit(o *op) {
	if !c.takeSlot() {
		c.refuseWrite(o, model.RateLimited)
		return
	}
	o.slot, o.since = true, c.now
	id := o.id
	ticket, code := c.log.Propose(c.now, o.entry, c.out)
	o = c.op(id)
	if code != model.OK {
		c.endSlot(o, slotFailed)
		c.complete(o, code, 0)
		return
	}
	o.stage = stageLog
	c.tickets[ticket] = id
}

// forward sends an entry to the leader.
func (c *controller) forward(o *op, leader sim.NodeID) {
	p := c.peer(leader)
	if p == nil {
		c.complete(o, c.unheard(&o.asker), 0)
		return
	}
	o.peer = leader
	if p.conn == 0 {
		o.stage = stagePeer
		c.wait(o, c.p.ConnectPeer)
		c.redialNow(p)
		return
	}
	if !c.out.Send(p.conn, model.Msg{Kind: model.Forward, Req: o.id, Body: o.entry}) {
		c.complete(o, c.unheard(&o.asker), 0)
		return
	}
	o.stage, o.conn = stageReply, p.conn
	c.wait(o, c.p.ForwardTimeout)
}

// forwardReply handles the leader's reply.
func (c *controller) forwardReply(conn sim.ConnID, m model.Msg) {
	o := c.op(m.Req)
	if o == nil || o.stage != stageReply || o.conn != conn {
		return // too late
	}
	o.asker.waited = sim.Duration(m.N) * sim.Millisecond
	if m.Code != model.OK {
		c.complete(o, m.Code, m.Index)
		return
	}
	c.await(o, m.Index)
}

// await waits until this controller has applied an index (WaitForIndex).
func (c *controller) await(o *op, index uint64) {
	o.index = index
	if index <= c.db.applied {
		c.complete(o, model.OK, index)
		return
	}
	o.stage = stageIndex
	c.wait(o, c.p.WaitForIndex)
	i := len(c.waiters)
	c.waiters = append(c.waiters, waiter{})
	for ; i > 0 && c.waiters[i-1].index > index; i-- {
		c.waiters[i] = c.waiters[i-1]
	}
	c.waiters[i] = waiter{index: index, id: o.id}
}

// reached completes the operations whose index has been applied.
func (c *controller) reached() {
	n := 0
	for n < len(c.waiters) && c.waiters[n].index <= c.db.applied {
		if o := c.op(c.waiters[n].id); o != nil && o.stage == stageIndex {
			c.complete(o, model.OK, o.index)
		}
		n++
	}
	c.waiters = append(c.waiters[:0], c.waiters[n:]...)
}

// Outcome implements raftlog.Host. It only stores the outcome, because the log must not be called here. pump handles
// it.
func (c *controller) Outcome(t raftlog.Ticket, code model.Code, index uint64) {
	if code == model.OK {
		// If a snapshot covered the entry, it was not applied by itself, and its own error is unknown. That is rare.
		if r := c.result(index); r.index == index {
			code = r.code
		}
	}
	c.outcomes = append(c.outcomes, outcome{ticket: t, code: code, index: index})
}

// settle handles the outcomes of the proposals of this controller.
func (c *controller) settle() {
	for i := 0; i < len(c.outcomes); i++ {
		t := c.outcomes[i]
		id := c.tickets[t.ticket]
		delete(c.tickets, t.ticket)
		o := c.op(id)
		if o == nil {
			continue
		}
		switch {
		case t.code == model.LeadershipLost || t.code == model.TransferInProgress || t.code == model.Leaderless:
			c.endSlot(o, slotFailed)
		case c.now.Sub(o.since) > c.p.RaftApply:
			c.endSlot(o, slotBackoff)
		default:
			c.endSlot(o, slotSuccess)
		}
		if t.code == model.OK {
			c.await(o, t.index)
		} else {
			c.complete(o, t.code, t.index)
		}
	}
	c.outcomes = c.outcomes[:0]
}

// complete ends an operation and reports its outcome. The operation must not be used afterwards.
func (c *controller) complete(o *op, code model.Code, index uint64) {
	if o.slot {
		sim.Fail("operation %d ends with its slot taken", o.id)
	}
	if o.stage == stageCrowd {
		c.leave(o)
	}
	a := o.asker
	c.opsFree = append(c.opsFree, uint32(o.id%opSlots))
	*o = op{}
	if c.release == model.Reference && a.purpose <= forRemove {
		c.settled(a, code, index)
		return
	}
	switch a.purpose {
	case forCreate:
		c.created(a, code)
	case forRemove:
		c.removed(a, code)
	case forForward:
		c.served(a, code, index)
	case forOperator:
		c.operated(a, code, index)
	case forBatch:
		c.batchEnded(a, code)
	case forAudit:
		c.audit.open--
	}
}

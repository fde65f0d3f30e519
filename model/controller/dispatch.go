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
	stageFree   stage = iota
	stagePeer         // a connection to the leader
	stageReply        // the leader's reply
	stageLog          // the outcome of its proposal
	stageIndex        // until this controller has applied its index
	stageParked       // a place in the limiter's window
)

// opPurpose says what the controller does with the outcome of an operation.
type opPurpose uint8

const (
	forCreate   opPurpose = iota + 1
	forRemove             // reply to the router
	forForward            // reply to the follower
	forOperator           // reply to the operator
	forBatch              // delete rows for RouterMessaging
	forNobody
	forAudit   // the leader's audit in the algorithm ideal
	forConfirm // reply to the router's create of a row that exists
	forUpdate  // reply to the router
)

// requester says who gets the outcome of an operation, and what the request was.
type requester struct {
	purpose opPurpose
	conn    sim.ConnID
	op      sim.OpID
	msg     model.Msg
	waited  sim.Duration // time spent in the wait pool
	otherID model.TermID // of the row that has made a create fail; only with the fix for S36
}

// writeOp is a write to the raft log that is in progress.
type writeOp struct {
	id          uint64 // unique; the low bits are its place in ops, and a late reply finds another id there
	stage       stage
	holdsSlot   bool // it has a slot of the limiter
	isDuplicate bool // its create has failed, and it waits for the row that exists; only with the fix for S81
	peer        sim.NodeID
	conn        sim.ConnID // to the leader
	submittedAt sim.Time   // when it was submitted
	deadline    sim.Time
	index       uint64
	entry       *model.Entry
	requester   requester
}

const opSlots = 1 << 20

// result is the error code of an applied entry. It is kept until the outcome is reported.
type result struct {
	index uint64
	code  model.Code
}

const resultsMax = 1024

// resultSlot returns the place for the result of an entry.
func (c *controller) resultSlot(index uint64) *result {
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

// isRetryable reports whether the router is told to retry promptly after a failure (WasRateLimited, WasLeaderless:
// controller/models, apierror; HEAD). Every other error is a hard failure. Before ziti#4160 a missing leader was a hard
// failure, too.
func (c *controller) isRetryable(code model.Code) bool {
	return code == model.RateLimited || code == model.Leaderless && c.profile.leaderlessIsBusy
}

// leaderUnreachableCode returns the outcome if the leader cannot be reached, or does not answer in time. Before
// ziti#3318 this is a plain error. Before ziti-1.4.0-pre the difference matters for terminators of SDKs only, because
// nobody else gets an answer.
func (c *controller) leaderUnreachableCode(a *requester) model.Code {
	if c.profile.silentLeaderFails || c.release < model.Ziti140Pre && a.msg.Term.SDK() {
		return model.Other
	}
	return model.RateLimited
}

// newOp allocates an operation for an entry. Its id combines a serial number with its position in c.ops, so that a
// late reply never finds a later operation in the same position.
func (c *controller) newOp(entry *model.Entry, from requester) *writeOp {
	var slot uint32
	if n := len(c.opsFree); n > 0 {
		slot, c.opsFree = c.opsFree[n-1], c.opsFree[:n-1]
	} else {
		slot = uint32(len(c.ops))
		sim.Assert(slot < opSlots, "too many operations under way")
		c.ops = append(c.ops, writeOp{})
	}
	c.serial++
	op := &c.ops[slot]
	*op = writeOp{id: c.serial*opSlots + uint64(slot), entry: entry, requester: from, submittedAt: c.now}
	return op
}

// findOp returns an operation by id, or nil if it has ended. The pointer is valid until the next newOp.
func (c *controller) findOp(id uint64) *writeOp {
	slot := id % opSlots
	if id == 0 || slot >= uint64(len(c.ops)) || c.ops[slot].id != id {
		return nil
	}
	return &c.ops[slot]
}

// findOps returns the ids of the waiting operations that match, oldest first.
func (c *controller) findOps(match func(o *writeOp) bool) []uint64 {
	var ids []uint64
	for i := range c.ops {
		if o := &c.ops[i]; o.stage != stageFree && match(o) {
			ids = append(ids, o.id)
		}
	}
	slices.Sort(ids)
	return ids
}

// dispatch starts a write to the raft log (Dispatch in OpenZiti). A leader proposes the entry, and a follower
// forwards it to the leader. The requester later gets the outcome, which is OK once this controller has applied
// the entry. After LeadershipLost, WaitIndexTimeout, Other and RateLimited, the entry may still be applied.
func (c *controller) dispatch(entry *model.Entry, replyTo requester) {
	if c.dropsRepetition(entry) {
		return
	}
	op := c.newOp(entry, replyTo)
	leader := c.log.Leader()
	switch {
	case c.readOnly():
		c.complete(op, model.ReadOnly, noIndex)
	case c.log.IsLeader():
		c.propose(op)
	case leader == noLeader || leader == c.self: // There is nobody to forward to.
		c.refuseOrPark(op, model.Leaderless)
	default:
		c.forwardToLeader(op, leader)
	}
}

// propose appends the entry of a write to the local raft log (ApplyTwoPhase in OpenZiti), if the rate limiter has a
// free slot for it. The log returns a ticket, an id under which it later reports the result to Outcome.
func (c *controller) propose(op *writeOp) {
	if code := c.checkProposal(op.entry); code != model.OK {
		c.complete(op, code, noIndex)
		return
	}
	if !c.acquireSlot() {
		c.refuseOrPark(op, model.RateLimited)
		return
	}
	op.holdsSlot, op.submittedAt = true, c.now
	id := op.id
	ticket, code := c.log.Propose(c.now, op.entry, c.out)
	// Look the operation up again, since a pointer into c.ops is valid only until that slice grows.
	op = c.findOp(id)
	if code != model.OK {
		c.releaseSlot(op, slotFailed)
		c.complete(op, code, noIndex)
		return
	}
	op.stage = stageLog
	c.tickets[ticket] = id
}

// forwardToLeader sends a follower's write to the leader, and sets a deadline for the reply. Without a connection
// it dials the leader and waits; peerUp then calls it again.
func (c *controller) forwardToLeader(op *writeOp, leader sim.NodeID) {
	leaderPeer := c.peer(leader)
	if leaderPeer == nil {
		c.complete(op, c.leaderUnreachableCode(&op.requester), noIndex)
		return
	}
	if op.stage == stagePeer && c.hasLostRouter(op) && c.applies(fixDropExpiredForwards) {
		c.complete(op, c.leaderUnreachableCode(&op.requester), noIndex)
		return
	}
	op.peer = leader
	if !leaderPeer.connected() {
		op.stage = stagePeer
		c.setDeadline(op, c.params.ConnectPeer)
		c.redialNow(leaderPeer)
		return
	}
	if !c.out.Send(leaderPeer.conn, model.Msg{Kind: model.Forward, Req: op.id, Body: op.entry}) {
		c.complete(op, c.leaderUnreachableCode(&op.requester), noIndex)
		return
	}
	op.stage, op.conn = stageReply, leaderPeer.conn
	c.setDeadline(op, c.params.ForwardTimeout)
}

// hasLostRouter reports whether the connection over which a router has asked for a create is gone. The router has then
// turned to another controller, and may have removed the terminator since.
func (c *controller) hasLostRouter(op *writeOp) bool {
	if op.requester.purpose != forCreate {
		return false
	}
	ch := c.channel(op.requester.msg.Router)
	return ch != nil && (ch.conn == 0 || ch.connectedAt > op.submittedAt)
}

// handleForwardReply handles the leader's reply to a forwarded write. On success the operation still has to wait
// until this controller has applied the entry.
func (c *controller) handleForwardReply(conn sim.ConnID, m model.Msg) {
	op := c.findOp(m.Req)
	if awaitsThisReply := op != nil && op.stage == stageReply && op.conn == conn; !awaitsThisReply {
		return // The write has ended meanwhile, or was forwarded again.
	}
	millisInWaitPool := sim.Duration(m.N)
	op.requester.waited, op.requester.otherID = millisInWaitPool*sim.Millisecond, m.Term
	op.isDuplicate = m.Code == model.Duplicate && c.awaitsDuplicateRow(op, m.Index)
	if m.Code != model.OK && !op.isDuplicate {
		c.complete(op, m.Code, m.Index)
		return
	}
	c.waitForIndex(op, m.Index)
}

// waitForIndex completes an operation as soon as this controller has applied the given log index, so that the
// requester can read its own write (WaitForIndex in OpenZiti). The waiters are kept sorted by index.
func (c *controller) waitForIndex(op *writeOp, index uint64) {
	op.index = index
	if index <= c.db.applied {
		c.complete(op, model.OK, index)
		return
	}
	op.stage = stageIndex
	c.setDeadline(op, c.params.WaitForIndex)
	i := len(c.waiters)
	for i > 0 && c.waiters[i-1].index > index {
		i--
	}
	c.waiters = slices.Insert(c.waiters, i, waiter{index: index, id: op.id})
}

// wakeIndexWaiters completes the operations whose index has been applied.
func (c *controller) wakeIndexWaiters() {
	n := 0
	for n < len(c.waiters) && c.waiters[n].index <= c.db.applied {
		if o := c.findOp(c.waiters[n].id); o != nil && o.stage == stageIndex {
			code := model.OK
			if o.isDuplicate {
				code = model.Duplicate
			}
			c.complete(o, code, o.index)
		}
		n++
	}
	c.waiters = append(c.waiters[:0], c.waiters[n:]...)
}

// Outcome implements raftlog.Host. It only queues the outcome for processOutcomes, because the log must not be
// called from here.
func (c *controller) Outcome(t raftlog.Ticket, code model.Code, index uint64) {
	if code == model.OK {
		// If a snapshot covered the entry, it was not applied by itself, and its own error is unknown. That is rare.
		if r := c.resultSlot(index); r.index == index {
			code = r.code
		}
	}
	c.outcomes = append(c.outcomes, outcome{ticket: t, code: code, index: index})
}

// processOutcomes handles the results that raft has reported for this controller's proposals. Each frees its slot
// of the rate limiter, where a slow proposal counts as a sign of overload (backoff). A failed write then ends at
// once, and a successful one when it has been applied locally.
func (c *controller) processOutcomes() {
	for i := 0; i < len(c.outcomes); i++ {
		result := c.outcomes[i]
		id := c.tickets[result.ticket]
		delete(c.tickets, result.ticket)
		op := c.findOp(id)
		if op == nil {
			continue
		}
		leadershipChanged := result.code == model.LeadershipLost || result.code == model.TransferInProgress ||
			result.code == model.Leaderless
		switch {
		case leadershipChanged:
			c.releaseSlot(op, slotFailed)
		case c.now.Sub(op.submittedAt) > c.params.RaftApply:
			c.releaseSlot(op, slotBackoff)
		default:
			c.releaseSlot(op, slotSuccess)
		}
		if e := op.entry; result.code == model.Mismatch && e.IfAbsent {
			op.requester.otherID = c.db.idOf(e.Router, e.Service, e.N)
		}
		if result.code == model.OK {
			c.waitForIndex(op, result.index)
		} else {
			c.complete(op, result.code, result.index)
		}
	}
	c.outcomes = c.outcomes[:0]
}

// complete ends a raft write, frees its place in c.ops, and passes the result to the handler for whoever requested
// the write. index is the log index of the entry, or noIndex. The write must have released its slot of
// the rate limiter, and op must not be used afterwards.
func (c *controller) complete(op *writeOp, code model.Code, index uint64) {
	if op.holdsSlot {
		sim.Fail("operation %d ends with its slot taken", op.id)
	}
	if op.stage == stageParked {
		c.unpark(op)
	}
	from := op.requester
	c.opsFree = append(c.opsFree, uint32(op.id%opSlots))
	*op = writeOp{}
	fromRouter := from.purpose == forCreate || from.purpose == forRemove
	if fromRouter && c.release == model.Reference {
		c.finishReferenceWrite(from, code, index)
		return
	}
	switch from.purpose {
	case forCreate:
		c.finishCreate(from, code, index)
	case forUpdate:
		c.sendUpdateReply(&from.msg, code)
	case forConfirm:
		c.finishConfirmation(from, code, index)
	case forRemove:
		c.finishRemove(from, code, index)
	case forForward:
		c.finishForward(from, code, index)
	case forOperator:
		c.finishOperatorWrite(from, code, index)
	case forBatch:
		c.finishDeleteBatch(from, code)
	case forAudit:
		c.audit.pendingWrites--
	}
}

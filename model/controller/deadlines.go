package controller

import (
	"gyre/model"
	"gyre/sim"
)

// deadline is when an operation times out.
type deadline struct {
	at sim.Time
	id uint64
}

// Before orders deadlines by time, and equal ones by the age of the operation.
func (d deadline) Before(e deadline) bool { return d.at < e.at || d.at == e.at && d.id < e.id }

// setDeadline makes an operation time out after span.
func (c *controller) setDeadline(o *writeOp, span sim.Duration) {
	o.deadline = c.now.Add(span)
	c.deadlines.Push(deadline{at: o.deadline, id: o.id})
}

// isCurrentDeadline reports whether an operation still waits for this deadline.
func (c *controller) isCurrentDeadline(d deadline) bool {
	o := c.findOp(d.id)
	return o != nil && o.deadline == d.at && o.stage != stageLog
}

// timeOutOps fails the pending raft writes whose deadline has passed. The error depends on what the write was
// waiting for: that this controller applies its entry (stageIndex), room in the rate limiter (stageParked), or the
// leader.
func (c *controller) timeOutOps() {
	for len(c.deadlines) > 0 && c.deadlines[0].at <= c.now {
		due := c.deadlines.Pop()
		if !c.isCurrentDeadline(due) {
			continue // The write has ended, or has moved on to another stage.
		}
		op := c.findOp(due.id)
		switch {
		case op.isDuplicate: // The router is told to ask again, which does not count as a refusal.
			c.complete(op, model.RateLimited, noIndex)
		case c.keepsWaiting(op):
			c.setDeadline(op, c.params.ForwardTimeout)
		case op.stage == stageIndex:
			c.complete(op, model.WaitIndexTimeout, op.index)
		case op.stage == stageParked:
			c.complete(op, model.RateLimited, noIndex)
		default:
			c.complete(op, c.leaderUnreachableCode(&op.requester), noIndex)
		}
	}
}

// armDeadline keeps one timer for the earliest deadline of a write or a call. The timer stays armed when the operation
// ends. It then fires without effect and is armed for the next deadline.
func (c *controller) armDeadline() {
	for len(c.deadlines) > 0 && !c.isCurrentDeadline(c.deadlines[0]) {
		c.deadlines.Pop()
	}
	earliest := sim.Never
	if len(c.deadlines) > 0 {
		earliest = c.deadlines[0].at
	}
	if len(c.pendingDials) > 0 {
		earliest = min(earliest, c.pendingDials[0].deadline)
	}
	if earliest >= c.deadlineTimerAt {
		return
	}
	c.deadlineTimerAt = earliest
	c.out.Arm(timerDeadline, max(0, c.deadlineTimerAt.Sub(c.now)))
}

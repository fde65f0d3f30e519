package controller

import (
	"gyre/model"
	"gyre/sim"
)

// This file has OpenZiti's fixes for S32 and S65 (05a6bc23b): a controller whose copy may be stale confirms no
// terminator from it. For a program's terminator it writes an update, which fails if the row is gone.

// isCaughtUpLeader reports whether this controller leads, and has applied all that was committed at its election
// (IsLeaderAndCaughtUp in controller/raft/raft.go, 444999bc5). OpenZiti learns that from a barrier, which it appends
// once in each term, right behind the entry of the election. Here that entry stands for both. A leader that has been
// deposed without knowing it still counts (S42).
func (c *controller) isCaughtUpLeader() bool {
	return c.log.IsLeader() && (c.cfg.Standalone || c.appliedTerm == c.log.Term())
}

// awaitsBarrier reports whether this controller leads, but must not yet confirm a terminator from its own copy.
func (c *controller) awaitsBarrier() bool {
	return c.log.IsLeader() && !c.isCaughtUpLeader() && c.applies(fixBarrier)
}

func (c *controller) canonBarrier(v *sim.Canon) {
	if c.log.IsLeader() && !c.isCaughtUpLeader() && (c.has(fixBarrier) || c.has(fixRemoveWithoutTimeout)) {
		v.Flag("barrier", true)
	}
}

// confirmsByUpdate reports whether the create m, whose row this controller has, succeeds only if an update of that row
// does (applyToExisting in controller/handler_edge_ctrl/create_terminator_v2.go).
func (c *controller) confirmsByUpdate(m *model.Msg, existing *row) bool {
	if !hostedBySDK(m) || !existing.matches(m) {
		return false
	}
	return c.awaitsBarrier() || !c.log.IsLeader() && c.applies(fixFollowerWritesUpdate)
}

// submitConfirmation writes the values of the create m to its row.
func (c *controller) submitConfirmation(m model.Msg) {
	c.dispatch(c.updateEntry(&m, c.valuesOfCreate(&m)), requester{purpose: forConfirm, msg: m})
}

// finishConfirmation answers a create, once the write of submitConfirmation has ended (updateExisting).
func (c *controller) finishConfirmation(from requester, code model.Code, index uint64) {
	request := &from.msg
	setPoolWait(request, from.waited)
	switch {
	case code == model.OK:
		c.sendCreateReply(request, model.OK)
	case code == model.WaitIndexTimeout && c.applies(fixRetryTransientErrors):
		c.confirmUnapplied(request, index)
	case code == model.NotFound && c.applies(fixCreateIfGone):
		c.submitCreate(*request)
	case code == model.NotFound:
		// This is an internal error, which has no retry hint. So the router waits for its scan (S68).
		c.traceRefusal(request, code)
		c.sendCreateReply(request, model.Failed)
	case code == model.ReadOnly && c.applies(fixConfirmWhileReadOnly):
		c.confirmWithoutWrite(request)
	default:
		c.answerFailedCreate(request, code)
	}
}

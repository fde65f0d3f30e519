package controller

import (
	"gyre/model"
	"gyre/sim"
)

// validateCurrent asks the router on ch whether it still hosts the terminators in pending, so that the controller can
// delete those that it does not. Only terminators that are old enough are included, and only one request is in progress
// at a time. This is how OpenZiti validates from v1.4.0-pre on; validateOld models earlier releases.
func (c *controller) validateCurrent(ch *channel, pending *validationList) {
	if !ch.connected() {
		pending.reset() // the rows are added again when the router connects
		return
	}
	if c.validationInProgress(pending) || c.has(bugNoValidation) {
		return
	}
	c.applySourceOrLeaderRule(pending) // drop those that are another controller's job
	if body := c.agedRows(pending); body != nil {
		c.queueValidationJob(ch, pending, body)
	}
}

// applySourceOrLeaderRule removes from pending the terminators that this controller need not ask their router about.
// The leader validates all terminators, and a follower only those whose create it submitted (it is their source).
func (c *controller) applySourceOrLeaderRule(pending *validationList) {
	// The first pending.filtered items have passed this rule before. That holds until the leadership changes.
	leads := c.log.IsLeader()
	if leads != pending.asLeader {
		pending.filtered, pending.asLeader = 0, leads
	}
	if !leads {
		for i := pending.filtered; i < len(pending.list); i++ {
			if item := &pending.list[i]; !item.isGap() && !c.validatesAsFollower(item) {
				pending.drop(item.term)
			}
		}
	}
	pending.filtered = len(pending.list)

	// Dropped items leave gaps in the list. If nothing else is left, empty it.
	if len(pending.position) == 0 {
		pending.list = pending.list[:0]
		pending.filtered, pending.head, pending.unsorted = 0, 0, false
	}
}

// validatesAsFollower reports whether this controller asks a router about a terminator even if it does not lead. It
// does if it submitted the create, unless a modelled bug leaves everything to the leader. With an optional fix it
// always does.
func (c *controller) validatesAsFollower(item *unvalidated) bool {
	validatesAsSource := item.source == c.self && !c.has(bugOnlyLeaderValidates)
	return validatesAsSource || c.applies(fixFollowersValidate)
}

// runValidationJob is the pool job that sends a validation. If the connection has ended, the request is lost, and the
// loop waits until the guard time is over. So a router that reconnects quickly may not be asked for three minutes.
func (c *controller) runValidationJob(ch *channel, r *validationList, connLost bool, m model.Msg) {
	switch {
	case c.leaderless():
		r.awaitingReply = false
	case !connLost && (c.log.IsLeader() || !c.has(bugFollowerSendsNoCheck)):
		c.sendValidation(ch, m)
	}
}

// handleValidationReply handles a router's answer to whether it hosts certain terminators. It takes them off the
// pending list, and queues those that the router denies for deletion. An answer counts only if it echoes the
// item's current marker (a serial number). Otherwise the terminator was created again meanwhile, and the router is
// asked again. Bug B19 ignores the marker.
func (c *controller) handleValidationReply(router sim.NodeID, pending *validationList, body *model.CheckList) {
	pending.awaitingReply = false
	for i := range body.Checks {
		answer := &body.Checks[i]
		at, ok := pending.position[answer.Term]
		if !ok {
			continue
		}
		stale := answer.Marker != 0 && answer.Marker != pending.list[at].marker // An answer may have no marker.
		if stale && !c.has(bugIgnoresMarker) {
			continue
		}
		if answer.Valid {
			c.cancelDelete(answer.Term)
		} else {
			c.queueDelete(router, answer)
		}
		pending.drop(answer.Term)
	}
	if len(pending.position) == 0 {
		pending.reset()
	}
}

func (c *controller) queueDelete(router sim.NodeID, k *model.Check) {
	x := &c.validator.deletes
	if !x.add(k.Term) {
		return
	}
	if c.db.find(k.Term) == nil {
		x.maybeGone = append(x.maybeGone, k.Term)
	}
	c.out.Note(model.Msg{Kind: model.NoteValidation, Term: k.Term, Router: router, Aux: k.Marker})
}

// processQueuedDeletes starts deleting the next batch of terminators that their routers say they do not host. It
// does nothing while an earlier batch is in progress and younger than Params.DeleteGuard. Like OpenZiti, it does
// not check whether a terminator was created again after the router's answer.
func (c *controller) processQueuedDeletes() {
	loop := &c.validator
	if loop.deleting && c.now.Sub(loop.deletingSince) < c.params.DeleteGuard {
		return
	}
	// Drop the queued terminators that have been deleted in some other way.
	for _, term := range loop.deletes.maybeGone {
		if c.db.find(term) == nil {
			loop.deletes.drop(term)
		}
	}
	loop.deletes.maybeGone = loop.deletes.maybeGone[:0]
	terms := c.nextDeleteBatch()
	loop.deleting = len(terms) > 0
	if loop.deleting {
		loop.deletingSince = c.now
		c.out.Defer(lanePool, model.Msg{Kind: model.Task, Body: &model.TermList{Terms: terms}})
	}
}

// deleteBatch is the pool job that deletes a batch.
func (c *controller) deleteBatch(list *model.TermList) {
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByValidation, Terms: list.Terms, Source: c.self}
	a := requester{purpose: forBatch}
	a.msg.Body = list
	c.dispatch(e, a)
}

// finishDeleteBatch tells the validation loop the outcome of a raft write that deletes terminators which their
// routers no longer host.
func (c *controller) finishDeleteBatch(from requester, code model.Code) {
	deleted := code == model.OK
	switch {
	case !c.profile.queuesDeletes:
		// Old releases delete as soon as the router replies, and pass its reply (from.msg) on to the loop only now.
		c.postValidatorEvent(validatorEvent{kind: eventReply, router: from.msg.Router, body: from.msg.Body,
			deniedRowsDeleted: deleted})
	case deleted:
		// The loop takes these ids off its queue of deletes.
		c.postValidatorEvent(validatorEvent{kind: eventDeleted, body: from.msg.Body})
	default:
		// The ids stay queued, and the loop may try again in its next iteration.
		c.validator.deleting = false
		c.revalidateDeletes()
	}
}

// dequeueDeleted removes a deleted batch from the queue.
func (c *controller) dequeueDeleted(list *model.TermList) {
	c.validator.deleting = false
	for _, term := range list.Terms {
		c.validator.deletes.drop(term)
	}
}

// validateOld asks a router whether it still hosts its unconfirmed terminators that are old enough, as controllers
// did before v1.2. Every controller may queue the request; runOldValidationJob decides whether it is sent.
func (c *controller) validateOld(ch *channel, pending *validationList) {
	if !ch.connected() {
		pending.reset()
		return
	}
	if c.validationInProgress(pending) {
		return
	}
	if body := c.agedRows(pending); body != nil {
		c.queueValidationJob(ch, pending, body)
	}
}

// runOldValidationJob is the pool job that sends a validation, before v1.2. In v1.0.0 a follower sends nothing, but the
// guard time runs. If it becomes the leader meanwhile, it validates nothing for up to three minutes. In v1.1.8
// (094542732) a follower acts as if all terminators were valid, even those that were added meanwhile. Without a leader,
// every controller asks. If the connection has ended, the request is lost, and the loop waits until the guard time is
// over.
func (c *controller) runOldValidationJob(ch *channel, connLost bool, m model.Msg) {
	switch {
	case c.log.IsLeader() || c.leaderless():
		if !connLost {
			c.sendValidation(ch, m)
		}
	case c.profile.inventsAnswers:
		c.postValidatorEvent(validatorEvent{kind: eventAllValid, router: m.Router})
	}
}

// deleteDeniedRows handles a router's validation reply before v1.2 (DeleteInvalid). It deletes at once every
// terminator that the router says it does not host, even one that was created again since the router was asked.
// The validation loop gets the reply only afterwards.
func (c *controller) deleteDeniedRows(m model.Msg) {
	body, ok := m.Body.(*model.CheckList)
	sim.Assert(ok, "a validation reply without a list")
	var terms []model.TermID
	for i := range body.Checks {
		answer := &body.Checks[i]
		if !answer.Valid {
			terms = append(terms, answer.Term)
			c.out.Note(model.Msg{Kind: model.NoteValidation, Term: answer.Term, Router: m.Router, Aux: answer.Marker})
		}
	}
	if len(terms) == 0 {
		c.postValidatorEvent(validatorEvent{kind: eventReply, router: m.Router, body: body})
		return
	}
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByValidation, Terms: terms, Source: c.self}
	c.dispatch(e, requester{purpose: forBatch, msg: m})
}

// handleOldValidationReply handles a router's answer to whether it hosts certain terminators, as controllers did before
// v1.2. It takes those that are settled off the pending list, and the router is asked again about the rest.
//
// deniedRowsDeleted says that the terminators which the router denied have been deleted. That settles all in the
// answer, even one that was created again meanwhile. Otherwise only those are settled that the router has confirmed.
func (c *controller) handleOldValidationReply(pending *validationList, body *model.CheckList, deniedRowsDeleted bool) {
	pending.awaitingReply = false
	for i := range body.Checks {
		answer := &body.Checks[i]
		at, ok := pending.position[answer.Term]
		if !ok {
			continue
		}
		// Each create of a terminator gets a new marker. An answer may echo the one that it is about.
		aboutEarlierCreate := answer.Marker != 0 && answer.Marker != pending.list[at].marker
		confirmed := answer.Valid && !aboutEarlierCreate
		if deniedRowsDeleted || confirmed {
			pending.drop(answer.Term)
		}
	}
	if len(pending.position) == 0 {
		pending.reset()
	}
}

package controller

import (
	"gyre/model"
	"gyre/sim"
)

// validateAtHead asks a router to confirm its rows that are old enough, unless a validation is in progress. It
// models sendTerminatorValidationRequest at HEAD, and is used from ziti-1.4.0-pre on.
func (c *controller) validateAtHead(ch *channel, r *validationList) {
	if ch.conn == 0 {
		r.reset() // the rows are added again when the router connects
		return
	}
	if c.validationInProgress(r) || c.cfg.Bugs.Has(model.B18) {
		return
	}
	c.applySourceOrLeaderRule(r)
	if body := c.agedRows(r); body != nil {
		c.queueValidationJob(ch, r, body)
	}
}

// applySourceOrLeaderRule drops the rows that this controller need not validate. Two controllers validate a row:
// the one that submitted its create, and the leader. The rule is applied once to each row, and again to all rows
// after a change of leadership.
func (c *controller) applySourceOrLeaderRule(r *validationList) {
	leads := c.log.IsLeader()
	if leads != r.asLeader {
		r.filtered, r.asLeader = 0, leads
	}
	if !leads {
		for i := r.filtered; i < len(r.list); i++ {
			if s := &r.list[i]; s.term != 0 && (s.source != c.self || c.cfg.Bugs.Has(model.B23)) {
				r.drop(s.term)
			}
		}
	}
	r.filtered = len(r.list)
	if len(r.position) == 0 {
		r.list, r.filtered, r.head, r.unsorted = r.list[:0], 0, 0, false
	}
}

// runValidationJob is the pool job that sends a validation. If the connection has ended, the request is lost, and the
// loop waits until the guard time is over. So a router that reconnects quickly may not be asked for three minutes.
func (c *controller) runValidationJob(ch *channel, r *validationList, connLost bool, m model.Msg) {
	switch {
	case c.leaderless():
		r.checking = false
	case !connLost && (c.log.IsLeader() || !c.cfg.Bugs.Has(model.B20)):
		c.sendValidation(ch, m)
	}
}

// handleValidationReply settles the rows in a router's validation reply, and queues those that it denies for
// deletion. An answer counts only if it has the row's current marker. Otherwise the row was created again
// meanwhile, and the router is asked again.
func (c *controller) handleValidationReply(router sim.NodeID, r *validationList, body *model.CheckList) {
	r.checking = false
	for i := range body.Checks {
		k := &body.Checks[i]
		at, ok := r.position[k.Term]
		stale := ok && k.Marker != 0 && k.Marker != r.list[at].marker && !c.cfg.Bugs.Has(model.B19)
		if !ok || stale {
			continue
		}
		if !k.Valid {
			c.queueDelete(router, k)
		}
		r.drop(k.Term)
	}
	if len(r.position) == 0 {
		r.reset()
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

// processQueuedDeletes starts deleting the next batch of denied terminators, unless a batch is in progress. Like
// OpenZiti's function of this name, it does not check whether a row was created again since the router answered.
func (c *controller) processQueuedDeletes() {
	l := &c.validator
	if l.deleting && c.now.Sub(l.deletingSince) < c.params.DeleteGuard {
		return
	}
	for _, term := range l.deletes.maybeGone {
		if c.db.find(term) == nil {
			l.deletes.drop(term)
		}
	}
	l.deletes.maybeGone = l.deletes.maybeGone[:0]
	terms := l.deletes.peek(c.params.DeleteBatch)
	l.deleting = len(terms) > 0
	if l.deleting {
		l.deletingSince = c.now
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

// finishDeleteBatch reports the outcome of a batch of deletes to the validation loop. After an error the ids stay
// queued for its next iteration.
func (c *controller) finishDeleteBatch(a requester, code model.Code) {
	if !c.profile.queuesDeletes {
		c.postValidatorEvent(validatorEvent{kind: eventReply, router: a.msg.Router, body: a.msg.Body, done: code == model.OK})
		return
	}
	if code == model.OK {
		c.postValidatorEvent(validatorEvent{kind: eventDeleted, body: a.msg.Body})
		return
	}
	c.validator.deleting = false
}

// dequeueDeleted removes a deleted batch from the queue.
func (c *controller) dequeueDeleted(list *model.TermList) {
	c.validator.deleting = false
	for _, term := range list.Terms {
		c.validator.deletes.drop(term)
	}
}

// validateOld asks a router to confirm its rows that are old enough, as controllers did before v1.2. Every
// controller may queue the request; runOldValidationJob decides whether it is sent.
func (c *controller) validateOld(ch *channel, r *validationList) {
	if ch.conn == 0 {
		r.reset()
		return
	}
	if c.validationInProgress(r) {
		return
	}
	if body := c.agedRows(r); body != nil {
		c.queueValidationJob(ch, r, body)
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

// deleteDeniedRows handles a router's answers before v1.2 (DeleteInvalid). Every row that the router denies is deleted
// at once, whatever its marker, and whatever has happened since the router was asked. Only then does the loop get the
// answers.
func (c *controller) deleteDeniedRows(m model.Msg) {
	body, ok := m.Body.(*model.CheckList)
	sim.Assert(ok, "a validation reply without a list")
	var terms []model.TermID
	for i := range body.Checks {
		k := &body.Checks[i]
		if !k.Valid {
			terms = append(terms, k.Term)
			c.out.Note(model.Msg{Kind: model.NoteValidation, Term: k.Term, Router: m.Router, Aux: k.Marker})
		}
	}
	if len(terms) == 0 {
		c.postValidatorEvent(validatorEvent{kind: eventReply, router: m.Router, body: body})
		return
	}
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByValidation, Terms: terms, Source: c.self}
	c.dispatch(e, requester{purpose: forBatch, msg: m})
}

// handleOldValidationReply ends a validation before v1.2. If invalid rows were deleted, every row of the answer is
// settled, even one that was created again meanwhile. If the delete failed, the router is asked again about the invalid
// rows. If there were no invalid rows, an answer counts only if it has the marker of the row.
func (c *controller) handleOldValidationReply(r *validationList, body *model.CheckList, deleted bool) {
	r.checking = false
	for i := range body.Checks {
		k := &body.Checks[i]
		at, ok := r.position[k.Term]
		if ok && (deleted || k.Valid && (k.Marker == 0 || k.Marker == r.list[at].marker)) {
			r.drop(k.Term)
		}
	}
	if len(r.position) == 0 {
		r.reset()
	}
}

package controller

import (
	"gyre/model"
	"gyre/sim"
)

// unvalidated is a row in the database that its router has not confirmed yet.
type unvalidated struct {
	term      model.TermID // 0 if it was removed from the list
	marker    uint64
	source    sim.NodeID
	createdAt sim.Time
}

// validationList has the unvalidated rows of one router.
type validationList struct {
	list          []unvalidated // in the order in which they were added
	position      map[model.TermID]int32
	awaitingReply bool     // checkInProgress
	sentAt        sim.Time // lastSend
	filtered      int      // the source-or-leader rule was applied to the rows before this one
	asLeader      bool     // the rule was applied as leader
	head          int      // all rows before this one were removed
	unsorted      bool     // the list is not ordered by creation
}

// validatorEvent is an input of the validation loop.
type validatorEvent struct {
	kind              eventKind
	router            sim.NodeID
	check             unvalidated   // eventCreated
	rows              []unvalidated // eventConnected
	body              model.Body
	deniedRowsDeleted bool // eventReply before v1.2: the rows that the router denied were deleted
}

type eventKind uint8

const (
	eventCreated   eventKind = iota + 1 // a create was applied here
	eventConnected                      // a router connected; these are its rows
	eventReply                          // a router answered a validation
	eventDeleted                        // a batch of deletes was applied
	eventAllValid                       // v1.1.8: a follower answers in place of the router
)

// validationLoop is RouterMessaging (controller/network/router_messaging.go). One goroutine asks routers whether they
// host the terminators in the database. Its state is only in memory, so a crash loses validations and deletes that are
// due.
//
// Upstream the queue of events has 16 places, and a sender waits while it is full. Here the queue has no limit, and one
// task at a time handles all events in it.
type validationLoop struct {
	events          []validatorEvent
	taskQueued      bool             // a task is queued
	pendingByRouter []validationList // in the order of cfg.Routers
	due             dueTable         // when each router next needs attention, unless an event comes first
	asLeader        bool             // this controller was the leader in the last iteration
	marker          uint64

	// From ziti-1.4.0-pre on, see validation.go.
	deletes       deleteQueue // queuedDeletes
	deleting      bool        // a batch is being deleted
	deletingSince sim.Time
	req           uint64
}

// bootValidator initializes the validation loop, which asks routers whether they still host the terminators in the
// database. It starts the loop's ticker at a random offset, so that controllers do not tick together.
func (c *controller) bootValidator() {
	c.validator.pendingByRouter = make([]validationList, len(c.cfg.Routers))
	c.validator.due = newDueTable(len(c.cfg.Routers))
	c.validator.deletes.position = map[model.TermID]int32{}
	for i := range c.validator.pendingByRouter {
		c.validator.pendingByRouter[i] = validationList{position: map[model.TermID]int32{}}
	}
	if c.release == model.Reference {
		return // in Gyre's reference algorithm, routers check their terminators themselves
	}
	rng := c.cfg.Seed.Stream("validate/" + c.cfg.Names.Name(sim.Nodes, uint64(c.self)))
	offset := rng.At(uint64(c.bootCount)) % uint64(c.params.ValidateTick)
	c.out.Arm(timerValidate, sim.Duration(offset))
}

// postValidatorEvent queues an event for the validation loop and wakes it.
func (c *controller) postValidatorEvent(ev validatorEvent) {
	c.validator.events = append(c.validator.events, ev)
	c.wakeValidator()
}

func (c *controller) wakeValidator() {
	if !c.validator.taskQueued {
		c.validator.taskQueued = true
		c.out.Defer(laneValidator, model.Msg{Kind: model.Task})
	}
}

// queueRowsForValidation hands all terminators that the database has for router m.Router to the validation loop,
// which will ask the router whether it still hosts them (ValidateTerminators). It runs a moment after the router
// has connected.
func (c *controller) queueRowsForValidation(m model.Msg) {
	stored := c.db.router(m.Router)
	// Gyre's own algorithms, ideal and reference, do not use the validation loop.
	if stored.count == 0 || c.db.ideal || c.release == model.Reference {
		return
	}
	rows := make([]unvalidated, 0, stored.count)
	for r := range c.db.rowsOf(stored) {
		rows = append(rows, unvalidated{term: r.term, source: r.source, createdAt: r.createdAt})
	}
	c.postValidatorEvent(validatorEvent{kind: eventConnected, router: m.Router, rows: rows})
}

// runValidator is one iteration of the validation loop, which asks routers whether they still host the terminators
// in the database. It handles all queued events, sends requests to the routers that are due, and starts deleting
// the next batch of terminators that routers have denied.
func (c *controller) runValidator() {
	loop := &c.validator
	loop.taskQueued = false
	for i := range loop.events {
		c.handleValidatorEvent(&loop.events[i])
	}
	clear(loop.events)
	loop.events = loop.events[:0]
	if c.profile.pausesLeaderless && c.leaderless() {
		c.revalidateDeletes()
		return
	}
	// Leadership decides which terminators this controller validates, so a change makes all routers due.
	if leads := c.log.IsLeader(); leads != loop.asLeader {
		loop.asLeader = leads
		loop.due.markAllDue()
	}
	loop.due.forEachDue(c.now, func(i int) sim.Time { return c.validateRouter(&c.channels[i], &loop.pendingByRouter[i]) })
	if c.profile.queuesDeletes {
		c.processQueuedDeletes()
	}
}

// validateRouter asks a router whether it still hosts its unconfirmed terminators that are older than
// Params.ValidateAge. It returns when the router should be examined again.
func (c *controller) validateRouter(ch *channel, pending *validationList) sim.Time {
	if hasUnconfirmed := len(pending.position) > 0; hasUnconfirmed || pending.awaitingReply {
		if c.profile.queuesDeletes { // true in newer OpenZiti releases
			c.validateCurrent(ch, pending)
		} else {
			c.validateOld(ch, pending)
		}
	}
	return pending.nextDue(c.params.ValidateAge)
}

// nextDue returns when the validation loop must next look at the list, which is when its oldest terminator becomes
// older than minAge. If that is not enough to go by, the loop has to look in every iteration.
func (l *validationList) nextDue(minAge sim.Duration) sim.Time {
	switch {
	case l.awaitingReply: // The wait for the reply may time out.
		return immediately
	case l.unsorted: // The first terminator may not be the oldest.
		return immediately
	case len(l.position) == 0:
		return sim.Never
	}
	oldest := &l.list[l.head]
	return oldest.createdAt.Add(minAge) + 1 // the first instant at which it is older
}

func (c *controller) leaderless() bool { return !c.log.IsLeader() && c.log.Leader() == 0 }

// handleValidatorEvent applies one event to the validation loop, which tracks the terminators that routers have
// yet to confirm. It also marks the event's router, if any, to be examined in this iteration.
func (c *controller) handleValidatorEvent(ev *validatorEvent) {
	var pending *validationList
	if ev.router != 0 {
		pending = &c.validator.pendingByRouter[c.routerIndex(ev.router)]
		c.validator.due.markDue(c.routerIndex(ev.router))
	}
	switch ev.kind {
	case eventCreated:
		c.addUnvalidated(pending, ev.check)
	case eventConnected:
		for _, item := range ev.rows {
			c.addUnvalidated(pending, item)
		}
	case eventReply:
		body, ok := ev.body.(*model.CheckList)
		sim.Assert(ok, "a validation reply without a list")
		if c.profile.queuesDeletes { // true in newer OpenZiti releases
			c.handleValidationReply(ev.router, pending, body)
		} else {
			c.handleOldValidationReply(pending, body, ev.deniedRowsDeleted)
		}
	case eventAllValid: // a follower of v1.1.8 assumes, without asking, that the router hosts them all
		pending.reset()
	case eventDeleted:
		c.dequeueDeleted(ev.body.(*model.TermList))
	}
}

// addUnvalidated appends a terminator to the list of those that its router has yet to confirm, replacing an
// earlier item for it. The item gets a new marker, a serial number that the router echoes, so that answers about
// the earlier item can be ignored.
func (c *controller) addUnvalidated(pending *validationList, item unvalidated) {
	c.validator.marker++
	item.marker = c.validator.marker
	if i, ok := pending.position[item.term]; ok {
		pending.list[i].term = noTerminator // Leave a gap, so that the positions of the others stay valid.
	}
	// The search for items that are old enough can stop early only while the list is in order of creation.
	if n := len(pending.list); n > 0 && pending.list[n-1].createdAt > item.createdAt {
		pending.unsorted = true
	}
	pending.position[item.term] = int32(len(pending.list))
	pending.list = append(pending.list, item)
	if worthCompacting(len(pending.list), len(pending.position)) {
		pending.compact()
	}
}

// drop removes a terminator from the list.
func (l *validationList) drop(term model.TermID) {
	i, ok := l.position[term]
	if !ok {
		return
	}
	l.list[i].term = 0
	delete(l.position, term)
}

// reset clears the list: delete(validations, id).
func (l *validationList) reset() {
	clear(l.position)
	*l = validationList{list: l.list[:0], position: l.position}
}

// isGap reports whether the item was removed from its list, and only keeps the positions of the others.
func (u *unvalidated) isGap() bool { return u.term == noTerminator }

// compact removes the gaps (items with the id 0) that removed terminators have left in the list. It updates the
// index by id (position), and notes whether the remaining items are out of creation order (unsorted).
func (l *validationList) compact() {
	kept, keptFiltered := 0, 0
	l.head, l.unsorted = 0, false
	for i := range l.list {
		item := l.list[i]
		if item.isGap() {
			continue
		}
		if kept > 0 && l.list[kept-1].createdAt > item.createdAt {
			l.unsorted = true
		}
		l.list[kept] = item
		l.position[item.term] = int32(kept)
		kept++
		// The first l.filtered items have already been checked by applySourceOrLeaderRule. Count how many of them remain.
		if i < l.filtered {
			keptFiltered = kept
		}
	}
	l.list, l.filtered = l.list[:kept], keptFiltered
}

// agedRows returns the unconfirmed terminators that are old enough to ask their router about, or nil if there are
// none. While the list is ordered by creation, it stops at the first one that is too young.
func (c *controller) agedRows(pending *validationList) *model.CheckList {
	if len(pending.position) == 0 {
		return nil
	}
	// Removed terminators leave gaps in the list. Move the head past the leading ones, so that later calls skip them.
	for pending.list[pending.head].isGap() {
		pending.head++
	}
	var body *model.CheckList
	for i := pending.head; i < len(pending.list); i++ {
		item := &pending.list[i]
		young := c.now.Sub(item.createdAt) <= c.params.ValidateAge
		if young && !pending.unsorted {
			break
		}
		if young || item.isGap() {
			continue
		}
		if body == nil {
			body = &model.CheckList{Checks: make([]model.Check, 0, len(pending.position))}
		}
		body.Checks = append(body.Checks, c.checkOf(item.term, item.marker))
	}
	return body
}

// validationInProgress reports whether a validation is in progress. After the guard time, an unanswered one no longer
// counts.
func (c *controller) validationInProgress(r *validationList) bool {
	if r.awaitingReply && c.now.Sub(r.sentAt) > c.params.ValidateGuard {
		r.awaitingReply = false
	}
	return r.awaitingReply
}

// queueValidationJob queues the job that sends a validation.
func (c *controller) queueValidationJob(ch *channel, r *validationList, body *model.CheckList) {
	r.awaitingReply, r.sentAt = true, c.now
	c.validator.req++
	c.out.Defer(lanePool, model.Msg{Kind: model.ValidateRequest, Flags: model.PostCreate, Router: ch.router,
		Req: c.validator.req, Index: uint64(ch.conn), Body: body})
}

// runPoolJob runs a job of the validation loop's worker pool: it deletes a batch of terminators, or sends a
// validation request.
func (c *controller) runPoolJob(job model.Msg) {
	if job.Kind == model.Task { // a batch of deletes
		list, ok := job.Body.(*model.TermList)
		sim.Assert(ok, "a batch of deletes without ids")
		c.deleteBatch(list)
		return
	}
	ch := c.channel(job.Router)
	pending := &c.validator.pendingByRouter[c.routerIndex(job.Router)]
	connLost := !ch.connected() || ch.conn != arrivalConn(&job)
	if c.profile.queuesDeletes { // true in newer OpenZiti releases
		c.runValidationJob(ch, pending, connLost, job)
	} else {
		c.runOldValidationJob(ch, connLost, job)
	}
}

// handlePoolOverflow handles a job that did not fit into the queue of the pool.
func (c *controller) handlePoolOverflow(m model.Msg) {
	if m.Kind == model.Task {
		c.validator.deleting = false
		return
	}
	c.validator.pendingByRouter[c.routerIndex(m.Router)].awaitingReply = false
}

// sendValidation sends the request. If the send queue stays full for a second, the request is lost. Then the loop waits
// for an answer until the guard time is over.
func (c *controller) sendValidation(ch *channel, m model.Msg) {
	c.out.Send(ch.conn, model.Msg{Kind: model.ValidateRequest, Flags: m.Flags, Req: m.Req, Body: m.Body})
}

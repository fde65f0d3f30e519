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
	list     []unvalidated // in the order in which they were added
	position map[model.TermID]int32
	checking bool     // checkInProgress
	sentAt   sim.Time // lastSend
	filtered int      // the source-or-leader rule was applied to the rows before this one
	asLeader bool     // the rule was applied as leader
	head     int      // all rows before this one were removed
	unsorted bool     // the list is not ordered by creation
}

// validatorEvent is an input of the validation loop.
type validatorEvent struct {
	kind   eventKind
	router sim.NodeID
	check  unvalidated   // eventCreated
	rows   []unvalidated // eventConnected
	body   model.Body
	done   bool // eventReply before v1.2: the rows that the router denied were deleted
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
	events     []validatorEvent
	awake      bool             // a task is queued
	toValidate []validationList // in the order of cfg.Routers
	due        dueTable         // when each router next needs attention, unless an event comes first
	asLeader   bool             // this controller was the leader in the last iteration
	marker     uint64

	// From ziti-1.4.0-pre on, see validation.go.
	deletes       deleteQueue // queuedDeletes
	deleting      bool        // a batch is being deleted
	deletingSince sim.Time
	req           uint64
}

// bootValidator initializes the validation loop and starts its ticker at a random phase. It ticks as long as the
// process lives.
func (c *controller) bootValidator() {
	c.validator.toValidate = make([]validationList, len(c.cfg.Routers))
	c.validator.due = newDueTable(len(c.cfg.Routers))
	c.validator.deletes.position = map[model.TermID]int32{}
	for i := range c.validator.toValidate {
		c.validator.toValidate[i] = validationList{position: map[model.TermID]int32{}}
	}
	if c.release == model.Reference {
		return // the reference has no validation
	}
	phase := c.cfg.Seed.Stream("validate/" + c.cfg.Names.Name(sim.Nodes, uint64(c.self)))
	c.out.Arm(timerValidate, sim.Duration(phase.At(uint64(c.life))%uint64(c.params.ValidateTick)))
}

// postValidatorEvent queues an event for the validation loop and wakes it.
func (c *controller) postValidatorEvent(ev validatorEvent) {
	c.validator.events = append(c.validator.events, ev)
	c.wakeValidator()
}

func (c *controller) wakeValidator() {
	if !c.validator.awake {
		c.validator.awake = true
		c.out.Defer(laneValidator, model.Msg{Kind: model.Task})
	}
}

// queueRowsForValidation hands all rows of a router to the validation loop (ValidateTerminators). It runs a moment
// after the router has connected.
func (c *controller) queueRowsForValidation(m model.Msg) {
	of := c.db.router(m.Router)
	if of.count == 0 || c.db.ideal || c.release == model.Reference {
		return
	}
	rows := make([]unvalidated, 0, of.count)
	for i := of.first; i != 0; i = c.db.rows[i].next {
		r := &c.db.rows[i]
		rows = append(rows, unvalidated{term: r.term, source: r.source, createdAt: r.createdAt})
	}
	c.postValidatorEvent(validatorEvent{kind: eventConnected, router: m.Router, rows: rows})
}

// runValidator is one iteration of the validation loop. It handles all queued events, sends validation requests to
// the routers that are due, and starts the next batch of deletes.
func (c *controller) runValidator() {
	l := &c.validator
	l.awake = false
	for i := range l.events {
		c.handleValidatorEvent(&l.events[i])
	}
	clear(l.events)
	l.events = l.events[:0]
	if c.profile.pausesLeaderless && c.leaderless() {
		return
	}
	if leads := c.log.IsLeader(); leads != l.asLeader {
		l.asLeader = leads
		l.due.markAllDue()
	}
	l.due.forEachDue(c.now, func(i int) sim.Time { return c.validateRouter(&c.channels[i], &l.toValidate[i]) })
	if c.profile.queuesDeletes {
		c.processQueuedDeletes()
	}
}

// validateRouter sends a router a validation request if it has rows that are ready for one. It returns when to
// look at the router again, which is normally when its oldest unvalidated row reaches Params.ValidateAge.
func (c *controller) validateRouter(ch *channel, r *validationList) sim.Time {
	if len(r.position) > 0 || r.checking {
		if c.profile.queuesDeletes {
			c.validateAtHead(ch, r)
		} else {
			c.validateOld(ch, r)
		}
	}
	switch {
	case r.checking || r.unsorted:
		return immediately
	case len(r.position) == 0:
		return sim.Never
	}
	return r.list[r.head].createdAt.Add(c.params.ValidateAge) + 1
}

func (c *controller) leaderless() bool { return !c.log.IsLeader() && c.log.Leader() == 0 }

// handleValidatorEvent applies one event to the state of the validation loop, and marks the router that it
// concerns as due.
func (c *controller) handleValidatorEvent(ev *validatorEvent) {
	var r *validationList
	if ev.router != 0 {
		r = &c.validator.toValidate[c.nodeIndex[ev.router]-1]
		c.validator.due.markDue(c.nodeIndex[ev.router] - 1)
	}
	switch ev.kind {
	case eventCreated:
		c.addUnvalidated(r, ev.check)
	case eventConnected:
		for _, s := range ev.rows {
			c.addUnvalidated(r, s)
		}
	case eventReply:
		body, ok := ev.body.(*model.CheckList)
		sim.Assert(ok, "a validation reply without a list")
		if c.profile.queuesDeletes {
			c.handleValidationReply(ev.router, r, body)
		} else {
			c.handleOldValidationReply(r, body, ev.done)
		}
	case eventAllValid:
		r.reset()
	case eventDeleted:
		c.dequeueDeleted(ev.body.(*model.TermList))
	}
}

// addUnvalidated appends a row to its router's validation list, replacing an earlier item for the same terminator.
// The row gets a new marker, by which answers about the earlier item can be told apart.
func (c *controller) addUnvalidated(r *validationList, s unvalidated) {
	c.validator.marker++
	s.marker = c.validator.marker
	if i, ok := r.position[s.term]; ok {
		r.list[i].term = 0
	}
	if n := len(r.list); n > 0 && r.list[n-1].createdAt > s.createdAt {
		r.unsorted = true
	}
	r.position[s.term] = int32(len(r.list))
	r.list = append(r.list, s)
	if len(r.list) > 64 && len(r.list) > 2*len(r.position) {
		r.compact()
	}
}

// drop removes a terminator from the list.
func (r *validationList) drop(term model.TermID) {
	i, ok := r.position[term]
	if !ok {
		return
	}
	r.list[i].term = 0
	delete(r.position, term)
}

// reset clears the list: delete(validations, id).
func (r *validationList) reset() {
	clear(r.position)
	*r = validationList{list: r.list[:0], position: r.position}
}

// compact removes the gaps that dropped rows have left in the list, and recomputes the positions that refer into
// it.
func (r *validationList) compact() {
	n, ruled := 0, 0
	r.head, r.unsorted = 0, false
	for i := range r.list {
		s := r.list[i]
		if s.term == 0 {
			continue
		}
		if n > 0 && r.list[n-1].createdAt > s.createdAt {
			r.unsorted = true
		}
		r.list[n] = s
		r.position[s.term] = int32(n)
		n++
		if i < r.filtered {
			ruled = n
		}
	}
	r.list, r.filtered = r.list[:n], ruled
}

// agedRows returns the rows that are old enough to be validated, or nil if there are none. It is called in every
// iteration of the loop. While the list is ordered by creation, it stops at the first row that is too young.
func (c *controller) agedRows(r *validationList) *model.CheckList {
	if len(r.position) == 0 {
		return nil
	}
	for r.list[r.head].term == 0 {
		r.head++
	}
	var body *model.CheckList
	for i := r.head; i < len(r.list); i++ {
		s := &r.list[i]
		young := c.now.Sub(s.createdAt) <= c.params.ValidateAge
		if young && !r.unsorted {
			break
		}
		if young || s.term == 0 {
			continue
		}
		if body == nil {
			body = &model.CheckList{Checks: make([]model.Check, 0, len(r.position))}
		}
		body.Checks = append(body.Checks, model.Check{Term: s.term, Marker: s.marker})
	}
	return body
}

// validationInProgress reports whether a validation is in progress. After the guard time, an unanswered one no longer
// counts.
func (c *controller) validationInProgress(r *validationList) bool {
	if r.checking && c.now.Sub(r.sentAt) > c.params.ValidateGuard {
		r.checking = false
	}
	return r.checking
}

// queueValidationJob queues the job that sends a validation.
func (c *controller) queueValidationJob(ch *channel, r *validationList, body *model.CheckList) {
	r.checking, r.sentAt = true, c.now
	c.validator.req++
	c.out.Defer(lanePool, model.Msg{Kind: model.ValidateRequest, Flags: model.PostCreate, Router: ch.router,
		Req: c.validator.req, Index: uint64(ch.conn), Body: body})
}

// runPoolJob runs a job of the validation loop's worker pool: it deletes a batch of terminators, or sends a
// validation request.
func (c *controller) runPoolJob(m model.Msg) {
	if m.Kind == model.Task {
		list, ok := m.Body.(*model.TermList)
		sim.Assert(ok, "a batch of deletes without ids")
		c.deleteBatch(list)
		return
	}
	ch := c.channel(m.Router)
	r := &c.validator.toValidate[c.nodeIndex[m.Router]-1]
	connLost := ch.conn == 0 || uint64(ch.conn) != m.Index
	if c.profile.queuesDeletes {
		c.runValidationJob(ch, r, connLost, m)
	} else {
		c.runOldValidationJob(ch, connLost, m)
	}
}

// handlePoolOverflow handles a job that did not fit into the queue of the pool.
func (c *controller) handlePoolOverflow(m model.Msg) {
	if m.Kind == model.Task {
		c.validator.deleting = false
		return
	}
	c.validator.toValidate[c.nodeIndex[m.Router]-1].checking = false
}

// sendValidation sends the request. If the send queue stays full for a second, the request is lost. Then the loop waits
// for an answer until the guard time is over.
func (c *controller) sendValidation(ch *channel, m model.Msg) {
	c.out.Send(ch.conn, model.Msg{Kind: model.ValidateRequest, Flags: m.Flags, Req: m.Req, Body: m.Body})
}

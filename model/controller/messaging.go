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
	at       map[model.TermID]int32
	checking bool     // checkInProgress
	sentAt   sim.Time // lastSend
	ruled    int      // the source-or-leader rule was applied to the rows before this one
	asLeader bool     // the rule was applied as leader
	head     int      // all rows before this one were removed
	unsorted bool     // the list is not ordered by creation
}

// event is an input of the loop.
type event struct {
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

// loop is RouterMessaging (controller/network/router_messaging.go). One goroutine asks routers whether they host the
// terminators in the database. Its state is only in memory, so a crash loses validations and deletes that are due.
//
// Upstream the queue of events has 16 places, and a sender waits while it is full. Here the queue has no limit, and one
// task at a time handles all events in it.
type loop struct {
	events     []event
	awake      bool             // a task is queued
	toValidate []validationList // in the order of cfg.Routers
	due        agenda           // of each router: before, there is nothing to do for it, unless an event comes
	asLeader   bool             // the newest turn was one of the leader
	marker     uint64

	// From ziti-1.4.0-pre on, see validation.go.
	invalid  invalid // queuedDeletes
	deleting bool    // a batch is being deleted
	since    sim.Time
	req      uint64
}

// bootLoop starts the ticker of the loop. It ticks as long as the process lives.
func (c *controller) bootLoop() {
	c.loop.toValidate = make([]validationList, len(c.cfg.Routers))
	c.loop.due = newAgenda(len(c.cfg.Routers))
	c.loop.invalid.at = map[model.TermID]int32{}
	for i := range c.loop.toValidate {
		c.loop.toValidate[i] = validationList{at: map[model.TermID]int32{}}
	}
	if c.release == model.Reference {
		return // the reference has no validation
	}
	phase := c.cfg.Seed.Stream("validate/" + c.cfg.Names.Name(sim.Nodes, uint64(c.self)))
	c.out.Arm(timerValidate, sim.Duration(phase.At(uint64(c.life))%uint64(c.p.ValidateTick)))
}

// tellLoop sends an event to the loop.
func (c *controller) tellLoop(l event) {
	c.loop.events = append(c.loop.events, l)
	c.wakeLoop()
}

func (c *controller) wakeLoop() {
	if !c.loop.awake {
		c.loop.awake = true
		c.out.Defer(laneLoop, model.Msg{Kind: model.Task})
	}
}

// rowsOfConnected is ValidateTerminators. It runs a moment after a router has connected.
func (c *controller) rowsOfConnected(m model.Msg) {
	of := c.db.router(m.Router)
	if of.count == 0 || c.db.ideal || c.release == model.Reference {
		return
	}
	rows := make([]unvalidated, 0, of.count)
	for i := of.first; i != 0; i = c.db.rows[i].next {
		r := &c.db.rows[i]
		rows = append(rows, unvalidated{term: r.term, source: r.source, createdAt: r.createdAt})
	}
	c.tellLoop(event{kind: eventConnected, router: m.Router, rows: rows})
}

// runLoop is one turn of the loop. It handles all events, and then looks at every router.
func (c *controller) runLoop() {
	l := &c.loop
	l.awake = false
	for i := range l.events {
		c.read(&l.events[i])
	}
	clear(l.events)
	l.events = l.events[:0]
	if c.prof.pausesLeaderless && c.leaderless() {
		return
	}
	if leads := c.log.IsLeader(); leads != l.asLeader {
		l.asLeader = leads
		l.due.hurryAll()
	}
	l.due.visit(c.now, func(i int) sim.Time { return c.look(&c.channels[i], &l.toValidate[i]) })
	if c.prof.queuesDeletes {
		c.deleteQueued()
	}
}

// look validates the rows of a router. It returns when to do so again: when the oldest row has the age at which it is
// validated.
func (c *controller) look(ch *channel, r *validationList) sim.Time {
	if len(r.at) > 0 || r.checking {
		if c.prof.queuesDeletes {
			c.validate(ch, r)
		} else {
			c.validateOld(ch, r)
		}
	}
	switch {
	case r.checking || r.unsorted:
		return atOnce
	case len(r.at) == 0:
		return sim.Never
	}
	return r.list[r.head].createdAt.Add(c.p.ValidateAge) + 1
}

func (c *controller) leaderless() bool { return !c.log.IsLeader() && c.log.Leader() == 0 }

// read handles one event.
func (c *controller) read(l *event) {
	var r *validationList
	if l.router != 0 {
		r = &c.loop.toValidate[c.places[l.router]-1]
		c.loop.due.hurry(c.places[l.router] - 1)
	}
	switch l.kind {
	case eventCreated:
		c.addUnvalidated(r, l.check)
	case eventConnected:
		for _, s := range l.rows {
			c.addUnvalidated(r, s)
		}
	case eventReply:
		body, ok := l.body.(*model.CheckList)
		sim.Assert(ok, "a validation reply without a list")
		if c.prof.queuesDeletes {
			c.answered(l.router, r, body)
		} else {
			c.answeredOld(r, body, l.done)
		}
	case eventAllValid:
		r.reset()
	case eventDeleted:
		c.batchDone(l.body.(*model.TermList))
	}
}

// addUnvalidated adds a row to the list of its router, with a new marker.
func (c *controller) addUnvalidated(r *validationList, s unvalidated) {
	c.loop.marker++
	s.marker = c.loop.marker
	if i, ok := r.at[s.term]; ok {
		r.list[i].term = 0
	}
	if n := len(r.list); n > 0 && r.list[n-1].createdAt > s.createdAt {
		r.unsorted = true
	}
	r.at[s.term] = int32(len(r.list))
	r.list = append(r.list, s)
	if len(r.list) > 64 && len(r.list) > 2*len(r.at) {
		r.compact()
	}
}

// drop removes a terminator from the list.
func (r *validationList) drop(term model.TermID) {
	i, ok := r.at[term]
	if !ok {
		return
	}
	r.list[i].term = 0
	delete(r.at, term)
}

// reset clears the list: delete(validations, id).
func (r *validationList) reset() {
	clear(r.at)
	*r = validationList{list: r.list[:0], at: r.at}
}

// compact removes the gaps from the list.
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
		r.at[s.term] = int32(n)
		n++
		if i < r.ruled {
			ruled = n
		}
	}
	r.list, r.ruled = r.list[:n], ruled
}

// aged returns the rows that are old enough to be validated, or nil if there are none. It is called in every turn of
// the loop, and mostly looks only at the first row.
func (c *controller) aged(r *validationList) *model.CheckList {
	if len(r.at) == 0 {
		return nil
	}
	for r.list[r.head].term == 0 {
		r.head++
	}
	var body *model.CheckList
	for i := r.head; i < len(r.list); i++ {
		s := &r.list[i]
		if young := c.now.Sub(s.createdAt) <= c.p.ValidateAge; young && !r.unsorted {
			break
		} else if young || s.term == 0 {
			continue
		}
		if body == nil {
			body = &model.CheckList{Checks: make([]model.Check, 0, len(r.at))}
		}
		body.Checks = append(body.Checks, model.Check{Term: s.term, Marker: s.marker})
	}
	return body
}

// blocked reports whether a validation is in progress. After the guard time, an unanswered one no longer counts.
func (c *controller) blocked(r *validationList) bool {
	if r.checking && c.now.Sub(r.sentAt) > c.p.ValidateGuard {
		r.checking = false
	}
	return r.checking
}

// ask queues the job that sends a validation.
func (c *controller) ask(ch *channel, r *validationList, body *model.CheckList) {
	r.checking, r.sentAt = true, c.now
	c.loop.req++
	c.out.Defer(lanePool, model.Msg{Kind: model.ValidateRequest, Flags: model.PostCreate, Router: ch.router,
		Req: c.loop.req, Index: uint64(ch.conn), Body: body})
}

// runJob runs a job of the loop's pool.
func (c *controller) runJob(m model.Msg) {
	if m.Kind == model.Task {
		list, ok := m.Body.(*model.TermList)
		sim.Assert(ok, "a batch of deletes without ids")
		c.deleteBatch(list)
		return
	}
	ch := c.channel(m.Router)
	r := &c.loop.toValidate[c.places[m.Router]-1]
	gone := ch.conn == 0 || uint64(ch.conn) != m.Index
	if c.prof.queuesDeletes {
		c.sendJob(ch, r, gone, m)
	} else {
		c.sendOld(ch, gone, m)
	}
}

// jobRefused handles a job that did not fit into the queue of the pool.
func (c *controller) jobRefused(m model.Msg) {
	if m.Kind == model.Task {
		c.loop.deleting = false
		return
	}
	c.loop.toValidate[c.places[m.Router]-1].checking = false
}

// sendValidation sends the request. If the send queue stays full for a second, the request is lost. Then the loop waits
// for an answer until the guard time is over.
func (c *controller) sendValidation(ch *channel, m model.Msg) {
	c.out.Send(ch.conn, model.Msg{Kind: model.ValidateRequest, Flags: m.Flags, Req: m.Req, Body: m.Body})
}

package reference

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// startAudit starts an audit, which compares the router's terminators with a controller's database. It sends a
// checksum of the established terminators, and the controller answers with its list if the checksum differs. It
// also schedules the next audit, which doubles as this audit's timeout if the registry retries lost requests
// (r.reliable).
func (r *registry) startAudit() {
	params := r.env.Params()
	checksum, somePending := uint64(0), false
	for _, t := range r.terms {
		if t.state == model.Established {
			checksum += model.Mark(t.id, t.gen) // a hash of its id and version
		} else {
			somePending = true
		}
	}
	if somePending && !r.reliable {
		checksum = ^checksum // Force a mismatch: without retries, only the list shows what became of pending requests.
	}
	r.auditReq = noRequest
	m := model.Msg{Kind: model.Audit, Req: r.env.NextReq(), Router: r.env.Self(), Index: checksum % model.MarkSum}
	if ctrl := r.chooseController(r.missedAudits); ctrl != 0 { // 0 means that there is none
		if code := r.env.Send(ctrl, m); code == model.OK {
			r.auditReq = m.Req
		}
	}
	if !r.reliable {
		r.scheduleAudit(params.ServicePoll)
		return
	}
	// Count the audit as missed in advance. AuditReply resets the count and the timer.
	r.missedAudits++
	r.scheduleAudit(params.RequestTimeout + r.jitter(params.RequestTimeout))
}

// noRequest is the request id of what has no request in flight.
const noRequest = 0

// scheduleAudit sets the time of the next audit.
func (r *registry) scheduleAudit(span sim.Duration) {
	r.auditAt = r.env.Now().Add(span)
	r.env.Arm(auditTimer, span)
}

// AuditReply handles a controller's answer to an audit, the periodic comparison of the router's terminators with the
// database. If the answer lists rows, the registry repairs the differences and audits again soon.
//
// Two options, which are safeguards that can be switched off, change this. r.rejectsStale ignores an answer from a
// controller that lags behind what the router has already seen. r.reliable retries lost requests, so the audit timer
// is running as a timeout, and has to be set anew here.
func (r *registry) AuditReply(_ sim.NodeID, m *model.Msg) {
	if !r.rejectsStale && r.auditReq != m.Req {
		return // The answer is to an earlier audit. With r.rejectsStale, the index decides instead.
	}
	r.auditReq = noRequest
	params := r.env.Params()
	ctrlIndex, ctrlModelIndex := m.Index, m.Aux // its log index, and the version of its list of services
	if r.rejectsStale && ctrlIndex < r.seenIndex {
		if r.reliable {
			r.retryAuditAfterBackoff()
		}
		return
	}
	r.missedAudits = 0
	r.seenIndex = max(r.seenIndex, ctrlIndex)
	repairing := false
	if list, ok := m.Body.(*model.RowList); ok {
		repairing = r.reconcile(list.Rows, ctrlModelIndex)
	}
	switch {
	case repairing:
		r.scheduleAudit(params.SettleCheck)
	case r.reliable:
		r.scheduleAudit(params.ServicePoll/2 + r.jitter(params.ServicePoll)) // after ServicePoll on average
	}
	r.sendQueued() // Send the requests of the repairs.
}

// retryAuditAfterBackoff schedules another audit after a delay that doubles with each missed one, up to a limit.
func (r *registry) retryAuditAfterBackoff() {
	const maxDoublings = 4
	base := r.env.Params().SettleCheck
	backoff := base << min(r.missedAudits, maxDoublings)
	r.scheduleAudit(backoff + r.jitter(base))
}

// reconcile compares the router's terminators with those in a controller's database (rows), both sorted by id. It
// starts a repair for each difference, and reports whether it started any.
//
// A row that the router does not know is deleted only if the router has its list of services. With the option
// r.rejectsStale, that list must also be at least as new as the controller's, whose version is modelIndex.
func (r *registry) reconcile(rows []model.Row, modelIndex uint64) bool {
	ownIndex, hasServiceList := r.desired.Desired()
	mayDeleteUnknown := hasServiceList && (!r.rejectsStale || ownIndex >= modelIndex)
	acted := false

	// Walk both sorted lists in step. The repairs change r.terms, so walk a copy.
	terms := append([]*entry(nil), r.terms...)
	i := 0
	for k := range rows {
		for ; i < len(terms) && terms[i].id < rows[k].Term; i++ {
			acted = r.reconcileMissingRow(terms[i]) || acted
		}
		if i < len(terms) && terms[i].id == rows[k].Term {
			acted = r.reconcileExistingRow(terms[i], &rows[k]) || acted
			i++
			continue
		}
		if mayDeleteUnknown {
			r.deleteUnknownRow(&rows[k])
			acted = true
		}
	}
	for ; i < len(terms); i++ {
		acted = r.reconcileMissingRow(terms[i]) || acted
	}
	return acted
}

// inProgress reports whether an entry has a decision or a request that the audit should leave alone.
func (r *registry) inProgress(t *entry) bool {
	return t.decisionPending || t.queued || r.reliable && t.state != model.Established
}

// reconcileMissingRow handles an entry for which the controller has no row: a deletion is complete, and anything
// else is created again. It reports whether it started a request.
func (r *registry) reconcileMissingRow(t *entry) bool {
	if r.inProgress(t) {
		return false
	}
	if t.state == model.Deleting {
		r.removeEntry(t, model.WhyRemoved)
		return false
	}
	r.recreate(t)
	return true
}

// reconcileExistingRow compares one of the router's terminators with the row that a controller has for it. It
// repeats the request if the row should be gone or has another generation (the version of the router's decision),
// and otherwise marks the terminator as established. It reports whether it started a request.
func (r *registry) reconcileExistingRow(t *entry, row *model.Row) bool {
	if r.inProgress(t) {
		return false
	}
	createNotApplied := t.state == model.Establishing && row.Gen < t.gen
	switch {
	case t.state == model.Deleting || createNotApplied:
		r.enqueue(t)
		return true
	case row.Gen != t.gen: // Another process with this router's identity wrote the row, so overwrite it.
		r.raiseGeneration(row.Gen)
		r.setState(t, model.Established, model.WhyValidated)
		r.recreate(t)
		return true
	}
	r.setState(t, model.Established, model.WhyValidated)
	return false
}

// recreate creates a missing terminator again. If its create is still under way, it keeps its generation; with a new
// one it would stop that create.
func (r *registry) recreate(t *entry) {
	if t.state == model.Established {
		r.startGeneration(t)
		r.setState(t, model.Establishing, model.WhyReestablish)
	}
	r.enqueue(t)
}

// deleteUnknownRow handles a row without an entry: it is deleted.
func (r *registry) deleteUnknownRow(row *model.Row) {
	r.raiseGeneration(row.Gen)
	t := r.addEntry(row.Term, core.Key{Service: row.Service, Index: row.N})
	t.gen, t.closed, t.createSent = r.nextGeneration(), true, true
	r.setState(t, model.Deleting, model.WhyValidated)
	r.enqueue(t)
}

// Canon writes the registry's state fingerprint, by which the simulator detects that a state recurs: timers,
// terminators, queues and requests in flight. Generations (the version numbers of the router's decisions to host
// or close) only grow, so each is written relative to the newest.
func (r *registry) Canon(c *sim.Canon) {
	for _, at := range []sim.Time{r.flushAt, r.dueAt, r.auditAt} {
		core.CanonTime(c, "", at)
	}
	newest := r.generationOffset + model.NewGeneration(r.env.Life(), r.generationCount)
	c.Count("seen", r.seenIndex, r.seenIndex) // relative to itself, so that its growth makes no new state
	c.Flag("audit", r.auditReq != 0)
	c.Int("misses", int64(r.missedAudits))
	c.Int("terms", int64(len(r.terms)))
	for _, t := range r.terms {
		t.canon(c, newest)
		if t.notBefore > r.env.Now() {
			c.When("not-before", t.notBefore)
		}
	}
	for _, q := range [...]*fifo{&r.creates, &r.removes} {
		c.Int("queue", int64(q.len()))
		for _, t := range q.list[q.head:] {
			c.Ref("", model.ClassTerm, uint64(t.id))
			c.Flag("gone", t.unregistered)
		}
	}
	c.Int("decided", int64(len(r.decided)))
	for _, t := range r.decided {
		c.Ref("", model.ClassTerm, uint64(t.id))
	}
	c.Int("ops", int64(len(r.inflight)))
	for _, sent := range r.inflight {
		c.Int("", int64(sent.kind))
		c.When("end", sent.deadline)
		for _, t := range sent.terms {
			c.Ref("", model.ClassTerm, uint64(t.id))
			c.Flag("newest", t.req == sent.req)
		}
	}
}

// canon writes one terminator to the state fingerprint, by which the simulator detects that a state recurs. Its
// generation (the version number of the router's latest decision about it) is written relative to newest, so that
// growth alone does not make a new state. The strings only label the values.
func (t *entry) canon(c *sim.Canon, newest uint64) {
	c.Ref("", model.ClassTerm, uint64(t.id))
	c.Ref("", model.ClassService, uint64(t.key.Service))
	c.Int("", int64(t.key.Index))
	c.Kind(uint64(t.state), t.state.String())
	c.Count("gen", t.gen, newest)
	c.Flag("asked", t.createSent)
	c.Flag("closed", t.closed)
	c.Flag("under-way", t.req != 0)
	c.Int("tries", int64(t.failures))
	core.CanonTime(c, "at", t.retryAt)
}

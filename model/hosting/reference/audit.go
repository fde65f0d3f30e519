package reference

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/optional"
	"gyre/sim"
)

// startAudit starts an audit, which compares the router's terminators with a controller's database. It sends a
// checksum, and the controller answers with its list of terminators if its own checksum differs. It also schedules the
// next audit.
func (r *registry) startAudit() {
	checksum := r.auditChecksum()
	r.auditReq = noRequest
	m := model.Msg{Kind: model.Audit, Req: r.env.NextReq(), Router: r.env.Self(), Index: checksum}
	if ctrl := r.controllerToAudit(); ctrl != 0 { // 0 means that there is none
		if code := r.env.Send(ctrl, m); code == model.OK {
			r.auditReq = m.Req
		}
	}

	params := r.env.Params()
	if retriesLostRequests := r.reliable; retriesLostRequests {
		// Expect the audit to be lost: count it as missed, and repeat it after a timeout. AuditReply undoes both.
		r.missedAudits++
		r.scheduleAudit(params.RequestTimeout + r.jitter(params.RequestTimeout))
	} else {
		r.scheduleAudit(params.ServicePoll)
	}
}

// controllerToAudit chooses whom to ask. Without the leader it takes the followers in turn, because one that lags would
// confirm a deleted terminator for as long as its lag.
func (r *registry) controllerToAudit() sim.NodeID {
	next := r.nextFollower
	r.nextFollower = 0
	if next == 0 || r.env.LeaderConnected() {
		return r.chooseController(r.missedAudits)
	}
	r.nextFollower = r.followerAfter(next)
	return next
}

// followerAfter returns whom to audit after ctrl, or 0 if the usual choice is good.
func (r *registry) followerAfter(ctrl sim.NodeID) sim.NodeID {
	env, ok := r.env.(optional.ControllerRing)
	if !ok || !r.rejectsStale || !r.reliable || r.env.LeaderConnected() || r.auditChecksum() == 0 {
		return 0
	}
	return env.ControllerAfter(ctrl)
}

// auditChecksum returns the checksum of the established terminators, a sum of hashes of their ids and generations.
//
// A registry that does not retry lost requests (r.reliable is off) learns what became of them only from the
// controller's list. So while any are pending, it returns a wrong checksum on purpose.
func (r *registry) auditChecksum() uint64 {
	sum, somePending := uint64(0), false
	for _, t := range r.terms {
		if t.state == model.Established {
			sum += model.Mark(t.id, t.gen)
		} else {
			somePending = true
		}
	}
	if somePending && !r.reliable {
		sum = ^sum
	}
	return sum % model.MarkSum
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
// An outdated answer is ignored. With the safeguard r.rejectsStale, that is one from a controller that lags behind what
// the router has already seen. Without it, it is one to an earlier audit.
func (r *registry) AuditReply(ctrl sim.NodeID, m *model.Msg) {
	ctrlLogIndex := m.Index
	answersEarlierAudit := !r.rejectsStale && m.Req != r.auditReq
	controllerLags := r.rejectsStale && ctrlLogIndex < r.seenIndex
	if answersEarlierAudit {
		return
	}
	r.auditReq = noRequest
	if controllerLags {
		if r.reliable { // The registry retries requests that have failed.
			r.retryAuditAfterBackoff()
		}
		return
	}
	r.missedAudits, r.nextFollower = 0, r.followerAfter(ctrl)
	r.seenIndex = max(r.seenIndex, ctrlLogIndex)

	repairing := false
	if list, ok := m.Body.(*model.RowList); ok {
		serviceListVersion := m.Aux
		repairing = r.reconcile(list.Rows, serviceListVersion)
	}
	r.scheduleAuditAfterReply(repairing)
	r.sendQueued() // Send the requests of the repairs.
}

// scheduleAuditAfterReply sets the time of the next audit once one has been answered. It comes soon if repairs have
// started, and otherwise after the usual period.
func (r *registry) scheduleAuditAfterReply(repairing bool) {
	params := r.env.Params()
	switch {
	case repairing:
		r.scheduleAudit(params.SettleCheck)
	case r.reliable:
		// In this mode startAudit has set the timer as a timeout. In the other it has set the usual period already.
		r.scheduleAudit(params.ServicePoll/2 + r.jitter(params.ServicePoll)) // after ServicePoll on average
	}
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

// reconcileExistingRow compares one of the router's terminators with the row that a controller has for it, and reports
// whether it started a request to repair the row. Both have a generation, a version number that grows with each of the
// router's decisions to host or close the terminator.
func (r *registry) reconcileExistingRow(t *entry, row *model.Row) bool {
	if r.inProgress(t) {
		return false // The row may be about to change.
	}
	deleteWasLost := t.state == model.Deleting
	createWasLost := t.state == model.Establishing && row.Gen < t.gen
	switch {
	case deleteWasLost || createWasLost:
		r.enqueue(t) // Repeat the request.
		return true
	case row.Gen == t.gen: // The row is right.
		r.setState(t, model.Established, model.WhyValidated)
		return false
	default:
		// Another process with this router's identity wrote the row. The terminator exists, but the router overwrites
		// the row with a higher generation.
		r.raiseGeneration(row.Gen)
		r.setState(t, model.Established, model.WhyValidated)
		r.recreate(t)
		return true
	}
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
	if r.nextFollower != 0 {
		c.Int("follower", int64(r.nextFollower))
	}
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
	if t.timeouts > 0 {
		c.Int("timeouts", int64(t.timeouts))
	}
	core.CanonTime(c, "at", t.retryAt)
}

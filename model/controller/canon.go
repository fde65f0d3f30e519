package controller

import (
	"gyre/model"
	"gyre/sim"
)

// Canon implements sim.Node. It writes the controller's state to a fingerprint, by which the simulator detects
// that a state recurs. Ages that are too high to affect behaviour are omitted, so a state that has only grown
// older counts as the same.
//
// The strings only label the values. Count writes a counter relative to a base, so that its growth alone does not make
// a new state.
func (c *controller) Canon(v *sim.Canon) {
	v.Kind(uint64(c.release), "controller")
	v.Flag("read-only", c.forcedReadOnly)
	if c.readOnly() && c.has(fixFailedWriteFails) {
		c.canonAge(v, "writable", c.writableAt, lastWritesTime)
	}
	v.Flag("leads", c.isLeader)
	c.canonBarrier(v)
	v.Node("follows", c.knownLeader)
	v.Count("conf", c.confIndex, c.confIndex)
	if c.profile.listIndex == byCommand { // Only these releases send the index of the newest command to routers.
		v.Count("commands", c.lastCommandIndex, c.db.applied)
	}
	c.members.Canon(v)
	if old := c.lists.loaded.list; old != nil {
		old.Canon(v)
	}
	c.db.canon(v, c)
	if c.db.ideal { // Only the baseline algorithm compares terminators with policies.
		v.Flag("audit", c.audit.armed)
		v.Int("open", int64(c.audit.pendingWrites))
	}
	c.canonOps(v)
	c.limiter.canon(v)
	c.canonMesh(v)
	c.canonRouters(v)
	for _, n := range c.notices {
		v.Ref("notice", model.ClassTerm, uint64(n.term))
	}
	c.canonValidator(v)
	c.sessions.canon(v)
	c.canonClients(v)
	c.log.Canon(v)
	if c.gossip != nil {
		c.gossip.Canon(v)
	}
}

// canonAge writes a past time to the fingerprint. All times older than age are equivalent.
func (c *controller) canonAge(v *sim.Canon, label string, t sim.Time, age sim.Duration) {
	if c.now.Sub(t) > age {
		v.Int(label, -1)
		return
	}
	v.When(label, t)
}

// canon writes the database to v, a fingerprint by which the simulator detects a recurring state: for each router its
// terminators and policies. The strings only label the values. Log indexes only grow, and would keep a state from ever
// recurring. So each is passed to Count as its own base, which shows it in a trace but hashes it as 0.
func (d *db) canon(v *sim.Canon, c *controller) {
	v.Count("applied", d.applied, d.applied)
	for i := range d.byRouter {
		stored := &d.byRouter[i]
		v.Int("rows", int64(stored.count))
		for r := range d.rowsOf(stored) {
			v.Ref("", model.ClassTerm, uint64(r.term))
			v.Ref("", model.ClassService, uint64(r.service))
			v.Int("n", int64(r.ordinal))
			v.Node("via", r.source)
			r.values.Canon(v)
			c.canonAge(v, "created", r.createdAt, c.params.ValidateAge)
		}
		for k := range stored.policies {
			p := &stored.policies[k]
			v.Ref("", model.ClassService, uint64(p.service))
			v.Int("n", int64(p.maxTerminators))
			v.Flag("allowed", p.allowed)
			v.Count("v", d.version(p), d.version(p))
		}
		v.Count("identity", stored.identity.index, stored.identity.index)
	}
	// The fencing tokens of the reference algorithm, and the terminators that clients are to choose last.
	d.fences.canon(v)
	d.drained.canon(v)
}

// canonOps writes the raft writes in progress, oldest first, and the queue of writes that followers have
// forwarded, to the state fingerprint by which the simulator detects a recurring state.
func (c *controller) canonOps(v *sim.Canon) {
	for _, id := range c.findOps(func(*writeOp) bool { return true }) {
		op := c.findOp(id)
		v.Int("op", int64(op.stage))
		v.Int("for", int64(op.requester.purpose))
		v.Flag("slot", op.holdsSlot)
		if op.isDuplicate {
			v.Flag("duplicate", true)
		}
		v.Node("at", op.peer)
		op.entry.Canon(v)
		v.Count("index", op.index, op.index)
		c.canonAge(v, "since", op.submittedAt, c.params.RaftSlotAge)
		if op.stage != stageLog { // A write that waits for the local raft log has no deadline.
			v.When("until", op.deadline)
		}
		op.requester.msg.Canon(v)
	}
	v.Int("waiters", int64(len(c.waiters)))
	_, working := c.forwardLoad()
	v.Int("working", working)
	for _, q := range c.forwards {
		for _, forwarded := range q.queue[q.head:] {
			v.Node("from", forwarded.from)
			forwarded.body.Canon(v)
			if c.has(fixDropExpiredForwards) {
				v.When("expires", forwarded.expires)
			}
		}
	}
}

// canon writes the adaptive rate limiter to v, a fingerprint by which the simulator detects a recurring state. The
// strings only label the values.
func (l *limiter) canon(v *sim.Canon) {
	v.Int("window", l.window)
	v.Int("taken", l.inFlight)
	// The window is adjusted after every adjustEvery successes or backoffs, so only the remainders matter.
	v.Int("successes", l.successes%adjustEvery)
	v.Int("backoffs", l.backoffs%adjustEvery)
	v.Int("sampled", int64(l.recentLen))
	v.Flag("swept", l.sweepArmed)
	l.pool.canon(v)
	if !v.Rendering() { // The bits would be unreadable as text.
		l.canonRecent(v)
	}
}

// canonRecent writes the rate limiter's ring buffer of recent results to the state fingerprint v, oldest first and one
// bit each, packed into 64-bit words.
func (l *limiter) canonRecent(v *sim.Canon) {
	var bits uint64
	// The length of the buffer is a multiple of 64, so no bits are left over. The shifts push out the previous word.
	for i := range l.recent {
		bits <<= 1
		if l.recent[(l.next+i)%len(l.recent)] {
			bits |= 1
		}
		if wordIsFull := i%64 == 63; wordIsFull {
			v.Int("", int64(bits))
		}
	}
}

// canonMesh writes the state of the connections to the other controllers (the mesh) to v, a fingerprint by which the
// simulator detects a recurring state. The strings only label the values. A peer's times are included only while they
// can trigger something: a timeout for silence, or the next dial.
func (c *controller) canonMesh(v *sim.Canon) {
	v.When("tick", c.meshTick)
	for i := range c.peers {
		p := &c.peers[i]
		v.Node("peer", p.node)
		v.Flag("connected", p.connected())
		v.Flag("dialing", p.dialing)
		v.Flag("member", p.member)
		v.Flag("mine", p.outbound)
		v.Int("version", int64(p.version))
		v.Span("backoff", p.backoff)
		switch {
		case p.connected():
			v.When("heard", p.lastHeard)
		case c.responsibleForDial(p) && !p.dialing:
			v.When("retry", p.retryAt)
		}
	}
}

// canonRouters writes the controller's view of each router to v, a fingerprint by which the simulator detects a
// recurring state. That is the history of the router's configuration and, if the router is connected, its connection,
// unsent messages and subscription to changes. The strings only label the values.
func (c *controller) canonRouters(v *sim.Canon) {
	for i := range c.channels {
		ch := &c.channels[i]
		// Only the modelled bug B42 leaves a connection untracked.
		if ch.untrackedConn != 0 {
			v.Int("unlisted", 1)
		}
		history := &c.models[i]
		v.Node("router", ch.router)
		// Count hashes a number relative to a base. The index only grows, so it is made its own base and hashes as 0.
		v.Count("model", history.index, history.index)
		v.Int("replay", int64(len(history.changes)))
		history.canonStale(v)
		v.Flag("connected", ch.connected())
		if ch.silentStarts > 0 {
			v.Int("silent starts", int64(ch.silentStarts))
		}
		if !ch.connected() {
			continue
		}
		if ch.release != 0 { // The router has announced its release.
			v.Int("speaks", int64(ch.release))
		}
		// The age of a connection affects whether it is kept, but no rule tells ages above this limit apart.
		ageLimit := max(c.params.ChurnLimit, 2*c.params.CloseSilent)
		c.canonAge(v, "since", ch.connectedAt, ageLimit)
		if c.profile.closesSilent { // Only these releases close a connection that has been silent.
			v.When("heard", ch.lastHeard)
		}
		v.Int("late", int64(len(ch.backlog)))
		for k := range ch.backlog {
			v.When("at", ch.backlog[k].at)
			ch.backlog[k].msg.Canon(v)
		}
		if history.sub.conn != 0 { // The router has subscribed.
			v.Count("held", history.sub.routerIndex, history.index)
			c.canonDeadline(v, "lease", history.sub.expiresAt)
		}
	}
}

// canonDeadline writes a deadline to the fingerprint. All deadlines that have passed are equivalent.
func (c *controller) canonDeadline(v *sim.Canon, label string, t sim.Time) {
	if t <= c.now {
		v.Int(label, -1)
		return
	}
	v.When(label, t)
}

// canonValidator writes the state of the validation loop, which asks routers whether they still host their terminators,
// to v, a fingerprint by which the simulator detects a recurring state. The strings only label the values.
func (c *controller) canonValidator(v *sim.Canon) {
	loop := &c.validator
	v.Flag("awake", loop.taskQueued)
	v.Int("events", int64(len(loop.events)))
	for i := range loop.events {
		c.canonValidatorEvent(v, &loop.events[i])
	}
	for i := range loop.pendingByRouter {
		c.canonValidationList(v, &loop.pendingByRouter[i])
	}
	// The delete in progress, and the queued ones.
	v.Flag("deleting", loop.deleting)
	if loop.deleting {
		c.canonAge(v, "since", loop.deletingSince, c.params.DeleteGuard)
	}
	for _, term := range loop.deletes.list {
		if term != noTerminator { // Removed items leave gaps.
			v.Ref("queued", model.ClassTerm, uint64(term))
		}
	}
}

// canonValidatorEvent writes an event that the validation loop has yet to handle to the state fingerprint v.
func (c *controller) canonValidatorEvent(v *sim.Canon, event *validatorEvent) {
	v.Int("event", int64(event.kind))
	v.Node("of", event.router)
	v.Flag("done", event.deniedRowsDeleted)
	c.canonUnvalidated(v, &event.check)
	for k := range event.rows {
		c.canonUnvalidated(v, &event.rows[k])
	}
	if event.body != nil {
		event.body.Canon(v)
	}
}

// canonValidationList writes the terminators that one router has yet to confirm, and the request that it has yet to
// answer, to the state fingerprint v.
func (c *controller) canonValidationList(v *sim.Canon, pending *validationList) {
	v.Int("unvalidated rows", int64(len(pending.position)))
	for k := range pending.list {
		if item := &pending.list[k]; !item.isGap() { // Removed items leave gaps.
			c.canonUnvalidated(v, item)
			knownToBeOwnJob := k < pending.filtered // It has passed applySourceOrLeaderRule.
			v.Flag("ruled", knownToBeOwnJob)
		}
	}
	v.Flag("as-leader", pending.asLeader)
	v.Flag("checking", pending.awaitingReply)
	if pending.awaitingReply {
		c.canonAge(v, "sent", pending.sentAt, c.params.ValidateGuard)
	}
}

func (c *controller) canonUnvalidated(v *sim.Canon, s *unvalidated) {
	v.Ref("", model.ClassTerm, uint64(s.term))
	v.Node("via", s.source)
	c.canonAge(v, "created", s.createdAt, c.params.ValidateAge)
}

// canon writes the routers' sessions, and the expiry times of the idle ones, to v, a fingerprint by which the simulator
// detects a recurring state.
func (s *sessions) canon(v *sim.Canon) {
	for _, idle := range s.expiring {
		v.Node("idle", idle.router)
		v.When("", idle.at)
	}
	for _, list := range [...][]session{s.api, s.edge} {
		for i := range list {
			v.Node("of", list[i].router)
			v.Ref("", model.ClassService, uint64(list[i].service))
			v.Ref("", model.ClassToken, uint64(list[i].token))
		}
	}
}

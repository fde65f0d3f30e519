package loop

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Canon writes the registry's state fingerprint: timers, terminators, pending work and cached ids. The simulator
// detects a livelock by a fingerprint that recurs, so whatever can no longer affect behavior is omitted.
func (r *registry) Canon(c *sim.Canon) {
	// The next periodic retry scan, the timer of the event loop, and the registry's own timers.
	c.When("minute", core.NextTick(r.bootTime, r.env.Now(), r.env.Params().Scan))
	r.CanonFlush(c)
	r.canonClocks(c)

	// How far terminators have been re-created after a reconnect, which old and new releases do in different ways.
	c.Flag("connected", r.leaderConnected)
	if r.blocksOnReconnect {
		r.blockingPasses.canon(c)
	} else {
		r.reestablisher.canon(c)
		r.canonDelayedWork(c)
	}

	c.Int("terms", int64(len(r.terms)))
	for _, t := range r.terms {
		r.canonTerm(c, t)
	}
	r.canonPendingWork(c)
	r.canonIDCache(c)
}

// canonPendingWork adds the registry's pending work to the state fingerprint c, by which a search recognizes a state
// that it has seen before. That work is the queued creates and deletes, the unhandled events and the delete jobs.
func (r *registry) canonPendingWork(c *sim.Canon) {
	// The queue of creates usually adds nothing, because each terminator's own fingerprint says whether it is queued. In
	// old releases that reuse ids, the queue can also hold a terminator that has been replaced in the registry.
	mayQueueReplaced := r.blocksOnReconnect && r.ids != newIDs
	if mayQueueReplaced {
		c.Int("establish-set", int64(len(r.establishSet)))
		for _, t := range r.establishSet {
			r.canonTermRef(c, t)
		}
	}
	r.canonRemoveFixes(c)
	r.CanonEvents(c, func(t *term) { r.canonTerm(c, t) })
	c.Int("in-delete-set", int64(len(r.deleteSet)))
	for _, t := range r.deleteSet {
		r.canonTermRef(c, t)
	}
	r.CanonJobs(c, func(t *term) { r.canonTermRef(c, t) })
}

// canonIDCache writes the cached terminator ids to the state fingerprint. It skips an id that must be that of the
// terminator hosted for its key, because the fingerprint has that terminator already.
func (r *registry) canonIDCache(c *sim.Canon) {
	// In old releases, and if all terminators of a service share an id, the two can differ.
	anyMayDiffer := r.blocksOnReconnect || r.ids == idPerService
	for _, key := range core.SortedKeys(r.idCache) {
		if anyMayDiffer || r.hosted[key] == nil {
			c.Ref("cached", model.ClassTerm, uint64(r.idCache[key]))
			c.Ref("", model.ClassService, uint64(key.Service))
			c.Int("", int64(key.Index))
		}
	}
}

// canonClocks writes the deadlines of the registry's timers (clocks) to the state fingerprint. It skips the timers of
// optional fixes and of blocking reconnects, which are written with the state that they belong to.
func (r *registry) canonClocks(c *sim.Canon) {
	for _, clock := range r.clocks {
		ofOptionalFix := clock == retryClock || clock == closeClock
		ofBlockingReconnect := clock == leaderClock && r.blocksOnReconnect
		if ofOptionalFix || ofBlockingReconnect {
			continue
		}
		if at := r.timerAt[clock]; at == whenLimiterHasRoom {
			const noFixedTime = -1 // This timer waits for an event.
			c.Int("", noFixedTime)
		} else {
			core.CanonTime(c, "", at)
		}
	}
}

// canonTerm writes one terminator to the state fingerprint, by which the simulator detects that a state recurs. A time
// is included only while it can affect behavior, or else an idle state would never equal an earlier one. So the last
// attempt counts only while it holds back a retry, and the end of the initial delay (Settle) only until it has passed.
func (r *registry) canonTerm(c *sim.Canon, t *term) {
	now, p := r.env.Now(), r.env.Params()
	c.Ref("", model.ClassTerm, uint64(t.id))
	c.Ref("", model.ClassService, uint64(t.key.Service))
	c.Int("", int64(t.key.Index))
	c.Kind(uint64(t.state), t.state.String())
	c.Flag("closed", t.closed)
	c.Flag("active", t.requestInFlight)
	// Old and new releases re-create terminators in different ways after a reconnect, and keep different state for it.
	if r.blocksOnReconnect {
		c.Flag("in-establish-set", t.queueState != notQueued)
	} else {
		c.Flag("flipped", t.beingReestablished)
	}
	c.Flag("in-delete-set", t.inDeleteSet)
	c.Flag("gone", t.unregistered)
	if r.delaysCreates {
		c.Int("place", int64(t.queueState))
	}
	c.Flag("slot", t.slot != 0)
	if r.has(fixResendLostCreates) && (t.requestInFlight || t.slot != 0) {
		c.Node("sent-to", t.createSentTo)
		if t.queuedOffline {
			c.Flag("offline", true)
		}
	}
	if t.outstandingCreate != 0 {
		c.Flag("outstanding", true)
		c.Same(func(c *sim.Canon) { c.Count("req", t.outstandingCreate, t.outstandingCreate) })
	}
	if t.mayAdopt {
		c.Flag("may-adopt", true)
	}
	if t.hasTimedOut {
		c.Flag("timed-out", true)
	}
	if t.awaitsRetry {
		c.When("retry", t.retryAt)
	}
	if settled := t.hostedAt.Add(p.Settle); r.delaysCreates && settled > now {
		c.When("settled", settled)
	}
	if !t.lastAttemptOlderThan(now, max(p.RetryAge, p.OperationGuard)) {
		c.When("last", t.lastAttempt)
	}
}

// canonTermRef writes the fingerprint of a list member: only its id if it is in the registry, where it has been
// written in full, and otherwise all of it.
func (r *registry) canonTermRef(c *sim.Canon, t *term) {
	c.Flag("gone", t.unregistered)
	if t.unregistered {
		r.canonTerm(c, t)
		return
	}
	c.Ref("", model.ClassTerm, uint64(t.id))
}

// canonDelayedWork writes the timers of the optional fixes, and the delayed removals, to the state fingerprint.
func (r *registry) canonDelayedWork(c *sim.Canon) {
	core.CanonTime(c, "", r.timerAt[retryClock])
	core.CanonTime(c, "", r.timerAt[closeClock])
	c.Int("closing", int64(len(r.delayedRemoves)))
	for _, t := range r.delayedRemoves {
		r.canonTermRef(c, t)
		c.When("", t.closedAt)
	}
}

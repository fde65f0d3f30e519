package loop

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Canon writes the registry's state fingerprint: timers, terminators, pending work and cached ids. The simulator
// detects a livelock by a fingerprint that recurs, so whatever can no longer affect behavior is omitted.
func (r *registry) Canon(c *sim.Canon) {
	now, p := r.env.Now(), r.env.Params()
	c.When("minute", core.NextTick(r.boot, now, p.Scan))
	r.CanonFlush(c)
	for _, clock := range r.clocks {
		// Each clock is one of the registry's timers. Those not written here are written with their owners below.
		if clock < leaderClock || clock == leaderClock && !r.sleeps {
			// This timer has no fixed time: it waits for room in the rate limiter.
			if r.due[clock] == whenRoom {
				c.Int("", -1)
				continue
			}
			core.CanonTime(c, "", r.due[clock])
		}
	}
	c.Flag("connected", r.connected)
	// sleeps is set in releases before ziti-2.1.0, which re-create terminators in a blocking call.
	if r.sleeps {
		r.blockingPasses.canon(c)
	} else {
		r.reestablisher.canon(c)
		r.canonClosing(c)
	}
	c.Int("terms", int64(len(r.terms)))
	for _, t := range r.terms {
		r.canonTerm(c, t)
	}
	if r.sleeps && r.ids != newIDs { // a terminator that shares its id can be in the establish set and not in the registry
		c.Int("establish-set", int64(len(r.establishSet)))
		for _, t := range r.establishSet {
			r.canonTermRef(c, t)
		}
	}
	r.canonCures(c)
	r.CanonEvents(c, func(t *term) { r.canonTerm(c, t) })
	c.Int("in-delete-set", int64(len(r.deleteSet)))
	for _, t := range r.deleteSet {
		r.canonTermRef(c, t)
	}
	r.CanonJobs(c, func(t *term) { r.canonTermRef(c, t) })
	for _, key := range core.SortedKeys(r.cache) {
		// Otherwise the cached id is that of the hosted terminator, which was written above.
		if r.hosted[key] == nil || r.sleeps || r.ids == idPerService {
			c.Ref("cached", model.ClassTerm, uint64(r.cache[key]))
			c.Ref("", model.ClassService, uint64(key.Service))
			c.Int("", int64(key.Index))
		}
	}
}

// canonTerm writes one terminator's state fingerprint. Times are included only while they can affect behavior, so
// that an idle state equals itself later: the last attempt while it still holds back a retry, and the end of the
// initial delay before the create (Settle) until that has passed.
func (r *registry) canonTerm(c *sim.Canon, t *term) {
	now, p := r.env.Now(), r.env.Params()
	c.Ref("", model.ClassTerm, uint64(t.id))
	c.Ref("", model.ClassService, uint64(t.key.Service))
	c.Int("", int64(t.key.Index))
	c.Kind(uint64(t.state), t.state.String())
	c.Flag("closed", t.closed)
	c.Flag("active", t.active)
	// sleeps is set in releases before ziti-2.1.0. flipped marks a terminator that is being re-created after a leader
	// change.
	if r.sleeps {
		c.Flag("in-establish-set", t.place != outside)
	} else {
		c.Flag("flipped", t.flipped)
	}
	c.Flag("in-delete-set", t.inDeleteSet)
	c.Flag("gone", t.gone)
	// settles is set if new terminators wait before their create. place says whether this one waits, is ready, or is
	// not queued.
	if r.settles {
		c.Int("place", int64(t.place))
	}
	c.Flag("slot", t.slot != 0)
	if settled := t.created.Add(p.Settle); r.settles && settled > now {
		c.When("settled", settled)
	}
	if !t.lastAttemptOlderThan(now, max(p.RetryAge, p.OperationGuard)) {
		c.When("last", t.lastAttempt)
	}
}

// canonTermRef writes the fingerprint of a list member: only its id if it is in the registry, where it has been
// written in full, and otherwise all of it.
func (r *registry) canonTermRef(c *sim.Canon, t *term) {
	c.Flag("gone", t.gone)
	if t.gone {
		r.canonTerm(c, t)
		return
	}
	c.Ref("", model.ClassTerm, uint64(t.id))
}

// canonClosing visits the state of the cures S03 and S31.
func (r *registry) canonClosing(c *sim.Canon) {
	core.CanonTime(c, "", r.due[auditClock])
	core.CanonTime(c, "", r.due[closeClock])
	c.Int("closing", int64(len(r.closing)))
	for _, t := range r.closing {
		r.canonTermRef(c, t)
		c.When("", t.closedAt)
	}
}

package sessions

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// reestablishRunner is the goroutine that recreates terminators after a reconnect (ReestablishmentRunner).
type reestablishRunner struct {
	roundRequested bool     // notifyReconnect, a channel of one, is full
	roundRunning   bool     // a round is in progress
	resumeAt       sim.Time // when it goes on; Never: it waits for notice
	toReestablish  []*term  // what it has still to look at
	unqueuedJob    *fiber   // made, and waiting for room in the pool's queue
}

// CtrlEvent implements Registry (NotifyOfReconnect of both factories, v1.0.0). When any controller connects, also for
// the first time, the router takes no terminator for created any more. Ten seconds later it asks that controller about
// every session.
func (r *registry) CtrlEvent(ev core.Event, ctrl sim.NodeID) {
	if ev != core.Added && ev != core.Reconnected {
		return
	}
	if r.tracksSessions {
		r.validateLater(ctrl)
	}
	r.handleReconnect()
}

func (r *registry) handleReconnect() {
	for _, t := range r.terms {
		t.created = false
		r.noteState(t, model.WhyReconnect)
	}
	r.roundRequested = true
	r.maybeStartRound()
}

// maybeStartRound starts a round of the runner over the current terminators, if one was requested and none is in
// progress. The round begins with a delay, so that controllers can validate them.
func (r *registry) maybeStartRound() {
	if r.roundRunning || !r.roundRequested {
		return
	}
	r.roundRequested = false
	r.roundRunning = true
	r.toReestablish = slices.Clone(r.terms)
	r.runnerWait(r.env.Params().ReestablishDelay)
}

func (r *registry) runnerWait(span sim.Duration) {
	r.resumeAt = r.env.Now().Add(span)
	r.env.Arm(runnerTimer, span)
}

// runnerExpired resumes the simulated goroutine that re-creates the router's terminators after a reconnect. In one
// round it gives the worker pool a create job for each terminator that is neither created nor closed. It sleeps while
// the pool's queue is full, and starts another round if there was another reconnect meanwhile.
func (r *registry) runnerExpired() {
	r.resumeAt = sim.Never
	// r.unqueuedJob is the job that is to be queued next. It is left over if the queue was full.
	if roundBegins := r.unqueuedJob == nil; roundBegins {
		r.toReestablish = slices.DeleteFunc(r.toReestablish, func(t *term) bool { return t.created || t.closed })
		r.shuffle() // OpenZiti takes them from a map, in random order.
		r.prepareNextJob()
	}
	for r.unqueuedJob != nil {
		queued := r.env.Queue(r.unqueuedJob.job)
		if !queued {
			r.runnerWait(core.SendPoll)
			return
		}
		r.unqueuedJob = nil
		r.prepareNextJob()
	}
	r.roundRunning = false
	r.maybeStartRound()
}

// prepareNextJob takes the next terminator that still has to be created again after a reconnect, and stores the worker
// pool's job for it in r.unqueuedJob. That field must be nil before, and stays nil if no terminator is left.
func (r *registry) prepareNextJob() {
	for len(r.toReestablish) > 0 {
		t := r.toReestablish[0]
		r.toReestablish = r.toReestablish[1:]
		if t.created || t.closed {
			continue
		}
		f := r.newFiber(establish, t) // the simulated goroutine that creates t
		if r.startWithoutPool(f) {
			continue // With the modeled bug B14, the create has started without a worker, and needs no job.
		}
		r.makePoolJob(f)
		r.unqueuedJob = f
		return
	}
}

// shuffle draws the order of the round. OpenZiti takes its list from a map, in any order. The order matters only if
// there are more terminators than workers; otherwise it is that of the ids.
func (r *registry) shuffle() {
	if int64(len(r.toReestablish)) <= r.env.Params().PoolWorkers {
		return
	}
	for i := len(r.toReestablish) - 1; i > 0; i-- {
		j := r.env.Draw().Below(uint64(i) + 1)
		r.toReestablish[i], r.toReestablish[j] = r.toReestablish[j], r.toReestablish[i]
	}
}

// Valid implements Registry. A terminator in the map is valid, even if it is closed, and counts as created from now on.
func (r *registry) Valid(id model.TermID) bool {
	t := r.find(id)
	if t == nil {
		return false
	}
	t.created = true
	r.noteState(t, model.WhyValidated)
	return true
}

// sweepLater arms the sweep for its next tick. OpenZiti sweeps every minute, even with nothing to do.
func (r *registry) sweepLater() {
	if r.sweepAt == sim.Never {
		now := r.env.Now()
		r.sweepAt = core.NextTick(r.bootTime, now, r.env.Params().StaleSweep)
		r.env.Arm(sweepTimer, r.sweepAt.Sub(now))
	}
}

// sweep is removeStaleConnections: closed terminators leave the map, even if their removal failed.
func (r *registry) sweep() {
	r.sweepAt = sim.Never
	r.terms = slices.DeleteFunc(r.terms, func(t *term) bool {
		if t.closed {
			t.unregistered = true
			r.byKey.Remove(t.key, t)
			r.noteState(t, model.WhyClose)
		}
		return t.closed
	})
}

// Canon writes the registry's state fingerprint, by which the simulator detects that a state recurs: timers,
// queued calls, terminators, simulated goroutines (fibers), sessions, and the progress of re-creating terminators
// after a reconnect.
func (r *registry) Canon(c *sim.Canon) {
	c.When("minute", core.NextTick(r.bootTime, r.env.Now(), r.env.Params().StaleSweep))
	for _, at := range []sim.Time{r.callAt, r.resumeAt, r.sweepAt} {
		core.CanonTime(c, "", at)
	}
	c.Int("calls", int64(len(r.calls)))
	for _, call := range r.calls {
		c.Flag("close", call.close)
		c.Ref("", model.ClassService, uint64(call.key.Service))
		c.Int("", int64(call.key.Index))
	}
	c.Int("terms", int64(len(r.terms)))
	for _, t := range r.terms {
		r.canonTerm(c, t)
		c.Flag("held", r.hosted[t.key] == t)
	}
	c.Int("fibers", int64(len(r.fibers)))
	for _, f := range r.fibers {
		r.canonFiber(c, f)
		c.Flag("calls", f == r.blockedCall)
		c.Flag("next", f == r.unqueuedJob)
	}
	if r.tracksSessions {
		r.canonSessions(c)
	}
	c.Flag("notified", r.roundRequested)
	c.Flag("busy", r.roundRunning)
	c.Int("list", int64(len(r.toReestablish)))
	for _, t := range r.toReestablish {
		c.Ref("", model.ClassTerm, uint64(t.id))
	}
}

// canonTerm writes the identity and flags of one terminator to the state fingerprint, by which the simulator detects
// that a state recurs. The strings only label the values, and may be empty.
func (r *registry) canonTerm(c *sim.Canon, t *term) {
	c.Ref("", model.ClassTerm, uint64(t.id))
	c.Ref("", model.ClassService, uint64(t.key.Service))
	c.Int("", int64(t.key.Index))
	c.Kind(uint64(t.notedState), t.notedState.String())
	c.Flag("created", t.created)
	c.Flag("closed", t.closed)
	if r.tracksSessions {
		// onClose is what happens first when t is closed: its session listener is dropped, or an extra removal is sent.
		c.Int("on-close", int64(t.onClose.kind))
		c.Ref("", model.ClassToken, uint64(t.onClose.token))
	} else {
		c.Flag("remove-too", t.onClose.kind == removeToo)
	}
	c.Flag("signal", t.createdSignal)
	c.Flag("gone", t.unregistered)
	c.Int("removing", int64(t.removesInFlight))
}

// canonFiber writes the simulated goroutine f to the state fingerprint c, by which the simulator detects that a state
// recurs. It includes only the times that matter at the point where f is blocked (its stage), so that stale times do
// not hide a recurring state. The strings only label the values.
func (r *registry) canonFiber(c *sim.Canon, f *fiber) {
	r.canonTerm(c, f.term)
	c.Int("what", int64(f.kind))
	c.Int("stage", int64(f.stage))
	c.Flag("pool", f.inPool())
	c.Int("turn", int64(slices.Index(f.term.createdWaiters, f))) // its position among those that wait for the create
	core.CanonTime(c, "at", f.timerAt)
	if f.stage == sendBlocked {
		core.CanonTime(c, "end", f.deadline)
		c.Node("ctrl", f.ctrl)
	}
	if f.kind == establish && f.stage != ready {
		core.CanonTime(c, "start", f.firstAttemptAt)
		c.Span("interval", f.retryInterval)
	}
	// The id of the request influences no later step, so Same keeps it out of the comparison of states.
	c.Same(func(c *sim.Canon) { c.Count("req", f.req, f.req) })
}

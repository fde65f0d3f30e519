package sessions

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// establishWithRetry holds its goroutine until the terminator is created, closed or given up.
func (r *registry) establishWithRetry(f *fiber) {
	if f.t.closed {
		r.endFiber(f)
		return
	}
	f.start = r.env.Now()
	f.interval = r.env.Params().RetryFirst
	r.attemptCreate(f)
}

// attemptCreate makes one attempt to create the terminator f.t on any controller, unless it is created already. f
// is the simulated goroutine that retries the create. OpenZiti checks whether the terminator was closed only after
// an attempt has failed, so it may ask for a closed one once more (bug B09).
func (r *registry) attemptCreate(f *fiber) {
	if f.t.created {
		r.endFiber(f)
		return
	}
	f.ctrl = r.env.AnyController()
	if f.ctrl == 0 {
		r.retryOrGiveUp(f)
		return
	}
	f.deadline = r.env.Now().Add(r.env.Params().RequestTimeout)
	r.sendCreate(f)
}

// sendCreate sends the create request of the simulated goroutine f, which then waits until the terminator is
// reported as created. If the channel's queue is full it polls for room; any other send error fails the attempt.
func (r *registry) sendCreate(f *fiber) {
	t := f.t
	// The token names the session with which the service was last created, if any.
	switch r.env.Send(f.ctrl, model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: t.id, Service: t.key.Service, N: t.key.Index,
		Router: r.env.Self(), Token: model.Token(r.bound[t.key.Service]),
	}) {
	case model.OK:
		r.waitForCreated(f)
	case model.TooBusy:
		r.block(f, sending, min(core.SendPoll, f.deadline.Sub(r.env.Now())))
	default:
		r.retryOrGiveUp(f)
	}
}

// waitForCreated blocks the simulated goroutine f until its terminator is reported as created, or a timeout.
// t.signal models a buffered Go channel: a leftover signal ends the wait at once, and since the terminator is not
// created, that counts as a failed attempt.
func (r *registry) waitForCreated(f *fiber) {
	t := f.t
	if t.created {
		r.endFiber(f)
		return
	}
	if t.signal {
		t.signal = false
		r.retryOrGiveUp(f)
		return
	}
	t.waiting = append(t.waiting, f)
	r.block(f, awaiting, r.env.Params().CreatedWait)
}

// notifyCreated signals one receiver, or leaves the signal for the next.
func (r *registry) notifyCreated(t *term) {
	if len(t.waiting) == 0 {
		t.signal = true
		return
	}
	f := t.waiting[0]
	r.disarm(f)
	r.endCreatedWait(f)
}

// endCreatedWait ends the wait for the created signal, which came or timed out. In both cases the flag decides.
func (r *registry) endCreatedWait(f *fiber) {
	t := f.t
	i := slices.Index(t.waiting, f)
	t.waiting = slices.Delete(t.waiting, i, i+1)
	if t.created {
		r.endFiber(f)
		return
	}
	r.retryOrGiveUp(f)
}

// retryOrGiveUp handles a failed create attempt of the simulated goroutine f. Unless the terminator was closed, f
// tries again after an exponential backoff with jitter. If all attempts together would take longer than
// RetryTotal, f gives up, and only a reconnect of some controller starts over (OpenZiti's bug B08).
func (r *registry) retryOrGiveUp(f *fiber) {
	if f.t.closed {
		r.endFiber(f)
		return
	}
	p := r.env.Params()
	span := r.jittered(f.interval)
	f.interval = min(f.interval*3/2, p.RetryMax)
	if r.env.Now().Sub(f.start)+span > p.RetryTotal {
		r.env.Note(model.Msg{
			Kind: model.NoteGaveUp, Term: f.t.id, Service: f.t.key.Service, N: f.t.key.Index,
		})
		r.endFiber(f)
		return
	}
	r.block(f, backingOff, span)
}

// jittered draws a span around the given one.
func (r *registry) jittered(span sim.Duration) sim.Duration {
	delta := span * sim.Duration(r.env.Params().RetryJitter) / 100
	return r.env.Draw().Between(span-delta, span+delta)
}

// maybeBypassPool models B14: it starts a create at once, without waiting for a worker of the pool. It reports
// whether the bug is on.
func (r *registry) maybeBypassPool(f *fiber) bool {
	if !r.env.Bug(model.B14) {
		return false
	}
	r.spawn(f)
	return true
}

package sessions

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// establishWithRetry holds its goroutine until the terminator is created, closed or given up.
func (r *registry) establishWithRetry(f *fiber) {
	if f.term.closed {
		r.endFiber(f)
		return
	}
	f.firstAttemptAt = r.env.Now()
	f.retryInterval = r.env.Params().RetryFirst
	r.attemptCreate(f)
}

// attemptCreate makes one attempt to create the terminator f.term on any controller, unless it is created already. f
// is the simulated goroutine that retries the create. OpenZiti checks whether the terminator was closed only after
// an attempt has failed, so it may ask for a closed one once more (bug B09).
func (r *registry) attemptCreate(f *fiber) {
	if f.term.created {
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
	t := f.term
	request := model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: t.id, Service: t.key.Service, N: t.key.Index,
		Router: r.env.Self(), Token: model.Token(r.lastSessionOf[t.key.Service]),
	}
	switch r.env.Send(f.ctrl, request) {
	case model.OK:
		r.waitForCreated(f)
	case model.TooBusy:
		timeLeft := f.deadline.Sub(r.env.Now())
		r.block(f, sendBlocked, min(core.SendPoll, timeLeft))
	default:
		r.retryOrGiveUp(f)
	}
}

// waitForCreated blocks the simulated goroutine f until its terminator is reported as created, or a timeout.
// t.createdSignal models a buffered Go channel: a leftover signal ends the wait at once, and since the terminator
// is not created, that counts as a failed attempt.
func (r *registry) waitForCreated(f *fiber) {
	t := f.term
	if t.created {
		r.endFiber(f)
		return
	}
	if t.createdSignal {
		t.createdSignal = false
		r.retryOrGiveUp(f)
		return
	}
	t.createdWaiters = append(t.createdWaiters, f)
	r.block(f, awaitingCreated, r.env.Params().CreatedWait)
}

// notifyCreated signals one receiver, or leaves the signal for the next.
func (r *registry) notifyCreated(t *term) {
	if len(t.createdWaiters) == 0 {
		t.createdSignal = true
		return
	}
	f := t.createdWaiters[0]
	r.disarm(f)
	r.endCreatedWait(f)
}

// endCreatedWait ends the wait for the created signal, which came or timed out. In both cases the flag decides.
func (r *registry) endCreatedWait(f *fiber) {
	t := f.term
	i := slices.Index(t.createdWaiters, f)
	t.createdWaiters = slices.Delete(t.createdWaiters, i, i+1)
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
	if f.term.closed {
		r.endFiber(f)
		return
	}
	params := r.env.Params()
	wait := r.jittered(f.retryInterval)
	f.retryInterval = min(f.retryInterval*3/2, params.RetryMax)
	if r.env.Now().Sub(f.firstAttemptAt)+wait > params.RetryTotal {
		r.env.Note(model.Msg{
			Kind: model.NoteGaveUp, Term: f.term.id, Service: f.term.key.Service, N: f.term.key.Index,
		})
		r.endFiber(f)
		return
	}
	r.block(f, backingOff, wait)
}

// jittered draws a span around the given one.
func (r *registry) jittered(span sim.Duration) sim.Duration {
	delta := span * sim.Duration(r.env.Params().RetryJitter) / 100
	return r.env.Draw().Between(span-delta, span+delta)
}

// startWithoutPool models B14: it starts a create at once, without waiting for a worker of the pool. It reports
// whether the bug is on.
func (r *registry) startWithoutPool(f *fiber) bool {
	if !core.On(r.env, model.B14) {
		return false
	}
	r.spawn(f)
	return true
}

package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// This file has what ziti-next changes in the registry of SDKs, to end the storm of ziti#4156 (openziti/ziti, branch
// fix-sdk-terminator-congestion-collapse, a16d722e2, 2026-07-24): a removal occupies no worker and has no timeout, a
// refused request waits before it is sent again, and requests go to the leader, who need not delete what is gone.

// The wait after a refused request doubles with each refusal in a row.
const (
	pauseMin = 1 * sim.Second
	pauseMax = 30 * sim.Second
)

// forgetAfter is how long a removal without an answer is remembered.
const forgetAfter = 1 * sim.Minute

// startBackoff delays t's next request with exponential backoff and jitter (scheduleRetryBackoff). It does nothing
// before ziti-next.
func (r *registry) startBackoff(t *terminator) {
	if !r.isZitiNext {
		return
	}
	t.backoff = min(max(2*t.backoff, pauseMin), pauseMax)
	t.retryAt = r.env.Now().Add(r.env.Draw().Between(t.backoff/2, t.backoff))
}

// inBackoff reports whether a terminator waits after a refusal.
func (r *registry) inBackoff(t *terminator) bool { return r.env.Now() < t.retryAt }

// pendingRemove is a request to remove terminators that no worker waits for.
type pendingRemove struct {
	terms    []*terminator
	slot     core.Slot
	req      uint64
	forgetAt sim.Time // when it is forgotten
}

// sendRemove asks the leader to remove the terminators, without blocking a worker until the reply. If there is no
// controller, the rate limiter is full or the send fails, it puts the terminators back into the delete set and
// returns false.
//
// It models removeTerminatorsV2 of the release ziti-next.
func (r *registry) sendRemove(list []*terminator) bool {
	ctrl := r.env.ModelController()
	if ctrl == 0 || r.env.Limiter().Full() {
		r.returnToDeleteSet(list)
		return false
	}
	body := &model.TermList{}
	for _, t := range list {
		t.attempted, t.lastAttempt = true, r.env.Now()
		// Made tells the leader that the create was confirmed, so that it may skip the delete if the row is gone.
		body.Terms, body.Made = append(body.Terms, t.id), append(body.Made, t.createConfirmed)
	}
	request := pendingRemove{
		terms: list, slot: r.env.Limiter().Acquire(), req: r.env.NextReq(), forgetAt: r.env.Now().Add(forgetAfter),
	}
	m := model.Msg{Kind: model.RemoveRequest, Req: request.req, Router: r.env.Self(), Body: body}
	if r.env.Send(ctrl, m) != model.OK {
		r.env.Limiter().Failed(request.slot)
		for _, t := range list {
			r.startBackoff(t)
		}
		r.returnToDeleteSet(list)
		return false
	}
	for _, t := range list {
		t.requestInFlight = true
	}
	r.pendingRemoves = append(r.pendingRemoves, request)
	return true
}

// handleRemoveReply handles a controller's reply to a request of sendRemove: it reports the outcome to the rate
// limiter and runs the event loop. On success the terminators leave the registry. On failure they return to the
// delete set, to be retried after a backoff. It returns false if the reply matches no pending request.
func (r *registry) handleRemoveReply(m *model.Msg) bool {
	i := slices.IndexFunc(r.pendingRemoves, func(request pendingRemove) bool { return request.req == m.Req })
	if i < 0 {
		return false
	}
	request := r.pendingRemoves[i]
	r.pendingRemoves = slices.Delete(r.pendingRemoves, i, i+1)
	if m.Code == model.OK {
		r.env.Limiter().Success(request.slot)
		r.finishRemove(request.terms)
	} else {
		if m.Code == model.Busy {
			r.env.Limiter().Backoff(request.slot)
		} else {
			r.env.Limiter().Failed(request.slot)
		}
		for _, t := range request.terms {
			r.startBackoff(t)
			r.requeueRemove(t)
		}
	}
	r.Turn()
	return true
}

// dropExpiredRemoves drops the removals that nobody has answered. Their terminators wait for the scan.
func (r *registry) dropExpiredRemoves() {
	r.pendingRemoves = slices.DeleteFunc(r.pendingRemoves, func(s pendingRemove) bool { return r.env.Now() > s.forgetAt })
}

func (s *pendingRemove) canon(c *sim.Canon, now sim.Time, p *model.Params) {
	c.Int("removal", int64(len(s.terms)))
	for _, t := range s.terms {
		t.canon(c, now, p)
	}
	c.Flag("slot", s.slot != 0)
	c.When("end", s.forgetAt)
	c.Same(func(c *sim.Canon) { c.Count("req", s.req, s.req) })
}

package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// This file has what ends the storm of ziti#4156 in the registry of SDKs (router/xgress_edge/hosted.go, 444999bc5). A
// refused request waits before it is sent again (S64). A removal occupies no worker, has no timeout, and goes to the
// leader, which need not delete what is gone (S66). ziti-next is an early form of both (a16d722e2).

// The wait after a refused request doubles with each refusal in a row.
const (
	pauseMin = 1 * sim.Second
	pauseMax = 30 * sim.Second
)

// forgetAfter is how long a removal without an answer is remembered.
const forgetAfter = 1 * sim.Minute

// backsOff reports whether refused requests wait, and the loop therefore wakes every second.
func (r *registry) backsOff() bool { return r.isZitiNext || r.has(fixBackOff) }

// armRetryTick arms the timer for the next tick of that second at which the loop may have work (retryTick). The tick
// also repeats the messages to SDKs, which otherwise wait for an event or the scan. ziti-next's runs lack that effect.
func (r *registry) armRetryTick() {
	now := r.env.Now()
	tickAfter := func(at sim.Time) { r.pollBy(core.NextTick(r.bootTime, max(at, now), pauseMin)) }
	hasRequests := len(r.establishSet) > 0 || len(r.deleteSet) > 0
	switch {
	case hasRequests && r.isZitiNext, (hasRequests || len(r.unsentNotices) > 0) && r.applies(fixBackOff):
		tickAfter(now)
	case len(r.probes) > 0 && r.applies(fixBackOff):
		tickAfter(r.nextProbeAt)
	case slices.ContainsFunc(r.deleteSet, r.inBackoff): // see pauseRemove
		tickAfter(now)
	}
}

// startBackoff delays t's next request with exponential backoff and jitter (scheduleRetryBackoff).
func (r *registry) startBackoff(t *terminator) {
	if !r.isZitiNext && !r.applies(fixBackOff) {
		return
	}
	t.backoff = min(max(2*t.backoff, pauseMin), pauseMax)
	t.retryAt = r.env.Now().Add(r.env.Draw().Between(t.backoff/2, t.backoff))
}

// inBackoff reports whether a terminator waits after a refusal.
func (r *registry) inBackoff(t *terminator) bool { return r.env.Now() < t.retryAt }

// pendingRemove is a request to remove terminators that no worker waits for.
type pendingRemove struct {
	terms  []*terminator
	slot   core.Slot
	req    uint64
	sentAt sim.Time
	sentTo sim.NodeID // only the fix for S67 sets it
}

// capabilities is an environment whose controllers may have other versions than the router.
type capabilities interface {
	RemovesAsync(ctrl sim.NodeID) bool
}

// sendRemove asks the leader to remove the terminators, without blocking a worker until the reply. If there is no
// controller, the rate limiter is full or the send fails, it puts the terminators back into the delete set and
// returns false.
//
// It models removeTerminatorsV2.
func (r *registry) sendRemove(list []*terminator) bool {
	ctrl := r.env.ModelController()
	if ctrl == 0 || r.env.Limiter().Full() {
		r.returnToDeleteSet(list)
		return false
	}
	for _, t := range list {
		t.attempted, t.lastAttempt = true, r.env.Now()
	}
	if hellos, ok := r.env.(capabilities); ok && !r.isZitiNext && !hellos.RemovesAsync(ctrl) {
		return r.submitRemoveJob(list) // The controller is older than this router.
	}
	body := &model.TermList{}
	for _, t := range list {
		// Made tells the leader that the create was confirmed, so that it may skip the delete if the row is gone.
		body.Terms, body.Made = append(body.Terms, t.id), append(body.Made, t.createConfirmed)
	}
	request := pendingRemove{terms: list, slot: r.env.Limiter().Acquire(), req: r.env.NextReq(), sentAt: r.env.Now()}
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
	if r.has(fixResendLostRemoves) {
		request.sentTo = ctrl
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
	isSlow := !r.isZitiNext && r.env.Now().Sub(request.sentAt) >= r.env.Params().OperationGuard
	switch {
	case m.Code == model.Busy, m.Code == model.OK && isSlow:
		r.env.Limiter().Backoff(request.slot)
	case m.Code == model.OK:
		r.env.Limiter().Success(request.slot)
	default:
		r.env.Limiter().Failed(request.slot)
	}
	if m.Code == model.OK {
		r.finishRemove(request.terms)
	} else {
		for _, t := range request.terms {
			r.startBackoff(t)
			if m.Code != model.Busy {
				r.pauseRemove(t)
			}
			r.requeueRemove(t)
		}
	}
	r.Turn()
	return true
}

// dropExpiredRemoves drops the removals that nobody has answered. Their terminators wait for a scan
// that finds them older than RetryAge (S67).
func (r *registry) dropExpiredRemoves() {
	hasExpired := func(s pendingRemove) bool { return r.env.Now().Sub(s.sentAt) > forgetAfter }
	r.pendingRemoves = slices.DeleteFunc(r.pendingRemoves, hasExpired)
}

func (s *pendingRemove) canon(c *sim.Canon, now sim.Time, p *model.Params) {
	c.Int("removal", int64(len(s.terms)))
	for _, t := range s.terms {
		t.canon(c, now, p)
	}
	c.Flag("slot", s.slot != 0)
	if s.sentTo != 0 {
		c.Node("sent-to", s.sentTo)
	}
	c.When("end", s.sentAt.Add(forgetAfter))
	c.Same(func(c *sim.Canon) { c.Count("req", s.req, s.req) })
}

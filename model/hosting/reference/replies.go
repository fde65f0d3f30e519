package reference

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// CreateReply implements Registry.
func (r *registry) CreateReply(_ sim.NodeID, m *model.Msg) {
	r.finishRequest(m)
	if t := r.matchReply(m, m.Term, model.Establishing); t != nil {
		r.setState(t, model.Established, model.WhyCreated)
	}
	r.sendQueued()
}

// RemoveReply implements Registry.
func (r *registry) RemoveReply(_ sim.NodeID, m *model.Msg) {
	r.finishRequest(m)
	list, ok := m.Body.(*model.TermList)
	sim.Assert(ok, "a remove reply without a list")
	for _, id := range list.Terms {
		if t := r.matchReply(m, id, model.Deleting); t != nil {
			r.removeEntry(t, model.WhyRemoved)
		}
	}
	r.sendQueued()
}

// finishRequest does the bookkeeping for any reply of a controller. It remembers the log index of a success. After
// a rejection as stale, it makes sure that later requests get a higher generation (version number). If the request
// is still in flight, it ends the request and releases its slot in the rate limiter.
func (r *registry) finishRequest(m *model.Msg) {
	switch m.Code {
	case model.OK:
		logIndex := m.Aux
		r.seenIndex = max(r.seenIndex, logIndex)
	case model.Stale:
		newerGeneration := m.Aux
		r.raiseGeneration(newerGeneration)
	}
	i, found := slices.BinarySearchFunc(r.inflight, m.Req, func(o *request, req uint64) int {
		return cmp.Compare(o.req, req)
	})
	if !found {
		return
	}
	switch m.Code {
	case model.OK:
		r.env.Limiter().Success(r.inflight[i].slot)
	case model.Busy:
		r.env.Limiter().Backoff(r.inflight[i].slot)
	default:
		r.env.Limiter().Failed(r.inflight[i].slot)
	}
	r.inflight = slices.Delete(r.inflight, i, i+1)
}

// raiseGeneration makes sure that the next generation is larger than one that was seen in the log.
func (r *registry) raiseGeneration(gen uint64) {
	if now := r.generationOffset + model.NewGeneration(r.env.Life(), r.generationCount); gen > now {
		r.generationOffset += gen - now
	}
}

// matchReply applies a controller's reply m to the pending create or delete of terminator id. wantState is the state in
// which a terminator waits for such a reply. If the reply confirms the request, matchReply ends the retries and returns
// the terminator's entry. It returns nil if the reply is outdated or a refusal.
func (r *registry) matchReply(m *model.Msg, id model.TermID, wantState model.State) *entry {
	i, found := r.find(id)
	if !found {
		return nil
	}
	t := r.terms[i]
	if r.replyIsOutdated(m, t, wantState) {
		return nil
	}
	if m.Code == model.OK {
		t.req, t.failures, t.timeouts, t.retryAt = noRequest, 0, 0, sim.Never
		return t
	}
	if answersNewestRequest := m.Req == t.req; answersNewestRequest {
		r.handleRefusal(t, m)
	}
	return nil
}

// replyIsOutdated reports whether the router has decided anew to host or close t since it sent the request that m
// answers.
func (r *registry) replyIsOutdated(m *model.Msg, t *entry, wantState model.State) bool {
	if t.decisionPending || t.state != wantState {
		return true
	}
	// The state alone misses two decisions that cancel out. The safeguard r.ordered detects them by t.firstReq, the
	// number of the first request since the latest decision.
	sentBeforeDecision := t.firstReq == noRequest || m.Req < t.firstReq
	return r.ordered && sentBeforeDecision
}

// handleRefusal handles a controller's reply m that does not confirm the newest request about t. If the request was
// rejected as stale, t gets a new generation (version number). If the registry retries requests (r.reliable), it
// schedules a retry with backoff. Otherwise only the next periodic audit notices the failure.
func (r *registry) handleRefusal(t *entry, m *model.Msg) {
	t.req = noRequest
	if m.Code == model.Stale {
		r.startGeneration(t)
	}
	if !r.reliable {
		return
	}
	// The controller is not merely busy, so keep a minimum pause even if a new connection resets the backoff.
	if m.Code == model.Failed {
		t.notBefore = r.env.Now().Add(r.refusalPause())
	}
	r.backOff(t)
}

// refusalPause is the least pause after a controller has refused a request for good, and not just as busy. Each
// controller that connects resets the backoff, so without it a series of connections would cause a tight retry loop.
func (r *registry) refusalPause() sim.Duration { return r.env.Params().RequestTimeout / 5 }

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

// finishRequest does the bookkeeping for any reply: it records the log index of a success or the fence of a stale
// answer, and, if the request is still in flight, ends it and releases its limiter slot.
func (r *registry) finishRequest(m *model.Msg) {
	// Aux is the log index of a success, or, if the request was stale, the newer generation that the log has.
	switch m.Code {
	case model.OK:
		r.seenIndex = max(r.seenIndex, m.Aux)
	case model.Stale:
		r.raiseGeneration(m.Aux)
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
	if now := r.floor + model.NewGeneration(r.env.Life(), r.gens); gen > now {
		r.floor += gen - now
	}
}

// matchReply returns the entry for id if the reply m confirms its pending create or delete, and otherwise nil.
// state is the state in which it must be waiting. With the option order, m must answer a request about the newest
// decision to host or close it. A refusal of the newest request goes to handleRefusal.
func (r *registry) matchReply(m *model.Msg, id model.TermID, state model.State) *entry {
	i, found := r.find(id)
	if !found {
		return nil
	}
	t := r.terms[i]
	switch {
	// Ignore the reply if a newer decision is pending, or if it predates the first request about the current decision.
	case t.undecided || t.state != state || r.order && (t.firstReq == 0 || m.Req < t.firstReq):
		return nil
	case m.Code == model.OK:
		t.req, t.tries, t.retryAt = 0, 0, sim.Never
		return t
	case t.req == m.Req:
		r.handleRefusal(t, m)
	}
	return nil
}

// handleRefusal handles a refusal. Without reliability only the next audit notices.
func (r *registry) handleRefusal(t *entry, m *model.Msg) {
	t.req = 0
	if m.Code == model.Stale {
		r.startGeneration(t)
	}
	if r.reliable {
		r.backOff(t)
	}
}

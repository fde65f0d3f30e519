package calibrate

import (
	"fmt"
	"strings"

	"gyre/internal/cli"
	"gyre/model"
	"gyre/sim"
)

// sendValidation replays recorded event i, in which a controller asks the router whether some terminators are still
// valid. A request without recorded replies is in the protocol from before 2024, which has none, and is replayed as
// such. The outcome is agreed if the request can be sent.
func (p *replayer) sendValidation(i int) outcome {
	request := &p.timeline.Events[i]
	checks := p.checksOfValidation(i)
	if len(checks) == 0 {
		return p.replayLegacyValidation(request)
	}
	m := model.Msg{Kind: model.ValidateRequest, Req: uint64(i), Body: &model.CheckList{Checks: checks}}
	if delivered := p.deliver(request.controllerOrFirst(), m); !delivered {
		return differed("no channel to ask over")
	}
	return agreed
}

// checksOfValidation reconstructs which terminators the validation request in recorded event i asked about, from the
// replies that were recorded before the next such request. A reply stands for Count terminators, and at least for one.
func (p *replayer) checksOfValidation(i int) (checks []model.Check) {
	const anyMarker = 7
	events := p.timeline.Events
	for k := i + 1; k < len(events) && events[k].Event != events[i].Event; k++ {
		reply := &events[k]
		if reply.Event != "validate-reply" {
			continue
		}
		for range max(1, min(reply.Count, servicesMax)) {
			term := p.terminatorID(reply.Term)
			if term == noTerminator { // Invent an id. No real terminator has such a small one.
				term = model.TermID(1 + len(checks))
			}
			checks = append(checks, model.Check{Term: term, Marker: anyMarker})
		}
	}
	return checks
}

// compareValidationReply compares the model with recorded event i, the router's reply when a controller asked whether
// terminators are still valid. The event has one answer, valid or not, which the router gave e.Count times. The model's
// reply to the same request must give the same answer, at least as often.
func (p *replayer) compareValidationReply(i int) outcome {
	// Find the request that the reply belongs to. The model's replies are stored under the request's index.
	e, requestIndex := &p.timeline.Events[i], i
	for requestIndex > 0 && p.timeline.Events[requestIndex].Event != "validate-sent" {
		requestIndex--
	}
	reply := p.validationReplies[uint64(requestIndex)]
	switch {
	case e.notUnderstood != "":
		return unchecked(e.notUnderstood)
	case reply == nil:
		return differed("no reply")
	}

	// A recording names the terminators that exist T1, T2, and so on. Any other name stands for an id that the router
	// does not know, and such ids have no name in the replay.
	recordedUnknownID := !strings.HasPrefix(e.Term, "T")
	missing := max(1, e.Count) // the answers that the model has yet to give
	for _, check := range reply.Checks {
		name := p.names[check.Term]
		if sameTerminator := name == e.Term || name == "" && recordedUnknownID; !sameTerminator {
			continue
		}
		missing--
		if check.Valid != (e.What == "valid") {
			return differed(fmt.Sprintf("%s valid=%v", e.Term, check.Valid))
		}
	}
	if missing > 0 {
		return differed(cli.Plural(missing, "state") + " fewer")
	}
	return agreed
}

// replayLegacyValidation replays a validation request e in the protocol from before 2024: a controller lists
// terminator ids, and the router asks it to remove those that its registry does not know. The model lacks that
// handler (router/handler_ctrl/validate_terminators.go), so this function stands in for it. The request is an input, so
// the outcome is agreed if it can be replayed at all.
func (p *replayer) replayLegacyValidation(e *Event) outcome {
	if e.Count == 0 && e.Term == "" {
		return unchecked("it does not say which ids it is about")
	}
	// The request has e.Count ids that the router never had. Invent them: no real terminator has such a small id.
	var unknown []model.TermID
	for i := range min(e.Count, servicesMax) {
		id := model.TermID(1 + i)
		p.names[id] = fmt.Sprintf("unknown-%d", i+1)
		unknown = append(unknown, id)
	}
	// It also has the terminators that e.Term names, which the router may still know.
	for _, name := range splitNames(e.Term) {
		id, valid := p.terminatorID(name), false
		p.callInRouter(func() { valid = p.registry.Valid(id) })
		if !valid {
			unknown = append(unknown, id)
		}
	}
	p.removeUnknown(unknown, firstRetryDelay)
	return agreed
}

// legacyBatchSize is how many ids a router removes with one request after an old validation, and firstRetryDelay
// how long it waits for a controller at first.
const (
	legacyBatchSize = 50
	firstRetryDelay = 10 * sim.Millisecond
)

// removeUnknown makes the model's router ask a controller to remove terminators that the router does not know, in
// batches of legacyBatchSize and bypassing the rate limiter. Each batch is sent when the previous one is answered or
// has timed out. If a request cannot be sent, it is retried after retryDelay, which doubles up to a minute.
func (p *replayer) removeUnknown(ids []model.TermID, retryDelay sim.Duration) {
	if len(ids) == 0 {
		return
	}
	batchSize, sentBefore := min(legacyBatchSize, len(ids)), len(p.requests[toRemove])
	p.callInRouter(func() {
		env := p.registry.env.Env
		env.Send(env.AnyController(), model.Msg{
			Kind: model.RemoveRequest, Req: env.NextReq(), Router: env.Self(), Body: &model.TermList{Terms: ids[:batchSize]},
		})
	})
	// No new request was observed, so the send failed.
	if len(p.requests[toRemove]) == sentBefore {
		p.runAt(p.now.Add(retryDelay), func() { p.removeUnknown(ids, min(2*retryDelay, sim.Minute)) })
		return
	}
	// Go on to the next batch only once, on the reply or on the timeout, whichever comes first.
	continued := false
	nextBatch := func() {
		if !continued {
			continued = true
			p.removeUnknown(ids[batchSize:], firstRetryDelay)
		}
	}
	p.requests[toRemove][sentBefore].onReply = nextBatch
	p.runAt(p.now.Add(p.registry.env.Params().RequestTimeout), nextBatch)
}

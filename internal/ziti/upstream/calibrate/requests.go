package calibrate

import (
	"slices"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// request is a create or a remove that left the router.
type request struct {
	at       sim.Time
	ctrl     sim.NodeID
	conn     sim.ConnID
	msg      model.Msg
	number   int  // of the recorded request that it stands for
	answered bool // or given up
	onReply  func()
}

// causedByValidation reports whether a remove is about what a validation has not found. The recordings do not say
// if it fails.
func (r *request) causedByValidation() bool {
	_, stale := r.msg.Body.(*model.TermList)
	return stale
}

// handleRequest stands in for a controller when the model's router sends a create or remove request m. It logs the
// request as a recording would, and arranges the reply. A recorded reply is already scheduled. Otherwise the reply is
// one that was assumed for this replay, or follows from the script's reply rules.
func (p *replayer) handleRequest(kind string, to sim.NodeID, m model.Msg) {
	r := &request{at: p.now, ctrl: to, conn: p.conn(to), msg: m}
	e := Event{Event: kind + "-sent", Controller: int(to)}
	var names []string
	for _, term := range termsOf(&m) {
		names = append(names, p.recordedName(term))
	}
	slices.Sort(names)
	e.Term = strings.Join(names, ",")
	if kind == toRemove {
		e.Count = len(names)
	}
	r.number = p.matchRequestNumber(kind, &e)
	e.Request = r.number
	p.logEvent(noTerminator, e)
	p.requests[kind] = append(p.requests[kind], r)

	// Legacy releases log a remove that gets no answer in time.
	if kind == toRemove && p.suite.legacy && !r.causedByValidation() {
		p.logIfTimedOut(r)
	}
	assumedReply, hasAssumedReply := p.interp.fallbackReply[kind]
	switch {
	case p.replyRecorded[kind][r.number]: // its recorded reply is already scheduled
	case hasAssumedReply:
		p.replyUnlessSuccessRecorded(kind, r, e.Term, assumedReply)
	default:
		p.answerByRules(kind, func(with string) { p.deliverReply(kind, r, with) })
	}
}

// replyUnlessSuccessRecorded answers a create or remove request r for which the recording has no reply, by scheduling
// the assumed one. terms lists the request's terminators, separated by commas. It does nothing if a later state change
// of one of them shows that r succeeded, because that success is delivered separately.
func (p *replayer) replyUnlessSuccessRecorded(kind string, r *request, terms string, assumed Answer) {
	replyAt := p.now.Add(msToDuration(assumed.RoundTrip))
	if p.recordsSuccess(kind, terms, replyAt) || assumed.With == withNothing {
		return
	}
	p.runAt(replyAt, func() { p.deliverReply(kind, r, assumed.With) })
}

// recordsSuccess reports whether the recording shows success for a request that the model's router is sending now. kind
// is create or remove, and terms lists the request's terminators, separated by commas. Success shows as a change of
// state of one of them, before the request is sent again. If the recording has no requests, a repetition cannot be
// seen, so the change must come by replyAt, when the reply is expected.
func (p *replayer) recordsSuccess(kind, terms string, replyAt sim.Time) bool {
	sendsRecorded := p.timeline.has(kind + "-sent")
	for i := range p.timeline.Events {
		e := &p.timeline.Events[i]
		at := msToTime(e.Ms)
		sameTerminator := e.Term != "" && strings.Contains(terms+",", e.Term+",") // the commas keep T1 from matching T10
		if !sameTerminator || at < p.now {
			continue
		}
		showsSuccess, inTime := e.succeededRequest() == kind, sendsRecorded || at <= replyAt
		if showsSuccess && inTime {
			return true
		}
		if repeated := e.Event == kind+"-sent" && at > p.now; repeated {
			return false
		}
	}
	return false
}

// matchRequestNumber returns the number that the recording gives to e, a create or remove request of the model, so that
// it gets the right recorded reply. Requests of one millisecond may come in any order. In a deterministic (exact)
// timeline the result is therefore the number of an unused recorded request with the same content in the same
// millisecond. Failing that, it is the next free number.
func (p *replayer) matchRequestNumber(kind string, e *Event) int {
	next := len(p.requests[kind]) + 1
	if p.timeline.Determinism != exact {
		return next
	}
	taken := p.matchedRequests[kind]
	if taken == nil {
		taken = map[int]bool{}
		p.matchedRequests[kind] = taken
	}
	for i := range p.timeline.Events {
		recorded := &p.timeline.Events[i]
		sameKindAndTime := recorded.Event == e.Event && int64(recorded.Ms) == p.now.Milliseconds()
		if sameKindAndTime && matches(recorded, e) && !taken[recorded.Request] {
			taken[recorded.Request] = true
			return recorded.Request
		}
	}
	for taken[next] {
		next++
	}
	taken[next] = true
	return next
}

// recordedReply gives a reply that was recorded.
func (p *replayer) recordedReply(kind string, e *Event) outcome {
	for _, r := range p.requests[kind] {
		if r.number == e.Request {
			p.deliverReply(kind, r, e.What)
			return agreed
		}
	}
	return differed("nothing to answer: that request was not sent")
}

// deliverImpliedSuccess gives a reply that was not recorded, but whose effect was: the request of a terminator
// succeeded.
func (p *replayer) deliverImpliedSuccess(kind, term string) {
	for _, r := range p.requests[kind] {
		if !r.answered && slices.ContainsFunc(termsOf(&r.msg), func(id model.TermID) bool { return p.names[id] == term }) {
			p.deliverReply(kind, r, withOK)
			return
		}
	}
}

// deliverReply answers the router's create or remove request r with the given result (ok, busy, ...). The reply is
// always logged, but does not reach the router if the connection has changed since the request or the controller
// is silent.
func (p *replayer) deliverReply(kind string, r *request, result string) {
	timedOut := r.answered // a request that was given up counts as answered
	r.answered = true
	p.logEvent(noTerminator, Event{Event: kind + "-reply", Request: r.number, What: result})
	if lost := p.conn(r.ctrl) != r.conn || p.silent[r.ctrl]; lost {
		return
	}
	code, flags := replyCode(result)
	if kind == toCreate {
		p.deliver(r.ctrl, model.Msg{
			Kind: model.CreateReply, Req: r.msg.Req, Term: r.msg.Term, Code: code, Flags: flags, Token: p.session(r.msg.Service),
		})
		return
	}
	// Recordings of releases up to 1.1.8 (legacy) have an event for a refused remove, unless it has timed out already or
	// a validation caused it. Log the same event, so that the replay can be compared with them.
	logsRefusal := p.suite.legacy && !timedOut && !r.causedByValidation()
	if code != model.OK && logsRefusal {
		p.logEvent(r.msg.Term, Event{Event: "remove-failed"})
	}
	p.deliver(r.ctrl, model.Msg{Kind: model.RemoveReply, Req: r.msg.Req, Term: r.msg.Term, Body: r.msg.Body, Code: code})
	if r.onReply != nil {
		r.onReply() // The next batch of removes may be waiting for this reply.
	}
}

// logIfTimedOut notes a remove of ziti-1.1.8 that is not answered in time. That release logs it, and no more.
func (p *replayer) logIfTimedOut(r *request) {
	p.runAt(p.now.Add(p.registry.env.Params().RequestTimeout), func() {
		if !r.answered {
			r.answered = true
			p.logEvent(r.msg.Term, Event{Event: "remove-failed"})
		}
	})
}

// session returns the edge session that the controllers have for a service. Until ziti-1.1.0 every terminator belonged
// to one.
func (p *replayer) session(service model.ServiceID) model.Token {
	return model.NewToken(1, p.endedSessions[service]+1, uint32(service))
}

// termsOf returns the terminators of a request.
func termsOf(m *model.Msg) []model.TermID {
	if list, ok := m.Body.(*model.TermList); ok {
		return list.Terms
	}
	return []model.TermID{m.Term}
}

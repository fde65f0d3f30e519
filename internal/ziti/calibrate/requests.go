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
	m        model.Msg
	number   int  // of the recorded request that it stands for
	answered bool // or given up
	then     func()
}

// stale reports whether a remove is about what a validation has not found. The recordings do not say if it fails.
func (r *request) stale() bool {
	_, stale := r.m.Body.(*model.TermList)
	return stale
}

// handleRequest logs a create or remove that the router has sent, and arranges its reply: a recorded reply is
// already scheduled, and otherwise the interpretation or the script's rules decide.
func (p *replayer) handleRequest(kind string, to sim.NodeID, m model.Msg) {
	r := &request{at: p.now, ctrl: to, conn: p.conn(to), m: m}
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
	p.logEvent(0, e)
	p.requests[kind] = append(p.requests[kind], r)
	if kind == toRemove && p.suite.created && !r.stale() {
		p.logFailure(r)
	}
	other, supposed := p.interp.others[kind]
	switch {
	case p.replied[kind][r.number]:
	case supposed:
		p.replyUnlessSuccessRecorded(kind, r, e.Term, other)
	default:
		p.answerByRules(kind, func(with string) { p.deliverReply(kind, r, with) })
	}
}

// replyUnlessSuccessRecorded answers a request with the assumed reply a, unless the recorded states show that this
// request succeeded. A recorded success does not count if the request was repeated before it or, where requests
// were not recorded, if it comes after a's round trip.
func (p *replayer) replyUnlessSuccessRecorded(kind string, r *request, terms string, a Answer) {
	reply, sent := p.now.Add(sim.Duration(a.RoundTrip*1000)), p.t.has(kind+"-sent")
	for i := range p.t.Events {
		e := &p.t.Events[i]
		mine := e.Term != "" && msToTime(e.Ms) >= p.now && strings.Contains(terms+",", e.Term+",")
		if mine && e.succeeded() == kind && (sent || msToTime(e.Ms) <= reply) {
			return
		}
		if mine && e.Event == kind+"-sent" && msToTime(e.Ms) > p.now {
			break
		}
	}
	if a.With != withNothing {
		p.runAt(reply, func() { p.deliverReply(kind, r, a.With) })
	}
}

// matchRequestNumber returns the number that the recording gives to the model's request e. In an exact timeline
// that is an unused recorded request with the same content in the same millisecond, where order is arbitrary.
// Otherwise it is the next free number.
func (p *replayer) matchRequestNumber(kind string, e *Event) int {
	n := len(p.requests[kind]) + 1
	if p.t.Determinism != exact {
		return n
	}
	taken := p.numbers[kind]
	if taken == nil {
		taken = map[int]bool{}
		p.numbers[kind] = taken
	}
	for i := range p.t.Events {
		want := &p.t.Events[i]
		if want.Event == e.Event && int64(want.Ms) == p.now.Milliseconds() && matches(want, e) && !taken[want.Request] {
			taken[want.Request] = true
			return want.Request
		}
	}
	for taken[n] {
		n++
	}
	taken[n] = true
	return n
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
		if !r.answered && slices.ContainsFunc(termsOf(&r.m), func(id model.TermID) bool { return p.names[id] == term }) {
			p.deliverReply(kind, r, withOK)
			return
		}
	}
}

// deliverReply logs a reply to request r and delivers it to the router, unless the connection has changed or the
// controller is silent.
func (p *replayer) deliverReply(kind string, r *request, with string) {
	late := r.answered
	r.answered = true
	p.logEvent(0, Event{Event: kind + "-reply", Request: r.number, What: with})
	if p.conn(r.ctrl) != r.conn || p.silent[r.ctrl] {
		return
	}
	code, flags := replyCode(with)
	if kind == toCreate {
		p.deliver(r.ctrl, model.Msg{
			Kind: model.CreateReply, Req: r.m.Req, Term: r.m.Term, Code: code, Flags: flags, Token: p.session(r.m.Service),
		})
		return
	}
	if p.suite.created && code != model.OK && !late && !r.stale() {
		p.logEvent(r.m.Term, Event{Event: "remove-failed"})
	}
	p.deliver(r.ctrl, model.Msg{Kind: model.RemoveReply, Req: r.m.Req, Term: r.m.Term, Body: r.m.Body, Code: code})
	if r.then != nil {
		r.then()
	}
}

// logFailure notes a remove of ziti-1.1.8 that is not answered in time. That release logs it, and no more.
func (p *replayer) logFailure(r *request) {
	p.runAt(p.now.Add(p.reg.env.Params().RequestTimeout), func() {
		if !r.answered {
			r.answered = true
			p.logEvent(r.m.Term, Event{Event: "remove-failed"})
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

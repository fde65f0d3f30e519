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

// request takes a create or a remove of the router. If its reply was recorded, it comes at its time.
func (p *player) request(kind string, to sim.NodeID, m model.Msg) {
	r := &request{at: p.now, ctrl: to, conn: p.conn(to), m: m}
	e := Event{Event: kind + "-sent", Controller: int(to)}
	var names []string
	for _, term := range termsOf(&m) {
		names = append(names, p.name(term))
	}
	slices.Sort(names)
	e.Term = strings.Join(names, ",")
	if kind == toRemove {
		e.Count = len(names)
	}
	r.number = p.numberOf(kind, &e)
	e.Request = r.number
	p.see(0, e)
	p.requests[kind] = append(p.requests[kind], r)
	if kind == toRemove && p.suite.created && !r.stale() {
		p.logFailure(r)
	}
	other, supposed := p.how.others[kind]
	switch {
	case p.replied[kind][r.number]:
	case supposed:
		p.suppose(kind, r, e.Term, other)
	default:
		p.answer(kind, func(with string) { p.reply(kind, r, with) })
	}
}

// suppose answers a request that did not succeed, as far as the recorded states show it: the success comes too late, or
// after another request, if those were recorded.
func (p *player) suppose(kind string, r *request, terms string, a Answer) {
	reply, sent := p.now.Add(sim.Duration(a.RoundTrip*1000)), p.t.has(kind+"-sent")
	for i := range p.t.Events {
		e := &p.t.Events[i]
		mine := e.Term != "" && at(e.Ms) >= p.now && strings.Contains(terms+",", e.Term+",")
		if mine && e.succeeded() == kind && (sent || at(e.Ms) <= reply) {
			return
		}
		if mine && e.Event == kind+"-sent" && at(e.Ms) > p.now {
			break
		}
	}
	if a.With != withNothing {
		p.at(reply, func() { p.reply(kind, r, a.With) })
	}
}

// numberOf finds the recorded request of the same content in the same millisecond: the order of requests within one is
// free. If there is none, the number is that of the next.
func (p *player) numberOf(kind string, e *Event) int {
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
func (p *player) recordedReply(kind string, e *Event) outcome {
	for _, r := range p.requests[kind] {
		if r.number == e.Request {
			p.reply(kind, r, e.What)
			return agreed
		}
	}
	return differed("nothing to answer: that request was not sent")
}

// succeeded gives a reply that was not recorded, but whose effect was: the request of a terminator succeeded.
func (p *player) succeeded(kind, term string) {
	for _, r := range p.requests[kind] {
		if !r.answered && slices.ContainsFunc(termsOf(&r.m), func(id model.TermID) bool { return p.names[id] == term }) {
			p.reply(kind, r, withOK)
			return
		}
	}
}

func (p *player) reply(kind string, r *request, with string) {
	late := r.answered
	r.answered = true
	p.see(0, Event{Event: kind + "-reply", Request: r.number, What: with})
	if p.conn(r.ctrl) != r.conn || p.black[r.ctrl] {
		return
	}
	code, flags := codeOf(with)
	if kind == toCreate {
		p.deliver(r.ctrl, model.Msg{
			Kind: model.CreateReply, Req: r.m.Req, Term: r.m.Term, Code: code, Flags: flags, Token: p.session(r.m.Service),
		})
		return
	}
	if p.suite.created && code != model.OK && !late && !r.stale() {
		p.see(r.m.Term, Event{Event: "remove-failed"})
	}
	p.deliver(r.ctrl, model.Msg{Kind: model.RemoveReply, Req: r.m.Req, Term: r.m.Term, Body: r.m.Body, Code: code})
	if r.then != nil {
		r.then()
	}
}

// logFailure notes a remove of ziti-1.1.8 that is not answered in time. That release logs it, and no more.
func (p *player) logFailure(r *request) {
	p.at(p.now.Add(p.reg.env.Params().RequestTimeout), func() {
		if !r.answered {
			r.answered = true
			p.see(r.m.Term, Event{Event: "remove-failed"})
		}
	})
}

// session returns the edge session that the controllers have for a service. Until ziti-1.1.0 every terminator belonged
// to one.
func (p *player) session(service model.ServiceID) model.Token {
	return model.NewToken(1, p.ended[service]+1, uint32(service))
}

// termsOf returns the terminators of a request.
func termsOf(m *model.Msg) []model.TermID {
	if list, ok := m.Body.(*model.TermList); ok {
		return list.Terms
	}
	return []model.TermID{m.Term}
}

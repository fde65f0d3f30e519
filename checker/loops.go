package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// loops finds tight loops without backoff: a router repeats a refused request without a pause, over and over. It may
// try every controller that way. It may also repeat requests as slowly as a router that gets no answers. A router is
// in a tight loop if it asks more often than that, for longer than one request timeout. Busy answers do not count: they
// ask for a prompt retry, and the limiter slows the router down.
//
// A router that repeats many requests at once has them wait for each other. So a short wait is no pause.
//
// A request that follows a change of what is wanted counts as new, however soon it comes.
//
// A program that asks a router to host for it, is refused and asks again counts in the same way. It does not matter
// whether the router has refused it by itself or because a controller did not let it create the terminator.
//
// This is judged throughout the run: an outside event may be the reason why a request is refused, but not why it is
// repeated.
type loops struct {
	open  map[requestKey]*refusal
	worst breach // the first loop; the fields below are about the longest one
	what  requestKey
	by    sim.NodeID // the router, if it is about binds
	from  sim.Time
	to    sim.Time
	times uint64
}

// requestKey is a kind of request about one terminator, whose id names the router; or the binds of a program over one
// connection to a router.
type requestKey struct {
	term model.TermID
	kind request
	host sim.NodeID
	conn sim.ConnID
}

// refusal is a request that was refused.
type refusal struct {
	router  sim.NodeID // that has refused a bind
	from    sim.Time   // first refusal of those in a row
	refused sim.Time   // newest refusal
	again   sim.Time   // when the request was repeated last
	waiting bool       // the request was not repeated since
	times   uint64     // how often it was repeated without a pause, in a row
}

// eachTerm visits the ids of a request or a reply.
func eachTerm(m *model.Msg, visit func(id model.TermID)) {
	if list, ok := m.Body.(*model.TermList); ok {
		for _, id := range list.Terms {
			visit(id)
		}
		return
	}
	visit(m.Term)
}

// refused handles the delivery of a reply.
func (l *loops) refused(s sim.Stamp, m *model.Msg) {
	eachTerm(m, func(id model.TermID) {
		a := requestKey{term: id, kind: requestOf(m)}
		switch m.Code {
		case model.OK:
			l.end(id) // what comes next is about another state of things
		case model.Failed:
			l.refuse(s, a, 0)
		default:
			delete(l.open, a)
		}
	})
}

func (l *loops) refuse(s sim.Stamp, a requestKey, by sim.NodeID) {
	if l.open == nil {
		l.open = map[requestKey]*refusal{}
	}
	if o := l.open[a]; o != nil {
		o.refused, o.waiting = s.At, true
		return
	}
	l.open[a] = &refusal{router: by, from: s.At, refused: s.At, waiting: true}
}

// pause returns how long a router must wait at least, so that it counts as a pause.
func (c *Checker) pause() sim.Duration { return c.cfg.Params.RequestTimeout / 10 }

// sent handles a request.
func (l *loops) sent(c *Checker, s sim.Stamp, m *model.Msg) {
	if len(l.open) == 0 {
		return
	}
	eachTerm(m, func(id model.TermID) {
		a := requestKey{term: id, kind: requestOf(m)}
		if !l.repeats(c, s, a) {
			return
		}
		place := int32(-1)
		if i := c.view.Term(id); i >= 0 {
			place = c.view.Terms[i].EntryPlace
		}
		l.worst.note(s, s.Node, place, id)
	})
}

// bound handles the request of a program to a router.
func (l *loops) bound(c *Checker, e *event) {
	a := requestKey{kind: asksBind, host: e.stamp.Node, conn: e.conn}
	if l.repeats(c, e.stamp, a) {
		l.by = l.open[a].router
		l.worst.note(e.stamp, e.stamp.Node, c.view.Place(c.view.Router(l.by), e.msg.Service, e.msg.N), 0)
	}
}

// unbound handles the end of a bind, unless the program has replaced it. One that lasted was no refusal.
func (l *loops) unbound(c *Checker, e *event) {
	a := requestKey{kind: asksBind, host: e.stamp.Node, conn: e.conn}
	if o := l.open[a]; o != nil && e.stamp.At.Sub(o.again) >= c.cfg.Params.RequestTimeout {
		delete(l.open, a)
	}
	if e.msg.Code != model.WhyNewer {
		l.refuse(e.stamp, a, e.peer)
	}
}

// repeats takes a request, and reports whether it belongs to a tight loop.
func (l *loops) repeats(c *Checker, s sim.Stamp, a requestKey) bool {
	o := l.open[a]
	if o == nil {
		return false
	}
	if !o.waiting || s.At.Sub(o.refused) >= c.pause() {
		delete(l.open, a)
		return false
	}
	o.waiting, o.again = false, s.At
	o.times++
	if span := s.At.Sub(o.from); span < c.cfg.Params.RequestTimeout || o.times <= c.repeatsMax(span) {
		return false
	}
	if o.times > l.times {
		l.what, l.from, l.to, l.times = a, o.from, s.At, o.times
	}
	return true
}

// end ends the loops about a terminator that was just created or removed, or whose router was told to host it or to
// stop.
func (l *loops) end(id model.TermID) {
	delete(l.open, requestKey{term: id, kind: asksCreate})
	delete(l.open, requestKey{term: id, kind: asksRemove})
}

// repeatsMax returns how often a request may be repeated without a pause within a span.
func (c *Checker) repeatsMax(span sim.Duration) uint64 {
	return c.controllers() + uint64(span/max(1, c.cfg.Params.RequestTimeout))
}

// controllers returns how many controllers a router can ask.
func (c *Checker) controllers() uint64 { return uint64(len(c.cfg.Controllers) + len(c.cfg.Spares)) }

func (l *loops) verdict(c *Checker) verdict.Verdict {
	v := l.worst.verdict(c, verdict.Witness)
	length := l.to.Sub(l.from)
	who, what := c.node(l.what.term.Router()), fmt.Sprintf("the %s request for %s", l.what.kind, c.id(l.what.term))
	if l.what.kind == asksBind {
		who, what = c.node(l.what.host), "the request to host through "+c.node(l.by)
	}
	v.Text = fmt.Sprintf("%s sent %s again and again, each time less than %s after it was refused, %d "+
		"times from %s for %s", who, what, span(c.pause()), l.times, point(l.from), span(length))
	v.Remark("with %s to ask and a request-timeout of %s, after which it would repeat what is not answered, it should "+
		"be %d at most", count(c.controllers(), "controller"), span(c.cfg.Params.RequestTimeout), c.repeatsMax(length))
	return v
}

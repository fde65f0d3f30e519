package reference

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Pauses before a request that failed is sent again: doubling from the first to the last, of which half is chance.
const (
	pauseFirst = 250 * sim.Millisecond
	pauseMax   = 30 * sim.Second
)

// fifo is a queue of entries.
type fifo struct {
	list []*claim
	head int
}

func (q *fifo) len() int { return len(q.list) - q.head }

func (q *fifo) push(t *claim) { q.list = append(q.list, t) }

func (q *fifo) pop() *claim {
	t := q.list[q.head]
	q.list[q.head] = nil
	q.head++
	if q.head == len(q.list) {
		q.list, q.head = q.list[:0], 0
	}
	return t
}

// unpop puts the entry back that was popped last.
func (q *fifo) unpop(t *claim) {
	if q.head == 0 {
		q.list = append([]*claim{t}, q.list...)
		return
	}
	q.head--
	q.list[q.head] = t
}

// enqueue queues an entry until there is a slot for its request.
func (r *registry) enqueue(t *claim) {
	if t.queued {
		return // wherever it waits, its state is looked at when its turn comes
	}
	t.queued = true
	if t.state == model.Deleting {
		r.removes.push(t)
	} else {
		r.creates.push(t)
	}
	r.wake()
}

// next returns the next entry of a queue whose state fits the queue. If an entry was decided otherwise in the
// meantime, it moves to the other queue.
func (r *registry) next(q *fifo, state model.State) *claim {
	for q.len() > 0 {
		t := q.pop()
		t.queued = false
		switch {
		case t.gone:
		case t.state == state:
			return t
		case t.state == model.Deleting || t.state == model.Establishing:
			r.enqueue(t)
		}
	}
	return nil
}

// pump sends requests while there are slots.
func (r *registry) pump() {
	for r.removes.len() > 0 && r.sendRemoves() {
	}
	for r.creates.len() > 0 && r.sendCreate() {
	}
	r.armDue()
}

// slot takes a place in the limiter's window. Without reliability there is no window.
func (r *registry) slot() (core.Slot, bool) {
	if !r.reliable {
		return 0, true
	}
	s := r.env.Limiter().Acquire()
	return s, s != 0
}

// sendCreate sends one create. It returns false if there is no slot.
func (r *registry) sendCreate() bool {
	t := r.next(&r.creates, model.Establishing)
	if t == nil {
		return true
	}
	slot, ok := r.slot()
	if !ok {
		t.queued = true
		r.creates.unpop(t)
		return false
	}
	if t.asked && !r.idempotent {
		t = r.renew(t)
	}
	m := model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: t.id, Service: t.key.Service, N: t.key.Index,
		Router: r.env.Self(), Index: t.gen,
	}
	if r.send([]*claim{t}, m, slot) {
		t.asked = true
	}
	return true
}

// renew replaces an entry by one with a new id, for another attempt (without idempotency). If the first attempt has
// made a row, the audit finds it.
func (r *registry) renew(t *claim) *claim {
	n := r.enter(r.newID(t.key), t.key)
	n.gen, n.tries, n.first = t.gen, t.tries, t.first
	r.hosted[t.key] = n
	r.leave(t, model.WhyReplaced)
	r.set(n, model.Establishing, model.WhyHost)
	return n
}

// sendRemoves sends one request that removes several terminators. It returns false if there is no slot.
func (r *registry) sendRemoves() bool {
	t := r.next(&r.removes, model.Deleting)
	if t == nil {
		return true
	}
	slot, ok := r.slot()
	if !ok {
		t.queued = true
		r.removes.unpop(t)
		return false
	}
	body := &model.TermList{}
	var terms []*claim
	for t != nil {
		terms = append(terms, t)
		body.Terms = append(body.Terms, t.id)
		if r.order {
			body.Gens = append(body.Gens, t.gen)
		}
		if int64(len(terms)) == r.env.Params().RemoveBatch {
			break
		}
		t = r.next(&r.removes, model.Deleting)
	}
	m := model.Msg{Kind: model.RemoveRequest, Req: r.env.NextReq(), Router: r.env.Self(), Body: body}
	if len(terms) == 1 {
		m.Term = terms[0].id
	}
	r.send(terms, m, slot)
	return true
}

// send sends a request and remembers it. It returns false if the request could not be sent.
func (r *registry) send(terms []*claim, m model.Msg, slot core.Slot) bool {
	ctrl := r.controller(terms[0].tries)
	code := model.NoChannel
	if ctrl != 0 {
		code = r.env.Send(ctrl, m)
	}
	if code == model.OK {
		for _, t := range terms {
			t.req = m.Req
			if t.first == 0 {
				t.first = m.Req
			}
		}
		if r.reliable {
			r.ops = append(r.ops, &asking{req: m.Req, kind: m.Kind, terms: terms, slot: slot,
				end: r.env.Now().Add(r.env.Params().RequestTimeout)})
		}
		return true
	}
	r.env.Limiter().Failed(slot)
	if r.reliable {
		for _, t := range terms {
			r.pause(t)
		}
	}
	return false
}

// controller chooses whom to ask. With sync that is the leader. But every second try goes to any controller, because
// the leader that the router knows may be gone.
func (r *registry) controller(tries int) sim.NodeID {
	if r.sync && (tries%2 == 0 || !r.reliable) {
		return r.env.ModelController()
	}
	return r.env.AnyController()
}

// pause makes an entry wait after a failure.
func (r *registry) pause(t *claim) {
	span := min(pauseFirst<<min(t.tries, 16), pauseMax)
	t.tries++
	t.req = 0
	t.at = r.env.Now().Add(span/2 + r.jitter(span/2))
	r.pauses.Push(paused{t.at, t})
}

// jitter draws a span between 0 and the given one.
func (r *registry) jitter(span sim.Duration) sim.Duration {
	return sim.Duration(r.env.Draw().Below(uint64(span) + 1))
}

// hasten shortens every pause, because the reason of the failures may be gone.
func (r *registry) hasten() {
	for _, t := range r.terms {
		if t.at == sim.Never {
			continue
		}
		t.tries = 0
		if at := r.env.Now().Add(r.jitter(r.env.Params().ReestablishWait)); at < t.at {
			t.at = at
			r.pauses.Push(paused{at, t})
		}
	}
	r.armDue()
}

// overdue ends the requests without an answer and the pauses whose time is over.
func (r *registry) overdue() {
	now := r.env.Now()
	for len(r.ops) > 0 && r.ops[0].end <= now {
		o := r.ops[0]
		r.ops[0] = nil
		r.ops = r.ops[1:]
		r.env.Limiter().Backoff(o.slot)
		for _, t := range o.terms {
			if t.req == o.req {
				r.pause(t)
			}
		}
	}
	for len(r.pauses) > 0 && r.pauses[0].at <= now {
		if p := r.pauses.Pop(); p.t.at == p.at {
			p.t.at = sim.Never
			r.enqueue(p.t)
		}
	}
}

// armDue arms the timer for the next request or pause that ends.
func (r *registry) armDue() {
	for len(r.pauses) > 0 && r.pauses[0].t.at != r.pauses[0].at {
		r.pauses.Pop()
	}
	at := sim.Never
	if len(r.ops) > 0 {
		at = r.ops[0].end
	}
	if len(r.pauses) > 0 {
		at = min(at, r.pauses[0].at)
	}
	if at != sim.Never && at < r.dueAt {
		r.dueAt = at
		r.env.Arm(dueTimer, max(0, at.Sub(r.env.Now())))
	}
}

// paused is an entry and when its pause ends. If the entry has another time by now, this one is out of date.
type paused struct {
	at sim.Time
	t  *claim
}

// Before puts the earliest pause first, and of equal ones that of the lower id.
func (p paused) Before(q paused) bool { return p.at < q.at || p.at == q.at && p.t.id < q.t.id }

package reference

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/optional"
	"gyre/sim"
)

var _ optional.Retrier = (*registry)(nil)

// Pauses before a request that failed is sent again: doubling from the first to the last, of which half is chance.
const (
	backoffFirst = 250 * sim.Millisecond
	backoffMax   = 30 * sim.Second
)

// fifo is a queue of entries.
type fifo struct {
	list []*entry
	head int
}

func (q *fifo) len() int { return len(q.list) - q.head }

func (q *fifo) push(t *entry) { q.list = append(q.list, t) }

func (q *fifo) pop() *entry {
	t := q.list[q.head]
	q.list[q.head] = nil
	q.head++
	if q.head == len(q.list) {
		q.list, q.head = q.list[:0], 0
	}
	return t
}

// unpop puts the entry back that was popped last.
func (q *fifo) unpop(t *entry) {
	if q.head == 0 {
		q.list = append([]*entry{t}, q.list...)
		return
	}
	q.head--
	q.list[q.head] = t
}

// enqueue queues an entry until there is a slot for its request.
func (r *registry) enqueue(t *entry) {
	if t.queued {
		return // wherever it waits, its state is looked at when its turn comes
	}
	t.queued = true
	if t.state == model.Deleting {
		r.removes.push(t)
	} else {
		r.creates.push(t)
	}
	r.scheduleFlush()
}

// popInState pops entries from q until it finds one in the given state, and returns that entry, or nil. An entry
// that has switched between Establishing and Deleting while it waited moves to the queue for its new state. Other
// entries are dropped.
func (r *registry) popInState(q *fifo, state model.State) *entry {
	for q.len() > 0 {
		t := q.pop()
		t.queued = false
		switch {
		case t.unregistered: // It has left the registry.
		case t.state == state:
			return t
		case t.state == model.Deleting || t.state == model.Establishing:
			r.enqueue(t)
		}
	}
	return nil
}

// sendQueued sends queued removes and then queued creates for as long as the limiter has slots, and arms the timer
// for the next timeout or retry.
func (r *registry) sendQueued() {
	for r.removes.len() > 0 && r.sendRemoves() {
	}
	for r.creates.len() > 0 && r.sendCreate() {
	}
	r.armDue()
}

// acquireSlot takes a place in the limiter's window. Without reliability there is no window.
func (r *registry) acquireSlot() (core.Slot, bool) {
	if !r.reliable {
		return 0, true
	}
	s := r.env.Limiter().Acquire()
	return s, s != 0
}

// sendCreate sends the request for the next queued create, if there is one. Unless ids are derived from keys
// (r.idempotent), a repeated attempt uses a new id. It returns false, leaving the entry in the queue, only if the
// rate limiter is full.
func (r *registry) sendCreate() bool {
	t := r.popInState(&r.creates, model.Establishing)
	if t == nil {
		return true
	}
	slot, ok := r.acquireSlot()
	if !ok {
		t.queued = true
		r.creates.unpop(t)
		return false
	}
	if t.createSent && !r.idempotent {
		t = r.replaceWithNewID(t)
	}
	m := model.Msg{
		Kind: model.CreateRequest, Req: r.env.NextReq(), Term: t.id, Service: t.key.Service, N: t.key.Index,
		Router: r.env.Self(), Index: t.gen, // The generation lets the log reject an outdated request.
	}
	if r.send([]*entry{t}, m, slot) {
		t.createSent = true
	}
	return true
}

// replaceWithNewID replaces an entry by one with a new id, for another attempt (without idempotency). If the first
// attempt has made a row, the audit finds it.
func (r *registry) replaceWithNewID(t *entry) *entry {
	n := r.addEntry(r.newID(t.key), t.key)
	n.gen, n.failures, n.firstReq = t.gen, t.failures, t.firstReq
	r.hosted[t.key] = n
	r.removeEntry(t, model.WhyReplaced)
	r.setState(n, model.Establishing, model.WhyHost)
	return n
}

// sendRemoves sends one request for up to RemoveBatch queued removes. It returns false, leaving them in the queue,
// if the limiter has no slot.
func (r *registry) sendRemoves() bool {
	t := r.popInState(&r.removes, model.Deleting)
	if t == nil {
		return true
	}
	slot, ok := r.acquireSlot()
	if !ok {
		t.queued = true
		r.removes.unpop(t)
		return false
	}
	body := &model.TermList{}
	var terms []*entry
	for t != nil {
		terms = append(terms, t)
		body.Terms = append(body.Terms, t.id)
		// The generations let the controller reject a remove that a newer decision has overtaken.
		if r.ordered {
			body.Gens = append(body.Gens, t.gen)
		}
		if int64(len(terms)) == r.env.Params().RemoveBatch {
			break
		}
		t = r.popInState(&r.removes, model.Deleting)
	}
	m := model.Msg{Kind: model.RemoveRequest, Req: r.env.NextReq(), Router: r.env.Self(), Body: body}
	if len(terms) == 1 {
		m.Term = terms[0].id
	}
	r.send(terms, m, slot)
	return true
}

// send sends request m, which is about the given terminators, to a controller, and reports whether it was sent. If
// not, it releases the rate limiter's slot. With the option r.reliable, a sent request is tracked for a timeout,
// and an unsent one is retried after a backoff.
func (r *registry) send(terms []*entry, m model.Msg, slot core.Slot) bool {
	ctrl := r.chooseController(terms[0].failures)
	code := model.NoChannel
	if ctrl != 0 {
		code = r.env.Send(ctrl, m)
	}
	if code == model.OK {
		for _, t := range terms {
			t.req = m.Req
			if t.firstReq == noRequest {
				t.firstReq = m.Req
			}
		}
		if r.reliable {
			r.inflight = append(r.inflight, &request{req: m.Req, kind: m.Kind, terms: terms, slot: slot,
				deadline: r.env.Now().Add(r.env.Params().RequestTimeout)})
		}
		return true
	}
	r.env.Limiter().Failed(slot)
	if r.reliable {
		for _, t := range terms {
			r.backOff(t)
		}
	}
	return false
}

// chooseController chooses whom to ask. With sync that is the leader. But every second try goes to any controller,
// because the leader that the router knows may be gone.
func (r *registry) chooseController(tries int) sim.NodeID {
	if r.rejectsStale && (tries%2 == 0 || !r.reliable) {
		return r.env.ModelController()
	}
	return r.env.AnyController()
}

// backOff schedules a retry of t after a failure, with exponential backoff and jitter.
func (r *registry) backOff(t *entry) { r.backOffFor(t, 0) }

// backOffFor is backOff with a lower bound for the span from which the pause is drawn.
func (r *registry) backOffFor(t *entry, least sim.Duration) {
	span := max(least, min(backoffFirst<<min(t.failures, 16), backoffMax))
	t.failures++
	t.req = 0
	t.retryAt = max(t.notBefore, r.env.Now().Add(span/2+r.jitter(span/2)))
	r.retries.Push(retry{t.retryAt, t})
}

// jitter draws a span between 0 and the given one.
func (r *registry) jitter(span sim.Duration) sim.Duration {
	return sim.Duration(r.env.Draw().Below(uint64(span) + 1))
}

// shortenBackoffs brings pending retries forward after a controller has connected, because the cause of the
// failures may be gone. It also resets each backoff.
func (r *registry) shortenBackoffs() {
	for _, t := range r.terms {
		// Reset the count even if no retry is pending, or the pause after the next failure would still be long.
		t.failures, t.timeouts = 0, 0
	}
	r.RetrySoon()
}

// RetrySoon moves each pending retry to a random time within ReestablishWait, if that is earlier. The router calls it
// when it turns to another controller.
func (r *registry) RetrySoon() {
	for _, t := range r.terms {
		if t.retryAt == sim.Never {
			continue
		}
		soon := r.env.Now().Add(r.jitter(r.env.Params().ReestablishWait))
		if at := max(t.notBefore, soon); at < t.retryAt {
			t.retryAt = at
			r.retries.Push(retry{at, t})
		}
	}
	r.armDue()
}

// handleDue times out unanswered requests, whose entries then back off, and queues the entries whose backoff is
// over.
func (r *registry) handleDue() {
	now := r.env.Now()
	for len(r.inflight) > 0 && r.inflight[0].deadline <= now {
		expired := r.inflight[0]
		r.inflight[0] = nil
		r.inflight = r.inflight[1:]
		r.env.Limiter().Backoff(expired.slot)
		for _, t := range expired.terms {
			if t.req == expired.req { // Otherwise a newer request or decision has replaced this one.
				// The request may have been written all the same, so this pause has to outgrow any delay.
				r.backOffFor(t, backoffFirst<<min(t.timeouts, 20))
				t.timeouts++
			}
		}
	}
	for len(r.retries) > 0 && r.retries[0].at <= now {
		if due := r.retries.Pop(); !due.stale() {
			due.t.retryAt = sim.Never
			r.enqueue(due.t)
		}
	}
}

// stale reports whether the retry has been rescheduled or canceled since it was pushed.
func (p retry) stale() bool { return p.t.retryAt != p.at }

// armDue arms the timer for the earliest request timeout or retry. It first discards retries from the top of the
// heap that have been rescheduled or canceled.
func (r *registry) armDue() {
	for len(r.retries) > 0 && r.retries[0].stale() {
		r.retries.Pop()
	}
	at := sim.Never
	if len(r.inflight) > 0 {
		at = r.inflight[0].deadline
	}
	if len(r.retries) > 0 {
		at = min(at, r.retries[0].at)
	}
	if at != sim.Never && at < r.dueAt {
		r.dueAt = at
		r.env.Arm(dueTimer, max(0, at.Sub(r.env.Now())))
	}
}

// retry is an entry and the time at which its backoff ends. It is stale if the entry's retryAt has changed since.
type retry struct {
	at sim.Time
	t  *entry
}

// Before puts the earliest pause first, and of equal ones that of the lower id.
func (p retry) Before(q retry) bool { return p.at < q.at || p.at == q.at && p.t.id < q.t.id }

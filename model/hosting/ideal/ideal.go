// Package ideal has the hosting registry of the algorithm ideal, which model.IdealAlgorithm explains. The registry asks
// for each terminator to be created, or deleted, until a controller confirms it. It can be this simple because the
// controllers know what each router should host.
package ideal

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/bykey"
	"gyre/sim"
)

// registry is the hosting registry of one router.
type registry struct {
	env     core.Env
	terms   []*term  // ascending by id
	timerAt sim.Time // when the timer fires; Never: not armed
}

// term is a terminator that is hosted, or was.
type term struct {
	id      model.TermID
	key     core.Key
	state   model.State
	closed  bool
	req     uint64   // request under way; 0 is none
	first   uint64   // the first request since the state has changed; 0 is none
	repeats int      // requests in a row that have had no answer
	retryAt sim.Time // retryAt is the earliest time for the next request.
}

const (
	timer          uint32 = 0
	maxInFlight           = 8              // how many requests may be under way
	sendRetryDelay        = 1 * sim.Second // after a send that failed
	// steadyRepeats is after how many unanswered requests the timeout begins to double. Each may have left an entry in
	// the log, so it has to outgrow any delay.
	steadyRepeats = 6
)

// New returns the registry.
func New(env core.Env) core.Registry { return &registry{env: env, timerAt: sim.Never} }

// Boot implements Registry. Ids need no cache.
func (r *registry) Boot(map[core.Key]model.TermID) {}

// Host implements Registry. If the terminator was closed in the same step, nothing happens to it.
func (r *registry) Host(key core.Key) {
	id := model.IdealTerm(r.env.Self(), key.Service, key.Index)
	i, found := r.find(id)
	if !found {
		r.terms = slices.Insert(r.terms, i, &term{id: id, key: key, closed: true})
	}
	r.terms[i].closed = false
	r.wakeWithin(0)
}

// Close implements Registry.
func (r *registry) Close(key core.Key) {
	if i, found := r.find(model.IdealTerm(r.env.Self(), key.Service, key.Index)); found {
		r.terms[i].closed = true
		r.wakeWithin(0)
	}
}

// CreateReply implements Registry.
func (r *registry) CreateReply(_ sim.NodeID, m *model.Msg) {
	if t := r.matchReply(m); t != nil && m.Code == model.OK {
		r.setState(t, model.Established, model.WhyCreated)
	}
	r.sendDueRequests()
}

// RemoveReply implements Registry.
func (r *registry) RemoveReply(_ sim.NodeID, m *model.Msg) {
	if t := r.matchReply(m); t != nil && m.Code == model.OK {
		r.setState(t, model.Absent, model.WhyRemoved)
		r.dropDeleted()
	}
	r.sendDueRequests()
}

// matchReply returns the terminator whose newest request m answers, or nil if the reply is out of date. It ends
// that request and sets the earliest time for a retry. The success of an earlier request for the same change counts
// too, or a controller that answers only after the timeout would be asked for ever.
func (r *registry) matchReply(m *model.Msg) *term {
	i, found := r.find(m.Term)
	if !found {
		return nil
	}
	t := r.terms[i]
	if isLateSuccess := m.Code == model.OK && t.first != 0 && m.Req >= t.first; t.req != m.Req && !isLateSuccess {
		return nil
	}
	t.req, t.repeats, t.retryAt = 0, 0, r.env.Now().Add(model.IdealRetry)
	return t
}

// Valid implements Registry.
func (r *registry) Valid(id model.TermID) bool {
	_, found := r.find(id)
	return found
}

// SessionsRemoved implements Registry: there are no sessions.
func (r *registry) SessionsRemoved(sim.NodeID, []model.Token) {}

// CtrlEvent implements Registry: a controller may have connected.
func (r *registry) CtrlEvent(core.Event, sim.NodeID) {
	for _, t := range r.terms {
		if t.repeats > steadyRepeats {
			t.repeats, t.retryAt = 0, r.env.Now()
		}
	}
	r.wakeWithin(0)
}

// Expire handles the registry's only timer. It starts deleting the terminators that were closed, starts creating
// those that were hosted, and sends the requests that are due. Host and Close leave this work to the timer, so
// that a Close and a Host in one step cancel out.
func (r *registry) Expire(uint32) {
	r.timerAt = sim.Never
	r.dropDeleted()
	for _, t := range r.terms {
		switch {
		case t.closed && t.state != model.Deleting:
			r.setState(t, model.Deleting, model.WhyClose)
			t.req, t.retryAt = 0, r.env.Now()
		case !t.closed && (t.state == model.Deleting || t.state == model.Absent):
			r.setState(t, model.Establishing, model.WhyHost)
			t.req, t.retryAt = 0, r.env.Now()
		}
	}
	r.sendDueRequests()
}

// dropDeleted forgets terminators that are closed and deleted.
func (r *registry) dropDeleted() {
	r.terms = slices.DeleteFunc(r.terms, func(t *term) bool { return t.closed && t.state == model.Absent })
}

// sendDueRequests sends a create or remove request for each terminator that needs one now, keeping at most maxInFlight
// requests in flight. It arms the timer for the earliest retry.
func (r *registry) sendDueRequests() {
	now, wakeAt := r.env.Now(), sim.Never
	inflight := r.countInFlight(now)
	for _, t := range r.terms {
		if t.state == model.Established || t.state == model.Absent {
			continue // It needs no request.
		}
		if isDue := t.retryAt <= now; isDue && inflight < maxInFlight {
			sent := r.sendRequest(t) // On success, this moves t.retryAt to the request's timeout.
			if !sent {
				wakeAt = min(wakeAt, now.Add(sendRetryDelay))
				break
			}
			inflight++
		}
		// A request that is due but over the limit needs no timer: it waits until another one has ended.
		if t.retryAt > now {
			wakeAt = min(wakeAt, t.retryAt)
		}
	}
	if wakeAt != sim.Never {
		r.wakeWithin(wakeAt.Sub(now))
	}
}

// countInFlight returns the number of requests that have neither been answered nor timed out.
func (r *registry) countInFlight(now sim.Time) int {
	n := 0
	for _, t := range r.terms {
		if unanswered := t.req != 0; unanswered && now < t.retryAt {
			n++
		}
	}
	return n
}

// sendRequest sends a create for a terminator that is Establishing, or else a remove, and sets its retry time. It
// reports whether the request was sent.
func (r *registry) sendRequest(t *term) bool {
	ctrl := r.env.ModelController()
	if ctrl == 0 {
		return false
	}
	m := model.Msg{Kind: model.RemoveRequest, Req: r.env.NextReq(), Term: t.id, Router: r.env.Self()}
	if t.state == model.Establishing {
		m.Kind, m.Service, m.N = model.CreateRequest, t.key.Service, t.key.Index
	}
	if r.env.Send(ctrl, m) != model.OK {
		return false
	}
	if t.req != 0 {
		t.repeats++
	}
	timeout := max(r.env.Params().RequestTimeout, model.IdealRetry) << min(max(0, t.repeats-steadyRepeats), 16)
	t.req, t.retryAt = m.Req, r.env.Now().Add(timeout)
	if t.first == 0 {
		t.first = m.Req
	}
	return true
}

// wakeWithin makes the timer fire no later than after a while.
func (r *registry) wakeWithin(after sim.Duration) {
	if at := r.env.Now().Add(after); at < r.timerAt {
		r.timerAt = at
		r.env.Arm(timer, after)
	}
}

// Run implements Registry: there are no jobs.
func (r *registry) Run(model.Msg) {}

// Task implements Registry: there are no tasks.
func (r *registry) Task(model.Msg) {}

// IDCache implements Registry: nothing.
func (r *registry) IDCache() map[core.Key]model.TermID { return nil }

// Entries implements Registry.
func (r *registry) Entries(visit func(id model.TermID, key core.Key, state model.State)) {
	for _, t := range r.terms {
		visit(t.id, t.key, t.state)
	}
}

var _ bykey.Lister = (*registry)(nil)

// EntriesOf implements bykey.Lister.
func (r *registry) EntriesOf(key core.Key, visit func(id model.TermID, key core.Key, state model.State)) {
	if i, found := r.find(model.IdealTerm(r.env.Self(), key.Service, key.Index)); found {
		visit(r.terms[i].id, key, r.terms[i].state)
	}
}

func (r *registry) find(id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(r.terms, id, func(t *term, id model.TermID) int { return cmp.Compare(t.id, id) })
}

// setState changes the state of a terminator.
func (r *registry) setState(t *term, state model.State, why model.Code) {
	r.env.Note(model.Msg{
		Kind: model.NoteState, Term: t.id, Service: t.key.Service, N: t.key.Index,
		From: t.state, State: state, Code: why,
	})
	t.state, t.first, t.repeats = state, 0, 0
}

// Canon writes the registry to a fingerprint, by which the simulator detects that a state recurs. A retry time is
// included only while it can still matter. Request numbers only grow, so c.Same leaves them out of the fingerprint.
func (r *registry) Canon(c *sim.Canon) {
	core.CanonTime(c, "", r.timerAt)
	c.Int("terms", int64(len(r.terms)))
	for _, t := range r.terms {
		c.Ref("", model.ClassTerm, uint64(t.id))
		c.Kind(uint64(t.state), t.state.String())
		c.Flag("closed", t.closed)
		c.Flag("asked", t.req != 0)
		if t.retryAt > r.env.Now() && t.state != model.Established {
			c.When("again", t.retryAt)
		}
		c.Same(func(c *sim.Canon) { c.Count("req", t.req, t.req) })
		if t.repeats > 0 {
			c.Int("repeats", int64(t.repeats))
		}
		if t.first != 0 {
			c.Same(func(c *sim.Canon) { c.Count("first", t.first, t.first) })
		}
	}
}

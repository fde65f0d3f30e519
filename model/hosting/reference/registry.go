package reference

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
	desired core.Desirer

	rejectsStale, ordered, reliable, idempotent bool // the cures that are on

	serial           uint32 // of ids, in this life, without idempotency
	generationCount  uint32 // generations given in this life
	generationOffset uint64 // added to each generation, to be larger than one that was seen in the log
	seenIndex        uint64 // newest log index in any answer

	terms  []*entry            // the registry, ascending by id
	byKey  bykey.Index[*entry] // the same
	hosted map[core.Key]*entry // the terminators that should exist

	decided  []*entry          // entries with a decision of this instant
	creates  fifo              // entries whose create waits for a slot
	removes  fifo              // entries whose remove waits for a slot
	retries  model.Heap[retry] // entries that failed, by the time to ask again; some are out of date
	inflight []*request        // requests under way

	flushAt, dueAt, auditAt sim.Time // when the timers fire; Never: not armed
	auditReq                uint64   // request under way, or 0
	missedAudits            int      // audits in a row without a usable answer

	nextFollower sim.NodeID // to be audited, or 0; see controllerToAudit
}

// entry is the registry's record of one terminator.
type entry struct {
	id         model.TermID
	key        core.Key
	state      model.State
	gen        uint64   // generation of the newest decision
	firstReq   uint64   // first request about that decision; 0: none was sent
	req        uint64   // newest request; 0: none is under way
	retryAt    sim.Time // retryAt is when the backoff ends, or Never.
	notBefore  sim.Time // no retry comes earlier, even if the backoff is cut short; see refusalPause
	failures   int      // how many in a row have failed
	timeouts   int      // how many of those have had no answer
	createSent bool     // a create with this id may have been sent
	closed     bool     // the newest decision is to delete it
	// decisionPending is set while the entry is in registry.decided, waiting for flushDecisions.
	decisionPending bool
	queued          bool // it is in creates or removes
	unregistered    bool // it left the registry
}

// request is a create or remove that is in flight.
type request struct {
	req      uint64
	kind     model.Kind
	terms    []*entry
	slot     core.Slot
	deadline sim.Time
}

// Timers of the registry.
const (
	flushTimer uint32 = iota
	dueTimer
	auditTimer
)

// New returns the registry.
func New(env core.Env) core.Registry {
	desired, ok := env.(core.Desirer)
	sim.Assert(ok, "the reference needs to know how new its desired set is")
	off := env.Without()
	return &registry{
		env: env, desired: desired, hosted: map[core.Key]*entry{},
		rejectsStale: !off.Has(model.Sync), ordered: !off.Has(model.Order), reliable: !off.Has(model.Reliability),
		idempotent: !off.Has(model.Idempotency),
		flushAt:    sim.Never, dueAt: sim.Never, auditAt: sim.Never,
	}
}

// Boot implements Registry. Nothing is needed from an earlier life: ids are computed, and generations start above it.
func (r *registry) Boot(map[core.Key]model.TermID) {}

// Host records the decision to host the terminator for key. The request is sent after all other calls at this
// virtual time. Host reuses the entry that is hosted already. If ids are derived from keys (r.idempotent), it also
// reuses an entry that is still being deleted.
func (r *registry) Host(key core.Key) {
	t := r.hosted[key]
	if t == nil && r.idempotent {
		if i, found := r.find(model.StableID(r.env.Self(), key.Service, key.Index)); found {
			t = r.terms[i]
		}
	}
	if t == nil {
		t = r.addEntry(r.newID(key), key)
	}
	r.hosted[key] = t
	t.closed = false
	r.markDecided(t)
}

// Close implements Registry. What becomes of it is seen at the end of the instant: an edit closes and hosts again.
func (r *registry) Close(key core.Key) {
	t := r.hosted[key]
	if t == nil {
		return
	}
	delete(r.hosted, key)
	t.closed = true
	r.markDecided(t)
}

// newID returns the id for a key.
func (r *registry) newID(key core.Key) model.TermID {
	if r.idempotent {
		return model.StableID(r.env.Self(), key.Service, key.Index)
	}
	r.serial++
	return model.NewTermID(r.env.Self(), r.env.Life(), r.serial)
}

// addEntry makes an entry.
func (r *registry) addEntry(id model.TermID, key core.Key) *entry {
	t := &entry{id: id, key: key, retryAt: sim.Never}
	i, found := r.find(id)
	sim.Assert(!found, "terminator %d is entered twice", id)
	r.terms = slices.Insert(r.terms, i, t)
	r.byKey.Add(key, t)
	return t
}

// markDecided notes that t was hosted or closed. The decision takes effect at the end of the instant, so that a
// close followed by a host is one decision.
func (r *registry) markDecided(t *entry) {
	if !t.decisionPending {
		t.decisionPending = true
		r.decided = append(r.decided, t)
	}
	r.scheduleFlush()
}

// scheduleFlush has what was decided carried out at the end of the instant.
func (r *registry) scheduleFlush() {
	if r.flushAt == sim.Never {
		r.flushAt = r.env.Now()
		r.env.Arm(flushTimer, 0)
	}
}

// nextGeneration returns the next generation, or none without order.
func (r *registry) nextGeneration() uint64 {
	if !r.ordered {
		return 0
	}
	r.generationCount++
	return r.generationOffset + model.NewGeneration(r.env.Life(), r.generationCount)
}

// startGeneration gives t a new generation and forgets its requests and backoff, so that replies to earlier
// decisions are ignored.
func (r *registry) startGeneration(t *entry) {
	t.notBefore, t.timeouts = 0, 0
	t.gen, t.firstReq, t.req, t.failures, t.retryAt = r.nextGeneration(), 0, 0, 0, sim.Never
}

// flushDecisions acts on the terminators that were hosted or closed in this instant. Each gets a new generation,
// which lets the log reject requests about earlier decisions, and the state Establishing or Deleting. Its request
// is queued.
func (r *registry) flushDecisions() {
	list := r.decided
	r.decided = nil
	for _, t := range list {
		t.decisionPending = false
		if t.unregistered {
			continue
		}
		r.startGeneration(t)
		if t.closed {
			r.setState(t, model.Deleting, model.WhyClose)
		} else {
			r.setState(t, model.Establishing, model.WhyHost)
		}
		r.enqueue(t)
	}
}

// Valid implements Registry: no controller asks.
func (r *registry) Valid(id model.TermID) bool {
	_, found := r.find(id)
	return found
}

// SessionsRemoved implements Registry: there are no sessions.
func (r *registry) SessionsRemoved(sim.NodeID, []model.Token) {}

// CtrlEvent reacts when a controller connects, reconnects or becomes the leader. It starts the periodic audits, which
// compare the router's terminators with the database. If the registry retries lost requests (r.reliable), it also
// retries sooner, since the new connection may succeed where the old one failed.
func (r *registry) CtrlEvent(ev core.Event, _ sim.NodeID) {
	if ev == core.Disconnected {
		return
	}
	if auditsStarted := r.auditAt != sim.Never; !auditsStarted {
		r.scheduleAudit(r.env.Params().SettleCheck)
	}
	if r.reliable {
		r.hastenAudit()
		r.shortenBackoffs()
	}
}

// hastenAudit forgets the missed audits, and moves the next one to a random time within ReestablishWait if that is
// earlier. The time is random so that a thousand routers do not act at once.
func (r *registry) hastenAudit() {
	r.missedAudits = 0
	delay := r.jitter(r.env.Params().ReestablishWait)
	if r.env.Now().Add(delay) < r.auditAt {
		r.scheduleAudit(delay)
	}
}

// Expire implements Registry. It handles the timer for decisions, timeouts or the audit, and then sends whatever
// is queued.
func (r *registry) Expire(timer uint32) {
	switch timer {
	case flushTimer:
		r.flushAt = sim.Never
		r.flushDecisions()
	case dueTimer:
		r.dueAt = sim.Never
		r.handleDue()
	case auditTimer:
		r.auditAt = sim.Never
		r.startAudit()
	}
	r.sendQueued()
}

// Run implements Registry: it uses no pool.
func (r *registry) Run(job model.Msg) { sim.Assert(false, "no job %d was queued", job.Req) }

// Task implements Registry: it has no goroutines.
func (r *registry) Task(task model.Msg) { sim.Assert(false, "no task %d was started", task.Aux) }

// IDCache implements Registry: nothing to save.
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
	for _, t := range r.byKey.Of(key, r.terms, func(t *entry) core.Key { return t.key }) {
		visit(t.id, t.key, t.state)
	}
}

func (r *registry) find(id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(r.terms, id, func(t *entry, id model.TermID) int { return cmp.Compare(t.id, id) })
}

// setState changes the state of an entry.
func (r *registry) setState(t *entry, state model.State, why model.Code) {
	if t.state == state {
		return
	}
	r.env.Note(model.Msg{
		Kind: model.NoteState, Term: t.id, Service: t.key.Service, N: t.key.Index, From: t.state, State: state, Code: why,
	})
	t.state = state
}

// removeEntry takes an entry out of the registry.
func (r *registry) removeEntry(t *entry, why model.Code) {
	i, found := r.find(t.id)
	sim.Assert(found && r.terms[i] == t, "terminator %d is not in the registry", t.id)
	r.terms = slices.Delete(r.terms, i, i+1)
	r.byKey.Remove(t.key, t)
	r.setState(t, model.Absent, why)
	t.unregistered = true
}

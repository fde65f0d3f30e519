package sessions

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
	profile
	env      core.Env
	bootTime sim.Time
	serial   uint32 // ids made in this life

	terms       []*term            // the terminators of the tunneler, ascending by id
	byKey       bykey.Index[*term] // the same
	hosted      map[core.Key]*term // the host control each key was given
	calls       []call             // of the service listener, which makes one at a time
	blockedCall *fiber             // the call in progress blocks the listener
	callAt      sim.Time           // when it looks for room in the pool's queue again; Never: it does not

	timers        core.Timers[fiber]
	fibers        []*fiber          // ascending by serial
	awaitingReply map[uint64]*fiber // by request, who waits for the reply to a removal
	lastFiber     uint64            // serial of the newest

	sessionState
	reestablishRunner
	sweepAt sim.Time // when closed entries leave the map; Never: there are none
}

// term is a tunnelTerminator.
type term struct {
	id              model.TermID
	key             core.Key
	created         bool
	closed          bool
	onClose         onClose     // closeCallback
	createdSignal   bool        // notifyCreated, a channel of one, is full
	createdWaiters  []*fiber    // receivers of it, in order of arrival
	removesInFlight int         // how many removals are under way
	notedState      model.State // as last noted
	unregistered    bool        // from the map
}

// call is a call of the service listener.
type call struct {
	close bool
	key   core.Key
}

// Timers of the registry; those of the fibers follow.
const (
	callTimer uint32 = iota
	runnerTimer
	sweepTimer
	validationTimer
	fiberTimers
)

// fiberTask in Msg.Aux names a fiber by its serial in Req.
const fiberTask uint64 = 1

// New returns the registry of a release.
func New(release model.Release, env core.Env) core.Registry {
	return &registry{
		profile: profileOf(release), env: env, hosted: map[core.Key]*term{}, awaitingReply: map[uint64]*fiber{},
		timers: core.Timers[fiber]{Base: fiberTimers}, callAt: sim.Never,
		sessionState:      sessionState{lastSessionOf: map[model.ServiceID]uint64{}},
		reestablishRunner: reestablishRunner{resumeAt: sim.Never},
		sweepAt:           sim.Never,
	}
}

// Boot implements Registry. Ids are not kept over a restart.
func (r *registry) Boot(map[core.Key]model.TermID) { r.bootTime = r.env.Now() }

// Host implements Registry.
func (r *registry) Host(key core.Key) { r.enqueueCall(call{key: key}) }

// Close implements Registry.
func (r *registry) Close(key core.Key) { r.enqueueCall(call{close: true, key: key}) }

// enqueueCall runs a call once those before it have returned, because the service listener is one goroutine.
func (r *registry) enqueueCall(c call) {
	r.calls = append(r.calls, c)
	r.runQueuedCalls()
}

// runQueuedCalls runs the queued calls to host or close a terminator, in order, until one of them blocks.
func (r *registry) runQueuedCalls() {
	for r.blockedCall == nil && len(r.calls) > 0 {
		c := r.calls[0]
		r.calls = r.calls[1:]
		if c.close {
			r.close(c.key)
		} else {
			r.host(c.key)
		}
	}
}

// host starts hosting a terminator for key (HostService). Every call adds a terminator with a new id, and gives
// the worker pool a simulated goroutine (fiber) that creates it. While the pool's queue is full, this call counts
// as blocked (r.blockedCall), and later calls to host or close wait.
func (r *registry) host(key core.Key) {
	r.serial++
	t := &term{id: model.NewTermID(r.env.Self(), r.env.Life(), r.serial), key: key}
	r.terms = append(r.terms, t)
	r.byKey.Add(key, t)
	r.hosted[key] = t
	r.noteState(t, model.WhyHost)
	f := r.newFiber(establish, t)
	if r.startWithoutPool(f) { // only with the modelled bug B14
		return
	}
	r.makePoolJob(f)
	if !r.env.Queue(f.job) {
		r.blockedCall = f
		r.callLater()
	}
}

// callLater looks for room in the pool's queue again: HostService waits for it as long as it takes.
func (r *registry) callLater() {
	r.callAt = r.env.Now().Add(core.SendPoll)
	r.env.Arm(callTimer, core.SendPoll)
}

// callExpired tries again to queue the job of the blocked call. If that succeeds, the later calls can run.
func (r *registry) callExpired() {
	r.callAt = sim.Never
	if !r.env.Queue(r.blockedCall.job) {
		r.callLater()
		return
	}
	r.blockedCall = nil
	r.runQueuedCalls()
}

// CreateReply handles a controller's confirmation of a create (HandleTunnelResponse). It marks the terminator as
// created, ties it to the session that the reply names, and wakes a goroutine that waits for it. Controllers of
// these releases do not answer a failed create.
func (r *registry) CreateReply(_ sim.NodeID, m *model.Msg) {
	t := r.find(m.Term)
	if t == nil || m.Code != model.OK {
		return
	}
	if r.tracksSessions {
		sessionID := m.Index // the next create of this service sends it along
		r.lastSessionOf[t.key.Service] = sessionID
	}
	if !t.created {
		t.created = true
		r.noteState(t, model.WhyCreated)
		// When the session ends, the terminator is created anew. The result says how to clean up if it is closed first.
		t.onClose = r.addSessionListener(m.Token, t)
	}
	r.notifyCreated(t)
}

// RemoveReply implements Registry. A failure is only logged. A reply after the timeout is dropped.
func (r *registry) RemoveReply(_ sim.NodeID, m *model.Msg) {
	if f := r.awaitingReply[m.Req]; f != nil {
		r.finishRemove(f)
	}
}

// Expire dispatches an expired timer to its handler. Timers without a case here belong to simulated goroutines
// (fibers).
func (r *registry) Expire(timer uint32) {
	switch timer {
	case callTimer:
		r.callExpired()
	case runnerTimer:
		r.runnerExpired()
	case sweepTimer:
		r.sweep()
	case validationTimer:
		r.runDueValidations()
	default:
		r.fiberExpired(timer)
	}
}

// Run implements Registry: a worker of the pool has the job.
func (r *registry) Run(job model.Msg) { r.startFiber(job.Req) }

// Task implements Registry: a goroutine of its own starts.
func (r *registry) Task(task model.Msg) { r.startFiber(task.Req) }

func (r *registry) startFiber(serial uint64) {
	i, found := r.findFiber(serial)
	sim.Assert(found && r.fibers[i].stage == ready, "fiber %d cannot start", serial)
	if f := r.fibers[i]; f.kind == removeThenContinue {
		r.startRemove(f, model.WhySession)
	} else {
		r.establishWithRetry(f)
	}
}

// IDCache implements Registry: there is none.
func (r *registry) IDCache() map[core.Key]model.TermID { return nil }

// Entries implements Registry.
func (r *registry) Entries(visit func(id model.TermID, key core.Key, state model.State)) {
	for _, t := range r.terms {
		visit(t.id, t.key, t.notedState)
	}
}

var _ bykey.Lister = (*registry)(nil)

// EntriesOf implements bykey.Lister.
func (r *registry) EntriesOf(key core.Key, visit func(id model.TermID, key core.Key, state model.State)) {
	for _, t := range r.byKey.Of(key, r.terms, func(t *term) core.Key { return t.key }) {
		visit(t.id, t.key, t.notedState)
	}
}

// Look implements Looker.
func (r *registry) Look(id model.TermID) (core.Looks, bool) {
	t := r.find(id)
	if t == nil {
		return core.Looks{}, false
	}
	return core.Looks{State: t.notedState, Created: t.created, Closed: t.closed}, true
}

func (r *registry) find(id model.TermID) *term {
	i, found := slices.BinarySearchFunc(r.terms, id, func(t *term, id model.TermID) int {
		return cmp.Compare(t.id, id)
	})
	if !found {
		return nil
	}
	return r.terms[i]
}

// noteState reports t's state to observers if it has changed since the last report.
func (r *registry) noteState(t *term, why model.Code) {
	state := t.state()
	if state == t.notedState {
		return
	}
	r.env.Note(model.Msg{
		Kind: model.NoteState, Term: t.id, Service: t.key.Service, N: t.key.Index,
		From: t.notedState, State: state, Code: why,
	})
	t.notedState = state
}

// state derives the state of a terminator from its flags. A closed terminator is being deleted, whatever its created
// flag says, although a validation still finds it until the next sweep.
func (t *term) state() model.State {
	switch {
	case t.unregistered:
		return model.Absent
	case t.removesInFlight > 0 || t.closed:
		return model.Deleting
	case t.created:
		return model.Established
	default:
		return model.Establishing
	}
}

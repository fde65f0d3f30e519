package loop

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/bykey"
	"gyre/sim"
)

// registry is the hosting registry of one router.
type registry struct {
	profile
	core.RunLoop[*term]
	env      core.Env
	bootTime sim.Time
	serial   uint32 // ids made in this life

	hasRemoved bool // it has begun to remove a terminator in this life; only the fix for S36 reads it

	terms            []*term                   // the registry, ascending by id
	byKey            bykey.Index[*term]        // the same
	hosted           map[core.Key]*term        // the host control each key was given
	idCache          map[core.Key]model.TermID // terminator id cache
	numAwaitingReply int                       // counts the terms that are Establishing or Deleting.

	// The establish set has two parts. Its members that still settle are in recentlyHosted, among all terminators that
	// were hosted less than the settle time ago, in the order of hosting. The others are in establishSet.
	recentlyHosted []*term
	numSettling    int     // how many of recentlyHosted are in the establish set
	establishSet   []*term // ascending by id
	stateChanged   []*term // members of the establish set whose state has changed since the last walk
	deleteSet      []*term // ascending by id

	doorman core.Doorman             // nil: the registry looks for itself
	timerAt [closeClock + 1]sim.Time // when the clocks strike; Never: not armed

	leaderConnected bool // connectedToLeader
	blockingPasses
	reestablisher
	delayedRemoves []*term // S31 cured: closed terminators that are not removed yet, in the order of closing

	sendOrder      []*term        // scratch of evaluateEstablish and evaluateDelete
	spareDeleteSet []*term        // the delete set before its last walk, for its memory
	idBuffer       []model.TermID // scratch of queueDelete
	slots          []core.Slot    // that evaluateEstablish has taken ahead of time
	slotsUsed      int            // how many of them it has used
	allFit         bool           // it has got a slot for each terminator in sendOrder
}

// term is a tunnelTerminator.
type term struct {
	id                 model.TermID
	key                core.Key
	state              model.State
	closed             bool
	requestInFlight    bool // operationActive
	attempted          bool // lastAttempt is set
	beingReestablished bool // by the re-establish pass in progress
	hasSettled         bool // its settle time is over, even if the clock is set back: Go's clock is monotonic
	inDeleteSet        bool
	queueState         establishQueueState
	hostedAt           sim.Time   // createTime
	closedAt           sim.Time   // S31 cured: when it was closed
	createSentTo       sim.NodeID // the controller that was asked for its last create; only the fix for S15 reads it
	queuedOffline      bool       // that create found the channel without a connection (S34); likewise
	wasLost            bool       // the next create repeats one that was lost with its connection (S15)
	// lastAttempt is the time of the last create; deletes do not set it (S20).
	lastAttempt     sim.Time
	slot            core.Slot
	unregistered    bool // it is no longer in the registry; the state stays as it was
	everEstablished bool // it was established once
	failedRemoves   uint // removes in a row that failed

	// outstandingCreate is the number of the last create, until that is answered. Only the fix for S62 sets it. OpenZiti
	// has the controller and the channel's sequence number (createRequestId), but here no two channels share a number.
	outstandingCreate uint64

	// Only fixes of suspects set these.
	hasTimedOut   bool // a create has been repeated because it got no answer (S34)
	awaitsRetry   bool // its create is repeated at retryAt, unless it is established by then
	retryAt       sim.Time
	firstValidReq uint64 // replies to earlier requests predate it, or an operator's delete
	isRemovedLate bool   // a remove has succeeded after its timeout, so a job that is still under way need not repeat it
	mayAdopt      bool   // an earlier process may have created it with another id, which it would then take
}

// establishQueueState says where in the establish set a terminator is.
type establishQueueState uint8

const (
	notQueued establishQueueState = iota // not in the set
	settling                             // in recentlyHosted
	settled                              // in establishSet
)

// Tasks of the registry, in Msg.Aux.
const (
	leaderStored uint64 = core.RemoveJob + 1 + iota // connectedToLeader becomes true
	passEnded                                       // reestablishRunning becomes false
)

// New returns the registry of a release from ziti-1.4.0-pre on, configured by the release's profile and by the
// bugs and fixes that env switches on.
func New(release model.Release, env core.Env) core.Registry {
	// A Doorman saves polling: the router wakes the registry when the rate limiter has room.
	doorman, _ := env.(core.Doorman)
	if release < model.Ziti210 {
		// The optional bugs and fixes apply only from ziti-2.1.0 on.
		env = envWithoutSwitches{env}
	}
	r := &registry{
		doorman: doorman,
		profile: profileOf(release), env: env, hosted: map[core.Key]*term{}, idCache: map[core.Key]model.TermID{},
		blockingPasses: blockingPasses{blockedUntil: sim.Never},
	}
	for c := range r.timerAt {
		r.timerAt[c] = sim.Never
	}
	if r.has(bugOneIDPerService) {
		r.ids = idPerService
	}
	firstJobTimer := 1 + uint32(len(r.clocks)) // after the event loop's timer and the registry's own
	r.RunLoop = core.NewRunLoop(env, firstJobTimer, r.handleEvent, r.evaluateSets, r.onDeleteResult)
	r.FreesWorkers = r.has(model.AsyncRemove) // They do not wait for the replies to removes.
	return r
}

// armClock arms a clock, unless it is armed.
func (r *registry) armClock(c clock, after sim.Duration) {
	if r.timerAt[c] == sim.Never {
		r.timerAt[c] = r.env.Now().Add(after)
		r.env.Arm(r.timer(c), after)
	}
}

// armLimiterPoll makes sure that the registry wakes up when the full rate limiter has room again. If the router
// offers a notification (doorman), it uses that. Otherwise it arms a timer for the next polling tick.
func (r *registry) armLimiterPoll() {
	every := r.env.Params().LimiterPoll
	switch {
	case r.timerAt[pollClock] != sim.Never: // It is armed already.
	case r.doorman != nil:
		// whenLimiterHasRoom marks the timer as armed, without a fixed time.
		r.timerAt[pollClock] = whenLimiterHasRoom
		r.doorman.WhenRoom(r.timer(pollClock), r.bootTime, every)
	default:
		now := r.env.Now()
		r.armClock(pollClock, core.NextTick(r.bootTime, now, every).Sub(now))
	}
}

// whenLimiterHasRoom is the time at which a clock strikes that waits for room in the limiter.
const whenLimiterHasRoom = sim.Never - 1

// Host starts hosting the terminator for key: it adds it to the registry and queues its creation
// (fabricProvider.HostService). If the registry has a terminator with the same id, the new one replaces it.
func (r *registry) Host(key core.Key) {
	// If the removal of this terminator was only delayed, cancelling that is enough.
	if r.reopen(key) {
		return
	}
	t := &term{id: r.idFor(key), key: key, hostedAt: r.env.Now()}
	if r.has(fixComputeIDs) { // An earlier terminator with this id may yet get an answer.
		t.firstValidReq = r.env.NextReq()
		// A router that has lost its disk cannot tell that it has run before, so every start may follow an earlier one.
		t.mayAdopt = !r.hasRemoved
	}
	i, exists := r.find(t.id)
	if exists {
		old := r.terms[i]
		r.removeFromEstablishSet(old)
		r.markGone(old, model.WhyReplaced)
		r.byKey.Remove(old.key, old)
		r.terms[i] = t
	} else {
		r.terms = slices.Insert(r.terms, i, t)
	}
	r.byKey.Add(key, t)
	r.hosted[key] = t
	r.setState(t, model.Establishing, model.WhyHost)
	// In this release a new terminator waits in r.recentlyHosted for some seconds before it is created.
	if r.delaysCreates {
		r.recentlyHosted = append(r.recentlyHosted, t)
	}
	// Post the event, and have the event loop handle it by the end of this instant.
	r.Post(core.QueueEstablish, t, model.None)
	r.Hold()
}

// Close stops hosting the terminator for key, like OpenZiti's tunnelTerminator.Close. It drops the cached id and queues
// the removal, which the event loop handles by the end of this instant. An optional fix (S31) delays both, because an
// edit of a service closes it and hosts it again at once.
func (r *registry) Close(key core.Key) {
	t := r.hosted[key]
	if t == nil || t.closed {
		return
	}
	t.closed = true
	delete(r.hosted, key)
	if r.applies(fixDelayRemoveAfterClose) {
		r.closeLater(t)
		return
	}
	delete(r.idCache, r.cacheKey(key))
	r.Post(core.QueueRemove, t, model.WhyClose)
	r.Hold()
}

// CreateReply handles a controller's answer to a request to create a terminator (HandleCreateTerminatorResponse).
// Success establishes the terminator. Busy shrinks the rate limiter's window and queues the create again. Any
// other failure is left to the periodic retry scan. Every reply runs the event loop.
func (r *registry) CreateReply(_ sim.NodeID, m *model.Msg) {
	i, found := r.find(m.Term)
	// Replies to requests from before an operator's delete (firstValidReq) are ignored.
	if found && m.Req >= r.terms[i].firstValidReq {
		t := r.terms[i]
		t.awaitsRetry = false
		if m.Req == t.outstandingCreate {
			t.outstandingCreate = 0
		}
		switch m.Code {
		case model.OK:
			r.Post(core.MarkEstablished, t, model.WhyCreated)
		case model.Busy:
			r.env.Limiter().Backoff(t.takeSlot())
			r.Post(core.QueueEstablish, t, model.None)
		default:
			// A refusal is no sign of overload, so the limiter counts it as a success.
			r.env.Limiter().Success(t.takeSlot())
			t.endOperationIfIdle()
			// With some optional fixes, the controller says how soon to retry.
			pause, hasRetryTimer := sim.Duration(m.Aux), slices.Contains(r.clocks, retryClock)
			if pause > 0 && hasRetryTimer {
				r.retryIn(t, pause)
			}
			if m.Code == model.Mismatch && m.Index != 0 {
				r.handleOtherID(t, model.TermID(m.Index))
			}
		}
	}
	r.Turn() // one iteration of the event loop, which handles what was posted above
}

// Valid answers a controller's question whether this router hosts a terminator (OpenZiti's IsTerminatorValid).
// Every terminator in the registry is valid, even one that is being deleted (suspected bug S21). As a side effect
// the terminator is marked as established, because the question shows that the controller has it. An optional fix
// (S04) omits that.
func (r *registry) Valid(id model.TermID) bool {
	i, found := r.find(id)
	if !found {
		return false
	}
	if r.terms[i].state != model.Establishing || !r.applies(fixValidationOnlyAsks) {
		r.Post(core.MarkEstablished, r.terms[i], model.WhyValidated)
		r.Turn() // Run the event loop, so that the event is handled at once.
	}
	return true
}

// SessionsRemoved implements Registry: there are no sessions.
func (r *registry) SessionsRemoved(sim.NodeID, []model.Token) {}

// Expire dispatches an expired timer. Timer 0 belongs to the event loop, the next ones are the registry's own
// (r.clocks), and all higher ones belong to delete jobs. Turn runs the event loop.
func (r *registry) Expire(timer uint32) {
	switch {
	case timer == core.FlushTimer:
		r.Flush()
		return
	case int(timer) > len(r.clocks):
		r.JobExpired(timer)
		return
	}
	clock := r.clocks[timer-1]
	r.timerAt[clock] = sim.Never
	switch clock {
	case settleClock, pollClock: // New terminators may have waited long enough, or the rate limiter may have room.
		r.Turn()
	case scanClock:
		r.scanForRetries()
		r.Turn()
	case pruneClock: // Drop the cached ids that no terminator has.
		r.prune()
		r.Turn()
	case leaderClock: // A sleep has ended in the round that re-creates terminators after a reconnect.
		if r.blocksOnReconnect {
			r.finishBlockingPasses()
		} else {
			r.resumePass()
		}
	case retryClock:
		r.queueDueRetries()
		r.Turn()
	case closeClock: // Removals that an optional fix has delayed are due.
		r.removeExpiredCloses()
	}
}

// Task runs the deferred last step of a goroutine: it records that the leader is connected, or
// that the re-creation of terminators has ended. These steps are separate so that other events can race with them.
func (r *registry) Task(task model.Msg) {
	switch step := task.Aux; step {
	case leaderStored:
		r.leaderConnected = true
		r.settingConnected = false
	case passEnded:
		r.passRunning = false
		r.phase = idle
	}
}

// Entries implements Registry.
func (r *registry) Entries(visit func(id model.TermID, key core.Key, state model.State)) {
	for _, t := range r.terms {
		visit(t.id, t.key, t.state)
	}
}

var _ bykey.Lister = (*registry)(nil)

// EntriesOf implements bykey.Lister.
func (r *registry) EntriesOf(key core.Key, visit func(id model.TermID, key core.Key, state model.State)) {
	for _, t := range r.byKey.Of(key, r.terms, func(t *term) core.Key { return t.key }) {
		visit(t.id, t.key, t.state)
	}
}

// Look implements Looker.
func (r *registry) Look(id model.TermID) (core.Looks, bool) {
	i, found := r.find(id)
	if !found {
		return core.Looks{}, false
	}
	return core.Looks{State: r.terms[i].state, Active: r.terms[i].requestInFlight}, true
}

func (r *registry) find(id model.TermID) (int, bool) { return find(r.terms, id) }

// find returns where an id is in a list, or would be.
func find(list []*term, id model.TermID) (int, bool) {
	low, high := 0, len(list)
	for low < high { // twice as fast as slices.BinarySearchFunc, and a storm does little else
		if middle := int(uint(low+high) / 2); list[middle].id < id {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, low < len(list) && list[low].id == id
}

// superseded reports whether another terminator has taken t's id in the registry.
func (r *registry) superseded(t *term) bool {
	if !t.unregistered {
		return false
	}
	_, found := r.find(t.id)
	return found
}

// setState changes t's state, and reports the change to observers if t is still in the registry. If t is queued
// for creation, it is also added to r.stateChanged, from which refreshEstablishSet drops those that no longer need a
// create.
func (r *registry) setState(t *term, state model.State, why model.Code) {
	if t.state == state {
		return
	}
	if !t.unregistered {
		r.noteTransition(t, t.state, state, why)
	}
	if t.queueState != notQueued {
		r.stateChanged = append(r.stateChanged, t)
	}
	t.state = state
	t.mayAdopt = t.mayAdopt && state == model.Establishing
	r.hasRemoved = r.hasRemoved || state == model.Deleting
	t.everEstablished = t.everEstablished || state == model.Established
}

// markGone notes that t is no longer in the registry.
func (r *registry) markGone(t *term, why model.Code) {
	r.noteTransition(t, t.state, model.Absent, why)
	t.unregistered = true
}

// noteTransition reports a terminator's change of state to observers, and updates the count of those that wait for
// a controller's answer (unsettled: Establishing or Deleting).
func (r *registry) noteTransition(t *term, from, state model.State, why model.Code) {
	if core.Unsettled(from) {
		r.numAwaitingReply--
	}
	if core.Unsettled(state) {
		r.numAwaitingReply++
	}
	r.env.Note(model.Msg{
		Kind: model.NoteState, Term: t.id, Service: t.key.Service, N: t.key.Index,
		From: from, State: state, Code: why,
	})
}

// lastAttemptOlderThan reports whether the last attempt was more than d ago, or there was none.
func (t *term) lastAttemptOlderThan(now sim.Time, d sim.Duration) bool {
	return !t.attempted || now.Sub(t.lastAttempt) > d
}

// awaitsReply reports whether t has a request in flight that is too recent to be repeated.
func (r *registry) awaitsReply(t *term) bool {
	return t.requestInFlight && !t.lastAttemptOlderThan(r.env.Now(), r.env.Params().OperationGuard)
}

// endOperationIfIdle notes that no request is in flight, unless the last create is still to be answered. A validation,
// or the reply to an earlier attempt, must not let a removal overtake that create.
func (t *term) endOperationIfIdle() {
	if t.outstandingCreate == 0 {
		t.requestInFlight = false
	}
}

// takeSlot is GetAndClearRateLimitCallback. It may return 0, which the limiter ignores.
func (t *term) takeSlot() core.Slot {
	slot := t.slot
	t.slot = 0
	return slot
}

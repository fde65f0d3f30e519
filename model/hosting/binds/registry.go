// Package binds has the registry of the terminators that SDKs host on a router, as in ziti-2.1.0:
// router/xgress_edge/hosted.go, fabric.go and listener.go at 804f55abb (2026-08-22).
//
// An SDK binds a service over its channel to the router, and the router asks a controller for a terminator that
// leads to the SDK. One goroutine, the run loop, owns four sets: terminators to create, terminators to delete,
// SDKs to be notified that a bind has ended, and SDKs to be asked whether they still listen. The loop wakes for an
// event, for a reply, every minute, and every 10 ms while the limiter is full. Each time it handles the pending
// events and then evaluates the sets: see core.RunLoop. What later releases have changed is in paced.go and
// reconcile.go.
//
// Names in parentheses in comments are those of the OpenZiti functions that the code models. B10 and the like are
// bugs in model.Catalogue.
//
// The example BindsRegistry of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package binds

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// registry is the registry of one router.
type registry struct {
	core.RunLoop[*terminator]
	env        core.SDKEnv
	isZitiNext bool // ziti-next; see paced.go
	// inspectsAfterCreate is set if the router asks SDKs on its own whether they listen (ziti#3609). Earlier releases
	// ask only for a controller's validation.
	inspectsAfterCreate bool
	pendingRemoves      []pendingRemove // the requests of sendRemove that have no answer yet
	bootTime            sim.Time
	serial              uint32 // ids made in this life
	inspectSeq          uint64 // inspects sent in this life

	terms             []*terminator       // the registry, ascending by id
	establishSet      []*terminator       // ascending by id
	deleteSet         []*terminator       // ascending by id
	unsentNotices     []closeNotice       // notifyCloseSet, in order
	probes            []*probe            // postCreateInspectSet, ascending by id
	countByHost       []int32             // how many of terms each host has
	validations       []pendingValidation // validations that wait for an SDK's word, in order
	reestablishPasses []reestablishPass   // re-establish goroutines, in order

	// When evaluateProbes has something to do: at the first walk after nextProbeAt, and at the next one if something
	// changed.
	nextProbeAt   sim.Time
	probesDirty   bool // there is a new question, or a terminator has left the registry
	channelClosed bool // a channel was closed

	someAwaitRepeat bool // false if no terminator has awaitsRepeat set

	scanAt, pollAt, passAt, validationAt sim.Time // when the timers fire; Never: not armed
}

// terminator is the router's record of one SDK bind (edgeTerminator).
type terminator struct {
	core.Bind
	id              model.TermID
	state           model.State
	requestInFlight bool // operationActive
	attempted       bool // lastAttempt is set
	unregistered    bool // from the registry
	createAnswered  bool // B10: a create of it was answered
	removeTwice     bool // B11: it is to be removed once more
	idCleared       bool // idCleared is set by B16, which clears the id of a closed terminator.
	refusals        int
	// establishStart is when the first bind with this id arrived. With the fix for S27, it is when this bind arrived, or
	// the terminator last stopped being established.
	establishStart sim.Time
	// lastAttempt is the time of the last request. In ziti-2.1.0 only creates count.
	lastAttempt sim.Time
	slot        core.Slot

	// outstandingCreate is the number of the last create, until that is answered. Only the fix for S62 sets it. OpenZiti
	// has the controller and the channel's sequence number (createRequestId), but here no two channels share a number.
	outstandingCreate uint64
	// lastPlainCreate is the number of the last create that had the initial values. Only the fix for S78 reads it.
	lastPlainCreate uint64
	// recreateNeeded is set if the row may have other values than the bind, and no create has been sent since (S61).
	recreateNeeded bool
	// createConfirmed is set once its create has been answered with success.
	createConfirmed bool
	mayHaveRow      bool         // only the fix for S53 sets it
	backoff         sim.Duration // how long it waits at most after the refusals so far
	retryAt         sim.Time     // when its next request may be sent

	// Only fixes of suspects set these.
	awaitsRepeat  bool // its create is repeated at repeatAt, unless it is established by then
	repeatAt      sim.Time
	firstValidReq uint64     // replies to earlier requests predate an operator's delete
	createSentTo  sim.NodeID // the controller that was asked for its last create
	queuedOffline bool       // that create found the channel without a connection (S34)
	isRemovedLate bool       // a remove has succeeded after its timeout, and need not be repeated (S37)
	wasLost       bool       // the next create repeats one that was lost with its connection (S15)
	hasTimedOut   bool       // a create has been repeated because it got no answer (S34)
	isUnconfirmed bool       // the SDK has not been told yet that the terminator exists (S57)
}

// reestablishPass is a call of HandleReconnect that is sleeping until at, and will then create the terminators of
// list again.
type reestablishPass struct {
	at   sim.Time
	list []*terminator
}

// Timers of the loop; those of the delete jobs follow.
const (
	scanTimer = core.FlushTimer + 1 + iota
	pollTimer
	passTimer
	validationTimer
	jobsTimer
)

// New returns the registry of a release. It is one algorithm since v1.0.0: model.Release.SDKBugs has what earlier
// releases did not do yet.
func New(release model.Release, env core.SDKEnv) core.SDK {
	r := &registry{
		env: env, isZitiNext: release == model.ZitiNext, inspectsAfterCreate: release >= model.Ziti210,
		scanAt: sim.Never, pollAt: sim.Never, passAt: sim.Never, validationAt: sim.Never,
	}
	r.RunLoop = core.NewRunLoop[*terminator](env, jobsTimer, r.handleEvent, r.evaluateSets, r.onDeleteResult)
	return r
}

// Boot implements SDK.
func (r *registry) Boot() { r.bootTime = r.env.Now() }

// CreateReply handles a controller's answer to a request to create a terminator (HandleCreateTerminatorResponse).
// Success establishes the terminator and notifies its SDK. Busy shrinks the rate limiter's window and queues the
// create again. Any other code goes to handleRefusal. Every reply runs the event loop.
func (r *registry) CreateReply(m *model.Msg) {
	// Ignore replies about unknown terminators, and replies to requests from before an operator's delete.
	if i, found := r.find(m.Term); found && m.Req >= r.terms[i].firstValidReq {
		t := r.terms[i]
		t.awaitsRepeat = false // cancel any scheduled repeat of the request
		r.doubtSupersededValues(t, m)
		r.resolveCreate(t, m)
		switch {
		case m.Code == model.OK:
			t.refusals = 0
			t.backoff, t.retryAt = 0, 0
			r.Post(core.MarkEstablished, t, model.WhyCreated)
			r.notifyEstablished(t)
		case m.Code == model.Busy:
			r.env.Limiter().Backoff(t.takeSlot())
			r.startBackoff(t)
			r.Post(core.QueueEstablish, t, model.None)
		default:
			// A refusal is no sign of overload, so the limiter counts it as a success.
			r.env.Limiter().Success(t.takeSlot())
			t.endOperationIfIdle()
			// With some optional fixes, the controller says how soon to retry.
			if pause := sim.Duration(m.Aux); pause > 0 {
				r.retryIn(t, pause)
			}
			r.handleRefusal(t, m)
		}
	}
	r.Turn()
}

// maxRefusals is the number of refusals in a row, without a retry hint, after which a bind ends.
const maxRefusals = 3

// handleRefusal decides what becomes of terminator t after the controller's reply m has refused to create it. Normally
// the periodic retry scan tries again. The router gives up if the refusal has a retry hint, or after maxRefusals
// refusals in a row: it then tells the SDK and drops t.
func (r *registry) handleRefusal(t *terminator, m *model.Msg) {
	if m.Flags&model.NotRetriable != 0 && !r.has(bugFirstRefusalEndsBind) { // Routers with that bug predate hints.
		r.notifyRefused(t, model.WhyRefused, model.NotRetriable)
		r.dropRefused(t, model.WhyRefused)
		return
	}
	needsNewSession := m.Flags&model.StartOver != 0
	giveUp := needsNewSession || r.has(bugFirstRefusalEndsBind)
	if !giveUp {
		t.refusals++
		giveUp = t.refusals == maxRefusals
	}
	if giveUp {
		why := r.refusalReason(t, needsNewSession)
		r.notifyRefused(t, why, m.Flags&model.StartOver)
		r.dropRefused(t, why)
	}
}

// dropRefused forgets t without a remove request, although its row may exist if the create was a repeated one, as after
// a reconnect. That row stays until a validation or a dial finds it (S53).
func (r *registry) dropRefused(t *terminator, why model.Code) {
	if t.mayHaveRow && r.applies(fixRemoveRefusedRow) {
		r.deleteAs(t, why)
		return
	}
	r.remove(t, why)
}

// refusalReason returns the reason that the router gives an SDK for ending its refused bind t. That is WhyRefused,
// except with a modelled bug, which says that the session has ended if a controller has issued it.
func (r *registry) refusalReason(t *terminator, needsNewSession bool) model.Code {
	issuedByController := t.Session.Issuer() != t.Host // In the model, a signed session names its host as the issuer.
	if needsNewSession && issuedByController && r.has(bugRefusalEndsSession) {
		return model.WhySession
	}
	return model.WhyRefused
}

// Reconnected starts to re-create all terminators when any controller connects (HandleReconnect). Every
// established terminator becomes Establishing at once. After a delay, those that no controller has validated
// meanwhile are created again; see resumePasses.
func (r *registry) Reconnected() {
	if r.has(fixWakeRemovesOnConnect) { // an optional fix (S30)
		r.WakeJobs()
	}

	var list []*terminator
	for _, t := range r.terms {
		if t.state == model.Established {
			t.mayHaveRow = r.has(fixRemoveRefusedRow)
			r.establishAgain(t, model.WhyReconnect)
			list = append(list, t)
		}
	}
	if len(list) == 0 {
		return
	}
	r.env.Note(model.Msg{Kind: model.NoteReestablish, N: core.Capped(len(list))})
	r.reestablishPasses = append(r.reestablishPasses,
		reestablishPass{r.env.Now().Add(r.env.Params().ReestablishDelay), list})
	r.armPass()
	r.armTimers()
}

func (r *registry) armPass() {
	if len(r.reestablishPasses) > 0 && r.passAt == sim.Never {
		r.passAt = r.reestablishPasses[0].at
		r.env.Arm(passTimer, r.passAt.Sub(r.env.Now()))
	}
}

// resumePasses creates terminators again after a reconnect. Reconnected has marked them as Establishing, and listed
// them as a pass that is due after a delay. For each pass that is due, resumePasses queues the creates of those that
// are still Establishing, because no controller has validated them meanwhile.
func (r *registry) resumePasses() {
	for len(r.reestablishPasses) > 0 && r.reestablishPasses[0].at <= r.env.Now() {
		for _, t := range r.reestablishPasses[0].list {
			if t.state == model.Establishing {
				r.Post(core.QueueEstablish, t, model.None)
			}
		}
		r.reestablishPasses = r.reestablishPasses[1:]
	}
	r.armPass() // sets the timer for the next pass, if any
	r.Finish()  // handles the events that were just posted
}

// Expire dispatches an expired timer to its handler. Timers without a case here belong to delete jobs. Turn runs one
// iteration of the registry's event loop.
func (r *registry) Expire(timer uint32) {
	switch timer {
	case core.FlushTimer:
		r.Flush()
	case scanTimer:
		r.scanAt = sim.Never
		r.scanForRetries()
		r.Turn()
	case pollTimer:
		r.pollAt = sim.Never
		r.Turn()
	case passTimer:
		r.passAt = sim.Never
		r.resumePasses()
	case validationTimer:
		r.validationAt = sim.Never
		r.expireValidations()
	default:
		r.JobExpired(timer)
	}
}

// Entries implements SDK.
func (r *registry) Entries(visit func(id model.TermID, key core.Key, state model.State)) {
	for _, t := range r.terms {
		visit(t.id, core.Key{Service: t.Service, Index: t.Index}, t.state)
	}
}

// BindOf returns the bind of a terminator that Entries has visited.
func (r *registry) BindOf(id model.TermID) core.Bind {
	i, _ := r.find(id)
	return r.terms[i].Bind
}

func (r *registry) find(id model.TermID) (int, bool) { return searchByID(r.terms, id) }

func searchByID(list []*terminator, id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(list, id, func(t *terminator, id model.TermID) int { return cmp.Compare(t.id, id) })
}

// insertByID inserts t into a list sorted by id, replacing a member with the same id.
func insertByID(list []*terminator, t *terminator) []*terminator {
	i, found := searchByID(list, t.id)
	if found {
		list[i] = t
		return list
	}
	return slices.Insert(list, i, t)
}

// Look implements Looker.
func (r *registry) Look(id model.TermID) (core.Looks, bool) {
	t := r.current(id)
	if t == nil {
		return core.Looks{}, false
	}
	return core.Looks{State: t.state, Active: t.requestInFlight}, true
}

// current returns the terminator that the registry has under an id, or nil.
func (r *registry) current(id model.TermID) *terminator {
	if i, found := r.find(id); found {
		return r.terms[i]
	}
	return nil
}

// put stores t in the registry, giving it a new id if it has none. If t replaces a terminator with the same id,
// the old one is marked as gone. Only an addition is reported to observers.
func (r *registry) put(t *terminator) {
	if t.id == 0 {
		r.serial++
		t.id = model.NewSDKTermID(r.env.Self(), r.env.Life(), r.serial)
	}
	r.addHostCount(t.Host, 1)
	if old := r.current(t.id); old != nil {
		// Pending questions to SDKs (probes) may be about the old terminator, so they must be looked at again.
		old.unregistered, r.probesDirty = true, true
		r.addHostCount(old.Host, -1)
		r.terms = insertByID(r.terms, t)
		return
	}
	r.terms = insertByID(r.terms, t)
	r.noteState(t, model.Absent, t.state, model.WhyBind)
}

func (r *registry) addHostCount(host sim.NodeID, by int32) {
	for int(host) >= len(r.countByHost) {
		r.countByHost = append(r.countByHost, 0)
	}
	r.countByHost[host] += by
}

// remove takes t out of the registry, unless another has taken its place there.
func (r *registry) remove(t *terminator, why model.Code) bool {
	i, found := r.find(t.id)
	if !found || r.terms[i] != t {
		return false
	}
	r.terms = slices.Delete(r.terms, i, i+1)
	t.unregistered, r.probesDirty = true, true
	r.addHostCount(t.Host, -1)
	r.noteState(t, t.state, model.Absent, why)
	return true
}

// setState changes t's state and reports the change to observers, as a change of the registry if t is still in it,
// and otherwise as one of a detached object.
func (r *registry) setState(t *terminator, state model.State, why model.Code) {
	if t.state == state {
		return
	}
	from := t.state
	t.state = state
	if r.current(t.id) == t {
		r.noteState(t, from, state, why)
	} else {
		r.noteObject(t, from, why)
	}
}

func (r *registry) noteState(t *terminator, from, state model.State, why model.Code) {
	r.env.Note(model.Msg{
		Kind: model.NoteState, Term: t.id, Service: t.Service, N: t.Index, From: from, State: state, Code: why,
	})
}

func (r *registry) noteObject(t *terminator, from model.State, why model.Code) {
	r.env.Note(model.Msg{
		Kind: model.NoteObject, Term: t.id, Service: t.Service, N: t.Index, From: from, State: t.state, Code: why,
	})
}

// lastAttemptOlderThan reports whether the last attempt was more than d ago, or there was none.
func (t *terminator) lastAttemptOlderThan(now sim.Time, d sim.Duration) bool {
	return !t.attempted || now.Sub(t.lastAttempt) > d
}

// awaitsReply reports whether t has a request in flight that is too recent to be repeated.
func (r *registry) awaitsReply(t *terminator) bool {
	return t.requestInFlight && !t.lastAttemptOlderThan(r.env.Now(), r.env.Params().OperationGuard)
}

// superseded reports whether another terminator has taken t's id in the registry.
func (r *registry) superseded(t *terminator) bool {
	current := r.current(t.id)
	return current != nil && current != t
}

func (t *terminator) takeSlot() core.Slot {
	slot := t.slot
	t.slot = 0
	return slot
}

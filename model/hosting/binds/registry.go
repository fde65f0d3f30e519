// Package binds has the registry of the terminators that SDKs host on a router, as in ziti-2.1.0:
// router/xgress_edge/hosted.go, fabric.go and listener.go at 804f55abb (2026-08-22).
//
// An SDK binds a service over its channel to the router, and the router asks a controller for a terminator that leads
// to the SDK. One goroutine, the run loop, owns four sets: terminators to create, terminators to delete, SDKs to be
// told that a bind has ended, and SDKs to be asked whether they still listen. The loop wakes for an event, for an
// answer, every minute, and every 10 ms while the limiter is full. Each time it handles the events that have come and
// then walks the sets: see core.RunLoop.
//
// Files: registry.go state and answers, bind.go how binds begin and end, run.go the run loop, delete.go the delete
// jobs, inspect.go questions to SDKs, bugs.go what earlier releases did.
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
	core.RunLoop[*bound]
	env    core.SDKEnv
	paced  bool      // ziti-next; see paced.go
	asks   bool      // it asks SDKs by itself whether they listen (ziti#3609); before, only controllers make it ask
	sent   []removal // of ziti-next: requests without an answer
	boot   sim.Time
	serial uint32 // ids made in this life
	asked  uint64 // inspects sent in this life

	terms        []*bound // the registry, ascending by id
	establishSet []*bound // ascending by id
	deleteSet    []*bound // ascending by id
	closes       []notice // notifyCloseSet, in order
	probes       []*probe // postCreateInspectSet, ascending by id
	byHost       []int32  // how many of terms each host has
	polls        []poll   // validations that wait for an SDK's word, in order
	passes       []pass   // re-establish goroutines, in order

	// When evaluateProbes has something to do: at the first walk after probeAt, and at the next one if something changed.
	probeAt sim.Time
	stirred bool // there is a new question, or a terminator has left the registry
	hungUp  bool // a channel was closed

	tickAt, pollAt, passAt, askAt sim.Time // when the timers fire; Never: not armed
}

// bound is a terminator that an SDK has bound (edgeTerminator).
type bound struct {
	core.Bind
	id       model.TermID
	state    model.State
	active   bool // operationActive
	tried    bool // last is set
	gone     bool // from the registry
	answered bool // B10: a create of it was answered
	twice    bool // B11: it is to be removed once more
	blank    bool // B16: its id is no more
	failures int
	created  sim.Time
	last     sim.Time // lastAttempt: of creates only, before ziti-next
	slot     core.Slot

	// Of ziti-next.
	made   bool         // the answer to its create has come
	pause  sim.Duration // how long it waits at most after the refusals so far
	resume sim.Time     // when its next request may be sent
}

// pass is a run of HandleReconnect that waits.
type pass struct {
	at   sim.Time
	list []*bound
}

// Timers of the loop; those of the delete jobs follow.
const (
	tickTimer = core.FlushTimer + 1 + iota
	pollTimer
	passTimer
	askTimer
	jobsTimer
)

// New returns the registry of a release. It is one algorithm since v1.0.0: model.Release.SDKBugs has what earlier
// releases did not do yet.
func New(release model.Release, env core.SDKEnv) core.SDK {
	r := &registry{
		env: env, paced: release == model.ZitiNext, asks: release >= model.Ziti210,
		tickAt: sim.Never, pollAt: sim.Never, passAt: sim.Never, askAt: sim.Never,
	}
	r.RunLoop = core.NewRunLoop[*bound](env, jobsTimer, r.handle, r.walk, r.over)
	return r
}

// Boot implements SDK.
func (r *registry) Boot() { r.boot = r.env.Now() }

// CreateReply implements SDK (HandleCreateTerminatorResponse). Every answer wakes the loop.
func (r *registry) CreateReply(m *model.Msg) {
	if i, found := r.find(m.Term); found {
		t := r.terms[i]
		switch {
		case m.Code == model.OK:
			t.failures = 0
			t.made, t.pause, t.resume = r.paced, 0, 0
			r.Post(core.MarkEstablished, t, model.WhyCreated)
			r.tellEstablished(t)
		case m.Code == model.Busy:
			r.env.Limiter().Backoff(t.takeSlot())
			r.pause(t)
			r.Post(core.QueueEstablish, t, 0)
		default:
			r.env.Limiter().Success(t.takeSlot())
			t.active = false
			r.refused(t, m)
		}
	}
	r.Turn()
}

// failuresMax is at how many refusals in a row without a retry hint a bind ends.
const failuresMax = 3

// refused handles a failed create. Without a retry hint the scan tries again; the third such failure in a row ends
// the bind, and so does any failure with the hint to start over. If there is a row by now, the validation of the
// controllers will find it.
func (r *registry) refused(t *bound, m *model.Msg) {
	if m.Flags&model.StartOver == 0 && !r.env.Bug(model.B30) {
		t.failures++
		if t.failures != failuresMax {
			return
		}
	}
	why := model.WhyRefused
	if r.env.Bug(model.B47) && m.Flags&model.StartOver != 0 && t.Session.Issuer() != t.Host {
		why = model.WhySession
	}
	r.tellRefused(t, why, m.Flags&model.StartOver)
	r.remove(t, why)
}

// Reconnected implements SDK (HandleReconnect). When any controller connects, every established terminator becomes
// Establishing at once. After a wait, in which controllers can validate them, they are created again. Each call runs
// on a goroutine of its own.
func (r *registry) Reconnected() {
	var list []*bound
	for _, t := range r.terms {
		if t.state == model.Established {
			r.set(t, model.Establishing, model.WhyReconnect)
			list = append(list, t)
		}
	}
	if len(list) == 0 {
		return
	}
	r.env.Note(model.Msg{Kind: model.NoteReestablish, N: core.Capped(len(list))})
	r.passes = append(r.passes, pass{r.env.Now().Add(r.env.Params().ReestablishDelay), list})
	r.armPass()
	r.arm()
}

func (r *registry) armPass() {
	if len(r.passes) > 0 && r.passAt == sim.Never {
		r.passAt = r.passes[0].at
		r.env.Arm(passTimer, r.passAt.Sub(r.env.Now()))
	}
}

// passOn continues the passes whose wait is over.
func (r *registry) passOn() {
	for len(r.passes) > 0 && r.passes[0].at <= r.env.Now() {
		for _, t := range r.passes[0].list {
			if t.state == model.Establishing {
				r.Post(core.QueueEstablish, t, 0)
			}
		}
		r.passes = r.passes[1:]
	}
	r.armPass()
	r.Finish()
}

// Expire implements SDK.
func (r *registry) Expire(timer uint32) {
	switch timer {
	case core.FlushTimer:
		r.Flush()
		return
	case tickTimer:
		r.tickAt = sim.Never
		r.scanForRetries()
	case pollTimer:
		r.pollAt = sim.Never
	case passTimer:
		r.passAt = sim.Never
		r.passOn()
		return
	case askTimer:
		r.askAt = sim.Never
		r.unanswered()
		return
	default:
		r.JobExpired(timer)
		return
	}
	r.Turn()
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

func (r *registry) find(id model.TermID) (int, bool) { return findBound(r.terms, id) }

func findBound(list []*bound, id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(list, id, func(t *bound, id model.TermID) int { return cmp.Compare(t.id, id) })
}

// setMember puts t into a set with one member for each id.
func setMember(list []*bound, t *bound) []*bound {
	i, found := findBound(list, t.id)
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
	return core.Looks{State: t.state, Active: t.active}, true
}

// current returns the terminator that the registry has under an id, or nil.
func (r *registry) current(id model.TermID) *bound {
	if i, found := r.find(id); found {
		return r.terms[i]
	}
	return nil
}

// put puts t into the registry, under its id or a new one.
func (r *registry) put(t *bound) {
	if t.id == 0 {
		r.serial++
		t.id = model.NewSDKTermID(r.env.Self(), r.env.Life(), r.serial)
	}
	r.count(t.Host, 1)
	if old := r.current(t.id); old != nil {
		old.gone, r.stirred = true, true
		r.count(old.Host, -1)
		r.terms = setMember(r.terms, t)
		return
	}
	r.terms = setMember(r.terms, t)
	r.note(t, model.Absent, t.state, model.WhyBind)
}

func (r *registry) count(host sim.NodeID, by int32) {
	for int(host) >= len(r.byHost) {
		r.byHost = append(r.byHost, 0)
	}
	r.byHost[host] += by
}

// remove takes t out of the registry, unless another has taken its place there.
func (r *registry) remove(t *bound, why model.Code) bool {
	i, found := r.find(t.id)
	if !found || r.terms[i] != t {
		return false
	}
	r.terms = slices.Delete(r.terms, i, i+1)
	t.gone, r.stirred = true, true
	r.count(t.Host, -1)
	r.note(t, t.state, model.Absent, why)
	return true
}

// set changes the state of a terminator.
func (r *registry) set(t *bound, state model.State, why model.Code) {
	if t.state == state {
		return
	}
	from := t.state
	t.state = state
	if r.current(t.id) == t {
		r.note(t, from, state, why)
	} else {
		r.noteObject(t, from, why)
	}
}

func (r *registry) note(t *bound, from, state model.State, why model.Code) {
	r.env.Note(model.Msg{
		Kind: model.NoteState, Term: t.id, Service: t.Service, N: t.Index, From: from, State: state, Code: why,
	})
}

func (r *registry) noteObject(t *bound, from model.State, why model.Code) {
	r.env.Note(model.Msg{
		Kind: model.NoteObject, Term: t.id, Service: t.Service, N: t.Index, From: from, State: t.state, Code: why,
	})
}

// older reports whether the last attempt is longer ago than d, or never was.
func (t *bound) older(now sim.Time, d sim.Duration) bool { return !t.tried || now.Sub(t.last) > d }

func (t *bound) takeSlot() core.Slot {
	slot := t.slot
	t.slot = 0
	return slot
}

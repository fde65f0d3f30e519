package sessions

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// A fiber models one of OpenZiti's goroutines as a state machine: what it does, and where it is blocked.
type fiber struct {
	serial         uint64
	kind           fiberKind
	term           *term
	job            model.Msg // of the pool; Kind 0: a goroutine of its own
	stage          stage
	timer          uint32
	timerAt        sim.Time     // when timer fires; Never: not armed
	deadline       sim.Time     // when a send or a request times out
	firstAttemptAt sim.Time     // of the backoff
	retryInterval  sim.Duration // of the backoff, before jitter
	ctrl           sim.NodeID
	req            uint64
}

// fiberKind says which OpenZiti function a fiber runs.
type fiberKind uint8

const (
	establish          fiberKind = iota // establishTerminatorWithRetry
	removeThenContinue                  // remove, then go on: see removed
	remove                              // Close: its removal
)

// stage is where a fiber is blocked.
type stage uint8

const (
	ready               stage = iota // not started
	sendBlocked                      // no room in the channel's queue
	awaitingCreated                  // the created signal
	awaitingRemoveReply              // the reply to a removal
	backingOff                       // the next attempt
)

// newFiber makes a goroutine.
func (r *registry) newFiber(kind fiberKind, t *term) *fiber {
	r.lastFiber++
	f := &fiber{serial: r.lastFiber, kind: kind, term: t, timerAt: sim.Never}
	r.fibers = append(r.fibers, f)
	return f
}

// spawn starts a fiber outside the worker pool.
func (r *registry) spawn(f *fiber) {
	r.env.Go(model.Msg{Kind: model.Task, Aux: fiberTask, Req: f.serial, Term: f.term.id})
}

// makePoolJob makes a fiber a job of the worker pool.
func (r *registry) makePoolJob(f *fiber) {
	f.job = model.Msg{Kind: model.Task, Aux: fiberTask, Req: f.serial, Term: f.term.id}
}

func (f *fiber) inPool() bool { return f.job.Kind != 0 }

// endFiber ends a goroutine, and frees its worker.
func (r *registry) endFiber(f *fiber) {
	i, _ := r.findFiber(f.serial)
	r.fibers = slices.Delete(r.fibers, i, i+1)
	r.timers.Give(f.timer)
	if f.inPool() {
		r.env.Done(f.job)
	}
}

// block blocks a fiber in a stage for at most span.
func (r *registry) block(f *fiber, stage stage, span sim.Duration) {
	f.stage = stage
	f.timer = r.timers.Of(f, f.timer)
	f.timerAt = r.env.Now().Add(span)
	r.env.Arm(f.timer, span)
}

func (r *registry) disarm(f *fiber) {
	if f.timerAt != sim.Never {
		f.timerAt = sim.Never
		r.env.Disarm(f.timer)
	}
}

// fiberExpired resumes the simulated goroutine (fiber) whose timer has fired, at the point where it was blocked.
func (r *registry) fiberExpired(timer uint32) {
	f := r.timers.Owner(timer)
	f.timerAt = sim.Never
	switch {
	case f.stage == backingOff:
		r.attemptCreate(f)
	case f.stage == awaitingCreated:
		r.endCreatedWait(f)
	case f.kind == establish:
		r.resumeCreateRequest(f)
	default:
		r.resumeRemoveRequest(f)
	}
}

// resumeCreateRequest resumes a fiber whose create request did not fit into the send queue. The fiber tries to send
// again until its deadline, after which the attempt has failed.
func (r *registry) resumeCreateRequest(f *fiber) {
	if r.env.Now() < f.deadline {
		r.sendCreate(f)
	} else {
		r.retryOrGiveUp(f)
	}
}

// resumeRemoveRequest resumes a fiber that removes a terminator. If it waits for room in the send queue and has time
// left, it tries to send again. Otherwise the request has timed out.
func (r *registry) resumeRemoveRequest(f *fiber) {
	if f.stage == sendBlocked && r.env.Now() < f.deadline {
		r.sendRemove(f)
	} else {
		r.finishRemove(f)
	}
}

// findFiber finds a fiber by its serial.
func (r *registry) findFiber(serial uint64) (int, bool) {
	return slices.BinarySearchFunc(r.fibers, serial, func(f *fiber, serial uint64) int {
		return cmp.Compare(f.serial, serial)
	})
}

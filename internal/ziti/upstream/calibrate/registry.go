package calibrate

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/releases"
	"gyre/sim"
)

// scriptTask marks the task by which a script gets inside the router.
const scriptTask = 1 << 63

// registrySpy wraps the router's hosting registry, to observe its calls and to let the script run inside the
// router.
type registrySpy struct {
	hosting.Registry
	bench               *bench
	release             model.Release
	env                 *envSpy
	logEvent            func(term model.TermID, e Event)
	onCtrlEvent         func(ev hosting.Event, ctrl sim.NodeID)
	jobSoughtController map[uint64]bool // jobs that looked for a controller, by Req

	onJobEnd       func(job model.Msg) // a job of the pool has ended
	onNoController func()              // there was no controller to ask
	lateWorker     func() bool         // see interpretation
	queued         []func()            // each queues a job at the end of the instant
}

func newRegistry(b *bench, release model.Release, env hosting.Env) *registrySpy {
	g := &registrySpy{bench: b, release: release, jobSoughtController: map[uint64]bool{}}
	g.env = &envSpy{Env: env, registry: g, jobs: map[hosting.Slot][]model.TermID{}}
	g.Registry = releases.New(release, g.env)
	g.env.jobLister, _ = g.Registry.(hosting.JobLister)
	return g
}

// beginStep resets what is observed during one step of the router. g may be nil.
func (g *registrySpy) beginStep() {
	if g != nil {
		g.env.limiterUsed = false
	}
}

// Task implements hosting.Registry.
func (g *registrySpy) Task(task model.Msg) {
	if task.Aux == scriptTask {
		do := g.bench.scriptCall
		g.bench.scriptCall = nil
		do()
		return
	}
	g.Registry.Task(task)
}

// Run implements hosting.Registry.
func (g *registrySpy) Run(job model.Msg) {
	if job.Aux == scriptTask {
		g.env.Done(job)
		return
	}
	g.env.run(job, g.Registry.Run)
}

// CtrlEvent implements hosting.Registry.
func (g *registrySpy) CtrlEvent(ev hosting.Event, ctrl sim.NodeID) {
	if g.onCtrlEvent != nil {
		g.onCtrlEvent(ev, ctrl)
	}
	if g.release > model.Ziti118 { // before, only the script says that a channel is back
		g.Registry.CtrlEvent(ev, ctrl)
	}
}

// ChannelClosed implements hosting.Waiter.
func (g *registrySpy) ChannelClosed(ctrl sim.NodeID) {
	if w, ok := g.Registry.(hosting.Waiter); ok {
		w.ChannelClosed(ctrl)
	}
}

// CreateReply implements hosting.Registry. Of ziti-1.1.8 the setting of the created flag was recorded, also of a
// closed terminator, whose state the model tells as deleting.
func (g *registrySpy) CreateReply(from sim.NodeID, m *model.Msg) {
	before, found := inspectIn(g.Registry, m.Term)
	g.Registry.CreateReply(from, m)
	if after, _ := inspectIn(g.Registry, m.Term); found && after.Created && !before.Created {
		g.logEvent(m.Term, Event{Event: state, What: "created"})
	}
}

// envSpy wraps the environment that the router gives its registry, to observe sends, jobs and the use of the
// limiter.
type envSpy struct {
	hosting.Env
	registry         *registrySpy
	jobLister        hosting.JobLister // of the terminators of delete jobs; nil if the release has none, or no limiter
	job              model.Msg         // the job of the pool that starts; Kind 0 is none
	soughtController bool              // it looked for a controller
	limiterUsed      bool              // the limiter was used in this step
	jobs             map[hosting.Slot][]model.TermID
}

// run lets a job of the pool start.
func (e *envSpy) run(job model.Msg, start func(job model.Msg)) {
	e.job, e.soughtController = job, false
	start(job)
	if e.soughtController {
		e.registry.jobSoughtController[job.Req] = true
	}
	e.job = model.Msg{}
}

// AnyController implements hosting.Env.
func (e *envSpy) AnyController() sim.NodeID {
	ctrl := e.Env.AnyController()
	e.soughtController = true
	if ctrl == 0 && e.registry.onNoController != nil {
		e.registry.onNoController()
	}
	return ctrl
}

// Queue implements hosting.Env. Under the interpretation lateWorker it holds jobs back until the end of the
// instant.
func (e *envSpy) Queue(job model.Msg) bool {
	g := e.registry
	if len(g.queued) == 0 && !g.lateWorker() {
		return e.Env.Queue(job)
	}
	g.queued = append(g.queued, func() { e.Env.Queue(job) })
	if len(g.queued) == 1 {
		g.bench.runAtEndOfInstant(func() { g.bench.callInRouter(g.queueAll) })
	}
	return true
}

// queueAll hands the jobs of an instant to the pool. A job without work comes first: its worker is free again when all
// are in the queue.
func (g *registrySpy) queueAll() {
	g.env.Env.Queue(model.Msg{Kind: model.Task, Aux: scriptTask})
	for _, queue := range g.queued {
		queue()
	}
	g.queued = nil
}

// Done implements hosting.Env.
func (e *envSpy) Done(job model.Msg) bool {
	if e.registry.onJobEnd != nil {
		e.registry.onJobEnd(job)
	}
	return e.Env.Done(job)
}

// ModelController implements hosting.Env.
func (e *envSpy) ModelController() sim.NodeID {
	ctrl := e.Env.ModelController()
	if ctrl == 0 {
		e.registry.logEvent(noTerminator, Event{Event: "create-not-sent", What: "no controller"})
	}
	return ctrl
}

// Send implements hosting.Env.
func (e *envSpy) Send(ctrl sim.NodeID, m model.Msg) model.Code {
	code := e.Env.Send(ctrl, m)
	switch {
	case m.Kind == model.CreateRequest && code == model.OK:
		e.registry.logEvent(m.Term, Event{Event: "create-attempt", Controller: int(ctrl)})
	case m.Kind == model.CreateRequest && code == model.TooBusy:
		e.registry.logEvent(noTerminator, Event{Event: "create-not-sent", What: "too busy"})
	}
	return code
}

// Limiter implements hosting.Env.
func (e *envSpy) Limiter() hosting.Limiter { return limiterSpy{e.Env.Limiter(), e} }

// limiterSpy sees which slots belong to removes, and how those end.
type limiterSpy struct {
	hosting.Limiter
	env *envSpy
}

// Acquire implements hosting.Limiter: it takes a slot of the router's rate limiter, or returns 0 if none is free. If
// the running job deletes terminators, it remembers which ones the slot is for, so that their removal can be logged as
// failed if the request fails or gets no slot.
func (l limiterSpy) Acquire() hosting.Slot {
	l.env.limiterUsed = true
	slot := l.Limiter.Acquire()
	if l.env.jobLister != nil && l.env.job.Kind != 0 {
		l.env.jobs[slot] = l.env.jobLister.JobTerms(l.env.job)
	}
	if slot == 0 {
		l.failed(0)
	}
	return slot
}

// Success implements hosting.Limiter.
func (l limiterSpy) Success(s hosting.Slot) {
	l.env.limiterUsed = true
	delete(l.env.jobs, s)
	l.Limiter.Success(s)
}

// Backoff implements hosting.Limiter.
func (l limiterSpy) Backoff(s hosting.Slot) {
	l.failed(s)
	l.Limiter.Backoff(s)
}

// Failed implements hosting.Limiter.
func (l limiterSpy) Failed(s hosting.Slot) {
	l.failed(s)
	l.Limiter.Failed(s)
}

// failed notes the removes that had a slot, or got none.
func (l limiterSpy) failed(s hosting.Slot) {
	l.env.limiterUsed = true
	for _, term := range l.env.jobs[s] {
		l.env.registry.logEvent(term, Event{Event: "remove-failed"})
	}
	delete(l.env.jobs, s)
}

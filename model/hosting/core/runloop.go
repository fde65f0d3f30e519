package core

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// RunLoop is the goroutine that owns a registry. It takes events, and walks the sets of the registry in between. The
// ends of delete jobs are events, too. T is a terminator of the registry.
type RunLoop[T any] struct {
	env         Env
	handle      func(e LoopEvent[T])
	evaluate    func()
	onJobResult func(j *DeleteJob[T], code model.Code)

	// FreesWorkers: a worker is free as soon as the request of its job is sent, and not when the job is over. This is the
	// cure asyncremove of ziti#4156.
	FreesWorkers bool

	events  []LoopEvent[T] // posted, not yet taken
	intake  eventIntake    // of the events that are being posted
	inTurn  bool
	flushAt sim.Time // when FlushTimer fires; Never: not armed

	timers       Timers[DeleteJob[T]]
	jobs         []*DeleteJob[T] // ascending by serial
	justFailed   []*DeleteJob[T] // that have failed at this instant
	spareJobList []*DeleteJob[T] // memory for the next such list
	// freeJobs holds finished jobs for reuse, because a retry storm has a million of them.
	freeJobs   []*DeleteJob[T]
	lastSerial uint64 // lastSerial is the serial of the newest job.
}

// LoopEvent is an event of a run loop.
type LoopEvent[T any] struct {
	Kind EventKind
	Why  model.Code
	Term T
}

// EventKind is the kind of an event.
type EventKind uint8

// Events of run loops.
const (
	QueueEstablish EventKind = iota
	QueueRemove
	RequeueRemove // after a delete job that has failed
	MarkEstablished
	QueueProbe // of SDKs only
)

// FlushTimer is the timer of every run loop. The registry numbers its own timers from 1.
const FlushTimer uint32 = 0

// NewRunLoop returns the event loop of a registry. The loop calls handle for each event, evaluate after each batch
// of events, and onJobResult when a delete job has its result: OK, Busy, Failed, or TooBusy if the router's own limiter
// was full. The registry then ends or repeats the job. The jobs' timers are numbered from firstTimer on.
func NewRunLoop[T any](env Env, firstTimer uint32, handle func(LoopEvent[T]), evaluate func(),
	onJobResult func(*DeleteJob[T], model.Code)) RunLoop[T] {
	return RunLoop[T]{env: env, handle: handle, evaluate: evaluate, onJobResult: onJobResult, flushAt: sim.Never,
		timers: Timers[DeleteJob[T]]{Base: firstTimer}}
}

// Post hands an event to the run loop, which walks the sets once it has taken enough events.
func (l *RunLoop[T]) Post(kind EventKind, t T, why model.Code) {
	l.events = append(l.events, LoopEvent[T]{kind, why, t})
	if l.intake.Enough(len(l.events)) {
		l.Turn()
	}
}

// PostCrowd posts what so many goroutines post at the same instant.
func (l *RunLoop[T]) PostCrowd(goroutines int, post func()) {
	l.postAs(crowdIntake(l.env.Draw(), goroutines), post)
}

// PostRow posts what one goroutine posts in a row, as it was recorded.
func (l *RunLoop[T]) PostRow(post func()) { l.postAs(rowIntake(l.env.Draw()), post) }

func (l *RunLoop[T]) postAs(intake eventIntake, post func()) {
	l.intake = intake
	post()
	l.intake = eventIntake{}
}

// Hold defers the handling of posted events to the end of the current instant, so that other calls at the same
// virtual time can add theirs.
func (l *RunLoop[T]) Hold() {
	if len(l.events)+len(l.justFailed) > 0 && l.flushAt == sim.Never {
		l.flushAt = l.env.Now()
		l.env.Arm(FlushTimer, 0)
	}
}

// Flush goes on at the end of an instant, when FlushTimer fires.
func (l *RunLoop[T]) Flush() {
	l.flushAt = sim.Never
	if len(l.justFailed) > 0 {
		l.requeueFailedJobs()
		return
	}
	l.Turn()
}

// Finish takes the events that wait, if there are any.
func (l *RunLoop[T]) Finish() {
	if len(l.events) > 0 {
		l.Turn()
	}
}

// Turn runs one iteration of the registry's event loop: it handles the posted events, and then lets the registry
// send the creates and deletes that are pending. It must not be called from a handler.
func (l *RunLoop[T]) Turn() {
	sim.Assert(!l.inTurn, "the run loop was entered from within")
	l.inTurn = true
	for _, e := range l.events {
		l.handle(e)
	}
	l.events = l.events[:0]
	// The events are handled, so the timer that would have handled them is not needed, unless failed jobs wait for it.
	if l.flushAt != sim.Never && len(l.justFailed) == 0 {
		l.flushAt = sim.Never
		l.env.Disarm(FlushTimer)
	}
	l.evaluate()
	l.inTurn = false
}

// requeueFailedJobs ends the delete jobs that have just failed, and has the event loop queue their terminators for
// deletion again.
//
// It reproduces how OpenZiti batches these retries. A worker without a next job blocks, so the event loop runs at once
// and finds only that worker's terminators. A worker with a next job keeps running, so the loop later takes the
// terminators of several workers together.
func (l *RunLoop[T]) requeueFailedJobs() {
	// Jobs that fail meanwhile are collected in the spare list. The two lists alternate, to avoid allocations.
	jobs := l.justFailed
	l.justFailed, l.spareJobList = l.spareJobList, nil

	for _, job := range jobs {
		workerHasNextJob := l.endAndPostRetries(job)
		if !workerHasNextJob {
			l.Finish() // The event loop handles what has been posted so far.
		}
	}
	l.Finish()

	l.freeJobs = append(l.freeJobs, jobs...)
	l.spareJobList = jobs[:0]
}

// endAndPostRetries posts a retry event for each terminator of a failed job, and ends the job as the last event is
// posted. It reports whether the job's worker has a next job.
func (l *RunLoop[T]) endAndPostRetries(job *DeleteJob[T]) (workerHasNextJob bool) {
	for i, t := range job.Terms {
		if isLast := i == len(job.Terms)-1; isLast {
			workerHasNextJob = l.End(job)
		}
		l.Post(RequeueRemove, t, model.None)
	}
	return workerHasNextJob
}

// CanonFlush writes the time of the next flush to a state fingerprint.
func (l *RunLoop[T]) CanonFlush(c *sim.Canon) { CanonTime(c, "", l.flushAt) }

// CanonEvents writes the waiting events to a state fingerprint. It calls term to write each event's terminator.
func (l *RunLoop[T]) CanonEvents(c *sim.Canon, term func(t T)) {
	c.Int("events", int64(len(l.events)))
	for _, e := range l.events {
		c.Int("", int64(e.Kind)|int64(e.Why)<<8)
		term(e.Term)
	}
}

// CanonJobs writes the delete jobs to a state fingerprint. It calls term to write each terminator of a job.
func (l *RunLoop[T]) CanonJobs(c *sim.Canon, term func(t T)) {
	c.Int("jobs", int64(len(l.jobs)))
	for _, j := range l.jobs {
		c.Int("job", int64(len(j.Terms)))
		for _, t := range j.Terms {
			term(t)
		}
		j.canon(c)
	}
}

// JobTerms implements JobLister.
func (l *RunLoop[T]) JobTerms(job model.Msg) []model.TermID { return slices.Clone(l.job(job).ids) }

func (l *RunLoop[T]) job(job model.Msg) *DeleteJob[T] {
	i := slices.IndexFunc(l.jobs, func(j *DeleteJob[T]) bool { return j.serial == job.Req })
	if i < 0 {
		sim.Fail("job %d is not ours", job.Req)
	}
	return l.jobs[i]
}

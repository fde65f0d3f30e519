package core

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// DeleteJob is a job of the router's worker pool. It asks a controller to remove terminators, and occupies a worker
// from Run to End.
type DeleteJob[T any] struct {
	Terms []T
	Fails uint // failures in a row, with the cure backoff of ziti#4156

	ids            []model.TermID
	serial         uint64
	slot           Slot
	timerAt        sim.Time     // when timer fires
	deadline       sim.Time     // when the request times out
	sleep          sim.Duration // last sleep without a controller
	req            uint64
	timer          uint32
	ctrl           sim.NodeID
	flags          model.Flags
	phase          phase
	workerReleased bool // its worker is free already
}

// task returns the job as the pool knows it.
func (j *DeleteJob[T]) task() model.Msg {
	return model.Msg{Kind: model.Task, Aux: RemoveJob, Req: j.serial}
}

// phase is where a delete job is.
type phase uint8

const (
	queued      phase = iota // in the pool's queue
	sleeping                 // no controller
	sendBlocked              // no room in the channel's queue
	waiting                  // for the reply
	backingOff               // before the next try, with the cure backoff
	failed                   // its terminators go back into the delete set
)

// Sleeps of AnyValidCtrlChannel while no controller is registered (router/env/ctrls.go).
const (
	sleepFirst = 10 * sim.Millisecond
	sleepMax   = 1 * sim.Minute
)

// RemoveJob in Msg.Aux is a delete job; Req is its serial.
const RemoveJob uint64 = 1

// QueueDelete submits a job that removes the terminators to the router's worker pool (OpenZiti's
// RemoveTerminatorsRateLimited). It copies both lists, and flags go into the request. It returns false if the
// pool's queue is full.
func (l *RunLoop[T]) QueueDelete(terms []T, ids []model.TermID, flags model.Flags) bool {
	l.lastSerial++
	j := l.newJob()
	j.Terms, j.ids = append(j.Terms, terms...), append(j.ids, ids...)
	j.serial, j.flags = l.lastSerial, flags
	if !l.env.Queue(j.task()) {
		return false
	}
	l.jobs = append(l.jobs, j)
	return true
}

// newJob returns an empty job. It reuses the memory of a finished one, because a retry storm makes very many.
func (l *RunLoop[T]) newJob() *DeleteJob[T] {
	n := len(l.freeJobs)
	if n == 0 {
		return &DeleteJob[T]{timerAt: sim.Never, deadline: sim.Never}
	}
	j := l.freeJobs[n-1]
	l.freeJobs = l.freeJobs[:n-1]
	*j = DeleteJob[T]{Terms: j.Terms[:0], ids: j.ids[:0], timerAt: sim.Never, deadline: sim.Never}
	return j
}

// Run starts a delete job that a worker of the pool has picked up. It takes a slot of the rate limiter and sends
// the remove request. If the limiter is full, the job fails as TooBusy.
func (l *RunLoop[T]) Run(job model.Msg) {
	j := l.job(job)
	j.slot = l.env.Limiter().Acquire()
	if j.slot == 0 {
		l.onJobResult(j, model.TooBusy)
		return
	}
	l.chooseController(j)
}

// chooseController picks a controller for a delete job and sends the job's request. If no controller is
// registered, the job sleeps and tries again, twice as long each time up to sleepMax. As in OpenZiti, a controller
// that connects does not cut the sleep short (suspected bug S30).
func (l *RunLoop[T]) chooseController(j *DeleteJob[T]) {
	j.ctrl = l.env.AnyController()
	if j.ctrl != 0 {
		j.deadline = l.env.Now().Add(l.env.Params().RequestTimeout)
		l.sendRequest(j)
		return
	}
	j.phase = sleeping
	j.sleep = min(max(2*j.sleep, sleepFirst), sleepMax)
	l.armJobTimer(j, j.sleep)
}

// sendRequest sends the job's remove request and waits for the reply until the job's deadline. If the channel's
// queue is full it polls for room; any other send error fails the job.
func (l *RunLoop[T]) sendRequest(job *DeleteJob[T]) {
	request := model.Msg{Kind: model.RemoveRequest, Req: l.env.NextReq(), Router: l.env.Self(), Flags: job.flags}
	if len(job.ids) == 1 {
		request.Term = job.ids[0]
	} else {
		request.Body = &model.TermList{Terms: slices.Clone(job.ids)}
	}
	timeLeft := job.deadline.Sub(l.env.Now())
	switch l.env.Send(job.ctrl, request) {
	case model.OK:
		job.phase, job.req = waiting, request.Req
		// With an optional fix, the pool's worker does not wait for the reply, and the timeout is OperationGuard instead.
		if l.FreesWorkers {
			l.releaseWorker(job)
			timeLeft = l.env.Params().OperationGuard
		}
		l.armJobTimer(job, timeLeft)
	case model.TooBusy:
		job.phase = sendBlocked
		l.armJobTimer(job, min(SendPoll, timeLeft))
	default:
		l.failJob(job)
	}
}

func (l *RunLoop[T]) armJobTimer(j *DeleteJob[T], span sim.Duration) {
	j.timer = l.timers.Of(j, j.timer)
	j.timerAt = l.env.Now().Add(span)
	l.env.Arm(j.timer, span)
}

// JobExpired handles the timer of a delete job. A job that was backing off, sleeping or waiting for room in the
// channel tries again; one whose deadline has passed fails. With the fix for S27, that timeout is a sign of congestion
// (RemoveTerminatorsRateLimited in hosted.go of both registries, d89523927).
func (l *RunLoop[T]) JobExpired(timer uint32) {
	job := l.timers.Owner(timer)
	job.timerAt = sim.Never
	switch {
	case job.phase == backingOff:
		l.Retry(job)
	case job.phase == sleeping:
		l.chooseController(job)
	case job.phase == sendBlocked && l.env.Now() < job.deadline:
		l.sendRequest(job)
	case Applies(l.env, fixSignalCongestion):
		l.env.Limiter().Backoff(job.slot)
		l.onJobResult(job, model.Failed)
	default:
		l.failJob(job)
	}
}

// Reply hands the reply to a remove request to the job that waits for it, and releases the job's limiter slot. It
// returns false if no job waits, because the reply came after the timeout or is for another registry.
func (l *RunLoop[T]) Reply(m *model.Msg) bool {
	i := slices.IndexFunc(l.jobs, func(job *DeleteJob[T]) bool { return job.phase == waiting && job.req == m.Req })
	if i < 0 {
		return false
	}
	job := l.jobs[i]
	l.env.Disarm(job.timer)
	switch m.Code {
	case model.OK:
		l.env.Limiter().Success(job.slot)
		l.onJobResult(job, model.OK)
	case model.Busy:
		l.env.Limiter().Backoff(job.slot)
		l.onJobResult(job, model.Busy)
	default:
		l.failJob(job)
	}
	return true
}

// failJob ends a request that has failed for any other reason than that the controller was busy.
func (l *RunLoop[T]) failJob(j *DeleteJob[T]) {
	l.env.Limiter().Failed(j.slot)
	l.onJobResult(j, model.Failed)
}

// ChannelClosed handles the loss of the channel to ctrl. It fails every delete job that is sending to that
// controller or waiting for its reply, without waiting for the timeout.
func (l *RunLoop[T]) ChannelClosed(ctrl sim.NodeID) {
	var lost []*DeleteJob[T]
	for _, job := range l.jobs {
		usesChannel := job.phase == waiting || job.phase == sendBlocked
		if usesChannel && job.ctrl == ctrl {
			l.env.Disarm(job.timer)
			job.deadline = l.env.Now() // Equal deadlines make Retry batch these jobs.
			lost = append(lost, job)
		}
	}
	for _, job := range lost {
		l.failJob(job)
	}
}

// Retry ends a failed delete job and queues its terminators for another attempt. If other jobs may fail at the
// same virtual time, it defers that until they have done so. The event loop then retries them as one batch, as
// happens with OpenZiti's goroutines.
func (l *RunLoop[T]) Retry(j *DeleteJob[T]) {
	j.phase = failed
	l.justFailed = append(l.justFailed, j)
	mayFailNow := func(other *DeleteJob[T]) bool { return other.phase != failed && other.deadline == j.deadline }
	if len(l.justFailed) == 1 && !slices.ContainsFunc(l.jobs, mayFailNow) {
		l.requeueFailedJobs()
		return
	}
	l.Hold()
}

// Rest is Retry after a while. The worker of the job is free meanwhile.
func (l *RunLoop[T]) Rest(j *DeleteJob[T], span sim.Duration) {
	j.phase = backingOff
	l.releaseWorker(j)
	l.armJobTimer(j, span)
}

// WakeJobs fixes S30: it lets the jobs look for a controller that sleep because there was none.
func (l *RunLoop[T]) WakeJobs() {
	for _, j := range slices.Clone(l.jobs) { // some may end
		if j.phase == sleeping {
			Applies(l.env, fixWakeRemovesOnConnect)
			l.env.Disarm(j.timer)
			l.chooseController(j)
		}
	}
}

// End ends a job. It reports whether its worker has taken another.
func (l *RunLoop[T]) End(j *DeleteJob[T]) bool {
	i := slices.Index(l.jobs, j)
	l.jobs = slices.Delete(l.jobs, i, i+1)
	l.timers.Give(j.timer)
	return l.releaseWorker(j)
}

// releaseWorker frees the job's worker, once, and reports whether the worker has taken another job.
func (l *RunLoop[T]) releaseWorker(j *DeleteJob[T]) bool {
	if j.workerReleased {
		return false
	}
	j.workerReleased = true
	return l.env.Done(j.task())
}

// canon writes the job to a state fingerprint, by which the simulator detects that a state recurs: its phase, limiter
// slot, deadlines and controller. The request number only grows, so c.Same leaves it out of the fingerprint.
func (j *DeleteJob[T]) canon(c *sim.Canon) {
	c.Int("phase", int64(j.phase))
	c.Flag("slot", j.slot != 0)
	CanonTime(c, "at", j.timerAt)
	CanonTime(c, "end", j.deadline)
	c.Span("sleep", j.sleep)
	c.Node("ctrl", j.ctrl)
	if j.workerReleased {
		c.Int("fails", int64(j.Fails))
	}
	c.Same(func(c *sim.Canon) { c.Count("req", j.req, j.req) })
}

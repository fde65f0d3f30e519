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

	ids    []model.TermID
	serial uint64
	slot   Slot
	at     sim.Time     // when timer fires
	end    sim.Time     // when the request times out
	sleep  sim.Duration // last sleep without a controller
	req    uint64
	timer  uint32
	ctrl   sim.NodeID
	flags  model.Flags
	phase  phase
	freed  bool // its worker is free already
}

// task returns the job as the pool knows it.
func (j *DeleteJob[T]) task() model.Msg {
	return model.Msg{Kind: model.Task, Aux: RemoveJob, Req: j.serial}
}

// phase is where a delete job is.
type phase uint8

const (
	queued   phase = iota // in the pool's queue
	sleeping              // no controller
	crowded               // no room in the channel's queue
	waiting               // for the reply
	resting               // before the next try, with the cure backoff
	failed                // its terminators go back into the delete set
)

// Sleeps of AnyValidCtrlChannel while no controller is registered (router/env/ctrls.go).
const (
	sleepFirst = 10 * sim.Millisecond
	sleepMax   = 1 * sim.Minute
)

// RemoveJob in Msg.Aux is a delete job; Req is its serial.
const RemoveJob uint64 = 1

// QueueDelete is RemoveTerminatorsRateLimited. It returns false if the pool's queue is full. The flags go into the
// request. The lists are copied.
func (l *RunLoop[T]) QueueDelete(terms []T, ids []model.TermID, flags model.Flags) bool {
	l.newest++
	var j *DeleteJob[T]
	if n := len(l.ended); n > 0 {
		j, l.ended = l.ended[n-1], l.ended[:n-1]
	} else {
		j = new(DeleteJob[T])
	}
	terms, ids = append(j.Terms[:0], terms...), append(j.ids[:0], ids...)
	*j = DeleteJob[T]{}
	j.Terms, j.ids, j.serial, j.flags, j.at, j.end = terms, ids, l.newest, flags, sim.Never, sim.Never
	if !l.env.Queue(j.task()) {
		return false
	}
	l.jobs = append(l.jobs, j)
	return true
}

// Run implements Registry and SDK: a worker of the pool has the job.
func (l *RunLoop[T]) Run(job model.Msg) {
	j := l.job(job)
	j.slot = l.env.Limiter().Acquire()
	if j.slot == 0 {
		l.over(j, model.Busy)
		return
	}
	l.choose(j)
}

// choose looks for a controller. Each time there is none, the job sleeps twice as long as before (S30).
func (l *RunLoop[T]) choose(j *DeleteJob[T]) {
	j.ctrl = l.env.AnyController()
	if j.ctrl != 0 {
		j.end = l.env.Now().Add(l.env.Params().RequestTimeout)
		l.request(j)
		return
	}
	j.phase = sleeping
	j.sleep = min(max(2*j.sleep, sleepFirst), sleepMax)
	l.wait(j, j.sleep)
}

// request sends the delete and waits for the reply.
func (l *RunLoop[T]) request(j *DeleteJob[T]) {
	m := model.Msg{Kind: model.RemoveRequest, Req: l.env.NextReq(), Router: l.env.Self(), Flags: j.flags}
	if len(j.ids) == 1 {
		m.Term = j.ids[0]
	} else {
		m.Body = &model.TermList{Terms: slices.Clone(j.ids)}
	}
	left := j.end.Sub(l.env.Now())
	switch l.env.Send(j.ctrl, m) {
	case model.OK:
		j.phase, j.req = waiting, m.Req
		if l.FreesWorkers {
			l.free(j)
			left = l.env.Params().OperationGuard
		}
		l.wait(j, left)
	case model.TooBusy:
		j.phase = crowded
		l.wait(j, min(SendPoll, left))
	default:
		l.refused(j)
	}
}

func (l *RunLoop[T]) wait(j *DeleteJob[T], span sim.Duration) {
	j.timer = l.timers.Of(j, j.timer)
	j.at = l.env.Now().Add(span)
	l.env.Arm(j.timer, span)
}

// JobExpired takes the timer of a delete job.
func (l *RunLoop[T]) JobExpired(timer uint32) {
	j := l.timers.Owner(timer)
	j.at = sim.Never
	switch {
	case j.phase == resting:
		l.Retry(j)
	case j.phase == sleeping:
		l.choose(j)
	case j.phase == crowded && l.env.Now() < j.end:
		l.request(j)
	default:
		l.refused(j)
	}
}

// Reply takes the answer to a remove. It returns false if no job waits for it, because it comes after the timeout or is
// for another registry.
func (l *RunLoop[T]) Reply(m *model.Msg) bool {
	i := slices.IndexFunc(l.jobs, func(j *DeleteJob[T]) bool { return j.phase == waiting && j.req == m.Req })
	if i < 0 {
		return false
	}
	j := l.jobs[i]
	l.env.Disarm(j.timer)
	switch m.Code {
	case model.OK:
		l.env.Limiter().Success(j.slot)
		l.over(j, model.OK)
	case model.Busy:
		l.env.Limiter().Backoff(j.slot)
		l.over(j, model.Busy)
	default:
		l.refused(j)
	}
	return true
}

// refused ends a request that has failed for any other reason than that the controller was busy.
func (l *RunLoop[T]) refused(j *DeleteJob[T]) {
	l.env.Limiter().Failed(j.slot)
	l.over(j, model.Failed)
}

// ChannelClosed implements Waiter.
func (l *RunLoop[T]) ChannelClosed(ctrl sim.NodeID) {
	var lost []*DeleteJob[T]
	for _, j := range l.jobs {
		if (j.phase == waiting || j.phase == crowded) && j.ctrl == ctrl {
			l.env.Disarm(j.timer)
			j.end = l.env.Now() // all fail at the same instant
			lost = append(lost, j)
		}
	}
	for _, j := range lost {
		l.refused(j)
	}
}

// Retry ends a job whose terminators go back into the delete set at once. Each job is a goroutine, and several may fail
// at the same instant.
func (l *RunLoop[T]) Retry(j *DeleteJob[T]) {
	j.phase = failed
	l.failing = append(l.failing, j)
	if len(l.failing) == 1 && !slices.ContainsFunc(l.jobs, func(other *DeleteJob[T]) bool {
		return other.phase != failed && other.end == j.end
	}) {
		l.requeue()
		return
	}
	l.Hold() // those that were sent at the same instant may fail at the same instant
}

// Rest is Retry after a while. The worker of the job is free meanwhile.
func (l *RunLoop[T]) Rest(j *DeleteJob[T], span sim.Duration) {
	j.phase = resting
	l.free(j)
	l.wait(j, span)
}

// WakeJobs lets the jobs look for a controller that sleep because there was none.
func (l *RunLoop[T]) WakeJobs() {
	for _, j := range slices.Clone(l.jobs) { // some may end
		if j.phase == sleeping {
			l.env.Disarm(j.timer)
			l.choose(j)
		}
	}
}

// End ends a job. It reports whether its worker has taken another.
func (l *RunLoop[T]) End(j *DeleteJob[T]) bool {
	i := slices.Index(l.jobs, j)
	l.jobs = slices.Delete(l.jobs, i, i+1)
	l.timers.Give(j.timer)
	return l.free(j)
}

func (l *RunLoop[T]) free(j *DeleteJob[T]) bool {
	if j.freed {
		return false
	}
	j.freed = true
	return l.env.Done(j.task())
}

func (j *DeleteJob[T]) canon(c *sim.Canon) {
	c.Int("phase", int64(j.phase))
	c.Flag("slot", j.slot != 0)
	CanonTime(c, "at", j.at)
	CanonTime(c, "end", j.end)
	c.Span("sleep", j.sleep)
	c.Node("ctrl", j.ctrl)
	if j.freed {
		c.Int("fails", int64(j.Fails))
	}
	c.Same(func(c *sim.Canon) { c.Count("req", j.req, j.req) })
}

package hostingtest

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Pool is the worker pool. It starts with one worker. As in OpenZiti, another worker starts when a worker takes a job
// and leaves others waiting.
type Pool struct {
	Total, Idle int             // workers
	Running     map[uint64]bool // jobs by their Req
	Waiting     []model.Msg

	r *Router
}

// submit queues a job and hands it to an idle worker, or starts the first worker. If all workers are busy, the job
// waits. submit returns false if the queue is full.
func (p *Pool) submit(job model.Msg) bool {
	if int64(len(p.Waiting)) >= p.r.params.PoolQueue {
		return false
	}
	p.Waiting = append(p.Waiting, job)
	switch {
	case p.Idle > 0:
		p.Idle--
		p.takeJob() // may also start another worker
	case p.Total == 0:
		p.Total++
		p.startNextJob()
	}
	return true
}

func (p *Pool) startNextJob() {
	job := p.Waiting[0]
	p.Waiting = p.Waiting[1:]
	p.Running[job.Req] = true
	p.r.When(p.r.now, func() { p.r.Reg.Run(job) })
}

// takeJob lets a worker take the next job, and starts another worker if more are waiting and the pool may grow.
func (p *Pool) takeJob() {
	p.startNextJob()
	if len(p.Waiting) > 0 && int64(p.Total) < p.r.params.PoolWorkers {
		p.Total++
		p.startNextJob()
	}
}

// finish ends a job and reports whether its worker has taken another.
func (p *Pool) finish(job model.Msg) bool {
	sim.Assert(p.Running[job.Req], "job %d is done, but does not run", job.Req)
	delete(p.Running, job.Req)
	if len(p.Waiting) > 0 {
		p.takeJob()
		return true
	}
	p.Idle++
	return false
}

// Limiter is the control limiter with a window that only a test changes. Slots expire after Params.SlotAge.
type Limiter struct {
	Window   int
	Taken    map[core.Slot]sim.Time // and the time it was taken
	Backoffs int

	r    *Router
	next core.Slot
}

// The methods from Full to Backoff implement core.Limiter.
func (l *Limiter) Full() bool          { return len(l.Taken) >= l.Window }
func (l *Limiter) Success(s core.Slot) { delete(l.Taken, s) }
func (l *Limiter) Failed(s core.Slot)  { delete(l.Taken, s) }

// Acquire takes a slot, or returns 0 if the window is full.
func (l *Limiter) Acquire() core.Slot {
	if l.Full() {
		return 0
	}
	l.next++
	if l.Taken == nil {
		l.Taken = map[core.Slot]sim.Time{}
	}
	l.Taken[l.next] = l.r.now
	return l.next
}

func (l *Limiter) Backoff(s core.Slot) {
	if _, taken := l.Taken[s]; taken {
		l.Backoffs++
		delete(l.Taken, s)
	}
}

func (l *Limiter) sweep() {
	for s, at := range l.Taken {
		if l.r.now.Sub(at) > l.r.params.SlotAge {
			l.r.Say("limiter-expired", "")
			l.Backoff(s)
		}
	}
	l.r.When(l.r.now.Add(l.r.params.SlotSweep), l.sweep)
}

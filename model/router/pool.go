package router

import (
	"gyre/model"
	"gyre/sim"
)

// poolIdle is how long a worker without work stays (router/router.go, HEAD).
const poolIdle = 30 * sim.Second

// pool is the RateLimiterPool, with up to max workers and a bounded queue (openziti/foundation, goroutines/pool.go).
// A job for a pool without workers starts one. After that, a worker starts another one when it takes a job and there
// are more in the queue. The new worker does not do so with its first job. So 1, 2, 4, 8 and then 15 workers handle a
// burst.
type pool struct {
	r         *Router
	max       int64
	capacity  int64
	workers   int64
	idleSince []sim.Time // since when each idle worker waits, longest first
	queue     []model.Msg
	head      int // queue[:head] is taken
	busy      int64
}

func newPool(r *Router) pool {
	return pool{r: r, max: r.params.PoolWorkers, capacity: r.params.PoolQueue}
}

func (p *pool) waiting() int64 { return int64(len(p.queue) - p.head) }

// submit gives a job to an idle worker, or to a new one if the pool has none, and otherwise queues it. It returns
// false if the queue is full.
func (p *pool) submit(job model.Msg) bool {
	p.retireIdle()
	// Start a first worker. It is idle, so it gets the job below.
	if p.workers == 0 {
		p.workers = 1
		p.idleSince = append(p.idleSince, p.r.now)
	}
	// The worker that has been idle for the longest time gets the job.
	if len(p.idleSince) > 0 {
		p.idleSince = append(p.idleSince[:0], p.idleSince[1:]...)
		p.start(job)
		return true
	}
	if p.waiting() >= p.capacity {
		return false
	}
	p.queue = append(p.queue, job)
	return true
}

// finishJob frees the worker of a finished job. The worker takes the next job, and starts another worker if more
// are queued. It reports whether there was a next job.
func (p *pool) finishJob() bool {
	sim.Assert(p.busy > 0, "pool: a job is done, but none is being worked on")
	p.busy--
	if p.waiting() == 0 {
		p.idleSince = append(p.idleSince, p.r.now)
		return false
	}
	p.start(p.dequeue())
	if p.waiting() > 0 && p.workers < p.max {
		p.workers++
		p.start(p.dequeue())
	}
	return true
}

func (p *pool) start(job model.Msg) {
	p.busy++
	p.r.runnable = append(p.r.runnable, job)
}

func (p *pool) dequeue() model.Msg {
	job := p.queue[p.head]
	p.queue[p.head] = model.Msg{}
	p.head++
	if p.head == len(p.queue) {
		p.queue, p.head = p.queue[:0], 0
	}
	return job
}

// retireIdle ends the workers that have been idle for poolIdle.
func (p *pool) retireIdle() {
	n := 0
	for n < len(p.idleSince) && p.r.now.Sub(p.idleSince[n]) >= poolIdle {
		n++
	}
	p.workers -= int64(n)
	p.idleSince = append(p.idleSince[:0], p.idleSince[n:]...)
}

// Canon writes the pool's workers and queue to the fingerprint by which the simulator detects that a state recurs. A
// worker exits after being idle for poolIdle, so such workers are left out even if the pool still lists them.
func (p *pool) Canon(c *sim.Canon) {
	c.Int("busy", p.busy)
	numIdle := int64(0)
	for _, since := range p.idleSince {
		if p.r.now.Sub(since) < poolIdle {
			numIdle++
		}
	}
	c.Int("idle", numIdle)
	numExited := int64(len(p.idleSince)) - numIdle
	for _, since := range p.idleSince[numExited:] { // The list is sorted, longest idle first.
		c.When("", since)
	}
	c.Int("queue", p.waiting())
	for _, job := range p.queue[p.head:] {
		job.Canon(c)
	}
}

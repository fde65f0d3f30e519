package explained

import (
	"sync"
	"time"
)

const idleLimit = 4 * time.Millisecond

// A Runner starts its worker on demand. The worker may quit although a job is queued.
type Runner struct {
	mu      sync.Mutex
	started bool
	Jobs    chan func()
}

func (r *Runner) Do(job func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Jobs <- job
	if !r.started {
		r.started = true
		go r.work()
	}
}

func (r *Runner) work() {
	for again := true; again; {
		select {
		case job := <-r.Jobs:
			job()
		case <-time.After(idleLimit):
			r.mu.Lock()
			again = false
			r.started = again
			r.mu.Unlock()
		}
	}
}

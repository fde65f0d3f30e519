// Package parallel does the jobs of a search on several cores.
package parallel

import (
	"context"
	"iter"
	"runtime"
	"sync"

	"gyre/harness"
)

// Hunt is a *harness.Hunt of any result.
type Hunt interface {
	Next() (job harness.Job, more bool)
	Stop()
}

// Run does the jobs of a hunt, as many at a time as there are workers, until none is left. When ctx ends it begins no
// more plans, and finishes those in hand.
func Run(ctx context.Context, h Hunt, workers int) {
	var mutex sync.Mutex // guards h, and with it all that Take and reports do
	done := sync.NewCond(&mutex)
	next := func() (harness.Job, bool) {
		if ctx.Err() != nil {
			h.Stop()
		}
		return h.Next()
	}
	work := func() {
		mutex.Lock()
		defer mutex.Unlock()
		for job, more := next(); job != nil || more; job, more = next() {
			if job == nil {
				done.Wait()
				continue
			}
			mutex.Unlock()
			finish := job()
			mutex.Lock()
			finish()
			done.Broadcast()
		}
	}
	var all sync.WaitGroup
	for range max(1, workers) {
		all.Go(work)
	}
	all.Wait()
}

// Each does n things, as many at a time as there are cores, and yields the results in order. Only some results wait to
// be yielded, so memory does not grow with n.
func Each[T any](n int, do func(i int) T) iter.Seq[T] {
	return func(yield func(T) bool) {
		workers := runtime.GOMAXPROCS(0)
		results, enough := make(chan T, 4*workers), make(chan struct{})
		h := harness.Hunt[T]{Count: uint64(n), Play: func(i uint64) T { return do(int(i)) }}
		h.Take = func(_ uint64, r T) (more bool) {
			select {
			case results <- r:
				return true
			case <-enough:
				return false
			}
		}
		if n == 0 { // which means no limit to a hunt
			return
		}
		go func() {
			defer close(results)
			Run(context.Background(), &h, min(n, workers))
		}()
		defer close(enough)
		for r := range results {
			if !yield(r) {
				return
			}
		}
	}
}

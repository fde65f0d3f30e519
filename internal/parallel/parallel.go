// Package parallel runs the jobs of a search on several cores, and delivers their results in a deterministic
// order.
package parallel

import (
	"context"
	"iter"
	"runtime"
	"sync"

	"gyre/internal/harness"
)

// Hunt is the part of *harness.Hunt, the search loop, that does not depend on its result type.
type Hunt interface {
	Next() (job harness.Job, more bool)
	Stop()
}

// Run executes the jobs of the search h on the given number of goroutines until none is left. A job returns a function
// that delivers its result. Jobs run concurrently, but those functions and all calls of h are serialized. When ctx is
// canceled, Run stops the search and finishes the jobs in progress.
func Run(ctx context.Context, h Hunt, workers int) {
	var mutex sync.Mutex // guards h, and so serializes its callbacks
	jobFinished := sync.NewCond(&mutex)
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
			if job == nil { // There is no job now, but one that is running may lead to another.
				jobFinished.Wait()
				continue
			}
			mutex.Unlock()
			finish := job()
			mutex.Lock()
			finish()
			jobFinished.Broadcast()
		}
	}
	var all sync.WaitGroup
	for range max(1, workers) {
		all.Go(work)
	}
	all.Wait()
}

// Each calls do for 0 to n-1 on all cores and yields the results in order. Only a bounded number of results is
// buffered, so memory does not grow with n. If the caller stops early, calls in progress finish in the background.
func Each[T any](n int, do func(i int) T) iter.Seq[T] {
	return func(yield func(T) bool) {
		workers := runtime.GOMAXPROCS(0)
		results, stopped := make(chan T, 4*workers), make(chan struct{})
		// A Hunt calls Play for each index on a worker, and Take with the results in order of index.
		hunt := harness.Hunt[T]{Count: uint64(n), Play: func(i uint64) T { return do(int(i)) }}
		hunt.Take = func(_ uint64, r T) (more bool) {
			select {
			case results <- r:
				return true
			case <-stopped:
				return false
			}
		}
		if n == 0 { // a Hunt takes a Count of 0 as unlimited
			return
		}
		go func() {
			defer close(results)
			Run(context.Background(), &hunt, min(n, workers))
		}()
		defer close(stopped)
		for r := range results {
			if !yield(r) {
				return
			}
		}
	}
}

// Try is like Each for calls that can fail.
func Try[T any](n int, do func(i int) (T, error)) iter.Seq2[T, error] {
	type result struct {
		value T
		err   error
	}
	return func(yield func(T, error) bool) {
		for r := range Each(n, func(i int) result {
			value, err := do(i)
			return result{value, err}
		}) {
			if !yield(r.value, r.err) {
				return
			}
		}
	}
}

// Package pond_test shows a deadlock in github.com/alitto/pond. docs/found.md explains it.
package pond_test

import (
	"sync"
	"testing"
	"testing/synctest"

	"github.com/alitto/pond/v2"
)

// A pool with one worker and a short queue runs its own tasks and those of a subpool.
func TestSubpool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := pond.NewPool(1, pond.WithQueueSize(1))
		var tasks sync.WaitGroup
		for _, p := range []pond.Pool{pool, pool.NewSubpool(1)} {
			for range 2 {
				tasks.Go(func() { _ = p.Submit(func() {}).Wait() })
			}
		}
		tasks.Wait()
	})
}

// Package priorityqueue_test shows a deadlock in sigs.k8s.io/controller-runtime. docs/found.md explains it.
package priorityqueue_test

import (
	"sync"
	"testing"
	"testing/synctest"

	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
)

// Every worker ends when the queue is shut down.
func TestShutDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queue := priorityqueue.New[int]("pods")
		var workers sync.WaitGroup
		for w := range 3 {
			workers.Go(func() {
				for pod := w; ; pod += 3 {
					queue.Add(pod)
					if _, _, shutdown := queue.GetWithPriority(); shutdown {
						return
					}
				}
			})
		}
		workers.Go(queue.ShutDown)
		workers.Wait()
	})
}

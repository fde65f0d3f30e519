// Package cache is the code under test.
package cache

import (
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Twice calls f from two goroutines, unless the first has finished by then. One preemption lets both call it.
func Twice(f func()) (calls int) {
	var wg sync.WaitGroup
	var done atomic.Bool
	var n atomic.Int32
	for range 2 {
		wg.Go(func() {
			if !done.Load() {
				n.Add(1)
				f()
				done.Store(true)
			}
		})
	}
	wg.Wait()
	return int(n.Load())
}

// Loads returns 1, or 2 after a race.
func Loads() int { return Twice(func() {}) }

// KernelSleep returns how long a sleep takes that Gyre does not simulate.
func KernelSleep() time.Duration {
	start := time.Now()
	for left := (syscall.Timespec{Nsec: 2e6}); syscall.Nanosleep(&left, &left) != nil; {
	}
	return time.Since(start)
}

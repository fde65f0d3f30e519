package explained

import (
	"context"
	"sync"
	"testing"
	"time"
)

// These tests hang behind a timeout of their own, under some schedules.

func within(t *testing.T, work ...func()) {
	t.Helper()
	var all sync.WaitGroup
	for _, f := range work {
		all.Go(f)
	}
	done := make(chan struct{})
	go func() { all.Wait(); close(done) }()
	select {
	case <-done:
	case <-time.After(5 * time.Second):
		t.Fatal("it hangs")
	}
}

func TestHangTwoLocks(t *testing.T) {
	var outer, inner sync.Mutex
	results := make(chan int)
	within(t, func() {
		outer.Lock()
		outer.Unlock()
		<-results
	}, func() {
		outer.Lock()
		defer outer.Unlock()
		inner.Lock()
		inner.Unlock()
	}, func() {
		inner.Lock()
		defer inner.Unlock()
		results <- 1
	})
}

func TestHangReaders(t *testing.T) {
	var table sync.RWMutex
	loaded := make(chan struct{})
	within(t, func() {
		table.RLock()
		defer table.RUnlock()
		<-loaded
	}, func() {
		table.RLock()
		table.RUnlock()
		close(loaded)
	}, func() {
		table.Lock()
		table.Unlock()
	})
}

func TestHangCycle(t *testing.T) {
	var from, to sync.Mutex
	transfer := func(first, second *sync.Mutex) {
		first.Lock()
		defer first.Unlock()
		second.Lock()
		second.Unlock()
	}
	within(t, func() { transfer(&from, &to) }, func() { transfer(&to, &from) })
}

func TestHangHolderHasExited(t *testing.T) {
	var mu sync.Mutex
	started := false
	within(t, func() {
		mu.Lock()
		started = true
		mu.Unlock()
	}, func() {
		mu.Lock()
		if started {
			mu.Unlock()
		}
	})
}

// The timeout releases the holder, so nothing is blocked any more when the test ends.
func TestHangEndsWithTheContext(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	var mu sync.Mutex
	ready, done := make(chan struct{}), make(chan struct{})
	go func() {
		mu.Lock()
		close(ready)
		mu.Unlock()
	}()
	go func() {
		defer close(done)
		mu.Lock()
		defer mu.Unlock()
		select {
		case <-ready:
		case <-ctx.Done():
		}
	}()
	<-done
	if ctx.Err() != nil {
		t.Error("it hangs")
	}
}

func TestHangWhilePolling(t *testing.T) {
	var mu sync.Mutex
	var workers sync.WaitGroup
	done := make(chan struct{}, 1)
	workers.Go(func() {
		mu.Lock()
		mu.Unlock()
	})
	go func() {
		mu.Lock()
		defer mu.Unlock()
		workers.Wait()
		done <- struct{}{}
	}()
	for i := 0; len(done) == 0; i++ {
		if i == 3 {
			t.Fatal("it hangs")
		}
		time.Sleep(time.Second)
	}
}

// No lock is involved: the worker reports before anybody listens, and the reply never comes.
func TestHangOnAChannel(t *testing.T) {
	t.Run("subtest", func(t *testing.T) {
		replies := make(chan int)
		within(t, func() { <-replies }, func() {
			select {
			case replies <- 1:
			default:
			}
		})
	})
}

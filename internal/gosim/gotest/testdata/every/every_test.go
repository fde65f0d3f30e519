// Package every has tests for the exhaustive search. The comment above each is the expected verdict.
package every

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// fails
func TestSelect(t *testing.T) {
	a, b := make(chan int, 1), make(chan int, 1)
	a <- 1
	b <- 2
	select {
	case <-a:
	case <-b:
		t.Error("b")
	}
}

// fails
func TestContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	go cancel()
	if ctx.Err() != nil {
		t.Error("cancelled")
	}
}

// fails: a writer that waits keeps readers out
func TestReaders(t *testing.T) {
	var mu sync.RWMutex
	done := make(chan bool)
	mu.RLock()
	go func() { mu.Lock(); mu.Unlock(); close(done) }()
	mu.RLock()
	mu.RUnlock()
	mu.RUnlock()
	<-done
}

// fails: both timers fire at one instant
func TestTimers(t *testing.T) {
	var last atomic.Int32
	var wg sync.WaitGroup
	for i := range int32(2) {
		wg.Go(func() { time.Sleep(time.Second); last.Store(i) })
	}
	wg.Wait()
	if last.Load() == 0 {
		t.Error("the first is last")
	}
}

// fails: two locks in two orders
func TestPair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a, b sync.Mutex
		var wg sync.WaitGroup
		wg.Go(func() { a.Lock(); b.Lock(); b.Unlock(); a.Unlock() })
		wg.Go(func() { b.Lock(); a.Lock(); a.Unlock(); b.Unlock() })
		wg.Wait()
	})
}

// fails
func TestFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "x")
	go os.WriteFile(name, nil, 0o600)
	if _, err := os.Stat(name); err == nil {
		t.Error("written")
	}
}

// all 2 interleavings pass
func TestAccount(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	left := 100
	for range 2 {
		wg.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			if left >= 100 {
				left -= 100
			}
		})
	}
	wg.Wait()
	if left < 0 {
		t.Error(left)
	}
}

// all 6 interleavings pass
func TestThree(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() { mu.Lock(); mu.Unlock() })
	}
	wg.Wait()
}

// the only interleaving passes
func TestClock(t *testing.T) {
	if start := time.Now(); time.Since(start) <= 0 {
		t.Error("no time has passed")
	}
}

// incomplete: it polls in a loop at every_test.go; if every yield lets another goroutine run
func TestYield(t *testing.T) {
	var ready atomic.Bool
	go ready.Store(true)
	for !ready.Load() {
		runtime.Gosched()
	}
}

// incomplete: it polls in a loop at every_test.go
func TestPoll(t *testing.T) {
	var ready atomic.Bool
	go ready.Store(true)
	for !ready.Load() {
	}
}

// incomplete: data race on n at every_test.go
func TestPlain(t *testing.T) {
	n := 0
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { n++ })
	}
	wg.Wait()
}

// incomplete: all schedules with at most 2 preemptions pass
func TestMany(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			for range 4 {
				mu.Lock()
				mu.Unlock()
			}
		})
	}
	wg.Wait()
}

// passes
func TestConnection(t *testing.T) {
	near, far := net.Pipe()
	go func() { far.Write([]byte("x")); far.Close() }()
	if b, err := io.ReadAll(near); string(b) != "x" || err != nil {
		t.Error(b, err)
	}
}

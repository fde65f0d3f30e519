// Package ordinary has tests as published suites have them.
package ordinary

import (
	"context"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// What another goroutine does when a sleep begins is older than the sleep when that ends.
func TestExpires(t *testing.T) {
	var last atomic.Int64
	for i := range 4 {
		done := make(chan bool)
		go func() {
			if age := time.Now().UnixNano() - last.Load(); i > 0 && age < 10_000_000 {
				t.Errorf("%d ns old after a sleep of 10 ms", age)
			}
			last.Store(time.Now().UnixNano())
			close(done)
		}()
		time.Sleep(10 * time.Millisecond)
		<-done
	}
}

type spinLock struct{ held atomic.Bool }

func (l *spinLock) lock() {
	for !l.held.CompareAndSwap(false, true) {
		runtime.Gosched()
	}
}

// Whoever is interrupted in a spin lock soon goes on, though all others ask for it.
func TestSpinLock(t *testing.T) {
	const many = 20_000
	var l spinLock
	var all sync.WaitGroup
	n := 0
	for range many {
		all.Go(func() {
			time.Sleep(time.Millisecond)
			l.lock()
			n++
			l.held.Store(false)
		})
	}
	if all.Wait(); n != many {
		t.Error(n)
	}
}

func TestProcessors(t *testing.T) {
	if n := runtime.GOMAXPROCS(0); n < 2 || runtime.NumCPU() < 2 {
		t.Errorf("%d of %d processors", n, runtime.NumCPU())
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	if n := runtime.GOMAXPROCS(0); n != 3 {
		t.Errorf("%d processors after a change to 3", n)
	}
}

func TestFileTimes(t *testing.T) {
	modified := func(name string) time.Time {
		i, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		return i.ModTime()
	}
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if age := time.Since(modified(name)); age < -time.Second || age > time.Second {
		t.Error("a new file is old:", age)
	}
	for _, at := range []time.Time{time.Now().Add(-48 * time.Hour), time.Now().Add(time.Hour)} {
		if err := os.Chtimes(name, at, at); err != nil {
			t.Fatal(err)
		}
		if got := modified(name); !got.Equal(at) {
			t.Error("modified at", got, "instead of", at)
		}
	}
	old := modified("ordinary_test.go")
	time.Sleep(time.Second)
	if now := modified("ordinary_test.go"); !now.Equal(old) {
		t.Error("nobody changed the file, but its time did, from", old, "to", now)
	}
}

func TestBenchmark(t *testing.T) {
	r := testing.Benchmark(func(b *testing.B) {
		for range b.N {
		}
	})
	if r.N == 0 {
		t.Error("it did not run")
	}
}

// The goroutine that package signal starts for itself is nothing that the test leaves behind.
func TestSignal(t *testing.T) {
	c := make(chan os.Signal, 1)
	if time.Now().Nanosecond()%2 == 0 { // in some orders only
		return
	}
	signal.Notify(c, syscall.SIGHUP)
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Error(err)
	}
	<-c
	signal.Stop(c)
}

// Tests of a package may use the same file, since go test runs one after the other.
func TestSharedFile(t *testing.T)  { share(t, "mine") }
func TestSharedFile2(t *testing.T) { share(t, "yours") }

func share(t *testing.T, text string) {
	const name, times = "shared.tmp", 500
	defer os.Remove(name)
	for range times {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(name); string(got) != text {
			t.Fatalf("%q, %v", got, err)
		}
	}
}

// A command runs in real time, and so do its time limits.
func TestCommand(t *testing.T) {
	run := func(limit time.Duration, script string) error {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		return exec.CommandContext(ctx, "sh", "-c", script).Run()
	}
	if err := run(time.Minute, "sleep 0.2"); err != nil {
		t.Error(err)
	}
	if run(50*time.Millisecond, "exec sleep 60") == nil {
		t.Error("nobody ended it")
	}
}

// A loop may wait without blocking.
func TestSpins(t *testing.T) { spin(t) }

func TestSpinsInBubble(t *testing.T) { synctest.Test(t, spin) }

func spin(t *testing.T) {
	before := runtime.NumGoroutine()
	go func() {}()
	for runtime.NumGoroutine() > before {
	}
	var n atomic.Int32
	go func() { n.Store(1) }()
	for n.Add(0) == 0 {
	}
	go func() { n.Store(2) }()
	for n.Load() == 1 {
	}
	c := make(chan int, 1)
	go func() { c <- 1 }()
	for len(c) == 0 {
	}
	ctx, cancel := context.WithCancel(t.Context())
	go cancel()
	for ctx.Err() == nil {
	}
}

// The process ends before this timer fires.
func TestWatchdog(t *testing.T) {
	go func() {
		time.Sleep(5 * time.Second)
		t.Error("too slow")
	}()
}

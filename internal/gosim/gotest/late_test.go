package gotest

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/longtest"
)

const lateTests = `package late

import (
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestLate(t *testing.T) {
	t.Run("other", func(t *testing.T) {})
	t.Run("signal", func(t *testing.T) {
		work, begun := make(chan int, 1), make(chan int)
		go func() {
			<-work
			time.Sleep(100 * time.Microsecond)
			select {
			case begun <- 1:
			default: // nobody waits yet
			}
		}()
		work <- 1
		<-begun
	})
}

func TestTicks(t *testing.T) {
	var n atomic.Int64
	for start := time.Now(); time.Since(start) < 150*time.Millisecond; n.Add(1) {
		time.Sleep(time.Millisecond)
	}
	if n.Load() < 110 {
		t.Errorf("%d ticks", n.Load())
	}
}

func TestStopped(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	if _, err := net.Dial("tcp", l.Addr().String()); err == nil {
		t.Error("somebody still listens")
	}
	t.Error("always wrong")
}

type semaphore struct {
	taken atomic.Bool
	mu    sync.Mutex
	freed chan bool
}

func (s *semaphore) acquire() {
	for !s.taken.CompareAndSwap(false, true) {
		s.mu.Lock()
		freed := s.freed // it may have been closed, and this is the next one
		s.mu.Unlock()
		<-freed
	}
}

func (s *semaphore) release() {
	s.taken.Store(false)
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.freed)
	s.freed = make(chan bool)
}

func TestSemaphore(t *testing.T) {
	for range 1000 {
		s := semaphore{freed: make(chan bool)}
		var all sync.WaitGroup
		for range 4 {
			all.Go(func() {
				for range 5 {
					runtime.Gosched()
					s.acquire()
					s.release()
				}
			})
		}
		all.Wait()
	}
}
`

// A goroutine that gets little of the processor comes too late, as on a busy machine. What fails in one subtest repeats
// with this one only. A port on which the test has listened is no service that it needs.
func TestLate(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module late\n\ngo 1.26\n", "late_test.go": lateTests} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	run := func(pattern string, seeds uint64) map[string]*Failure {
		failed := map[string]*Failure{}
		r, err := Run(context.Background(), &Config{
			Patterns: []string{"late_test.go"}, Run: pattern, First: 1, Count: seeds, Workers: 1, Timeout: time.Minute,
			Shrink: 20 * time.Second, Found: func(f *Failure) { failed[f.Name] = f },
		})
		if err != nil || len(r.Broken) > 0 || len(r.Aside) != r.Left(Native) {
			t.Fatal(err, r.Broken, r.Aside)
		}
		return failed
	}
	late := run("TestLate/signal", 100)["TestLate"]
	if late == nil {
		t.Fatal("nobody came late")
	}
	if text := strings.Join(late.Turns(), "\n"); len(late.Turns()) != 1 || !strings.Contains(text, "is held up for") {
		t.Error("why it came late:", text)
	}
	again := run("", 100)
	if len(again) != 3 || again["TestLate"].Kept != late.Kept {
		t.Fatalf("failed: %v", again)
	}
	if text := strings.Join(again["TestTicks"].Turns(), "\n"); !strings.Contains(text, " times, for ") {
		t.Error("why there were few ticks:", text)
	}
	if s := again["TestSemaphore"].Switches; len(s) > 4 { // of hundreds
		t.Errorf("%d switches where two are enough", len(s))
	}
}

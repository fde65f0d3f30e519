package gotest

import (
	"context"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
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

// TestDelaysExposeTimingBugs checks that injected delays expose timing assumptions and are explained, that the
// failure of one subtest is replayed with that subtest only, and that a port on which the test itself listened
// does not count as a missing service.
func TestDelaysExposeTimingBugs(t *testing.T) {
	endtoend.Test(t)
	longtest.AtNight(t, "it shrinks schedules with hundreds of switches")
	fakebin.EnterModule(t, "late", map[string]string{"late_test.go": lateTests})
	run := func(pattern string, seeds uint64) map[string]*investigate.Failure {
		failed := map[string]*investigate.Failure{}
		r, err := Run(context.Background(), &Config{
			Patterns: []string{"late_test.go"}, Run: pattern, First: 1, Count: seeds, Workers: 1, Timeout: time.Minute,
			Shrink: 5 * time.Minute, FailFast: true, Found: func(f *investigate.Failure) { failed[f.Name] = f },
		})
		if err != nil || len(r.Broken)+len(r.Skipped) > 0 {
			t.Fatal(err, r.Broken, r.Skipped)
		}
		return failed
	}
	late := run("TestLate/signal", 100)["TestLate"]
	if late == nil {
		t.Fatal("TestLate did not fail")
	}
	if all := late.Triggers(); len(all) != 1 || all[0].Kind != investigate.Delay || !strings.HasPrefix(all[0].Note, "delayed for") {
		t.Errorf("triggers of TestLate: %+v", all)
	}
	if again := run("TestLate", 100)["TestLate"]; again == nil || !again.Replayed || again.SavedTo != late.SavedTo {
		t.Fatalf("the saved schedule of TestLate: %+v", again)
	}
	// The test tolerates 40 missed ticks, less those that it loses by waking late. Its seed has many short delays.
	ticks := run("TestTicks", 100)["TestTicks"]
	if ticks == nil || len(ticks.Triggers()) != 1 || ticks.Delay() < 30*time.Millisecond ||
		ticks.Delay() > 41*time.Millisecond {
		t.Errorf("TestTicks: %+v", ticks)
	}
	if stopped := run("TestStopped", 1)["TestStopped"]; stopped == nil || !stopped.UnderGoTest {
		t.Errorf("TestStopped: %+v", stopped)
	}
	semaphore := run("TestSemaphore", 100)["TestSemaphore"]
	if semaphore == nil {
		t.Fatal("TestSemaphore did not fail")
	}
	if n := len(semaphore.Switches); n > 4 { // it starts with hundreds
		t.Errorf("%d switches where two are enough", n)
	}
}

// Package traps has failures whose explanation could easily name the wrong lines. The comments "step" mark the lines
// that it must name: each in a step of its own, and no step without one.
package traps

import (
	"context"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func together(fs ...func()) {
	var wg sync.WaitGroup
	for _, f := range fs {
		wg.Go(f)
	}
	wg.Wait()
}

type show struct {
	mu   sync.Mutex
	free int
}

func (s *show) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *show) hasSeat() (has bool) {
	s.locked(func() { has = s.free > 0 })
	return has
}

func (s *show) take() { s.locked(func() { s.free-- }) }

func TestLockInHelper(t *testing.T) {
	s := &show{free: 1}
	together(func() {
		if s.hasSeat() { // step
			s.take() // step
		}
	}, func() {
		if s.hasSeat() { // step
			s.take() // step
		}
	})
	if s.free < 0 {
		t.Error("overbooked")
	}
}

// Both goroutines use the same logger, whose lock decides nothing.
func TestHarmlessLock(t *testing.T) {
	var logger show
	var ready atomic.Bool
	together(func() {
		logger.take()
		logger.take()
		ready.Store(true) // step
		logger.take()
	}, func() {
		logger.take()
		if !ready.Load() { // step
			t.Error("not ready")
		}
		logger.take()
	})
}

// The test wakes a goroutine that wakes the one that is too late.
func TestOnlyWakesAnother(t *testing.T) {
	var count atomic.Int32
	first, second := make(chan bool), make(chan bool)
	together(func() {
		<-second
		count.Add(1) // step
	}, func() {
		<-first
		close(second)
	}, func() {
		close(first)
		time.Sleep(time.Millisecond)
		if count.Load() == 0 { // step
			t.Error("not counted")
		}
	})
}

func TestUnlock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	together(func() {
		mu.Unlock() // step
	}, func() {
		if !mu.TryLock() { // step
			t.Error("still locked")
		}
	})
}

func TestMapWrite(t *testing.T) {
	seen := map[int]bool{}
	together(func() {
		seen[1] = true // step
	}, func() {
		seen[2] = true // step
	})
}

func TestPlainAccess(t *testing.T) {
	var ready, other bool
	together(func() {
		other = true
		ready = true // step
		other = false
	}, func() {
		if !ready { // step
			t.Error("not ready")
		}
	})
	_ = other
}

func TestLostUpdate(t *testing.T) {
	total := 0
	add := func() {
		total++ // step
	}
	together(add, add)
	if total != 2 {
		t.Error("an update was lost")
	}
}

// Half of the seeds give a bubble no points at atomic operations.
func TestBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var ready atomic.Bool
		together(func() {
			mu.Lock()
			mu.Unlock()
			ready.Store(true) // step
		}, func() {
			if !ready.Load() { // step
				t.Error("not ready")
			}
		})
	})
}

func TestFailsByDefault(t *testing.T) {
	var started atomic.Bool
	go func() { select {} }() // It stays behind in either order.
	go func() {
		started.Store(true) // step
	}()
	if !started.Load() { // step
		t.Error("not started")
	}
}

func TestDeadlock(t *testing.T) {
	var a, b sync.Mutex
	together(func() {
		a.Lock() // step
		b.Lock() // step
		b.Unlock()
		a.Unlock()
	}, func() {
		b.Lock() // step
		a.Lock() // step
		a.Unlock()
		b.Unlock()
	})
}

func TestLeak(t *testing.T) {
	wake := make(chan bool)
	go func() {
		<-wake // step
	}()
	together(func() {
		select {
		case wake <- true: // step
		default:
		}
	})
}

// A ticker fires during the delay too, and more often.
func TestTimeout(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Millisecond) // step
	defer cancel()
	go func() {
		for ticks := time.Tick(700 * time.Microsecond); ctx.Err() == nil; {
			<-ticks
		}
	}()
	request := make(chan bool, 1)
	together(func() {
		<-request
		new(show).take()
		if ctx.Err() != nil { // step
			t.Error("timed out")
		}
	}, func() { request <- true })
}

// A delay inside WithTimeout shortens the timer, which then fires during no delay.
func TestDeadline(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Millisecond) // step
	defer cancel()
	together(func() {
		time.Sleep(time.Millisecond)
		if ctx.Err() != nil { // step
			t.Error("timed out")
		}
	})
}

// No operation at which a goroutine can be delayed lies between the sleep and the check.
func TestSleep(t *testing.T) {
	var s show
	isTakenAfter := func(d time.Duration) bool {
		time.Sleep(d)
		return s.free < 0
	}
	go s.take()                              // step
	if !isTakenAfter(2 * time.Millisecond) { // step
		t.Error("not taken")
	}
}

// The lock is the last place at which a seed can delay the test, but it is the reading after it that is late.
func TestElapsed(t *testing.T) {
	var s show
	_ = time.Now()
	start := time.Now() // step
	_ = time.Now()
	s.take()
	_ = time.Now()
	elapsed := time.Since(start) // step
	_ = time.Now()
	if elapsed > time.Millisecond {
		t.Error("too slow")
	}
}

// The measurement begins in another goroutine, and the test has measured before.
func TestExpiry(t *testing.T) {
	var s show
	var expires time.Time
	for range 3 {
		_ = time.Since(time.Now())
		s.take()
	}
	together(func() {
		expires = time.Now().Add(2 * time.Millisecond) // step
	})
	s.take()
	if time.Until(expires) < 0 { // step
		t.Error("expired")
	}
}

// It is the timer that begins the measurement, and not the reading before it.
func TestTimerAndReading(t *testing.T) {
	var s show
	var fired atomic.Bool
	start := time.Now()
	defer time.AfterFunc(time.Millisecond, func() { fired.Store(true) }).Stop() // step
	s.take()
	if time.Since(start) > time.Millisecond && fired.Load() { // step
		t.Error("too late")
	}
	<-time.After(0) // The runtime reads the clock for this channel, on the system stack.
}

// The clock is read after the late step, but nothing depends on that.
func TestTimestamp(t *testing.T) {
	var done atomic.Bool
	go func() {
		done.Store(true) // step
		_ = time.Now()
	}()
	_ = time.Now()
	time.Sleep(time.Millisecond)
	if !done.Load() { // step
		t.Error("not done")
	}
}

// No switch has an effect in the middle of a call of the network, although the other goroutine could run.
func TestNetworkInBetween(t *testing.T) {
	var conns [5]net.PacketConn
	for i := range conns {
		conns[i], _ = net.ListenPacket("udp", "127.0.0.1:0")
	}
	var done atomic.Bool
	go func() {
		done.Store(true) // step
	}()
	for _, c := range conns {
		c.Close()
	}
	if !done.Load() { // step
		t.Error("not done")
	}
}

func TestSelect(t *testing.T) {
	a, b := make(chan bool), make(chan bool)
	close(a)
	close(b)
	_ = rand.Int()
	select { // step
	case <-a:
	case <-b:
		t.Error("b")
	}
	_ = rand.Int()
}

func TestSelectDefault(t *testing.T) {
	done := make(chan bool)
	together(func() {
		close(done) // step
	}, func() {
		select { // step
		case <-done:
		case <-make(chan bool):
		default:
			t.Error("not done")
		}
	})
}

func TestSelectWaits(t *testing.T) {
	wake, done := make(chan bool), make(chan bool)
	together(func() {
		select { // step
		case <-done:
		case <-wake:
			t.Error("woken")
		}
	}, func() {
		select {
		case wake <- true: // step
		default:
		}
		close(done)
	})
}

// The case that decides has no scheduling point, and the next round takes one that has.
func TestSelectInLoop(t *testing.T) {
	a, b, c := make(chan bool, 1), make(chan bool, 1), make(chan bool)
	a <- true
	b <- true
	close(c)
	first := ""
	var last chan bool
	for range 2 {
		select { // step
		case <-a:
			first, b = "a", nil
		case <-b:
			first, a = "b", nil
		case <-last:
			t.Log("last")
		}
		last = c
	}
	if first == "b" {
		t.Error("b")
	}
}

func TestMapOrder(t *testing.T) {
	m := map[int]bool{1: true, 2: true, 3: true, 4: true}
	for range m {
	}
	for key := range m { // step
		if key == 2 {
			t.Error("2 is first")
		}
		break
	}
}

func TestRandomNumber(t *testing.T) {
	_ = rand.Int()
	if rand.IntN(4) == 0 { // step
		t.Error("unlucky")
	}
}

func TestAlwaysFails(t *testing.T) {
	s := new(show)
	together(s.take, s.take)
	t.Error("always")
}

func TestOtherOrderFailsToo(t *testing.T) {
	var winner atomic.Int32
	together(func() { winner.CompareAndSwap(0, 1) }, func() { winner.CompareAndSwap(0, 2) })
	if winner.Load() == 1 {
		t.Error("first")
	} else {
		t.Error("second")
	}
}

// Each other order passes only the first time, so no rerun confirms it.
func TestPassesOnlyOnce(t *testing.T) {
	var winner atomic.Int32
	together(func() { winner.CompareAndSwap(0, 1) }, func() { winner.CompareAndSwap(0, 2) })
	if winner.Load() == 1 || os.Mkdir("passed", 0o777) != nil {
		t.Error("lost")
	}
}

// The failure needs many preemptions among many goroutines, which is more than the reruns can sort out.
func TestManyRaces(t *testing.T) {
	var total atomic.Int32
	add := func() {
		for range 40 {
			total.Store(total.Load() + 1)
		}
	}
	together(add, add, add, add, add, add)
	if total.Load() < 200 {
		t.Error("many updates were lost")
	}
}

// The goroutine that gets ahead is in a function literal of a constructor, which has long returned.
func TestWorker(t *testing.T) {
	var state atomic.Int32
	tasks, done := make(chan func(), 1), make(chan bool)
	defer close(tasks)
	NewWorker(tasks)
	tasks <- func() {
		state.Store(2) // step
		close(done)
	}
	state.Store(1) // step
	<-done
	if state.Load() != 2 {
		t.Error("the task is still queued")
	}
}

// The order of the operations on taken only decides whether a goroutine has to wait.
func TestLostSignal(t *testing.T) {
	var taken atomic.Bool
	bell := sync.NewCond(new(sync.Mutex))
	ride := func() {
		for !taken.CompareAndSwap(false, true) {
			rang := make(chan bool)
			go func() {
				bell.L.Lock()
				bell.Wait() // step
				bell.L.Unlock()
				rang <- true
			}()
			<-rang
		}
		taken.Store(false)
		bell.Signal() // step
	}
	together(ride, ride, ride, ride)
}

// The Wait can come first only if the other goroutine has not taken the lock.
func TestLostBroadcast(t *testing.T) {
	var open atomic.Bool
	gate := sync.NewCond(new(sync.Mutex))
	pass := func() {
		if !open.Load() {
			gate.L.Lock()
			gate.Wait() // step
			gate.L.Unlock()
		}
	}
	together(pass, pass, func() {
		gate.L.Lock()
		open.Store(true)
		gate.Broadcast() // step
		gate.L.Unlock()
	})
}

// A worker waits for good after a Signal that it did not need. The test also passes if the worker runs before that.
func TestIdleWaiter(t *testing.T) {
	var ready atomic.Bool
	idle, stopped := sync.NewCond(new(sync.Mutex)), false
	go func() {
		ready.Store(true) // step
		idle.L.Lock()
		defer idle.L.Unlock()
		for !stopped {
			idle.Wait()
		}
	}()
	idle.Signal()
	if !ready.Load() { // step
		time.Sleep(time.Second)
		t.Fatal("not ready")
	}
	idle.L.Lock()
	defer idle.L.Unlock()
	stopped = true
	idle.Broadcast()
}

// Once the goroutines queue for the locks, the later rounds deadlock too.
func TestContendedLocks(t *testing.T) {
	var a, b sync.Mutex
	move := func(from, to *sync.Mutex) func() {
		return func() {
			for range 30 {
				from.Lock() // step
				to.Lock()   // step
				to.Unlock()
				from.Unlock()
			}
		}
	}
	together(move(&a, &b), move(&b, &a), move(&a, &b), move(&b, &a), move(&a, &b), move(&b, &a))
}

func TestReaderBehindWriter(t *testing.T) {
	var mu sync.RWMutex
	read := func() {
		for range 30 {
			mu.RLock() // step
			mu.RLock() // step
			mu.RUnlock()
			mu.RUnlock()
		}
	}
	write := func() {
		for range 30 {
			mu.Lock() // step
			mu.Unlock()
		}
	}
	together(read, write, read, write, read, write)
}

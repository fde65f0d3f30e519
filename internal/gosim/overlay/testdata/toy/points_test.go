package toy

import (
	"expvar"
	"log/slog"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
)

// TestPoints does everything at which another goroutine may run, in several at a time.
func TestPoints(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all sync.WaitGroup
		var shared points
		shared.cond = sync.NewCond(&shared.mu)
		for range 3 {
			all.Go(shared.locks)
			all.Go(shared.others)
			all.Go(shared.libraries)
			all.Go(channels)
			all.Go(condition)
			all.Go(timers)
			all.Go(maps)
		}
		all.Wait()
	})
}

type points struct {
	mu   sync.Mutex
	rw   sync.RWMutex
	cond *sync.Cond
	once sync.Once
	m    sync.Map
	p    unsafe.Pointer

	pool    sync.Pool
	count   expvar.Int
	ratio   expvar.Float
	verbose slog.LevelVar
}

func (s *points) locks() {
	s.mu.Lock()
	s.mu.Unlock()
	if s.mu.TryLock() {
		s.mu.Unlock()
	}
	s.rw.Lock()
	s.rw.Unlock()
	s.rw.RLock()
	s.rw.RUnlock()
	if s.rw.TryLock() {
		s.rw.Unlock()
	}
	if s.rw.TryRLock() {
		s.rw.RUnlock()
	}
	s.cond.Signal()
	s.cond.Broadcast()
	s.once.Do(func() {})
}

func (s *points) others() {
	s.m.Store("a", 1)
	s.m.Load("a")
	s.m.LoadOrStore("a", 1)
	s.m.Swap("a", 2)
	s.m.CompareAndSwap("a", 2, 1)
	s.m.CompareAndDelete("a", 1)
	s.m.LoadAndDelete("a")
	s.m.Store("b", 1)
	s.m.Range(func(any, any) bool { return true })
	s.m.Delete("b")
	s.m.Clear()
	s.pool.Put(s.pool.Get())

	atomic.StorePointer(&s.p, nil)
	atomic.SwapPointer(&s.p, nil)
	atomic.CompareAndSwapPointer(&s.p, nil, nil)
}

func (s *points) libraries() {
	s.count.Add(1)
	s.count.Set(s.count.Value())
	s.ratio.Add(1)
	s.ratio.Set(s.ratio.Value())
	s.verbose.Set(s.verbose.Level())
}

func channels() {
	c := make(chan int, 1)
	select {
	case c <- 1:
	default:
	}
	select {
	case <-c:
	default:
	}
	var wait sync.WaitGroup
	wait.Add(1)
	go wait.Done()
	wait.Wait()
	reflect.ValueOf(c).Send(reflect.ValueOf(len(c)))
	reflect.ValueOf(c).Recv()
	close(c)
	select { // both cases are ready
	case <-c:
	case <-c:
	}
}

func condition() {
	var mu sync.Mutex
	changed := sync.NewCond(&mu)
	mu.Lock()
	defer mu.Unlock()
	go func() {
		mu.Lock()
		defer mu.Unlock()
		changed.Signal()
	}()
	changed.Wait()
}

func timers() {
	ticker := time.NewTicker(time.Second)
	ticker.Reset(time.Minute)
	ticker.Stop()
	later := time.NewTimer(time.Second)
	later.Reset(time.Minute)
	later.Stop()
}

// maps changes one map for each way in which Go does that.
func maps() {
	small, large, names := map[uint32]int{}, map[uint64]int{}, map[string]int{}
	pointers, others := map[*int]int{}, map[[3]int]int{}
	pair := new([2][4]string)
	for i := range 3 {
		small[uint32(i)]++
		large[uint64(i)]++
		names[string(rune('a'+i))]++
		pointers[new(int)]++
		others[[3]int{i}]++
		pair[0] = pair[1]
	}
	delete(others, [3]int{})
}

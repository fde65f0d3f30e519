package every

import (
	"context"
	"flag"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var program = flag.Uint64("program", 0, "what TestDrawn does")

// shared is what the goroutines of a drawn program use.
type shared struct {
	mu     sync.Mutex
	rw     sync.RWMutex
	once   sync.Once
	table  sync.Map
	atom   atomic.Int32
	plain  [3]int // behind mu, rw and once
	c, d   chan int
	ctx    context.Context
	cancel func()
	timer  *time.Timer
}

func number(b bool) int { return map[bool]int{true: 1}[b] }

// operations returns what a goroutine can do, by families. Each returns what it has seen.
func (s *shared) operations(who int) [][]func() int {
	exchange := func(out, in, other chan int, waits bool) func() int {
		return func() int {
			if !waits {
				select {
				case out <- who:
					return -1
				case v := <-in:
					return v
				default:
					return -2
				}
			}
			select {
			case out <- who:
				return -1
			case v := <-in:
				return v
			case v := <-other:
				return 10 + v
			case <-s.ctx.Done():
				return -2
			}
		}
	}
	locked := func(l sync.Locker, v *int) int { defer l.Unlock(); *v = *v*4 + who; return *v }
	return [][]func() int{{
		func() int { s.mu.Lock(); return locked(&s.mu, &s.plain[0]) },
		func() int { return number(s.mu.TryLock() && locked(&s.mu, &s.plain[0]) > 0) },
		func() int { s.once.Do(func() { s.plain[2] = who + 4*int(s.atom.Add(1)) }); return s.plain[2] },
	}, {
		func() int { s.rw.Lock(); return locked(&s.rw, &s.plain[1]) },
		func() int { s.rw.RLock(); defer s.rw.RUnlock(); return s.plain[1] },
		func() int { return number(s.rw.TryLock() && locked(&s.rw, &s.plain[1]) > 0) },
	}, {
		func() int { return int(s.atom.Load()) },
		func() int { return int(s.atom.Swap(int32(who))) },
		func() int { v, _ := s.table.LoadOrStore(1, who); return v.(int) },
		func() int { s.table.Delete(1); return 0 },
	}, {
		exchange(s.c, nil, nil, false), exchange(s.d, nil, nil, false), exchange(nil, s.d, nil, false),
		exchange(nil, s.c, s.d, true), exchange(s.c, s.d, nil, true), exchange(s.d, nil, nil, true),
		func() int { return len(s.d) },
	}, {
		func() int { s.cancel(); return 0 },
		func() int { return number(s.ctx.Err() == nil) },
		func() int { time.Sleep(time.Second); return number(s.timer.Stop()) + 2*int(s.atom.Load()) },
		func() int { return number(s.timer.Reset(0)) },
	}}
}

// passes
func TestDrawn(t *testing.T) {
	s := &shared{c: make(chan int), d: make(chan int, 1)}
	s.ctx, s.cancel = context.WithTimeout(context.Background(), time.Minute)
	defer s.cancel()
	s.timer = time.AfterFunc(time.Second, func() { s.atom.Add(8) })
	defer s.timer.Stop()
	draw := rand.New(rand.NewPCG(*program, 0))
	families, seen := [2]int{draw.IntN(5), draw.IntN(5)}, make([]int, 2+draw.IntN(2))
	var wg sync.WaitGroup
	for i := range seen {
		var body []func() int
		for range 1 + draw.IntN(5-len(seen)) {
			family := s.operations(i + 1)[families[draw.IntN(3)/2]]
			body = append(body, family[draw.IntN(len(family))])
		}
		wg.Go(func() {
			for _, do := range body {
				seen[i] = seen[i]*101 + do()
			}
		})
	}
	wg.Wait()
	outcome := uint(0)
	for _, v := range seen {
		outcome = outcome*1_000_003 + uint(v)
	}
	new(sync.WaitGroup).Add(2 + int(outcome%1_000_000_007)) // so it is in the records of the run
}

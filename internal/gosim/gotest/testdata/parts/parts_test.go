package parts

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// count loses an update after one preemption.
func count(n *atomic.Int32) { n.Store(n.Load() + 1) }

func countTwice() int32 {
	var n atomic.Int32
	var wg sync.WaitGroup
	wg.Go(func() { count(&n) })
	wg.Go(func() { count(&n) })
	wg.Wait()
	return n.Load()
}

func chat(*testing.T) {
	c := make(chan int)
	defer close(c)
	go func() {
		for range c {
		}
	}()
	for i := range 20 {
		c <- i
	}
}

// sleepsInKernel reports whether a sleep that Gyre does not simulate takes time, as it does only in real time.
func sleepsInKernel() bool {
	start := time.Now()
	for i := 0; i < 3 && time.Since(start) < time.Millisecond; i++ {
		syscall.Nanosleep(&syscall.Timespec{Nsec: 1e6}, nil)
	}
	return time.Since(start) >= time.Millisecond
}

func TestOddName(t *testing.T) {
	for i := range 3 {
		t.Run(fmt.Sprint("chat", i), chat)
	}
	t.Run("outer", func(t *testing.T) {
		for i := range 2 {
			t.Run("a (b)|[c]/é\x00", func(t *testing.T) {
				t.Parallel()
				if i == 1 && countTwice() != 2 {
					t.Error("odd")
				}
			})
		}
	})
}

func TestSiblings(t *testing.T) {
	t.Run("chat", chat)
	t.Run("pair", func(t *testing.T) {
		var inside atomic.Int32
		for _, name := range []string{"a", "b"} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				defer inside.Add(-1)
				if inside.Add(1) > 1 && name == "b" {
					t.Error("siblings")
				}
			})
		}
	})
}

// By itself, the second subtest fails the same check for another reason.
func TestSteps(t *testing.T) {
	var n int32
	t.Run("count", func(*testing.T) { n = countTwice() })
	t.Run("check", func(t *testing.T) {
		if n != 2 {
			t.Error("steps")
		}
	})
}

func TestApart(t *testing.T) {
	t.Run("kernel", func(t *testing.T) {
		if !sleepsInKernel() {
			t.Error("no time has passed")
		}
	})
	t.Run("count", func(t *testing.T) {
		if countTwice() != 2 {
			t.Error("apart")
		}
	})
}

// The second subtest cannot do without the first, which needs real time.
func TestInseparable(t *testing.T) {
	ran := false
	t.Run("kernel", func(t *testing.T) {
		ran = true
		if !sleepsInKernel() {
			t.Error("no time has passed")
		}
	})
	t.Run("after", func(t *testing.T) {
		if !ran {
			t.Error("inseparable")
		}
	})
}

// The whole test can afford few seeds, and the bug takes hundreds.
func TestLong(t *testing.T) {
	t.Run("all", func(t *testing.T) {
		t.Run("long", func(t *testing.T) {
			for range 500 {
				chat(t)
			}
		})
		t.Run("short", func(t *testing.T) {
			if countTwice() != 2 && rand.IntN(20) == 0 {
				t.Error("rare")
			}
		})
	})
}

// The short subtest has a race only if the long one has not run before it.
func TestPrepared(t *testing.T) {
	isPrepared := false
	t.Run("long", func(t *testing.T) {
		for range 500 {
			chat(t)
		}
		isPrepared = true
	})
	t.Run("short", func(t *testing.T) {
		if countTwice() != 2 && !isPrepared {
			t.Error("unprepared")
		}
	})
}

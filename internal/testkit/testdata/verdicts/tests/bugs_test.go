package tests

import (
	"sync"
	"sync/atomic"
	"testing"
)

// both runs two functions concurrently, and waits for them.
func both(f, g func()) {
	var wg sync.WaitGroup
	wg.Go(f)
	wg.Go(g)
	wg.Wait()
}

func TestCorrect(t *testing.T) {
	var n atomic.Int32
	add := func() { n.Add(1) }
	both(add, add)
	if n.Load() != 2 {
		t.Error("an update is lost")
	}
}

func TestTenfold(t *testing.T) {
	for range 10 {
		TestCorrect(t)
	}
}

func TestLostUpdate(t *testing.T) {
	var mu sync.Mutex
	n := 0
	add := func() {
		mu.Lock()
		seen := n
		mu.Unlock()
		mu.Lock()
		n = seen + 1
		mu.Unlock()
	}
	both(add, add)
	if n != 2 {
		t.Error("an update is lost")
	}
}

func TestDeadlock(*testing.T) {
	var a, b sync.Mutex
	lock := func(first, second *sync.Mutex) func() {
		return func() {
			first.Lock()
			defer first.Unlock()
			second.Lock()
			defer second.Unlock()
		}
	}
	both(lock(&a, &b), lock(&b, &a))
}

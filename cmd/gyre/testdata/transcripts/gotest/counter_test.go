package counter

import (
	"flag"
	"sync"
	"sync/atomic"
	"testing"
)

var broken = flag.Bool("broken", false, "make TestFlags fail")

func TestLostUpdate(t *testing.T) {
	var n atomic.Int32
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() {
			old := n.Load()
			n.Store(old + 1)
		})
	}
	all.Wait()
	if n.Load() != 2 {
		t.Error("an update was lost")
	}
}

func TestFlags(t *testing.T) {
	if testing.Short() {
		t.Skip("short")
	}
	if *broken {
		t.Error("broken")
	}
}

func TestLeak(t *testing.T) {
	go func() { <-make(chan int) }()
}

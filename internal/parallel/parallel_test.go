package parallel_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"gyre/internal/harness"
	"gyre/internal/parallel"
)

// TestRunIsConcurrentAndOrdered checks that all workers run at the same time, and that results still arrive in
// order.
func TestRunIsConcurrentAndOrdered(t *testing.T) {
	const workers = 4
	var playing atomic.Int32
	together := make(chan bool)
	next, after := uint64(0), 0
	h := &harness.Hunt[uint64]{
		Count: 100,
		Play: func(n uint64) uint64 {
			if n < workers { // no worker goes on before all have begun
				if playing.Add(1) == workers {
					close(together)
				}
				<-together
			}
			return n
		},
	}
	h.Take = func(n, r uint64) bool {
		if n != next || r != n {
			t.Errorf("took %d, want %d", n, next)
		}
		next++
		h.After(func() {}, func() { after++ })
		return true
	}
	parallel.Run(t.Context(), h, workers)
	if next != 100 || after != 100 {
		t.Errorf("took %d results, reported %d", next, after)
	}
}

// TestRunStopsWhenCanceled checks that canceling the context finishes the jobs in progress and starts no more.
func TestRunStopsWhenCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	played, taken := atomic.Int64{}, int64(0)
	h := &harness.Hunt[bool]{
		Play: func(n uint64) bool {
			if n == 20 {
				cancel()
			}
			played.Add(1)
			return true
		},
		Take: func(uint64, bool) bool { taken++; return true },
	}
	parallel.Run(ctx, h, 1)
	if taken != 21 || taken != played.Load() {
		t.Errorf("played %d, took %d, want 21", played.Load(), taken)
	}
}

// TestEachYieldsInOrder checks that results arrive in order however long each takes, and that the caller may stop
// early.
func TestEachYieldsInOrder(t *testing.T) {
	got := []int{}
	for i := range parallel.Each(100, func(i int) int {
		time.Sleep(time.Duration(i*7%5) * 100 * time.Microsecond)
		return i
	}) {
		got = append(got, i)
		if len(got) == 60 {
			break
		}
	}
	if !slices.IsSorted(got) || len(got) != 60 {
		t.Error(got)
	}
	for range parallel.Each(0, func(i int) int { return i }) {
		t.Error("nothing is something")
	}
}

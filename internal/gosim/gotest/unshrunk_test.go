package gotest

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// The test fails only after more preemptions than the runtime records, so that only its seed reproduces the failure.
func TestUnshrunkFailureHasATrace(t *testing.T) {
	endtoend.Test(t)
	longtest.BeforeMerge(t, "each run makes 100,000 switches")
	fakebin.EnterModule(t, "a", map[string]string{"a_test.go": `package a

import (
	"sync"
	"sync/atomic"
	"testing"
)

func TestTurns(t *testing.T) {
	var last, turns atomic.Int32
	var all sync.WaitGroup
	for id := range int32(2) {
		all.Go(func() {
			for range 100_000 {
				if last.Swap(id) != id {
					turns.Add(1)
				}
			}
		})
	}
	all.Wait()
	if turns.Load() > 75_000 {
		t.Error("too many turns")
	}
}
`})
	var failures []*investigate.Failure
	_, err := Run(t.Context(), &Config{
		Patterns: []string{"."}, First: 2, Count: 1, Workers: 1, Timeout: time.Minute,
		Found: func(f *investigate.Failure) { failures = append(failures, f) },
	})
	if err != nil || len(failures) != 1 || !failures[0].FromSeed {
		t.Fatalf("want one failure that cannot be shrunk: %v, %d failures", err, len(failures))
	}
	var swappers []string
	for _, row := range failures[0].Trace() {
		if row.Code == "if last.Swap(id) != id {" {
			swappers = append(swappers, row.Who)
		}
	}
	// Under the default schedule, each goroutine would have one turn.
	if turns := len(slices.Compact(swappers)); turns < 100 {
		t.Errorf("the trace shows %d turns, and so is not that of the failing run", turns)
	}
}

package gotest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// TestPreemptionBetweenPlainAccesses checks that goroutines are preempted between a plain read and write and
// within a map update, that a loop on a plain variable and a long computation both end, and that correct programs
// pass.
func TestPreemptionBetweenPlainAccesses(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "plain", map[string]string{"plain_test.go": `package plain

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func count(t *testing.T, add func(*int64)) {
	var n int64
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() { add(&n) })
	}
	wg.Wait()
	if n != 3 {
		t.Errorf("counted %d of 3", n)
	}
}

func TestLostUpdate(t *testing.T) { count(t, func(n *int64) { *n++ }) }
func TestAtomic(t *testing.T)     { count(t, func(n *int64) { atomic.AddInt64(n, 1) }) }

func fill(lock sync.Locker) {
	m := map[string]int{}
	var wg sync.WaitGroup
	for _, key := range []string{"a", "b"} {
		wg.Go(func() {
			lock.Lock()
			defer lock.Unlock()
			m[key]++
		})
	}
	wg.Wait()
}

type none struct{}

func (none) Lock()   {}
func (none) Unlock() {}

func TestMap(t *testing.T)       { fill(none{}) }
func TestLockedMap(t *testing.T) { fill(&sync.Mutex{}) }

var done bool

func TestLoop(t *testing.T) {
	done = false
	go func() {
		time.Sleep(20 * time.Millisecond)
		done = true
	}()
	for !done {
	}
}

func TestCompute(t *testing.T) {
	late := time.AfterFunc(time.Minute, func() { t.Error("it took a minute") })
	sums := make([]int, 100)
	for i := range 10_000_000 {
		sums[i%100] += i
	}
	late.Stop()
}
`})
	var failed []string
	r, err := Run(context.Background(), &Config{
		Patterns: []string{"."}, First: 1, Count: 100, Workers: 1, Timeout: time.Minute, Shrink: 5 * time.Second,
		Skip:  longtest.OrAtNight("TestCompute|TestLoop", ""),
		Found: func(f *investigate.Failure) { failed = append(failed, fmt.Sprint(f.Name, ": ", f.Triggers())) },
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(failed)
	if len(failed) != 2 || !strings.HasPrefix(failed[0], "TestLostUpdate: ") || !strings.HasPrefix(failed[1], "TestMap: ") ||
		!strings.Contains(failed[0], "plain_test.go:22") || len(r.Passed) != longtest.OrAtNight(2, 4) {
		t.Errorf("%d passed, %d were skipped, failed:\n%s", len(r.Passed), len(r.Skipped), strings.Join(failed, "\n"))
	}
}

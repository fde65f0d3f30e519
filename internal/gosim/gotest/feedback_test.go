package gotest

import (
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// In deepTests, a reader must come between two writes, and then wait for a third that is thousands of steps later.
const deepTests = `package deep

import (
	"sync"
	"testing"
	"testing/synctest"
)

func work(rounds int) {
	own := new(sync.Mutex)
	for range rounds {
		own.Lock()
		own.Unlock()
	}
}

func run(t *testing.T, wrong [2]int) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	state := 0
	set := func(v int) { mu.Lock(); state = v; mu.Unlock() }
	get := func() int { mu.Lock(); defer mu.Unlock(); return state }
	wg.Go(func() { work(50); set(1); set(2); work(1000); set(3) })
	wg.Go(func() {
		work(500)
		if seen := [2]int{get(), get()}; seen == wrong {
			t.Errorf("saw %v", seen)
		}
	})
	wg.Wait()
}

func TestDeep(t *testing.T)    { run(t, [2]int{1, 3}) }
func TestBubble(t *testing.T)  { synctest.Test(t, func(t *testing.T) { run(t, [2]int{1, 3}) }) }
func TestCorrect(t *testing.T) { run(t, [2]int{3, 1}) }
`

// The default search finds by reversing races what its seeds miss. With explicit seeds it runs only those.
func TestDefaultSearchReversesRaces(t *testing.T) {
	longtest.AtNight(t, "it runs the default search for several tests")
	endtoend.Test(t)
	for budget, wantPassed := range map[time.Duration]int{0: 3, 5 * time.Minute: 1} {
		fakebin.EnterModule(t, "example.com/deep", map[string]string{"deep_test.go": deepTests})
		r, err := Run(t.Context(), &Config{
			Patterns: []string{"."}, First: 1, Count: 2, Budget: budget, Workers: 1, Timeout: time.Minute,
			Found: func(f *investigate.Failure) {
				if !f.FoundExhaustively() || !f.Reproducible || !f.NewlySaved {
					t.Errorf("%s: %+v", f.Name, f.Schedule)
				}
			},
		})
		if err != nil || len(r.Passed) != wantPassed {
			t.Errorf("budget %v: %v, %+v", budget, err, r)
		}
	}
}

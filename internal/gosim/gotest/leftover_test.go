package gotest

import (
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// In rareHiddenTest, few seeds look too early, and no process but a fresh one can notice. Every run has the same steps
// whatever the environment holds.
const rareHiddenTest = `package rare

import (
	"math/rand"
	"os"
	"sync"
	"testing"
)

func TestRare(t *testing.T) {
	unlucky := rand.Intn(20) == 0
	var wg sync.WaitGroup
	wg.Go(func() { os.Setenv("LEFT", "x") })
	wg.Go(func() {
		if os.Getenv("LEFT") == "" && unlucky {
			t.Error("too early")
		}
	})
	wg.Wait()
}
`

// A range of seeds fails if one of its seeds fails alone, also if that is not among the first.
func TestEarlierRunsDoNotHideABug(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "example.com/rare", map[string]string{"rare_test.go": rareHiddenTest})
	tests, w := endtoend.Build(t, build.Config{})
	const passing, lastSeed = 45, 2000 // more than the seeds that any test runs in fresh processes
	first, seed := uint64(1), uint64(1)
	for ; seed < lastSeed; seed++ {
		if !w.Run(tests[0], tests[0].SeededSchedule(seed)).Failed {
			continue
		}
		if seed-first >= passing {
			break
		}
		first = seed + 1
	}
	c := &Config{First: first, Count: seed - first + 3, Workers: 1, Timeout: time.Minute, Found: func(*investigate.Failure) {}}
	s := subjectOf(c, tests[0])
	if r, err := s.runTests(t.Context()); err != nil || r.Failed != 1 {
		t.Errorf("seed %d fails alone, but not among those from %d on: %v", seed, first, err)
	}
}

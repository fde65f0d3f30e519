package gotest

import (
	"testing"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// Each of starvedTests but the last fails if its goroutine starts only after a long loop has ended.
const starvedTests = `package starved

import (
	"sync"
	"sync/atomic"
	"testing"
)

const rounds = 30_000

func TestMissesAllSignals(t *testing.T) {
	cond := sync.NewCond(new(sync.Mutex))
	go func() { cond.L.Lock(); cond.Wait(); cond.L.Unlock() }()
	for range rounds {
		cond.Signal()
	}
}

func TestSendsAfterClose(t *testing.T) {
	var work atomic.Int32
	results, done := make(chan int, 1), make(chan bool)
	go func() { results <- 1; close(done) }()
	for range rounds {
		work.Add(1)
	}
	close(results)
	<-done
}

func TestAssumesItHasStarted(t *testing.T) {
	var work, started atomic.Int32
	go func() { started.Store(1) }()
	for range rounds {
		work.Add(1)
	}
	if started.Load() == 0 {
		t.Error("it has not started")
	}
}

func TestWaits(t *testing.T) {
	var started atomic.Bool
	go func() { started.Store(true) }()
	for i := 0; i < rounds || !started.Load(); i++ {
		started.Load()
	}
}
`

func TestGoroutineCanStartAfterALongLoop(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "example.com/starved", map[string]string{"starved_test.go": starvedTests})
	s := newSubject(&Config{
		Patterns: []string{"."}, First: 1, Count: 1, Budget: search.DefaultBudget, Workers: 1, Timeout: time.Minute,
	})
	if err := s.prepare(t.Context(), t.TempDir()); err != nil {
		t.Fatal(err)
	}
	var symptoms []string
	s.divertFailure = func(r *runner.FailedRun) {
		if r.UnderGoTest { // The bugs are real, so on a busy machine the plain run in real time can hit them too.
			return
		}
		o := &r.Outcome
		if len(o.Switches) != 1 || runner.TotalDelay(o.Switches) == 0 {
			t.Errorf("%s with %d switches, want one delay", o.Symptom, len(o.Switches))
		}
		symptoms = append(symptoms, o.Symptom)
	}
	if _, err := s.runTests(t.Context()); err != nil || len(symptoms) != 3 {
		t.Errorf("failures: %q, want three; %v", symptoms, err)
	}
}

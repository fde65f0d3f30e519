package gotest

import (
	"context"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// TestOnlyScheduleDependentLeaksFail checks that a goroutine that leaks under every schedule is tolerated, as with
// go test, and that one that leaks under some schedules is a failure.
func TestOnlyScheduleDependentLeaksFail(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "leaves", map[string]string{"leaves_test.go": `package leaves

import (
	"sync"
	"testing"
)

func TestWorker(t *testing.T) {
	work, done := make(chan int), make(chan bool)
	go func() {
		for range work {
			done <- true
		}
	}()
	work <- 1
	<-done
}

func TestQueue(t *testing.T) {
	var mu sync.Mutex
	work := make(chan int)
	for range 3 {
		go func() {
			mu.Lock()
			defer mu.Unlock()
			<-work
		}()
	}
}

func TestLock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	go mu.Lock()
}

func TestSometimes(t *testing.T) {
	first, second := make(chan int, 1), make(chan int)
	go func() { first <- 1 }()
	go func() {
		select {
		case <-first:
		default:
			<-second
		}
	}()
}
`})
	failed := map[string]bool{}
	r, err := Run(context.Background(), &Config{
		Patterns: []string{"."}, First: 1, Count: 50, Workers: 1, Timeout: time.Minute, Shrink: time.Second,
		Found: func(f *investigate.Failure) { failed[f.Name] = true },
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(failed) != 1 || !failed["TestSometimes"] || r.Leaking() != 3 {
		t.Errorf("failed: %v, leaked: %d", failed, r.Leaking())
	}
}

package explained

import (
	"testing"
	"time"
)

func TestJobAfterIdling(t *testing.T) {
	r := &Runner{Jobs: make(chan func(), 2)}
	r.Do(func() {})
	time.Sleep(2 * idleLimit)
	done := make(chan struct{})
	r.Do(func() { close(done) })
	timeout := time.NewTimer(8 * time.Millisecond)
	defer timeout.Stop()
	select {
	case <-done:
	case <-timeout.C:
		t.Error("the job is lost")
	}
}

func TestSlowWorker(t *testing.T) {
	done := make(chan struct{})
	go func() { close(done) }()
	select {
	case <-done:
	case <-time.After(3 * time.Millisecond):
		t.Error("the worker is slow")
	}
}

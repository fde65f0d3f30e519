// Package portable has the tests that .ci/smoke runs on each system. Those in this file fail under some schedules.
package portable

import (
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A counter loses updates, because it releases its lock between reading and writing.
type counter struct {
	mu sync.Mutex
	n  int
}

func (c *counter) get() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.n
}

func (c *counter) increment() {
	n := c.get()
	c.mu.Lock()
	c.n = n + 1
	c.mu.Unlock()
}

func twice(f func()) {
	var wg sync.WaitGroup
	wg.Go(f)
	wg.Go(f)
	wg.Wait()
}

func TestBugLock(t *testing.T) {
	var c counter
	twice(c.increment)
	if c.get() != 2 {
		t.Error("an update is lost")
	}
}

func TestBugTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c counter
		time.AfterFunc(time.Hour, c.increment)
		time.Sleep(time.Hour)
		c.increment()
		time.Sleep(time.Second)
		if c.get() != 2 {
			t.Error("the timer's update is lost")
		}
	})
}

func TestBugHTTP(t *testing.T) {
	var c counter
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { c.increment() }))
	defer server.Close()
	twice(func() {
		if response, err := server.Client().Get(server.URL); err == nil {
			response.Body.Close()
		}
	})
	if c.get() != 2 {
		t.Error("a request is lost")
	}
}

func TestBugAtomic(t *testing.T) {
	var n atomic.Int32
	twice(func() { n.Store(n.Load() + 1) })
	if n.Load() != 2 {
		t.Error("an atomic update is lost")
	}
}

func TestBugPlain(t *testing.T) {
	total := 0
	twice(func() { total++ })
	if total != 2 {
		t.Error("a plain update is lost")
	}
}

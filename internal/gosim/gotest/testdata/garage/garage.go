// Package garage has small bugs that have been hard to find, to classify or to report only once. A comment at the end
// of a line names it for the tests of Gyre.
package garage

import (
	"sync"
	"sync/atomic"
	"time"
)

// A Gate lets in as many cars as there are places.
type Gate struct {
	free   atomic.Int32
	sign   atomic.Pointer[string]
	plate  string
	passed int
}

func (g *Gate) Enter() {
	if g.free.Load() > 0 { // looks
		g.free.Add(-1) // enters
	}
}

// Announce reports whether its text is the first on the sign.
func (g *Gate) Announce(text string) bool {
	if g.sign.Load() != nil {
		return false
	}
	g.sign.Store(&text)
	return true
}

func (g *Gate) Scan(plate string) {
	g.plate = plate // scans
}

//go:noinline
func (g *Gate) Count() {
	n := g.passed
	g.passed = n + 1
}

// A Till sells tickets.
type Till struct {
	mu                    sync.Mutex
	left, sold, receipts  int
	called                chan struct{}
	waiting, hasAttendant atomic.Bool
}

func (t *Till) Left() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.left // checks
}

func (t *Till) Sell() {
	if t.Left() == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.left-- // sells
	t.sold++
}

func (t *Till) PrintReceipt() {
	t.mu.Lock()
	n := t.receipts // reads
	t.mu.Unlock()
	t.mu.Lock()
	t.receipts = n + 1 // writes
	t.mu.Unlock()
}

func (t *Till) Arrive() {
	t.hasAttendant.Store(true)
	if t.waiting.Load() { // calls
		close(t.called)
	}
}

func (t *Till) Await() {
	if !t.hasAttendant.Load() {
		t.waiting.Store(true) // queues
		<-t.called            // hangs
	}
}

// Blink runs until stop is closed, and has no part in anything else.
func Blink(period time.Duration, stop <-chan struct{}) {
	for tick := time.Tick(period); ; {
		select {
		case <-tick:
		case <-stop:
			return
		}
	}
}

// A Meter tows the car whose time has run out.
type Meter struct {
	mu    sync.Mutex
	until time.Time
}

func (m *Meter) Pay(d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.until = time.Now().Add(d)
}

func (m *Meter) IsPaid() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return time.Now().Before(m.until)
}

func (m *Meter) Inspect() {
	if !m.IsPaid() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.until = time.Time{}
	}
}

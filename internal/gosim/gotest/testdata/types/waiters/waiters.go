// Package waiters has types whose calls block. Those whose names begin with Good are correct.
package waiters

import (
	"errors"
	"sync"
	"time"
)

// A monitor wakes one waiter or all.
type monitor struct {
	mu       sync.Mutex
	changed  sync.Cond
	wakesAll bool
}

func (m *monitor) when(ready func() bool, change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.changed.L == nil {
		m.changed.L = &m.mu
	}
	for !ready() {
		m.changed.Wait()
	}
	change()
}

func (m *monitor) wake() {
	if m.wakesAll {
		m.changed.Broadcast()
	} else {
		m.changed.Signal()
	}
}

func always() bool { return true }

// Lockers may wake somebody who waits for another locker.
type Lockers struct {
	monitor
	taken map[int]bool
}

func NewLockers() *Lockers { return &Lockers{taken: map[int]bool{}} }

func (l *Lockers) Take(n int) {
	l.when(func() bool { return !l.taken[n] }, func() { l.taken[n] = true })
}

func (l *Lockers) Free(n int) { l.when(always, func() { delete(l.taken, n); l.wake() }) }

type GoodLockers struct{ Lockers }

func NewGoodLockers() *GoodLockers {
	return &GoodLockers{Lockers{monitor{wakesAll: true}, map[int]bool{}}}
}

// Seats wakes one waiter, however many seats become free.
type Seats struct {
	monitor
	free int
}

func (s *Seats) Sit()      { s.when(func() bool { return s.free > 0 }, func() { s.free-- }) }
func (s *Seats) Add(n int) { s.when(always, func() { s.free += n; s.wake() }) }

// A GoodChute is a bounded queue that can be emptied.
type GoodChute struct {
	monitor
	load int
}

func NewGoodChute() *GoodChute { return &GoodChute{monitor: monitor{wakesAll: true}} }

func (c *GoodChute) Put()   { c.when(func() bool { return c.load < 2 }, func() { c.load++; c.wake() }) }
func (c *GoodChute) Get()   { c.when(func() bool { return c.load > 0 }, func() { c.load--; c.wake() }) }
func (c *GoodChute) Empty() { c.when(always, func() { c.load = 0; c.wake() }) }

// A GoodBarrier lets goroutines pass in pairs. A fresh call returns, but so does the one that has waited.
type GoodBarrier struct{ meet chan bool }

func NewGoodBarrier() *GoodBarrier { return &GoodBarrier{make(chan bool)} }

func (b *GoodBarrier) Await() {
	select {
	case b.meet <- true:
	case <-b.meet:
	}
}

func (b *GoodBarrier) Break() {
	select {
	case <-b.meet:
	default:
	}
}

// A GoodTurnstile is a weighted semaphore that serves its callers in turn.
type GoodTurnstile struct {
	monitor
	free, tickets, serving int
}

func NewGoodTurnstile(n int) *GoodTurnstile {
	return &GoodTurnstile{monitor: monitor{wakesAll: true}, free: n}
}

func (t *GoodTurnstile) Acquire(n int) {
	var ticket int
	t.when(always, func() { ticket, t.tickets = t.tickets, t.tickets+1 })
	t.when(func() bool { return t.serving == ticket && t.free >= n }, func() { t.free -= n; t.serving++; t.wake() })
}

func (t *GoodTurnstile) Release(n int) { t.when(always, func() { t.free += n; t.wake() }) }

// A GoodFlight makes one call for all who ask at the same time.
type GoodFlight struct{ calls sync.Map }

func (f *GoodFlight) Do(key int, call func()) {
	done := make(chan bool)
	if other, ok := f.calls.LoadOrStore(key, done); ok {
		<-other.(chan bool)
		return
	}
	call()
	f.calls.CompareAndDelete(key, done)
	close(done)
}

func (f *GoodFlight) Forget(key int) { f.calls.Delete(key) }

// A GoodEngine runs until it is halted. A fresh call of Run returns only because the first is still running.
type GoodEngine struct {
	monitor
	runs, halts bool
}

func (e *GoodEngine) Run() {
	wasRunning := false
	e.when(always, func() { wasRunning, e.runs = e.runs, true })
	if !wasRunning {
		e.when(func() bool { return e.halts }, func() { e.runs, e.halts = false, false })
	}
}

func (e *GoodEngine) Halt() { e.when(always, func() { e.halts = e.runs; e.wake() }) }

// A Counter does not tell those who wait that it has closed, which may be intended.
type Counter struct {
	monitor
	closed bool
}

func (c *Counter) Close() { c.when(always, func() { c.closed = true }) }

func (c *Counter) Queue() error {
	c.when(func() bool { return c.closed }, func() {})
	return errors.New("closed")
}

// A Mailbox looks for a letter again after a second. That covers a gap in Post, unless Post is stalled for so long.
type Mailbox struct {
	monitor
	letters, readers int
}

func (m *Mailbox) Post() {
	isAwaited := false
	m.when(always, func() { isAwaited = m.readers > 0 })
	m.when(always, func() {
		if m.letters++; isAwaited {
			m.changed.Broadcast()
		}
	})
}

func (m *Mailbox) Read() {
	m.when(always, func() { m.readers++ })
	time.Sleep(time.Second)
	m.when(func() bool { return m.letters > 0 }, func() { m.letters--; m.readers-- })
}

// A GoodHandoff gives up after a while, so a Take that is stalled is right to block.
type GoodHandoff struct{ items chan bool }

func NewGoodHandoff() *GoodHandoff { return &GoodHandoff{make(chan bool)} }

func (h *GoodHandoff) Take() { <-h.items }

func (h *GoodHandoff) Offer() {
	select {
	case h.items <- true:
	case <-time.After(5 * time.Millisecond):
	}
}

// A GoodInbox has room in every order. But a Put that is stalled may give up, and Take is then right to block.
type GoodInbox struct{ items chan bool }

func NewGoodInbox() *GoodInbox { return &GoodInbox{make(chan bool, 100)} }

func (b *GoodInbox) Take() { <-b.items }

func (b *GoodInbox) Put() error {
	expired := make(chan bool)
	time.AfterFunc(time.Second, func() { close(expired) })
	select {
	case b.items <- true:
		return nil
	case <-expired:
		return errors.New("full")
	}
}

// Package desk has small types for generated calls. Those whose names begin with Good are correct.
package desk

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Drawers gives each drawer to one owner, but checks and claims under two locks.
type Drawers struct {
	mu    sync.Mutex
	taken map[int]bool
}

func NewDrawers() *Drawers { return &Drawers{taken: map[int]bool{}} }

func (d *Drawers) Taken(n int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.taken[n]
}

func (d *Drawers) Claim(n int) bool {
	if d.Taken(n) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.taken[n] = true
	return true
}

// A Lamp can be borrowed. Its Loan is a handle, and returning it while another is made can panic.
type Lamp[T comparable] struct {
	mu    sync.Mutex
	loans []*Loan[T]
}

type Loan[T comparable] struct{ lamp *Lamp[T] }

func NewLamp[T comparable]() *Lamp[T] { return new(Lamp[T]) }

func (l *Lamp[T]) Borrow(T) *Loan[T] {
	l.mu.Lock()
	l.loans = append(l.loans, &Loan[T]{l})
	last := len(l.loans) - 1
	l.mu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.loans[last]
}

func (l *Loan[T]) Return() {
	l.lamp.mu.Lock()
	defer l.lamp.mu.Unlock()
	l.lamp.loans = l.lamp.loans[1:]
}

// A Bell can miss a Ring, but only if it was asked with the option Loud.
type Bell struct {
	rung, awaited atomic.Bool
	ring          chan struct{}
	once          sync.Once
}

type BellOption func(*bool)

func Loud() BellOption { return func(loud *bool) { *loud = true } }

func NewBell() *Bell { return &Bell{ring: make(chan struct{})} }

func (b *Bell) Ring() {
	b.rung.Store(true)
	if b.awaited.Load() {
		b.once.Do(func() { close(b.ring) })
	}
}

func (b *Bell) Await(ctx context.Context, options ...BellOption) {
	if len(options) > 0 && !b.rung.Load() {
		b.awaited.Store(true)
		select {
		case <-b.ring:
		case <-ctx.Done():
		}
	}
}

// A Fan may start two motors, of which Close stops one.
type Fan struct{ stop atomic.Pointer[chan bool] }

func NewFan() *Fan { return new(Fan) }

func (f *Fan) Start() {
	if stop := make(chan bool, 1); f.stop.Load() == nil {
		f.stop.Store(&stop)
		go func() { <-stop }()
	}
}

func (f *Fan) stopMotor() {
	if stop := f.stop.Swap(nil); stop != nil {
		*stop <- true
	}
}

// A GoodTray blocks while it is empty or full, has a Len that lags behind, and can be closed only once.
type GoodTray struct {
	items  chan string
	length atomic.Int32
	closed chan bool
}

func NewGoodTray(size int) *GoodTray {
	return &GoodTray{items: make(chan string, size), closed: make(chan bool)}
}

func (t *GoodTray) Put(item string) { t.items <- item; t.length.Add(1) }
func (t *GoodTray) Take() string    { defer t.length.Add(-1); return <-t.items }
func (t *GoodTray) Len() int        { return int(t.length.Load()) }
func (t *GoodTray) Close()          { close(t.closed) }

// Snooze waits for much longer than anybody will.
func (t *GoodTray) Snooze() { time.Sleep(100_000 * time.Hour) }

// Crash ends the process from another goroutine, whatever the order.
func (t *GoodTray) Crash() { go func() { panic("misuse") }() }

// A Clock sets its hands one after the other, which matters only if it must be atomic.
type Clock struct{ hours, minutes atomic.Bool }

func (c *Clock) Set()          { c.hours.Store(true); c.minutes.Store(true) }
func (c *Clock) Hours() bool   { return c.hours.Load() }
func (c *Clock) Minutes() bool { return c.minutes.Load() }

// Reading returns what the clock shows, which may be between two settings.
func (c *Clock) Reading() *Reading { return &Reading{c.hours.Load() != c.minutes.Load()} }

type Reading struct{ isTorn bool }

func (r *Reading) IsTorn() bool { return r.isTorn }

// A GoodShredder is safe for concurrent use, but not for the files of whoever calls it.
type GoodShredder struct{}

func NewGoodShredder() *GoodShredder { return new(GoodShredder) }

func (*GoodShredder) Shred() { os.Remove(os.Getenv("PRECIOUS")) }

// A Notepad is for one goroutine.
type Notepad struct{ lines int }

func NewNotepad() *Notepad { return new(Notepad) }

func (n *Notepad) Write() { n.lines++ }

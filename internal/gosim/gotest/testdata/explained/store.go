// Package explained has hangs whose chains are known, and races whose number is known.
package explained

import (
	"sync"
	"sync/atomic"
)

type Session struct {
	Users  atomic.Int32
	Events chan string
}

type Registry struct{ sessions sync.Map }

// session has one race, which gives a wrong count, a panic or a hang.
func (r *Registry) session(name string) *Session {
	if s, ok := r.sessions.Load(name); ok {
		return s.(*Session)
	}
	s := &Session{Events: make(chan string, 1)}
	r.sessions.Store(name, s)
	return s
}

func (r *Registry) Enter(name string)      { r.session(name).Users.Add(1) }
func (r *Registry) Users(name string) int  { return int(r.session(name).Users.Load()) }
func (r *Registry) Post(name, text string) { r.session(name).Events <- text }
func (r *Registry) Next(name string) string {
	return <-r.session(name).Events
}

func (r *Registry) Leave(name string) {
	if r.session(name).Users.Add(-1) < 0 {
		panic("nobody is there")
	}
}

// An Account has two races, in Deposit and in Double. They pass through the same lines.
type Account struct {
	mu      sync.Mutex
	balance int
}

func (a *Account) Balance() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.balance
}

func (a *Account) set(balance int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.balance = balance
}

func (a *Account) Deposit(amount int) {
	old := a.Balance()
	a.set(old + amount)
}

func (a *Account) Double() { a.set(2 * a.Balance()) }

// An Inbox has one race, on three lines. Under the race detector, the test's hang comes with several reports.
type Inbox struct{ letters chan int }

func (i *Inbox) open() chan int {
	if i.letters == nil {
		i.letters = make(chan int, 1)
	}
	return i.letters
}

func (i *Inbox) Put()  { i.open() <- 1 }
func (i *Inbox) Take() { <-i.open() }

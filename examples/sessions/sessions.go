// Package sessions keeps the users who are logged in. It has a bug that no test of one goroutine shows.
package sessions

import (
	"sync"
	"time"
)

// A Table is safe for concurrent use.
type Table struct {
	mu       sync.RWMutex
	lifetime time.Duration
	expires  map[string]time.Time
}

// New returns a table whose sessions last for the given time.
func New(lifetime time.Duration) *Table {
	return &Table{lifetime: lifetime, expires: map[string]time.Time{}}
}

// Login begins or renews the session of a user.
func (t *Table) Login(user string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.expires[user] = time.Now().Add(t.lifetime)
}

// Active reports whether the user has a session, and forgets one that has expired.
func (t *Table) Active(user string) bool {
	t.mu.RLock()
	expires, ok := t.expires[user]
	t.mu.RUnlock()
	if !ok || time.Now().Before(expires) {
		return ok
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.expires, user)
	return false
}

// Package handover loses a gift that comes just as the wait for it times out.
package handover

import (
	"sync"
	"time"
)

// A Box passes a gift to whoever waits, and otherwise keeps it.
type Box struct {
	mu       sync.Mutex
	receiver chan bool
	kept     bool
}

// Wait reports whether it has got the gift in time.
func (b *Box) Wait(limit time.Duration) bool {
	b.mu.Lock()
	if b.kept {
		b.kept = false
		b.mu.Unlock()
		return true
	}
	gift := make(chan bool, 1)
	b.receiver = gift
	b.mu.Unlock()
	select {
	case <-gift:
		return true
	case <-time.After(limit):
	}
	b.mu.Lock()
	b.receiver = nil
	b.mu.Unlock()
	return false
}

// Give hands over the gift.
func (b *Box) Give() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.receiver != nil {
		b.receiver <- true
	} else {
		b.kept = true
	}
}

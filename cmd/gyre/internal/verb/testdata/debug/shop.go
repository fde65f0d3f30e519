// Package shop has one bug of each kind, for the tests of gyre debug.
package shop

import (
	"sync"
	"sync/atomic"
)

// A Stock sells its items.
type Stock struct {
	mu    sync.Mutex
	items int
}

// Sell sells an item if there is one. It may sell the last one twice.
func (s *Stock) Sell() {
	s.mu.Lock()
	left := s.items
	s.mu.Unlock()
	if left > 0 {
		s.mu.Lock()
		s.items--
		s.mu.Unlock()
	}
}

// Transfer moves an item. Two transfers in opposite directions can deadlock.
func Transfer(from, to *Stock) {
	from.mu.Lock()
	to.mu.Lock()
	from.items, to.items = from.items-1, to.items+1
	to.mu.Unlock()
	from.mu.Unlock()
}

// Count counts visits up to the given round. The last one may get lost.
func Count(visits *atomic.Int64, rounds int) {
	for round := 1; round <= rounds; round++ {
		for seen := visits.Load(); !update(visits, seen, round == rounds); {
			seen = visits.Load()
		}
	}
}

func update(visits *atomic.Int64, seen int64, careless bool) bool {
	swapped := visits.CompareAndSwap(seen, seen+1)
	return swapped || careless
}

// Add adds an amount without a lock.
func Add(total *int, amount int) {
	sum := *total + amount
	*total = sum
}

// Offer queues an order unless the queue is full. It may find it full too late.
func Offer(queue chan int, order int) (lost bool) {
	if len(queue) == cap(queue) {
		return false
	}
	select {
	case queue <- order:
		return false
	default:
		return true
	}
}

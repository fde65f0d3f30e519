// Package store has a branch that only some schedules take.
package store

import "sync"

// A Store loads its value once.
type Store struct {
	mu     sync.Mutex
	loaded bool
}

// Load reports whether this call was the one that loaded the value.
func (s *Store) Load() bool {
	s.mu.Lock()
	loaded := s.loaded
	s.mu.Unlock()
	if loaded {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.loaded {
		return false // another goroutine has come in between
	}
	s.loaded = true
	return true
}

// Unused is called by no test.
func Unused() int { return 1 }

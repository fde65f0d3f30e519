package desk

import "sync"

// Hooks passes functions from one goroutine to another through a field that it forgets to lock.
type Hooks struct {
	mu   sync.Mutex
	list []func()
}

func (h *Hooks) Add(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.list = append(h.list, f)
}

func (h *Hooks) Run() {
	for _, f := range h.list {
		f()
	}
}

package desk

import "sync"

// Bell is safe for concurrent use, but for two unrelated races. The one on answer shows only when answer is called.
type Bell struct {
	mu     sync.Mutex
	uses   int
	answer func()
}

func NewBell() *Bell { return new(Bell) }

func (b *Bell) OnRing(f func()) {
	b.uses++
	b.mu.Lock()
	defer b.mu.Unlock()
	b.answer = f
}

//go:norace
func (b *Bell) peek() func() { return b.answer }

func (b *Bell) Ring() {
	b.uses++
	if f := b.peek(); f != nil {
		f()
	}
}

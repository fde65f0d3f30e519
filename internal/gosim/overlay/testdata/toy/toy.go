// Package toy has a race that ordinary tests do not show.
package toy

import "sync"

// Cache shall load each value once. It may load it twice.
type Cache struct {
	mu     sync.Mutex
	values map[string]int
}

// Get returns a value, and loads it if it is not there.
func (c *Cache) Get(key string, load func() int) int {
	c.mu.Lock()
	v, ok := c.values[key]
	c.mu.Unlock()
	if ok {
		return v
	}
	v = load()
	c.mu.Lock() // another goroutine may have loaded it by now
	defer c.mu.Unlock()
	if c.values == nil {
		c.values = map[string]int{}
	}
	c.values[key] = v
	return v
}

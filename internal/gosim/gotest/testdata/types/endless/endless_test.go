// Package endless has a type whose method never ends.
package endless

import "testing"

// A Ring is its own successor.
type Ring struct{ next *Ring }

func (r *Ring) Len() int { return 1 + r.next.Len() }

func ConcurrentRing(*testing.T) *Ring {
	r := new(Ring)
	r.next = r
	return r
}

package model

// Heap is a priority queue. The first value in the order of Before is at index 0.
type Heap[T interface{ Before(T) bool }] []T

// Push adds a value.
func (h *Heap[T]) Push(v T) {
	s := append(*h, v)
	for i := len(s) - 1; i > 0 && s[i].Before(s[(i-1)/2]); i = (i - 1) / 2 {
		s[i], s[(i-1)/2] = s[(i-1)/2], s[i]
	}
	*h = s
}

// Pop removes and returns the least value, and restores the heap by sifting down. The heap must not be empty.
func (h *Heap[T]) Pop() T {
	s := *h
	first, n := s[0], len(s)-1
	s[0] = s[n]
	clear(s[n:]) // Drop the vacated element's pointers, for the garbage collector.
	s = s[:n]
	for i := 0; ; {
		child := 2*i + 1
		if child+1 < n && s[child+1].Before(s[child]) {
			child++
		}
		if child >= n || !s[child].Before(s[i]) {
			break
		}
		s[i], s[child] = s[child], s[i]
		i = child
	}
	*h = s
	return first
}

package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// gyreQueue is a FIFO run queue from which any element can be removed. Tests may have a hundred thousand
// goroutines.
type gyreQueue struct {
	memory        *gyreGoroutines
	first, n, cap int // the goroutines are in memory.g[first:first+n]
}

// gyreGoroutines lies outside the heap, so that the scheduler may write to it without a write barrier.
type gyreGoroutines struct {
	_ sys.NotInHeap
	g [1 << 24]guintptr
}

func (q *gyreQueue) at(i int) *g { return q.memory.g[q.first+i].ptr() }

// push appends gp. At the end of the array it moves the elements to the front, into an array of twice the size if
// this one is at least half full. Old arrays are never freed.
func (q *gyreQueue) push(gp *g) {
	const ptrSize = 8
	if q.first+q.n == q.cap {
		array := q.memory
		if q.n >= q.cap/2 { // moving them would soon be necessary again
			q.cap = max(1024, 2*q.cap)
			array = (*gyreGoroutines)(unsafe.Pointer(persistentalloc(uintptr(q.cap)*ptrSize, ptrSize, &memstats.other_sys)))
		}
		if q.n > 0 {
			copy(array.g[:q.n], q.memory.g[q.first:q.first+q.n])
		}
		q.memory, q.first = array, 0
	}
	q.memory.g[q.first+q.n].set(gp)
	q.n++
}

// take removes and returns the goroutine at index i. It keeps the order of the others by shifting the shorter
// side.
func (q *gyreQueue) take(i int) *g {
	gp, all := q.at(i), q.memory.g[q.first:q.first+q.n]
	if i < q.n/2 {
		copy(all[1:i+1], all[:i])
		q.first++
	} else {
		copy(all[i:], all[i+1:])
	}
	q.n--
	return gp
}

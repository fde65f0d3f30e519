package net

import (
	"internal/race"
	"unsafe"
)

//go:linkname gyreNoPreempt runtime.gyreNoPreempt
func gyreNoPreempt(more int32)

// gyreNetLock is a sync.Locker that excludes other goroutines by turning preemption off. It also gives the race
// detector the happens-before edge that real sockets have: from a send to any later receive.
type gyreNetLock struct{}

func (gyreNetLock) Lock() {
	gyreNoPreempt(1)
	race.Acquire(unsafe.Pointer(&gyreNet))
}

func (gyreNetLock) Unlock() {
	race.ReleaseMerge(unsafe.Pointer(&gyreNet))
	gyreNoPreempt(-1)
}

// gyreEnter is a scheduling point followed by the start of a critical section. Every entry point of the simulated
// network begins with defer gyreEnter().Unlock().
func gyreEnter() (lock gyreNetLock) {
	gyreFinePoint()
	lock.Lock()
	return lock
}

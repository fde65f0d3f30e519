package net

import (
	"internal/race"
	"unsafe"
)

//go:linkname gyreInserted runtime.gyreInserted
func gyreInserted(more int32)

// gyreTurn takes the place of a lock: whoever has it keeps the turn. The race detector does not know of turns. As with
// real sockets, what a goroutine did before it sent something is known to whoever receives something later.
type gyreTurn struct{}

func (gyreTurn) Lock() {
	gyreInserted(1)
	race.Acquire(unsafe.Pointer(&gyreNet))
}

func (gyreTurn) Unlock() {
	race.ReleaseMerge(unsafe.Pointer(&gyreNet))
	gyreInserted(-1)
}

// gyreEnter is called by each function that others call.
func gyreEnter() (turn gyreTurn) {
	gyreFine()
	turn.Lock()
	return turn
}

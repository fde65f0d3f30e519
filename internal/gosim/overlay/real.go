package overlay

import (
	"fmt"
	"math"
)

// Jostled returns the environment variable for a process in which nothing is simulated. The seed only holds its
// goroutines up now and then. Seed 0 holds none up.
func Jostled(seed uint64) string { return fmt.Sprint("GYRE_JOSTLE=", seed%math.MaxInt32) }

// Uses says what a whole program does that may need the real machine.
type Uses uint64

// The bits of Uses, as in _std/runtime/gyre_jostle.go.
const (
	UsedChild Uses = 1 << iota // it has started a process
	UsesChild                  // and has not seen its end
	UsedPort                   // it has listened on a port, or asked for something that is not simulated
)

// Has reports whether all of these bits are set.
func (u Uses) Has(all Uses) bool { return u&all == all }

// Uses returns what the process has used so far.
func (b *Board) Uses() Uses { return Uses(b.word(boardUses)) }

package overlay

import (
	"fmt"
	"math"
)

// RealDelayEnv returns the environment variable that makes a process run unsimulated, with real-time delays at its
// scheduling points that depend on the seed. Seed 0 injects none.
func RealDelayEnv(seed uint64) string { return fmt.Sprint("GYRE_JOSTLE=", seed%math.MaxInt32) }

// Uses says what a standalone program did that may need the real machine.
type Uses uint64

// The bits of Uses, as in _std/runtime/gyre_realtime_delay.go.
const (
	UsedChild    Uses = 1 << iota // it has started a child process
	UsesChild                     // a child process has not been waited for
	UsedPort                      // it has listened on a port, or needed something that is not simulated
	UsedAllIdles                  // it was aborted at RunConfig.IdleLimit
)

// Has reports whether all of these bits are set.
func (u Uses) Has(all Uses) bool { return u&all == all }

// Uses returns what the process has used so far.
func (b *SharedMem) Uses() Uses { return Uses(b.word(offUses)) }

package server

import (
	"sync/atomic"
	"time"
)

// shared is the memory that the simulator shares with the preloaded library, which declares it in _preload/shared.h.
// Except for turn, the simulator uses it only while all processes of the server are blocked.
type shared struct {
	wall      int64 // nanoseconds since 1970
	monotonic time.Duration
	seed      uint64

	overlap              time.Duration // see Faults
	haltOnCommit, halted int32

	runsFreely int32        // There is no scheduler: the library only supplies the clocks and random numbers.
	turn       atomic.Int32 // the PID of the process that may run next, which resets it; or nobody, or anybody
	slotsUsed  int32        // Later slots have never been used.
	overflowed int32        // A process has found no free slot.

	actsAsTCP      int32 // Connections have the options of TCP.
	_              int32 // The library counts connections here.
	keepAliveCount int32 // It may exceed the size of keepAlives, which is a ring.
	keepAlives     [64]struct {
		connection int32
		keepAlive
	}

	_ int32 // Some processors would not pad here.

	slots [maxProcesses]slot
}

// maxProcesses is the number of processes of one server that can be simulated at a time.
const maxProcesses = 4096

// These are the values of shared.turn that are no PID.
const (
	nobody  = 0
	anybody = -1
)

// A slot says what a process waits for. Its times are on the monotonic clock, and 0 if there is none.
type slot struct {
	pid      int32         // in the server's namespace; 0 if the slot is free
	ready    int32         // It waits only for its turn.
	deadline time.Duration // of the call in which it is blocked
	alarm    time.Duration // when it is to get SIGALRM
}

// flag returns a boolean as C has it.
func flag(set bool) int32 {
	if set {
		return 1
	}
	return 0
}

// takeKeepAlives returns the options that the server has set since the last call, by the number of the connection.
func (s *shared) takeKeepAlives() map[int32]keepAlive {
	if s.keepAliveCount == 0 {
		return nil
	}
	changed, size := map[int32]keepAlive{}, int32(len(s.keepAlives))
	for i := max(0, s.keepAliveCount-size); i < s.keepAliveCount; i++ {
		k := s.keepAlives[i%size]
		changed[k.connection] = k.keepAlive
	}
	s.keepAliveCount = 0
	return changed
}

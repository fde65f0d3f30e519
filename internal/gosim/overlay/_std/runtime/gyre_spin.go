package runtime

import _ "unsafe" // for go:linkname

// A preempted goroutine may hold a spin lock, for which all others then spin and yield. With many goroutines a uniform
// choice would take long to pick the holder. So a goroutine that yields often hands the run token to the one that was
// preempted last.

// gyrePreempted is a bounded stack of the most recently preempted goroutines.
type gyrePreempted struct {
	g         [16]guintptr
	n         int
	voluntary bool     // the running goroutine is yielding, not being preempted
	spared    guintptr // this goroutine is spared its next preemption
}

func (s *gyrePreempted) push(gp *g) {
	if s.n == len(s.g) {
		copy(s.g[:], s.g[1:])
		s.n--
	}
	s.g[s.n].set(gp)
	s.n++
}

func (s *gyrePreempted) pop() *g {
	s.n--
	return s.g[s.n].ptr()
}

// likelyLockHolder helps a program with spin locks to make progress. A goroutine that yields may be waiting for such a
// lock, and the likeliest holder is the goroutine that was preempted last. So at a random half of these yields,
// likelyLockHolder returns that goroutine's index in the run queue, for it to run next. It also spares it its next
// preemption, so that it can release the lock. In all other cases it returns -1.
func (d *gyreSched) likelyLockHolder() int {
	const searchDepth = 64 // it is near the end of the queue unless it has run since
	preempted := &d.preempted
	if !preempted.voluntary || preempted.n == 0 || d.random.below(2) == 0 {
		return -1
	}
	candidate := preempted.pop()
	queued := d.n
	for i := queued - 1; i >= max(0, queued-searchDepth); i-- {
		if d.at(i) == candidate {
			preempted.spared.set(candidate)
			return i
		}
	}
	return -1
}

// gyreSpinCount counts the calls of gyreCountSpin since the run token last moved.
var gyreSpinCount struct{ progressAtStart, calls uint64 }

// gyreCountSpin keeps a busy-wait loop from running forever. Only one simulated goroutine runs at a time, so a loop
// such as "for ctx.Err() == nil {}" would never let the goroutine run that ends it. Operations that such a loop may
// repeat call this function if they cannot preempt in this run. After spinLimit calls without a context switch, the
// caller lets the other goroutines run.
//
//go:linkname gyreCountSpin
func gyreCountSpin() {
	const (
		spinLimit = 1 << 16
		backOff   = 1_000_000 // nanoseconds of virtual time
	)
	gp, counter := getg(), &gyreSpinCount
	if !gyreCanPreempt(gp) || gp.gyreCritical > 0 { // gp must not be descheduled here
		return
	}
	if onSimulatedHost := gyreWholeProgram() && !gyreStandalone(); onSimulatedHost { // only tests back off here
		return
	}
	// shared.progress grows at every context switch, after which the count starts again.
	if counter.progressAtStart != gyre.shared.progress {
		counter.progressAtStart, counter.calls = gyre.shared.progress, 0
	}
	counter.calls++
	if counter.calls == spinLimit {
		gyreBackOff(backOff)
	}
}

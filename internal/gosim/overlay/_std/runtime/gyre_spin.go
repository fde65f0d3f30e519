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

// likelyLockHolder returns the queue index of the most recently preempted goroutine, which may hold the spin lock
// that the yielding one wants, and spares it its next preemption. It does so for half of all voluntary yields and
// otherwise returns -1.
func (d *gyreSched) likelyLockHolder() int {
	const near = 64 // it is near the end of the queue unless it has run since
	// s is a stack of the s.n goroutines that were preempted last.
	s := &d.preempted
	if !s.voluntary || s.n == 0 || d.random.below(2) == 0 {
		return -1
	}
	s.n--
	for i := d.n - 1; i >= max(0, d.n-near); i-- {
		if d.at(i) == s.g[s.n].ptr() {
			s.spared = s.g[s.n]
			return i
		}
	}
	return -1
}

// gyreSpinCount counts the calls of gyreCountSpin since the run token last moved.
var gyreSpinCount struct{ turn, calls uint64 }

// gyreCountSpin is called at operations that are no scheduling points in this run, but that a test may repeat
// until another goroutine acts, such as ctx.Err. After 65,536 calls without a context switch the goroutine backs
// off, so that the loop can end.
//
//go:linkname gyreCountSpin
func gyreCountSpin() {
	const spinLimit, nap = 1 << 16, 1_000_000
	gp, s := getg(), &gyreSpinCount
	if !gyreCanPreempt(gp) || gp.gyreCritical > 0 || gyreWholeProgram() && !gyreStandalone() {
		return
	}
	// progress changes at every context switch, which restarts the count.
	if s.turn != gyre.shared.progress {
		s.turn, s.calls = gyre.shared.progress, 0
	}
	s.calls++
	if s.calls == spinLimit {
		gyreBackOff(nap)
	}
}

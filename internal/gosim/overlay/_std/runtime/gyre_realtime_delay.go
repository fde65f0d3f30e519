package runtime

import "internal/runtime/atomic"

// Some tests need the real clock, sockets and scheduler. Their process has no shared memory and nothing in it is
// simulated. A seed only injects real-time delays at scheduling points, as a busy machine would.

// gyreRealDelays is the state of real-time delay injection.
var gyreRealDelays struct {
	oneIn uint64 // one in this many scheduling points is delayed; 0 disables delays
	start int64
	total atomic.Int64 // the sum of all delays, in nanoseconds

	hasDriver bool // gyre test has started the process, with or without delays
}

// gyreInitRealDelays enables real-time delays if seed is positive.
func gyreInitRealDelays(seed int32) {
	gyreRealDelays.hasDriver = seed >= 0
	if seed > 0 {
		getg().gyreRandom = gyreStream(gyreMix(uint64(seed)))
		gyreRealDelays.oneIn, gyreRealDelays.start = [...]uint64{2, 8, 64}[seed%3], nanotime()
	}
}

// gyreMaybeRealDelay randomly delays the running goroutine by up to a millisecond of real time and then yields.
// The total is capped so that tests do not hit their timeouts. It never delays the main goroutine, system
// goroutines, or code that cannot be preempted.
func gyreMaybeRealDelay() {
	const (
		budget        = 32_000_000 // the delays may add up to this many nanoseconds,
		share         = 4          // plus the elapsed time divided by this
		magnitudes    = 11         // a delay lasts at most 1<<10 microseconds
		mainGoroutine = 1
	)
	state, gp := &gyreRealDelays, getg()
	if delaysAreOff := state.oneIn == 0; delaysAreOff || gp.goid == mainGoroutine {
		return
	}
	canYield := gp == gp.m.curg && gp.m.p != 0 && canPreemptM(gp.m)
	if !canYield {
		return
	}
	random := gp.gyreRandom.next()
	if random%state.oneIn != 0 {
		return
	}
	now := nanotime()
	withinBudget := state.total.Load() < budget+(now-state.start)/share
	if withinBudget && !isSystemGoroutine(gp, false) {
		usleep(1 << (random >> 32 % magnitudes)) // a random power of two
		mcall(gosched_m)
		state.total.Add(nanotime() - now)
	}
}

// Bits of gyreSharedMem.uses. They tell the driver that a failing test may need the real machine.
const (
	gyreUsedChild = 1 << iota
	gyreUsesChild
	gyreUsedPort

	gyreUsedAllIdles // this one says that gyreCountIdle has aborted the run
)

package runtime

import _ "unsafe" // for go:linkname

// This file serves the package that generates calls of a type's methods. It runs many small programs in one test, and
// wants the scheduler to vary only some of them.

// gyreUndisturbed makes the run follow the default schedule, and log nothing; see gyreOutsideWindow.
var gyreUndisturbed bool

// gyreDisturbances counts the calls of gyreSetUndisturbed in this run.
var gyreDisturbances uint64

// gyreSetUndisturbed also gives each part a random stream of its own. The caches of the standard library draw numbers
// when they are first used, and a run must be the same whether or not it is the first of its process.
//
//go:linkname gyreSetUndisturbed
func gyreSetUndisturbed(on bool) {
	gyreUndisturbed, gyreDisturbances = on, gyreDisturbances+1
	getg().gyreRandom = gyreStream(gyreMix(gyreMix(gyre.shared.seed) + gyreDisturbances))
}

// gyreNextTimer returns the virtual time until the next timer fires, if one is pending.
//
//go:linkname gyreNextTimer
func gyreNextTimer() (wait int64, pending bool) {
	b := getg().bubble
	for _, t := range b.timers.heap {
		if left := t.timer.when - b.now; t.timer.state&timerZombie == 0 && (!pending || left < wait) {
			wait, pending = left, true
		}
	}
	return max(wait, 0), pending
}

// gyreAllowWait restarts the limits of gyreCheckStuck, as if the test began after ns of virtual time.
//
//go:linkname gyreAllowWait
func gyreAllowWait(ns int64) {
	b := getg().bubble
	b.gyre.testStart, b.gyre.idleCount = b.now+ns, 0
}

//go:linkname gyreAbort
func gyreAbort(message string) { fatal(message) }

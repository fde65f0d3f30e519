package runtime

import "unsafe"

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

// gyreIgnoresAccess reports whether the scheduler ignores the current memory access. In a run of generated calls, it
// ignores the accesses that sync.Map and sync.Pool make internally.
//
// A package that uses sync.Map compiles that type's generic code with instrumentation, and the linker may choose this
// copy for all maps. How many accesses a lookup takes depends on what earlier runs have left in the map, as in the
// caches of package reflect. Ordinary tests keep these points, because saved schedules count them.
func gyreIgnoresAccess() bool { return gyreDisturbances > 0 && gyreIsCalledByMapOrPool() }

//go:noinline
func gyreIsCalledByMapOrPool() bool {
	var pcs [4]uintptr
	for _, pc := range pcs[:fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:])] {
		if class := gyreClassifyPC(pc); class != gyreCodeRuntime && class != gyreCodeAtomic {
			return class == gyreCodeMapOrPool
		}
	}
	return false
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

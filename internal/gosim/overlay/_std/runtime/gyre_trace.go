package runtime

import "unsafe"

// The trace lists what the goroutines of a run do, one line per step. The columns are the event, the goroutine's IDs in
// the schedule and in stack traces, the lock, timer or goroutine concerned, a detail, and the goroutine's positions in
// user code, innermost first. Package overlay parses it.

const (
	gyreTraceMax     = 1 << 23
	gyreTraceLineMax = 1 << 11 // more than the length of any line
	gyreTraceFrames  = 5       // the number of positions in a line
)

// gyreTracing reports whether the trace is enabled and has room for another line.
func gyreTracing() bool {
	shared := gyre.shared
	return shared != nil && shared.traceLen != 0 && shared.pointLog == gyreLogsNoPoints &&
		shared.traceLen < gyreTraceMax-gyreTraceLineMax && !gyreOutsideWindow()
}

// gyreTraceSelf traces a step of the running goroutine.
func gyreTraceSelf(what string, object uint64, detail int64) {
	if gp := getg(); gyreCanPreempt(gp) {
		systemstack(func() { gyreTraceStep(what, gp, object, detail, "") })
	}
}

// gyreTraceStep appends a line to the trace, if that is enabled. Its tab-separated columns are the event, gp's IDs in
// the schedule and in stack traces, the object concerned, the wait reason why or else the detail, and gp's positions in
// user code. It unwinds gp's stack, so gp must be stopped or the caller on the system stack; gp is nil for a timer.
func gyreTraceStep(event string, gp *g, object uint64, detail int64, why string) {
	if !gyreTracing() {
		return
	}
	// While this is set, gyreWrite appends to the trace.
	gyre.tracing = true
	gyreWrite(event)
	gyreWrite("\t")
	depth := 0
	if gp != nil {
		gyreWriteUint(uint64(gp.gyreID))
		gyreWrite("\t")
		gyreWriteUint(gp.goid)
		if readgstatus(gp)&^_Gscan != _Gdead {
			depth = gyreUserFrames(gp, gyreTraceFrames)
		}
	} else {
		gyreWrite("0\t0")
	}
	gyreWrite("\t")
	gyreWriteUint(object)
	gyreWrite("\t")
	if why != "" {
		gyreWrite(why)
	} else {
		gyreWriteUint(uint64(max(detail, 0)))
	}
	gyreWrite("\t")
	for i := range depth {
		// The separator is empty before the first frame.
		gyreWrite(gyreFrameSep[:min(i, 1)])
		gyreWritePos(gyre.frames[i])
	}
	gyreWrite("\n")
	gyre.tracing = false
}

// gyreTraceLock traces that the running goroutine requests or releases a lock.
//
//go:linkname gyreTraceLock
func gyreTraceLock(what string, lock uintptr) {
	if gyreObserved != 0 {
		switch what[0] {
		case 'a': // asks
			gyreObserve(gyreSawLock, uint64(lock), 0, 0, 0)
		case 'r': // reads
			gyreObserve(gyreSawLock, uint64(lock), 1, 0, 0)
		default:
			gyreObserve(gyreSawUnlock, uint64(lock), 0, 0, 0)
		}
	}
	// A lock on the stack is not shared, and another lock may have its address later.
	if gp := getg(); gyreTracing() && (lock < gp.stack.lo || lock >= gp.stack.hi) {
		gyreTraceSelf(what, uint64(lock), 0)
	}
}

// gyreTraceDuration traces the duration of the next timer that the running goroutine sets.
//
//go:linkname gyreTraceDuration
func gyreTraceDuration(ns int64) {
	if gyreTracing() {
		gyreTraceSelf("spans", 0, ns)
	}
}

// gyreTraceTimerSet traces that the running goroutine sets a timer.
func gyreTraceTimerSet(t *timer, when int64) {
	if gp := getg(); gyreTracing() && gp.bubble != nil {
		gyreTraceSelf("sets", uint64(uintptr(unsafe.Pointer(t))), when-gp.bubble.now)
	}
}

// gyreTraceTimerFire traces that a timer fires.
func gyreTraceTimerFire(t *timer, b *synctestBubble) {
	if b != nil && b.gyre.on && gyreTracing() {
		gyreTraceStep("fires", nil, uint64(uintptr(unsafe.Pointer(t))), 0, "")
	}
}

// gyreBeginTest makes a top-level test behave the same whatever ran before it in this process. It is called when the
// test starts. It reseeds the random streams, clears the hash of the scheduling choices and the scheduler's counters,
// and advances virtual time to a round value.
//
//go:linkname gyreBeginTest
func gyreBeginTest() {
	const granule = 100_000_000 // nanoseconds: more than the seed can delay what comes before
	shared, gp := gyre.shared, getg()
	// A run without gyreModeClock replays a failure that an earlier release saved, and those did not reset anything.
	if shared == nil || shared.modes&gyreModeClock == 0 {
		return
	}
	seeds := gyreStream(gyreMix(shared.seed))
	gp.gyreRandom, shared.hash = gyreStream(seeds.next()), 0
	gyreResetCounters(gp)
	if b := gyreHost.bubble; b != nil {
		// Round the time since the start of the run up to a multiple of granule. b.now plus skew is the wall clock.
		elapsed := b.now + gyreHost.wire.skew - gyreRunStart()
		b.now += (elapsed+granule-1)/granule*granule - elapsed
		scheduler := &b.gyre
		scheduler.random, scheduler.testStart = gyreStream(seeds.next()), b.now
		scheduler.delays, scheduler.totalLag, scheduler.idleCount = 0, 0, 0
		scheduler.preempted = gyrePreempted{}
	}
}

// gyrePinsLazyInit reports whether preemption must be off during lazy initialisation that happens once per
// process. Otherwise the first run of a test would be scheduled differently from later ones.
//
//go:linkname gyrePinsLazyInit
func gyrePinsLazyInit() bool { return gyre.shared != nil && gyre.shared.modes&gyreModeClock != 0 }

// gyreTestStart returns the virtual wall-clock time at which the latest top-level test of a standalone program began.
// It returns 0 in other processes.
//
//go:linkname gyreTestStart
func gyreTestStart() int64 {
	if !gyreStandalone() {
		return 0
	}
	return gyreHost.bubble.gyre.testStart + gyreHost.wire.skew
}

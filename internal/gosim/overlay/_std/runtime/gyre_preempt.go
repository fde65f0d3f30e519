package runtime

import "unsafe"

// gyreFinePoint is called at minor synchronisation operations, such as atomics, close and Unlock. Only in runs with
// gyreModeAllSync may the running goroutine be preempted here; other runs merely detect busy-wait loops. A process that
// is not simulated may get a real-time delay.
//
//go:linkname gyreFinePoint
func gyreFinePoint() {
	switch {
	case gyre.shared == nil:
		gyreMaybeRealDelay()
	case gyreExhaustive() && gyre.shared.modes&gyreModeAllSync == 0:
		// A search of all interleavings has its own scheduling points, in gyreAccess.
	case gyre.shared.modes&gyreModeAllSync == 0:
		gyreCountSpin()
	case gyreLegacy():
		// The run replays a failure that an earlier release saved. Unlike gyreSchedPoint, that release did not
		// make a goroutine sleep or yield at regular intervals here.
		gyreMaybePreempt(gyre.shared.preemptProb)
	default:
		gyreSchedPoint()
	}
}

// gyreExtraPoint is gyreFinePoint for operations that were no scheduling points in earlier releases. The schedules that
// those saved lack gyreModeAllPoints, and so keep their numbering.
//
//go:linkname gyreExtraPoint
func gyreExtraPoint() {
	if gyre.shared == nil || gyre.shared.modes&gyreModeAllPoints != 0 {
		gyreFinePoint()
	}
}

// gyrePollPoint is gyreFinePoint for operations that programs repeat while they busy-wait, such as an atomic load or
// TryLock.
//
//go:linkname gyrePollPoint
func gyrePollPoint() {
	if gyre.shared != nil && gyre.shared.modes&gyreModeAllSync != 0 {
		gyreSchedPoint()
		gyreCountPoll()
	} else {
		gyreFinePoint()
	}
}

// gyreBackOff lets other goroutines run. In a whole program the caller sleeps for ns of virtual time, so that
// timers can fire.
func gyreBackOff(ns int64) {
	if gyreWholeProgram() {
		gyreHost.sleep(ns)
	} else {
		mcall(gosched_m)
	}
}

// gyreSchedPoint gives the scheduler a chance to preempt the running goroutine before a lock, channel or select
// operation. At every spinLimit-th call the goroutine also lets the others run, in case it is in a busy-wait loop. A
// process that is not simulated may get a real-time delay instead.
//
//go:linkname gyreSchedPoint
func gyreSchedPoint() {
	const (
		spinLimit = 10_000
		backOff   = 1_000_000 // nanoseconds of virtual time
	)
	if gyre.shared == nil {
		gyreMaybeRealDelay()
		return
	}
	if gyreExhaustive() { // a search of all interleavings preempts in gyreAccess instead
		return
	}
	gyreMaybePreempt(gyre.shared.preemptProb)
	// A run without any modes never backs off, and neither does a goroutine in a critical section.
	if gp := getg(); gyre.shared.modes != 0 && gyreCanPreempt(gp) && gp.gyreCritical == 0 {
		gp.gyrePoints++
		if gp.gyrePoints%spinLimit == 0 { // it may be spinning
			gyreBackOff(backOff)
		}
	}
}

// gyreCanPreempt reports whether gp holds the run token of a simulated bubble and may give it up here: it is
// neither the root nor on the system stack, and holds no runtime lock.
func gyreCanPreempt(gp *g) bool {
	b := gp.bubble
	return b != nil && b.gyre.on && gp != gp.m.g0 && gp != b.root && gp.m.locks == 0 && b.gyre.running.ptr() == gp
}

// gyreNoPreempt is called with 1 on entering a critical section of the simulated network and with -1 on leaving
// it. The goroutine is not preempted in between, so that code needs no locks. Others still run if it blocks.
//
//go:linkname gyreNoPreempt
func gyreNoPreempt(delta int32) {
	if gyre.shared == nil || gyreWholeProgram() && gyreClockFrozen() {
		return
	}
	if gp := getg(); delta > 0 && gp.gyreCritical == 0 { // all sockets count as one shared object
		gyreAccess(unsafe.Pointer(&gyreDPOR), gyreOpWrite, gyreSockets)
	}
	getg().gyreCritical += delta
}

// gyreMaybePreempt may stop the running goroutine before its next operation, so that other goroutines run first. It
// either delays the goroutine, or preempts it in favour of a runnable one, or lets it continue.
//
// With a seed the choice is random, and prob/2^32 is the probability of a preemption. A replay takes the choice from
// the recorded schedule, which identifies it by the goroutine and the number of the operation.
func gyreMaybePreempt(prob uint64) {
	gp := getg()
	if !gyreCanPreempt(gp) || gyreExhaustive() { // a search of all interleavings preempts in gyreAccess instead
		return
	}

	// Number the operation. Saved schedules count it even in a critical section, in which gp never stops.
	gp.gyreOps++
	gyre.shared.points++ // the total of all goroutines
	if gyreTracing() {
		const noObject, noDetail = 0, 0
		gyreTraceSelf("does", noObject, noDetail)
	}
	scheduler, shared := &gp.bubble.gyre, gyre.shared
	isSeeded := shared.replay == 0
	mayStop := gp.gyreCritical == 0
	if isSeeded && gyreOutsideWindow() {
		return
	}

	// A delay takes the place of a preemption.
	mayHaveDelays := shared.modes != 0 // delays are among the optional features that modes turns on
	if mayHaveDelays && mayStop && gyreMaybeDelay(gp) {
		return
	}

	// Decide whether to attempt a preemption.
	runsAlone := scheduler.n == 0
	if runsAlone || isSeeded && scheduler.random.next()>>32 >= prob {
		return
	}
	resumedToReleaseSpinLock := scheduler.preempted.spared.ptr() == gp
	if resumedToReleaseSpinLock {
		scheduler.preempted.spared = 0 // it is spared only once
		return
	}

	// Choose a goroutine from the run queue, and yield to it.
	const keepRunning = -1
	nextIndex := scheduler.pickNext(gp, keepRunning)
	if nextIndex != keepRunning && mayStop {
		if gyreStandalone() && isSeeded {
			scheduler.preempted.push(gp) // if gp holds a spin lock, likelyLockHolder can then resume it early
		}
		scheduler.preemptTo = nextIndex + 1 // for gyrePassToken, to which 0 means no preemption
		mcall(gosched_m)
	}
}

package runtime

import "unsafe"

// gyreFinePoint is a secondary scheduling point, at operations such as atomics, close and Unlock. It can preempt
// only with gyreModeAllSync; without that mode it merely detects spinning. In a process that is not simulated it may
// inject a real-time delay.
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
		// A failure that an earlier release saved is replayed without the back-off of gyreSchedPoint.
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

// gyreSchedPoint is a primary scheduling point, called before a lock, channel or select operation. The running
// goroutine may be preempted here, and backs off every 10,000 points in case it is spinning. An exhaustive search
// uses gyreAccess instead, and a process that is not simulated may get a real-time delay.
//
//go:linkname gyreSchedPoint
func gyreSchedPoint() {
	const spinLimit = 10_000
	if gyre.shared == nil {
		gyreMaybeRealDelay()
		return
	}
	if gyreExhaustive() {
		return
	}
	gyreMaybePreempt(gyre.shared.preemptProb)
	if gp := getg(); gyre.shared.modes != 0 && gyreCanPreempt(gp) && gp.gyreCritical == 0 {
		gp.gyrePoints++
		if gp.gyrePoints%spinLimit == 0 { // it may be spinning
			gyreBackOff(100 * spinLimit)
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

// gyreMaybePreempt counts an operation of the running goroutine and may delay or preempt it: with probability
// prob/2^32, or in a replay if the schedule lists a switch here. Operations inside gyreNoPreempt sections are
// counted although they never preempt, because saved schedules depend on that numbering.
func gyreMaybePreempt(prob uint64) {
	gp := getg()
	if !gyreCanPreempt(gp) || gyreExhaustive() {
		return
	}
	gp.gyreOps++
	gyre.shared.points++
	if gyreTracing() {
		gyreTraceSelf("does", 0, 0)
	}
	scheduler, shared := &gp.bubble.gyre, gyre.shared
	if shared.modes != 0 && gp.gyreCritical == 0 && gyreMaybeDelay(gp) {
		return
	}
	// Continue if no other goroutine is runnable, or if the seed decides against a preemption.
	if scheduler.n == 0 || shared.replay == 0 && scheduler.random.next()>>32 >= prob {
		return
	}
	// gp was resumed because it may hold a spin lock, so let it go on this once.
	if scheduler.preempted.spared.ptr() == gp {
		scheduler.preempted.spared = 0
		return
	}
	// i is the queue index of the goroutine to run instead, or -1 if gp continues.
	if i := scheduler.pickNext(gp, -1); i >= 0 && gp.gyreCritical == 0 {
		if gyreStandalone() && shared.replay == 0 {
			// Remember gp, in case it holds a spin lock.
			scheduler.preempted.push(gp)
		}
		scheduler.preemptTo = i + 1 // 0 would mean no preemption
		mcall(gosched_m)
	}
}

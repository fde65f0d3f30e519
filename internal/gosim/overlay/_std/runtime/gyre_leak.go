package runtime

// gyreCheckLeaks prints the stacks of the goroutines that a finished test has leaked and reports whether there are any.
// It first lets virtual time pass so that they can finish. A goroutine is leaked if the garbage collector finds that
// nothing runnable can reach what it waits for, or if it has waited very long for a lock. With gyreModeActiveLeaks, one
// that keeps working is leaked too.
func gyreCheckLeaks() bool {
	const showOrdinary, restoreSynctest = true, false // the arguments of gyreSwapWaitReasons
	const settle = 10_000_000_000                     // nanoseconds, for goroutines that only need time to finish
	anyWaiting, anyRunnable := gyreAnyLeftBehind(_Gwaiting), gyreAnyLeftBehind(_Grunnable)
	if gyreOnlyLockLeaks() { // the test always leaves workers behind, so other waits do not count
		anyWaiting = gyreHost.bubble.gyre.blocked[gyreWaitLock] > 0
	}
	if !anyWaiting && !anyRunnable {
		return false
	}

	// Let the goroutines finish, if they can.
	testEnded := gyreHost.bubble.now
	timeSleep(settle)
	if !gyreAnyLeftBehind(_Gwaiting) {
		return false
	}
	// A goroutine that last blocked in the second half of the wait is still working, as in a loop on a ticker.
	isActive := func(gp *g) bool { return gyreLeftBehind(gp, _Gwaiting) && gp.gyreBlockedAt > testEnded+settle/2 }
	if gyre.shared.modes&gyreModeActiveLeaks != 0 && gyreAnyGoroutine(isActive) {
		gyrePrintLeaks("these goroutines still work", isActive)
		return true
	}
	// A lock may merely be held for a long time, so wait until gyreStuckOnLock would count its waiters as stuck.
	if anyWaitsForLock := gyreHost.bubble.gyre.blocked[gyreWaitLock] > 0; anyWaitsForLock {
		const lockPatience = 5 * settle
		timeSleep(lockPatience)
	}

	// The collector's leak detection ignores synctest's wait reasons, so show it the ordinary ones for now.
	gyreSwapWaitReasons(showOrdinary)
	goroutineLeakGC() // gives the status _Gleaked to the goroutines that nothing can wake
	isLeaked := func(gp *g) bool {
		return gyreLeftBehind(gp, _Gleaked) || gyreLeftBehind(gp, _Gwaiting) && gyreStuckOnLock(gp)
	}
	leaks := gyreAnyGoroutine(isLeaked)
	if leaks {
		gyrePrintLeaks("nothing can wake these goroutines any more", isLeaked)
	}
	gyreSwapWaitReasons(restoreSynctest)
	return leaks
}

// gyreSettleStep returns the least amount by which virtual time now advances. That is 0, except if the leak check has
// been waiting for many timers already, as it does for a ticker that the test has left running. Timers then fire ever
// later, so that the wait costs a few hundred ticks. That could make a goroutine seem to work, or to hold a lock, for
// much longer than it would, so it is not done if the check goes by those times.
func gyreSettleStep(b *synctestBubble) int64 {
	const exactIdles, firstStep, maxDoublings = 256, 1_000_000, 9 // steps of 1 ms to half a second
	isExact := gyre.shared.modes&(gyreModeActiveLeaks|gyreModeEarlierRuntime) != 0 || gyreLegacy()
	if gyreChoices.phase != gyreInLeakCheck {
		return 0
	}
	gyre.shared.lateIdles++
	if gyre.shared.lateIdles <= exactIdles || isExact || b.gyre.blocked[gyreWaitLock] > 0 {
		return 0
	}
	return firstStep << min(gyre.shared.lateIdles-exactIdles, maxDoublings)
}

// gyrePrintLeaks prints the stacks of the goroutines that match and marks them, so that later runs in this process
// do not report them again.
func gyrePrintLeaks(why string, match func(*g) bool) {
	gyreReportEnd("leak")
	print("goroutine leak: the test has ended, but ", why, "\n")
	systemstack(func() {
		forEachG(func(gp *g) {
			if match(gp) {
				gp.gyreBlockedAt = gyreLeakReported
				print("\n")
				goroutineheader(gp)
				traceback(^uintptr(0), ^uintptr(0), 0, gp)
			}
		})
	})
}

// gyreSwapWaitReasons replaces the synctest wait reasons of goroutines that are blocked on a bubble's channels
// with the ordinary ones, or restores them if ordinary is false. The collector's leak detection considers only
// ordinary reasons.
func gyreSwapWaitReasons(ordinary bool) {
	reasons := [...][2]waitReason{
		{waitReasonSynctestChanReceive, waitReasonChanReceive}, {waitReasonSynctestChanSend, waitReasonChanSend},
		{waitReasonSynctestSelect, waitReasonSelect},
	}
	forEachG(func(gp *g) {
		if gp.bubble == nil || gp.bubble != gyreHost.bubble || gp.waiting == nil || gp.waiting.c.get() == nil {
			return
		}
		// Skip a goroutine that also waits for a channel from outside the bubble.
		for sg := gp.waiting; sg != nil; sg = sg.waitlink {
			if sg.c.get().bubble == nil {
				return
			}
		}
		for _, pair := range reasons {
			synctestReason, ordinaryReason := pair[0], pair[1]
			if ordinary && gp.waitreason == synctestReason {
				gp.waitreason = ordinaryReason
			} else if !ordinary && gp.waitreason == ordinaryReason {
				gp.waitreason = synctestReason
			}
		}
	})
}

// gyreOnlyLockLeaks reports whether only goroutines that wait for a lock count as leaks. It is for tests that
// always leave workers behind.
func gyreOnlyLockLeaks() bool { return gyre.shared.modes&gyreModeLockLeaks != 0 }

// gyreStuckOnLock reports whether gp has waited very long for a lock. The collector misses this leak if the lock
// is reachable from a package-level variable.
func gyreStuckOnLock(gp *g) bool {
	const long = 50_000_000_000 // nanoseconds
	return gp.gyreWaitKind == gyreWaitLock && gp.bubble.now-gp.gyreBlockedAt >= long
}

// gyreLeakReported is the gyreBlockedAt of a goroutine that has already been reported as leaked.
const gyreLeakReported = -1

// gyreAnyLeftBehind reports whether the test left behind a goroutine with the given status.
func gyreAnyLeftBehind(status uint32) bool {
	return gyreAnyGoroutine(func(gp *g) bool { return gyreLeftBehind(gp, status) })
}

func gyreAnyGoroutine(match func(*g) bool) (some bool) {
	forEachG(func(gp *g) { some = some || match(gp) })
	return some
}

// gyreLeftBehind reports whether gp has the given status, was started by the current run of the test and has not
// been reported yet.
func gyreLeftBehind(gp *g, status uint32) bool {
	if status == _Gleaked && gyreOnlyLockLeaks() && gp.gyreWaitKind != gyreWaitLock {
		return false
	}
	return gp.bubble != nil && gp.bubble == gyreHost.bubble && gp != gp.bubble.root && gp != gyreHost.signals.ptr() &&
		gp.gyreID > gyreBaseline.lastID && gp.gyreBlockedAt != gyreLeakReported && !gp.gyreIsLate &&
		readgstatus(gp)&^_Gscan == status
}

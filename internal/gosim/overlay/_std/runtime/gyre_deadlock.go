package runtime

// A deadlocked test may never become idle for good: a ticker in the background keeps virtual time advancing while a
// goroutine waits for a lock that is never released. This file detects that.

// gyreCheckStuck is called by the root whenever the bubble is idle. It aborts a standalone test after an hour of
// virtual time, or after ten minutes if it was idle very often. In any bubble it also checks periodically for a
// goroutine that has been waiting for a lock since the previous check.
//
// A bubble is a group of goroutines with a virtual clock, as in testing/synctest. The root is the goroutine that
// advances the bubble's virtual clock and fires its timers. A standalone test is one whose whole process is a bubble.
func gyreCheckStuck(b *synctestBubble) {
	const manyIdles, minute = 1 << 20, 60_000_000_000
	scheduler := &b.gyre
	scheduler.idleCount++
	// b is gyreHost.bubble if it spans the whole process.
	switch elapsed := b.now - max(gyre.shared.startTime, scheduler.testStart); {
	case b == gyreHost.bubble && (elapsed > 60*minute || elapsed > 10*minute && scheduler.idleCount > manyIdles):
		gyreCheckLockWaits(b, b.now-minute)
		fatal("the test has not ended after " + gyreMinutes(elapsed) + " of its time")
	case scheduler.idleCount%manyIdles == 0:
		gyreCheckLockWaits(b, scheduler.lastLockCheck)
		scheduler.lastLockCheck = b.now
	}
}

// gyreCheckLockWaits aborts the process with a deadlock report if a goroutine of b began to wait for a lock before
// the virtual time since and is still waiting.
func gyreCheckLockWaits(b *synctestBubble, since int64) {
	if b.gyre.blocked[gyreWaitLock] == 0 {
		return
	}
	earliest := b.now
	forEachG(func(gp *g) {
		if gp.bubble == b && gp.gyreWaitKind == gyreWaitLock {
			earliest = min(earliest, gp.gyreBlockedAt)
		}
	})
	if earliest < since {
		fatal("deadlock: a goroutine has waited for a lock for " + gyreMinutes(b.now-earliest) + ", and nobody releases it")
	}
}

func gyreMinutes(ns int64) string {
	var digits [20]byte
	return string(itoa(digits[:], uint64(ns/60_000_000_000))) + " minutes"
}

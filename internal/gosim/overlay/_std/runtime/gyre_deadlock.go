package runtime

// A deadlocked test may never become idle for good: a ticker in the background keeps virtual time advancing while a
// goroutine waits for a lock that is never released, or for a signal that it has missed. This file detects that.

// gyreCheckStuck aborts a test that would otherwise let virtual time advance for ever. It is called whenever the bubble
// b is idle, which means that none of its goroutines is runnable. There are two checks:
//   - If b spans the whole process, the test may take an hour of virtual time, or only ten minutes if it has been idle
//     more than manyIdles times.
//   - After every manyIdles calls, a goroutine that has waited for one lock since the previous such check is reported
//     as a deadlock.
func gyreCheckStuck(b *synctestBubble) {
	const (
		manyIdles = 1 << 20
		minute    = 60_000_000_000 // nanoseconds
	)
	scheduler := &b.gyre
	scheduler.idleCount++
	// b is gyreHost.bubble if it spans the whole process.
	switch elapsed := b.now - max(gyre.shared.startTime, scheduler.testStart); {
	case b == gyreHost.bubble && (elapsed > 60*minute || elapsed > 10*minute && scheduler.idleCount > manyIdles):
		// If a goroutine has waited over a minute for a lock, abort with that more specific report.
		gyreTickingSince = b.now - elapsed/2
		gyreCheckLockWaits(b, b.now-minute)
		fatal("the test has not ended after " + gyreDuration(elapsed) + " of its time")
	case scheduler.idleCount%manyIdles == 0:
		gyreCheckLockWaits(b, scheduler.lastLockCheck)
		scheduler.lastLockCheck = b.now
	}
}

var (
	gyreIdleSince    int64 // the virtual time at which gyreCountIdle began to count
	gyreTickingSince int64 // once a test is aborted, a goroutine that has run after this time is not what hangs
)

// gyreCountIdle is called before virtual time advances to the next timer of b. It aborts a test that has needed more of
// these advances than the driver allows, which knows how many a passing run needs. If a slow timer will soon fire,
// which may be what the test waits for, it allows some more.
func gyreCountIdle(b *synctestBubble) {
	const patience = 16
	shared := gyre.shared
	if gyreChoices.phase == gyreInSetup || gyreChoices.phase == gyreInLeakCheck {
		return
	}
	if shared.idles == 0 {
		gyreIdleSince = b.now
	}
	shared.idles++
	if shared.idleLimit == 0 || shared.idles%shared.idleLimit != 0 {
		return
	}
	elapsed := b.now - gyreIdleSince
	for _, t := range b.timers.heap {
		left := t.timer.when - b.now
		if left > elapsed/patience && left/patience < elapsed && shared.idles < patience*shared.idleLimit {
			return
		}
	}
	shared.uses |= gyreUsedAllIdles
	gyreTickingSince = b.now - elapsed/2
	gyreCheckLockWaits(b, gyreTickingSince)
	fatal("the test has not ended after " + gyreDuration(elapsed) + " of its time, and only timers keep it running")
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
		fatal("deadlock: a goroutine has waited for a lock for " + gyreDuration(b.now-earliest) + ", and nobody releases it")
	}
}

func gyreDuration(ns int64) string {
	var digits [20]byte
	unit, name := int64(1_000_000), " milliseconds"
	if ns >= 120_000_000_000 {
		unit, name = 60_000_000_000, " minutes"
	} else if ns >= 2_000_000_000 {
		unit, name = 1_000_000_000, " seconds"
	}
	return string(itoa(digits[:], uint64(ns/unit))) + name
}

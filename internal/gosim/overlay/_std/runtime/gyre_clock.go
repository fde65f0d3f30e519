package runtime

import _ "unsafe" // for go:linkname

// This file implements virtual time for whole programs. Time jumps to the next timer when no goroutine is runnable. But
// programs assume that it never stands still, so reading the clock and making a system call also take a little time.
// Bubbles that a test opens itself keep the exact clock of synctest, which tests rely on.

// gyreLegacy reports whether the process replays a failure that an earlier release of Gyre saved. The behaviour of
// that release must then be kept, above all its clock, which stood still while a simulated host's program ran.
//
//go:linkname gyreLegacy
func gyreLegacy() bool { return gyre.shared.modes&gyreModeClock == 0 }

// gyreClockFrozen reports whether virtual time advances only when no goroutine is runnable.
func gyreClockFrozen() bool { return gyreLegacy() && !gyreStandalone() }

// gyreJitter returns a number in [0, span) that depends only on the seed and the virtual time. It consumes no
// random stream.
func gyreJitter(span uint64) int64 {
	moment := gyreClockNow()
	if !gyreLegacy() {
		moment -= gyreRunStart() // make it independent of the start date
	}
	return int64(gyreMix(gyre.shared.seed^uint64(moment)) % span)
}

// gyreTick makes each reading of the clock take a few nanoseconds of virtual time, because programs assume that time
// never stands still. It applies only to a process that runs entirely in virtual time.
func gyreTick() {
	b := getg().bubble
	if b != nil && b == gyreHost.bubble {
		gyreNoteClock()
	}
	switch {
	case b == nil || b != gyreHost.bubble || gyreClockFrozen():
		// Reading the clock takes no time outside the program's own bubble, or on a host that replays an old failure.
	case gyreExhaustive(): // as little as possible, because it makes the time depend on the interleaving
		b.now++
	case gyreStandalone(): // there is no simulator to stay in step with
		b.now += 20 + gyreJitter(200) // 20 to 219 ns, as the seed decides
	default:
		// The simulator is not told, so the program's clock gets ahead of the simulator's by gyreHost.lead. That lead never
		// shrinks, or a second would seem short to the program. It hardly grows beyond targetLead, or the clocks of the hosts
		// would drift apart. The target depends on the seed, because programs use the last digits of the time as random
		// numbers.
		targetLead := 1000 + int64(gyre.shared.seed>>32%1000) // nanoseconds
		// Each reading adds 1 or 2 ns, plus a sixteenth of the distance to the target.
		tick := 1 + gyreJitter(2) + max(0, targetLead-gyreHost.lead)/16
		gyreHost.lead += tick
		b.now += tick
	}
}

// gyreWakeTime converts a timer's deadline to the simulator's time at which the program must be woken; 0 stays 0.
// It adds a small latency. Without it other hosts could observe a sleep that is too short by the lead gained
// meanwhile.
func gyreWakeTime(timer int64) int64 {
	const late = 5000 // nanoseconds
	if timer == 0 || gyreLegacy() {
		return timer
	}
	return timer - gyreHost.lead + late
}

// gyreVirtualMtimes reports whether files that the program modifies get virtual timestamps.
//
//go:linkname gyreVirtualMtimes
//go:nosplit
func gyreVirtualMtimes() bool {
	return gyreHost.wire != nil && (gyre.shared.startTime == 0 || gyre.shared.modes&gyreModeClock != 0)
}

// gyreChargeSyscall charges the duration of a system call to virtual time, except in a legacy replay.
//
//go:linkname gyreChargeSyscall
func gyreChargeSyscall(ns int64) {
	if !gyreLegacy() {
		gyreChargeTime(ns)
	}
}

// gyreChargeTime charges ns of virtual time for work during which the program does not block. A standalone program
// advances its clock at once. A simulated host's program must stay in step with the simulator, so it accumulates
// the time and sleeps when enough is owed.
//
// A standalone program runs in virtual time on its own, without a simulator.
//
//go:linkname gyreChargeTime
func gyreChargeTime(ns int64) {
	const minSleep = 100_000 // nanoseconds
	switch host, gp := &gyreHost, getg(); {
	case !gyreWholeProgram() || gyreClockFrozen():
		// Work takes no time in a bubble that a test has opened, or on a host that replays an old failure.
	case gyreStandalone():
		host.bubble.now += ns
	default:
		host.owed += ns
		// Sleep only where the goroutine may be descheduled, and outside critical sections.
		if host.owed >= minSleep && gyreCanPreempt(gp) && gp.gyreCritical == 0 {
			ns, host.owed = host.owed, 0
			timeSleep(ns)
		}
	}
}

// gyreWakeLatency returns how late a timer fires in an idle process. No real machine wakes instantly, and tests
// rely on that: when a sleep ends, what another goroutine did at its start is older than the sleep's duration.
func gyreWakeLatency() int64 {
	const least, span = 20_000, 60_000 // nanoseconds
	if gyreExhaustive() {
		return least
	}
	return least + gyreJitter(span)
}

// gyreChargeSwitch makes a context switch away from gp take a microsecond of virtual time, in a program that runs
// without a simulator. If time advanced only when all goroutines are blocked, a test that keeps working until a
// deadline would never end.
//
// If a timer is then due while goroutines are runnable, it wakes b.root, the goroutine that fires timers, and returns
// true. The caller must then not choose a goroutine to run.
func (b *synctestBubble) gyreChargeSwitch(gp *g) bool {
	const switchCost = 1000 // nanoseconds
	scheduler := &b.gyre
	isOwnClock := gyreStandalone() && b == gyreHost.bubble // neither a simulator's, nor that of a test's synctest bubble
	if !isOwnClock || gp == b.root || gyreExhaustive() || scheduler.holds.active() {
		return false
	}
	b.now += switchCost
	due := b.timers.wakeTime() // 0 if there is no timer
	timerIsDue, anyRunnable := due != 0 && due <= b.now, scheduler.n != 0
	if !timerIsDue || !anyRunnable {
		return false
	}
	lock(&scheduler.mu)
	// The next goroutine is chosen after the timer has fired. A pending preemption is recorded all the same, because a
	// replay must stop gp here too.
	if isPreempted := scheduler.preemptTo > 0; isPreempted {
		target := scheduler.at(scheduler.preemptTo - 1)
		gyreRecordSwitch(gp, target, gp) // by default gp itself would have continued
	} else {
		gyreLogStop(gp)
	}
	// Leave the scheduler without a running goroutine, and wake the root as if the bubble were idle.
	scheduler.preemptTo, scheduler.externalWake, scheduler.running = 0, false, 0
	unlock(&scheduler.mu)
	lock(&b.mu)
	b.active++ // the root decrements this when it wakes
	unlock(&b.mu)
	goready(b.root, 0)
	return true
}

// gyreWallClock implements time.Now for a whole program. Clock skew affects only the wall clock, not the monotonic
// one.
func gyreWallClock() (sec int64, nsec int32, mono int64) {
	gyreClockPoint(true)
	gyreTick()
	now := gyreHost.bubble.now
	gyreClockPoint(false)
	wall := now + gyreHost.wire.skew
	return wall / 1e9, int32(wall % 1e9), now
}

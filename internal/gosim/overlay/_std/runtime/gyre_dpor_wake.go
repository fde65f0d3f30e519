package runtime

import _ "unsafe" // for go:linkname

// This file logs the happens-before edges of an exhaustive search that are not accesses to shared objects: starting a
// goroutine, waking one, and the bubble becoming idle. It also notes why a search is incomplete.

// gyreLogWake logs that gp has been started (op is gyreOpStart) or woken (gyreOpWake), and by what. A search of all
// interleavings needs this edge of the happens-before relation, since the cause precedes all that gp does next. The
// cause is the running goroutine, a timer, or that all goroutines have blocked while gp is in synctest.Wait.
func gyreLogWake(op uint32, gp *g) {
	const byGoroutine, byTimerOrIdleness = 0, 1
	const noDetail, noObject, noPC = 0, 0, 0
	switch cause := gp.bubble.gyre.running.ptr(); cause {
	case nil: // the bubble is idle, so synctest.Wait returns
		gyreLogAccess(gyreOpIdle, noDetail, noObject, noPC)
		if gp.gyreID != 0 { // schedules do not refer to a goroutine without an ID
			gyreLogAccess(gyreOpWake, byTimerOrIdleness, uintptr(gp.gyreID), noPC)
			gyreLogForcedStep(gp.gyreID) // gp runs next, as no other goroutine can
		}
	case gp.bubble.root: // the goroutine that fires timers
		gyreLogAccess(op, byTimerOrIdleness, uintptr(gp.gyreID), noPC)
	default:
		gyreLogAbandoned(gp) // if gp waits in a select, it leaves the queues of all its channels
		gyreLogAccess(op, byGoroutine, uintptr(gp.gyreID), noPC)
	}
}

// gyreLogResume logs that the running goroutine passes control to gp, a coroutine. No other goroutine can come between,
// so the step goes on.
func gyreLogResume(gp *g) {
	if gp.gyreID != 0 {
		gyreLogAccess(gyreOpResume, 0, uintptr(gp.gyreID), 0)
	}
}

// gyreNoteParallel logs that the test has called T.Parallel.
//
//go:linkname gyreNoteParallel
func gyreNoteParallel() {
	if gyreLogging {
		gyreLogAccess(gyreOpRead, gyreParallelTest, 0, 0)
	}
}

// gyreAfterGo is the scheduling point after a go statement in user code, at which the new goroutine may run first.
func gyreAfterGo() {
	switch {
	case gyreUserPC() == 0:
	case getg().bubble == nil:
		gyreNoteIncomplete("it starts a goroutine outside its bubble")
	default:
		gyreAccess(nil, gyreOpRead, 0)
	}
}

// gyreGoschedAsPoint treats a call of Gosched in user code as a mere scheduling point, which is all that Go
// promises, and reports whether it did. With gyreModeFIFO it does not, and the call really yields.
func gyreGoschedAsPoint(caller uintptr) bool {
	if gyre.shared.modes&gyreModeFIFO != 0 || !gyreCanPreempt(getg()) || gyreClassifyPC(caller) != gyreCodeUser {
		return false
	}
	gyreAccess(nil, gyreOpRead, 0)
	return true
}

// gyreSkipAccess excludes the running goroutine's next access from the search, because its order makes no
// difference.
//
//go:linkname gyreSkipAccess
func gyreSkipAccess() {
	if gyreExhaustive() {
		gyreDPOR.skipNext.set(getg())
	}
}

// gyreNoteSpin marks the search as incomplete because the running goroutine is spinning.
func gyreNoteSpin() { gyreNoteIncomplete("it waits in a loop") }

// gyreNoteIncomplete tells the driver why the search cannot cover all interleavings of this test, with the running
// goroutine's position in user code. Only the first reason is kept.
//
// The driver is the process that started this one and reads its results.
func gyreNoteIncomplete(why string) {
	if !gyreLogging || gyre.shared.notesLen > 0 {
		return
	}
	gp := getg()
	systemstack(func() {
		var note [512]byte
		var digits [20]byte
		n := copy(note[:], why)
		if gp != gp.m.g0 && gyreUserFrames(gp, 1) > 0 {
			f := gyre.frames[0]
			n += copy(note[n:], " at ")
			n += copy(note[n:], f.file.text())
			n += copy(note[n:], ":")
			n += copy(note[n:], itoa(digits[:], uint64(f.line)))
		}
		gyreNote(note[:n])
	})
}

// gyreExhaustiveIdle handles the moment in a search of all interleavings at which no goroutine of b can proceed. due is
// the next timer's deadline, or 0. It returns true if it has arranged for the run to go on, and false if the caller
// must advance virtual time as usual.
//
// The search holds back a goroutine whose next operation would block, and calls it disabled. If no timer can help such
// goroutines, they are let go, so that they really block and a deadlock is reported as usual. Otherwise, if several
// timers are due together, gyreDetachTied lets the search vary the order in which they fire.
func (b *synctestBubble) gyreExhaustiveIdle(due int64) bool {
	scheduler := &b.gyre
	if scheduler.blocked[gyreWaitIO] > 0 { // the search cannot control real I/O
		gyreNoteIncomplete(gyreExternalReason)
	}
	gyreDPOR.accesses++ // an idle moment counts towards the limit on the length of a run
	runIsTooLong := gyreDPOR.accesses > gyreAccessesMax
	noTimerWillFire := due == 0 || b.done
	hasDisabled := scheduler.n > 0 && !scheduler.enableAll // whatever is still in the run queue is disabled
	if hasDisabled && (noTimerWillFire || runIsTooLong) {
		scheduler.enableAll = true // let them go
		return true
	}
	const noDetail, noObject, noPC = 0, 0, 0
	gyreLogAccess(gyreOpIdle, noDetail, noObject, noPC) // tell the search that all goroutines are blocked

	// Find the time at which the next timers fire, and detach them if there are several.
	isTestsOwnBubble := b != gyreHost.bubble // opened with package synctest, as opposed to that of the whole program
	switch {
	case noTimerWillFire:
		return false
	case gyreExternal.children > 0: // child processes need real time first
		return false
	case isTestsOwnBubble:
		// Here the caller holds b.mu. Release it while the timers are detached.
		unlock(&b.mu)
		defer lock(&b.mu)
	case due > b.now:
		due += gyreWakeLatency() // as in gyreAdvanceTime, an idle process wakes a little late
	}
	return b.gyreDetachTied(max(due, b.now))
}

// gyreExternalReason is why a search is incomplete if the test depends on something outside the process.
const gyreExternalReason = "it has a child process, or waits for a pipe"

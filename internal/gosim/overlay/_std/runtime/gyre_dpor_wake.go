package runtime

import _ "unsafe" // for go:linkname

// This file logs the happens-before edges of an exhaustive search that are not accesses to shared objects: starting a
// goroutine, waking one, and the bubble becoming idle. It also notes why a search is incomplete.

// gyreLogWake logs the happens-before edge by which gp was started or woken, as op says. The cause is the holder
// of the run token: an ordinary goroutine, the root if a timer fired, or nobody if synctest.Wait returns.
func gyreLogWake(op uint32, gp *g) {
	const byGoroutine, byTimerOrIdleness = 0, 1
	// The token's holder is the one goroutine that may run.
	switch holder := gp.bubble.gyre.running.ptr(); holder {
	case nil: // synctest.Wait returns
		gyreLogAccess(gyreOpIdle, 0, 0, 0)
		if gp.gyreID != 0 {
			gyreLogAccess(gyreOpWake, byTimerOrIdleness, uintptr(gp.gyreID), 0)
			gyreLogForcedStep(gp.gyreID)
		}
	case gp.bubble.root:
		gyreLogAccess(op, byTimerOrIdleness, uintptr(gp.gyreID), 0)
	default:
		gyreLogAbandoned(gp) // if gp waits in a select, it leaves the queues of all its channels
		gyreLogAccess(op, byGoroutine, uintptr(gp.gyreID), 0)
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

// gyreExhaustiveIdle is called by the root when no goroutine of an exhaustive search is enabled; due is the next
// timer's deadline, or 0. If goroutines are disabled and no timer can help them, it lets them attempt their
// operations, so that they block and a deadlock is reported as usual. Otherwise it logs the idle moment and
// detaches timers that are due together. It returns true if the caller must not advance time itself.
//
// An exhaustive search runs a test under all its interleavings. The root is the goroutine that advances the bubble's
// virtual clock and fires its timers. A goroutine is enabled if its next operation would not block.
func (b *synctestBubble) gyreExhaustiveIdle(due int64) bool {
	scheduler := &b.gyre
	if scheduler.blocked[gyreWaitIO] > 0 {
		gyreNoteIncomplete(gyreExternalReason)
	}
	gyreDPOR.accesses++
	hasDisabled := scheduler.n > 0 && !scheduler.enableAll // whatever is still in the run queue is disabled
	noTimerCanHelp := due == 0 || b.done || gyreDPOR.accesses > gyreAccessesMax
	if hasDisabled && noTimerCanHelp {
		scheduler.enableAll = true
		return true
	}
	gyreLogAccess(gyreOpIdle, 0, 0, 0)
	switch {
	case due == 0 || b.done || gyreExternal.children > 0:
		return false
	case b != gyreHost.bubble:
		// In a bubble that the test opened itself, the caller holds b.mu.
		unlock(&b.mu)
		defer lock(&b.mu)
	case due > b.now:
		due += gyreWakeLatency()
	}
	return b.gyreDetachTied(max(due, b.now))
}

// gyreExternalReason is why a search is incomplete if the test depends on something outside the process.
const gyreExternalReason = "it has a child process, or waits for a pipe"

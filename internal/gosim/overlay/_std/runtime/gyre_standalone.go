package runtime

import "unsafe"

// A test that opens no bubble runs as a standalone program: the whole process is one bubble, and there are no other
// hosts and no simulator. When no goroutine is runnable, the process itself advances virtual time to the next timer.

// gyreStandalone reports whether this process is a standalone program: one bubble, without a simulator.
//
//go:linkname gyreStandalone
func gyreStandalone() bool { return gyre.shared != nil && gyre.shared.startTime != 0 }

// gyrePrivateWire allocates a gyreWire for a standalone program, which has no simulator to share one with.
func gyrePrivateWire() *gyreWire {
	p := sysAllocOS(unsafe.Sizeof(gyreWire{}), "gyre")
	if p == nil {
		throw("gyre: no memory")
	}
	w := (*gyreWire)(p)
	w.now = gyre.shared.startTime
	return w
}

// gyreAdvanceTime advances a standalone program's virtual time to its next timer. The root calls it when no
// goroutine is runnable. Without a timer it waits briefly for real I/O, or reports a deadlock if no goroutine
// waits for I/O that can come from outside the process.
//
// A standalone program runs in virtual time on its own, without a simulator. The root is the goroutine that drives
// its clock.
func gyreAdvanceTime(b *synctestBubble) {
	const pause = 50_000 // nanoseconds
	gyre.shared.progress++
	gyreCheckStuck(b)
	switch due := b.timers.wakeTime(); {
	case gyreExhaustive() && b.gyreExhaustiveIdle(due):
		// The search for interleavings has dealt with this idle moment.
	case due > b.now:
		gyreCountIdle(b)
		if !gyreAwaitChildren(b, due-b.now) {
			b.now = max(due, b.now+gyreSettleStep(b)) + gyreWakeLatency()
		}
	case due > 0:
		// A timer is already due, and the caller fires it.
	case b.gyre.blocked[gyreWaitIO] > gyrePrivatePipeWaiters():
		notetsleepg(&gyreExternal.rest, pause) // sleeps in real time: nobody signals this note
	default:
		fatal("all goroutines are asleep - deadlock!")
	}
}

// gyreCountChildren adds delta to the number of child processes that have not been waited for.
//
//go:linkname gyreCountChildren
func gyreCountChildren(delta int) {
	gyre.shared.uses |= gyreUsedChild | gyreUsesChild
	gyreExternal.children += delta
	if gyreExternal.children <= 0 {
		gyre.shared.uses &^= gyreUsesChild
	}
}

// gyreAwaitChildren gives a test's child processes real time to work before virtual time jumps to the next timer, which
// is due in timeout nanoseconds. Children run on the real clock, so an immediate jump would make the test time out on
// them. If a child's exit or output wakes a goroutine within timeout, it advances virtual time by about the time waited
// and returns true. It returns false at once if there are no children.
func gyreAwaitChildren(b *synctestBubble, timeout int64) bool {
	const pollInterval, step = 50_000, 50_000_000 // nanoseconds
	// gyreLegacy is true when replaying a failure that an earlier release saved. Those releases waited only if a goroutine
	// was blocked on I/O, and did not advance virtual time.
	if gyreExternal.children <= 0 || gyreLegacy() && b.gyre.blocked[gyreWaitIO] == 0 {
		return false
	}
	began := nanotime1()
	for took := int64(0); took < timeout; took = nanotime1() - began {
		if gyreWakeOneIO() {
			if !gyreLegacy() { // round to whole steps, so that most runs see the same time
				b.now += min(timeout, (took+step/2)/step*step)
			}
			return true
		}
		notetsleepg(&gyreExternal.rest, pollInterval) // sleeps in real time: nobody signals this note
		gyre.shared.progress++                        // the process must not seem stuck
	}
	return false
}

// gyreGOMAXPROCS implements GOMAXPROCS in a simulated process, which really uses one P. A standalone program is
// told that it has several and reads back the value it set, because tests expect both.
//
// A standalone program runs in virtual time on its own, without a simulator.
func gyreGOMAXPROCS(n int) int {
	if !gyreStandalone() {
		return 1
	}
	previous := gyre.processors
	if previous == 0 {
		previous = gyreCPUs
	}
	if n > 0 {
		gyre.processors = n
	}
	return previous
}

// gyreCPUs is the number of CPUs that a standalone program sees.
const gyreCPUs = 4

// gyreNotesMax is the number of bytes reserved for gyreNote at the end of the log.
const gyreNotesMax = 1 << 12

// gyreNote tells the driver that the program needs something that is not simulated. Notes that do not fit are
// dropped.
func gyreNote(what []byte) {
	shared := gyre.shared
	if n := uint64(len(what) + 1); shared.notesLen+n <= gyreNotesMax {
		end := shared.log[len(shared.log)-gyreNotesMax:]
		copy(end[shared.notesLen:], what)
		end[shared.notesLen+n-1] = '\n'
		shared.notesLen += n
	}
}

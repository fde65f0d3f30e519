package runtime

import _ "unsafe" // for go:linkname

// This file deals with events from outside a bubble: pipes, child processes, and goroutines that belong to no bubble.
//
// They are polled only when no goroutine of the bubble is runnable. Otherwise a goroutine that waits for one would wake
// at a different point of the interleaving in each run.

// The values of g.gyreWaitKind, which say what a blocked goroutine waits for.
const (
	gyreWaitBubble uint8 = iota // another goroutine of the bubble, or virtual time
	gyreWaitIO                  // real I/O, such as a pipe
	gyreWaitLock                // a lock, which a goroutine outside the bubble may hold
)

// gyreExternal is the state of polling for external events.
var gyreExternal struct {
	children int      // child processes that have not been waited for
	polling  muintptr // the only thread that may call netpoll, while it does
	rest     note     // never signalled; sleeping on it lets real time pass
	ready    gList    // goroutines of bubbles whose I/O is ready, but that have not been woken yet
	exited   gQueue   // likewise those whose child process has exited
}

// gyreMadeSyscall is set if the program has made a system call since the simulator last resumed it.
//
//go:linkname gyreMadeSyscall
var gyreMadeSyscall = true

// gyreSeesAllSyscalls reports whether all system calls on the host go through this runtime or its package syscall.
//
//go:linkname gyreSeesAllSyscalls
func gyreSeesAllSyscalls() bool { return !iscgo && !raceenabled && !gyreHasSiblings() }

// gyreAwaitExternal keeps the virtual clock of a test's synctest bubble from jumping while something outside may still
// wake one of its goroutines: real I/O, or an outside goroutine that releases a lock. It waits for that in real time.
// It returns true if there is work to do again, and false if the caller must advance virtual time. The caller is the
// goroutine that drives the bubble's clock, and holds b.mu.
func gyreAwaitExternal(b *synctestBubble) bool {
	const (
		pause     = 50_000 // nanoseconds between polls
		maxPauses = 40_000 // two seconds; a lock is not awaited for longer, since its owner may be in the bubble
	)
	scheduler := &b.gyre
	// A search of all interleavings may have goroutines or timers of its own to release first.
	if scheduler.on && gyreExhaustive() && b.gyreExhaustiveIdle(b.timers.wakeTime()) {
		return true
	}
	if scheduler.on && scheduler.blocked[gyreWaitIO] == 0 && b.timers.wakeTime() > b.now {
		unlock(&b.mu)
		gyreCountIdle(b)
		lock(&b.mu)
	}
	mayBeWokenFromOutside := scheduler.on && scheduler.blocked[gyreWaitIO]+scheduler.blocked[gyreWaitLock] != 0
	if !mayBeWokenFromOutside {
		return false
	}
	unlock(&b.mu)
	gyreCheckStuck(b) // aborts the process on a deadlock
	// Poll until a goroutine of the bubble is runnable, or there is nothing left to wait for.
	for pauses := 0; scheduler.n == 0; pauses++ {
		awaitsIO := scheduler.blocked[gyreWaitIO] > 0
		awaitsOnlyLock := !awaitsIO && pauses < maxPauses && gyreOutsidersActive()
		if !awaitsIO && !awaitsOnlyLock {
			break
		}
		if !gyreWakeOneIO() {
			notetsleepg(&gyreExternal.rest, pause)
		}
	}
	lock(&b.mu)
	// Tell gyrePassToken that this wake-up came from outside, and so is not part of the schedule.
	scheduler.externalWake = scheduler.n > 0
	return scheduler.externalWake
}

// gyreOutsidersActive reports whether any user goroutine outside all bubbles is runnable, running or in a system
// call, and so might still release a lock.
func gyreOutsidersActive() bool {
	n := 0
	forEachG(func(gp *g) {
		switch readgstatus(gp) &^ _Gscan {
		case _Grunnable, _Grunning, _Gsyscall:
			if gp.bubble == nil && !isSystemGoroutine(gp, false) {
				n++
			}
		}
	})
	if sig.state.Load() == sigReceiving { // the signal receiver is always in a system call
		n--
	}
	return n > 0
}

// gyreWakeOneIO wakes one goroutine whose real I/O is ready and reports whether there was one. Waking them one at
// a time, in the order in which they became ready, makes it irrelevant whether two became ready at once, as when a
// child process exits and its output ends. A child's pipes close before it exits, but the reader may need several
// wake-ups to get to their end. So an exit waits until no other I/O is ready.
func gyreWakeOneIO() bool {
	external := &gyreExternal
	if external.ready.empty() && netpollinited() && netpollWaiters.Load() > 0 {
		external.polling.set(getg().m)
		list, delta := netpoll(0) // in reverse order of readiness
		external.polling = 0
		netpollAdjustWaiters(delta)
		// With several processes on the host, the kernel's order is not deterministic. Old replays keep it anyway.
		if gyreHasSiblings() && !gyreLegacy() {
			list = gyreSortReady(list)
		}
		var exits gList
		for !list.empty() {
			// Goroutines outside the simulation need no order and are woken at once.
			switch gp := list.pop(); {
			case gp.bubble == nil:
				goready(gp, 0)
			case gp.gyreAwaitsExit:
				exits.push(gp)
			default:
				external.ready.push(gp)
			}
		}
		for !exits.empty() {
			external.exited.pushBack(exits.pop())
		}
	}
	next := external.ready.pop()
	if next == nil {
		next = external.exited.pop()
	}
	if next != nil {
		goready(next, 0)
	}
	return next != nil
}

// gyreSuppressNetpoll reports whether netpoll must return without polling: while a bubble is open only gyreWakeOneIO
// may poll. If the call would have blocked, it sleeps briefly so that the caller does not spin.
func gyreSuppressNetpoll(delay int64) bool {
	if gyre.active == 0 || gyreExternal.polling.ptr() == getg().m {
		return false
	}
	if delay != 0 {
		usleep(10_000)
	}
	return true
}

// gyreCountPoll is called at non-blocking checks, such as a select with a default case or time.Now. A goroutine
// that makes many without blocking is busy-waiting, and would keep the run token forever. So every 10,000 checks
// it yields or, in a whole program, sleeps for a growing span of virtual time.
//
// Only the goroutine that holds the run token may run. A whole program is a process that runs entirely in virtual
// time.
//
//go:linkname gyreCountPoll
func gyreCountPoll() {
	const (
		spinLimit    = 10_000
		nanosPerPoll = 10 // the sleep lasts this long for each check so far
	)
	gp := getg()
	if !gyreCanPreempt(gp) || gp.gyreCritical > 0 {
		return
	}
	gp.gyrePolls++
	polls := gp.gyrePolls
	if polls%spinLimit != 0 {
		return
	}
	gyreNoteSpin() // a search of all interleavings cannot cover such a loop
	if gyreWholeProgram() {
		gyreHost.sleep(int64(polls) * nanosPerPoll)
		// Sleeping has reset the count. Restore it, so that the next sleep is longer.
		gp.gyrePolls = polls
	} else {
		Gosched()
	}
}

// gyreNanotime is the clock for the deadlines of simulated sockets.
//
//go:linkname gyreNanotime
func gyreNanotime() int64 { return time_runtimeNano() }

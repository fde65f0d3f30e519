package runtime

import _ "unsafe" // for go:linkname

// What is outside a bubble: pipes, and goroutines that belong to none.
//
// It is looked at only when no goroutine of the bubble can run. Otherwise a goroutine that waits for it
// could wake a little earlier or later in each run.

// What a goroutine waits for.
const (
	gyreInside uint8 = iota // another goroutine, or time
	gyreReal                // a pipe, for example
	gyreLock                // which may belong to a goroutine outside
)

// gyreOutside is the state of who looks there.
var gyreOutside struct {
	children int      // that this process has started, and nobody has waited for
	polling  muintptr // the thread that looks; the monitor's would keep what it finds
	rest     note     // nobody wakes it
	ready    gList    // goroutines of bubbles that wait no longer, but have not been woken
}

// gyreCalls says that the program has made a system call since the simulator let it go on.
//
//go:linkname gyreCalls
var gyreCalls = true

// gyreSeesAll reports whether all system calls on the host go through this runtime or its package syscall.
//
//go:linkname gyreSeesAll
func gyreSeesAll() bool { return !iscgo && !raceenabled && !gyreFamily() }

// gyreAway waits, in the bubble of a test, for what its goroutines wait for outside. It reports whether one of them can
// go on. The caller is the bubble's root, and holds b.mu.
func gyreAway(b *synctestBubble) bool {
	const pause, most = 50_000, 40_000 // nanoseconds; pauses for a lock, whose owner may be inside after all
	d := &b.gyre
	if d.on && gyreEach() && b.gyreStands(b.timers.wakeTime()) {
		return true
	}
	if !d.on || d.outside[gyreReal]+d.outside[gyreLock] == 0 {
		return false
	}
	unlock(&b.mu)
	gyreStuck(b)
	for i := 0; d.n == 0 && (d.outside[gyreReal] > 0 || i < most && gyreOthers()); i++ {
		if !gyrePoll() {
			notetsleepg(&gyreOutside.rest, pause)
		}
	}
	lock(&b.mu)
	d.woken = d.n > 0
	return d.woken
}

// gyreOthers reports whether a goroutine outside all bubbles can run, or is in a system call.
func gyreOthers() bool {
	n := 0
	forEachG(func(gp *g) {
		switch readgstatus(gp) &^ _Gscan {
		case _Grunnable, _Grunning, _Gsyscall:
			if gp.bubble == nil && !isSystemGoroutine(gp, false) {
				n++
			}
		}
	})
	if sig.state.Load() == sigReceiving { // by one that waits in a system call
		n--
	}
	return n > 0
}

// gyrePoll wakes a goroutine that waited for something real which is ready now, and reports whether there is one. It
// wakes one at a time, in the order in which they became ready. So it does not matter whether two were ready at once,
// as when a child process ends and so does its output.
func gyrePoll() bool {
	o := &gyreOutside
	if o.ready.empty() && netpollinited() && netpollWaiters.Load() > 0 {
		o.polling.set(getg().m)
		list, delta := netpoll(0) // the last is first
		o.polling = 0
		netpollAdjustWaiters(delta)
		for !list.empty() {
			if gp := list.pop(); gp.bubble != nil {
				o.ready.push(gp)
			} else {
				goready(gp, 0)
			}
		}
	}
	if o.ready.empty() {
		return false
	}
	goready(o.ready.pop(), 0)
	return true
}

// gyreBlind reports whether netpoll must not look now. Then it waits a little instead, if it would have.
func gyreBlind(delay int64) bool {
	if gyre.active == 0 || gyreOutside.polling.ptr() == getg().m {
		return false
	}
	if delay != 0 {
		usleep(10_000)
	}
	return true
}

// gyrePolled is called when a goroutine asks for something without blocking. One that does so again and again waits for
// something. So now and then the others may run. In a played program, time passes meanwhile.
//
//go:linkname gyrePolled
func gyrePolled() {
	const patience = 10_000
	gp := getg()
	if !gyreHolds(gp) || gp.gyreOurs > 0 {
		return
	}
	gp.gyrePolls++
	polls := gp.gyrePolls
	if polls%patience != 0 {
		return
	}
	gyreLoops()
	if gyreHosted() {
		gyreHost.sleep(int64(polls) * 10)
		gp.gyrePolls = polls
	} else {
		Gosched()
	}
}

// gyreDeadline returns the time for deadlines of files.
func gyreDeadline() int64 {
	if gyreHosted() {
		return gyreHost.bubble.now
	}
	return nanotime()
}

// gyreNano returns the time for deadlines of sockets.
//
//go:linkname gyreNano
func gyreNano() int64 { return time_runtimeNano() }

package runtime

import _ "unsafe" // for go:linkname

// The clock of a played program. Time passes when no goroutine can run, until the next timer is due. But on no machine
// does it stand still meanwhile: it takes some nanoseconds to look at the clock, or to ask the system for something.
// The bubbles of synctest have an exact clock, which tests rely on.

// gyreFormer reports whether the process repeats what an earlier release has stored. Time stood still then while the
// programs of simulated hosts ran.
func gyreFormer() bool { return gyre.board.modes&gyreClock == 0 }

// gyreFrozen reports whether time passes only when no goroutine can run.
func gyreFrozen() bool { return gyreFormer() && !gyreAlone() }

// gyreJitter returns a small number, which the seed decides for each moment of the run.
func gyreJitter(span uint64) int64 {
	moment := gyreClockNow()
	if !gyreFormer() {
		moment -= gyreDate() // the same on every day
	}
	return int64(gyreMix(gyre.board.seed^uint64(moment)) % span)
}

// gyreTick lets a little time pass whenever the program looks at the clock. The simulator does not hear of it. So what
// the program of a simulated host is ahead never shrinks, or a second would seem shorter to it, and hardly grows, or
// the clocks of the hosts would drift apart.
func gyreTick() {
	b := getg().bubble
	switch {
	case b == nil || b != gyreHost.bubble || gyreFrozen():
	case gyreEach(): // as little as possible, since other orders have other times then
		b.now++
	case gyreAlone():
		b.now += 20 + gyreJitter(200)
	default:
		const part = 16
		most := 1000 + int64(gyre.board.seed>>32%1000) // nanoseconds; programs draw lots with the last digits
		tick := 1 + gyreJitter(2) + max(0, most-gyreHost.lead)/part
		gyreHost.lead += tick
		b.now += tick
	}
}

// gyreDue returns when the simulator wakes the program for a timer; 0 is none. No machine wakes up at once. Otherwise
// others could see that a second is shorter here, by what the program got ahead meanwhile.
func gyreDue(timer int64) int64 {
	const late = 5000 // nanoseconds
	if timer == 0 || gyreFormer() {
		return timer
	}
	return timer - gyreHost.lead + late
}

// gyreStamps reports whether the files that the program changes get its own time.
//
//go:linkname gyreStamps
//go:nosplit
func gyreStamps() bool {
	return gyreHost.wire != nil && (gyre.board.alone == 0 || gyre.board.modes&gyreClock != 0)
}

// gyreServed lets the time pass that a system call took.
//
//go:linkname gyreServed
func gyreServed(ns int64) {
	if !gyreFormer() {
		gyreTook(ns)
	}
}

// gyreTook lets the time pass that something took for which the program does not wait otherwise. The program of a
// simulated host sleeps now and then instead.
//
//go:linkname gyreTook
func gyreTook(ns int64) {
	const nap = 100_000 // nanoseconds
	switch h, gp := &gyreHost, getg(); {
	case !gyreHosted() || gyreFrozen():
	case gyreAlone():
		h.bubble.now += ns
	default:
		h.owes += ns
		if h.owes >= nap && gyreHolds(gp) && gp.gyreOurs == 0 {
			ns, h.owes = h.owes, 0
			timeSleep(ns)
		}
	}
}

// gyreLate returns how late a timer fires if the machine was idle. No machine wakes up at once, and tests rely on it:
// what another goroutine does when a sleep begins is older than the sleep when that ends.
func gyreLate() int64 {
	const least, span = 20_000, 60_000 // nanoseconds
	if gyreEach() {
		return least
	}
	return least + gyreJitter(span)
}

// gyreWorked lets a little time pass at each turn, and gives the turn to the root if a timer is due. Some tests work
// until a time is over: then nobody is ever idle.
func (b *synctestBubble) gyreWorked(gp *g) bool {
	const turn = 1000 // nanoseconds
	d := &b.gyre
	if !gyreAlone() || b != gyreHost.bubble || gp == b.root || gyreEach() {
		return false
	}
	b.now += turn
	if due := b.timers.wakeTime(); d.n == 0 || due == 0 || due > b.now {
		return false
	}
	lock(&d.mu)
	d.next, d.woken, d.turn = 0, false, 0
	unlock(&d.mu)
	lock(&b.mu)
	b.active++
	unlock(&b.mu)
	goready(b.root, 0)
	return true
}

// gyreWall returns the time for time.Now. The clock on the wall may be wrong; the monotonic one is not.
func gyreWall() (sec int64, nsec int32, mono int64) {
	gyreTick()
	now := gyreHost.bubble.now
	wall := now + gyreHost.wire.ahead
	return wall / 1e9, int32(wall % 1e9), now
}

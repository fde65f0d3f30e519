package runtime

import "unsafe"

// gyreFine is called at operations that are places to interrupt a goroutine only if the seed wants so many.
//
//go:linkname gyreFine
func gyreFine() {
	switch {
	case gyre.board == nil:
		gyreJostle()
	case gyreEach() && gyre.board.modes&gyreFinely == 0:
	case gyre.board.modes&gyreFinely == 0:
		gyreSpins()
	case gyreFormer():
		gyreInterrupt(gyre.board.chance)
	default:
		gyrePoint()
	}
}

// gyreLooked is like gyreFine, for operations that programs repeat until something has happened.
//
//go:linkname gyreLooked
func gyreLooked() {
	if gyre.board != nil && gyre.board.modes&gyreFinely != 0 {
		gyrePoint()
		gyrePolled()
	} else {
		gyreFine()
	}
}

// gyreRest lets the others run. In a whole program, some nanoseconds pass.
func gyreRest(nap int64) {
	if gyreHosted() {
		gyreHost.sleep(nap)
	} else {
		mcall(gosched_m)
	}
}

// gyrePoint is called before an operation that synchronises goroutines. The running one may be interrupted there.
//
//go:linkname gyrePoint
func gyrePoint() {
	const patience = 10_000
	if gyre.board == nil {
		gyreJostle()
		return
	}
	if gyreEach() {
		return
	}
	gyreInterrupt(gyre.board.chance)
	if gp := getg(); gyre.board.modes != 0 && gyreHolds(gp) && gp.gyreOurs == 0 {
		gp.gyreAsked++
		if gp.gyreAsked%patience == 0 { // it may wait for something by asking again and again
			gyreRest(100 * patience)
		}
	}
}

// gyreHolds reports whether a goroutine has the turn of a bubble, and may give it away.
func gyreHolds(gp *g) bool {
	b := gp.bubble
	return b != nil && b.gyre.on && gp != gp.m.g0 && gp != b.root && gp.m.locks == 0 && b.gyre.turn.ptr() == gp
}

// gyreInserted is called with 1 where code begins that Gyre has inserted, and with -1 where it ends. Nobody interrupts
// the running goroutine there, so this code needs no locks for its tables. If it blocks, others run.
//
//go:linkname gyreInserted
func gyreInserted(more int32) {
	if gyre.board == nil || gyreHosted() && gyreFrozen() {
		return
	}
	if gp := getg(); more > 0 && gp.gyreOurs == 0 { // its tables may be anybody's
		gyreTouch(unsafe.Pointer(&gyreEvery), gyreToWrite, gyreSockets)
	}
	getg().gyreOurs += more
}

// gyreInterrupt interrupts the running goroutine with a chance of 1<<32. What inserted code does is counted, too, since
// lists of switches that people have kept have these numbers.
func gyreInterrupt(chance uint64) {
	gp := getg()
	if !gyreHolds(gp) || gyreEach() {
		return
	}
	gp.gyreOperation++
	if gyreTells() {
		gyreDoes("does", 0, 0)
	}
	d, board := &gp.bubble.gyre, gyre.board
	if board.modes != 0 && gp.gyreOurs == 0 && gyreDelayed(gp) {
		return
	}
	if d.n == 0 || board.given == 0 && d.random.draw()>>32 >= chance {
		return
	}
	if d.stops.spared.ptr() == gp {
		d.stops.spared = 0
		return
	}
	if i := d.choose(gp, -1); i >= 0 && gp.gyreOurs == 0 {
		if gyreAlone() && board.given == 0 {
			d.stops.stopped(gp)
		}
		d.next = i + 1
		mcall(gosched_m)
	}
}

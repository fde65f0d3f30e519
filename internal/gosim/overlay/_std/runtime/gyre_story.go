package runtime

import "unsafe"

// A story tells what the goroutines of a run do, in a line for each step. Its columns are what happens, the number of
// the goroutine in the schedule and in stacks, the lock, timer or goroutine that it happens to, a detail, and where the
// goroutine is, the innermost place first. Package overlay reads it.

const (
	gyreStoryMax = 1 << 23
	gyreStoryEnd = 1 << 11 // a line is shorter
	gyrePlaces   = 5       // in a line
)

// gyreTells reports whether somebody wants the story of this run.
func gyreTells() bool {
	return gyre.board != nil && gyre.board.told != 0 && gyre.board.told < gyreStoryMax-gyreStoryEnd
}

// gyreDoes tells a step of the running goroutine.
func gyreDoes(what string, object uint64, detail int64) {
	if gp := getg(); gyreHolds(gp) {
		systemstack(func() { gyreStep(what, gp, object, detail, "") })
	}
}

// gyreStep tells a step of a goroutine that does not run now. Timers have none.
func gyreStep(what string, gp *g, object uint64, detail int64, why string) {
	if !gyreTells() {
		return
	}
	gyre.telling = true
	gyreWrite(what)
	gyreWrite("\t")
	n := 0
	if gp != nil {
		gyreNumber(uint64(gp.gyreID))
		gyreWrite("\t")
		gyreNumber(gp.goid)
		if readgstatus(gp)&^_Gscan != _Gdead {
			n = gyreWhere(gp, gyrePlaces)
		}
	} else {
		gyreWrite("0\t0")
	}
	gyreWrite("\t")
	gyreNumber(object)
	gyreWrite("\t")
	if why != "" {
		gyreWrite(why)
	} else {
		gyreNumber(uint64(max(detail, 0)))
	}
	gyreWrite("\t")
	for i := range n {
		gyreWrite(gyreComma[:min(i, 1)])
		gyrePlace(gyre.frames[i])
	}
	gyreWrite("\n")
	gyre.telling = false
}

// gyreLocks tells that the running goroutine asks for a lock, or gives it back.
//
//go:linkname gyreLocks
func gyreLocks(what string, lock uintptr) {
	// A lock on its stack is its own, and another one may be there later.
	if gp := getg(); gyreTells() && (lock < gp.stack.lo || lock >= gp.stack.hi) {
		gyreDoes(what, uint64(lock), 0)
	}
}

// gyreSpan tells how long the next timer of the running goroutine shall take.
//
//go:linkname gyreSpan
func gyreSpan(ns int64) {
	if gyreTells() {
		gyreDoes("spans", 0, ns)
	}
}

// gyreSets tells that the running goroutine sets a timer.
func gyreSets(t *timer, when int64) {
	if gp := getg(); gyreTells() && gp.bubble != nil {
		gyreDoes("sets", uint64(uintptr(unsafe.Pointer(t))), when-gp.bubble.now)
	}
}

// gyreFires tells that a timer fires.
func gyreFires(t *timer, b *synctestBubble) {
	if b != nil && b.gyre.on && gyreTells() {
		gyreStep("fires", nil, uint64(uintptr(unsafe.Pointer(t))), 0, "")
	}
}

// gyreBegins lets a test begin as it does in a process of its own, whatever this one has done before. What an earlier
// release has stored goes on from there.
//
//go:linkname gyreBegins
func gyreBegins() {
	const moment = 100_000_000 // nanoseconds: more than the seed can delay what comes before
	board, gp := gyre.board, getg()
	if board == nil || board.modes&gyreClock == 0 {
		return
	}
	first := gyreStream(gyreMix(board.seed))
	gp.gyreRandom, board.schedule = gyreStream(first.draw()), 0
	gyreAnew(gp)
	if b := gyreHost.bubble; b != nil {
		passed := b.now + gyreHost.wire.ahead - gyreDate()
		b.now += (passed+moment-1)/moment*moment - passed
		d := &b.gyre
		d.random, d.delays, d.stops, d.lost, d.begun = gyreStream(first.draw()), 0, gyreStops{}, 0, b.now
		d.idle = 0
	}
}

// gyreQuiet reports whether nobody may interrupt what a process does only once for itself. Otherwise the first run of a
// test would go another way than the later ones.
//
//go:linkname gyreQuiet
func gyreQuiet() bool { return gyre.board != nil && gyre.board.modes&gyreClock != 0 }

// gyreEnds returns the deadline of a test, which go test sets to ten minutes after the first one has begun.
//
//go:linkname gyreEnds
func gyreEnds() int64 {
	if !gyreAlone() {
		return 0
	}
	return gyreDate() + 600_000_000_000
}

package runtime

import _ "unsafe" // for go:linkname

// Some tests look into the runtime: they count its goroutines, or reach its clocks and random numbers through
// go:linkname. What they see there varies under go test, so it must vary with the seed too. A run notes such a look as
// gyreChoseInternals, and the driver then gives the test gyreModeInternals. Schedules without that mode keep their
// meaning.
//
// The overlay gives the runtime's own clocks and generators other symbols, so only code outside it calls the functions
// that have their names here.

// gyreVariesInternals reports whether this is a test's run with gyreModeInternals.
func gyreVariesInternals() bool {
	return gyreStandalone() && gyreWholeProgram() && gyre.shared.modes&gyreModeInternals != 0
}

// gyreLateEnds is the number of goroutines that are delayed in gyreEndLate.
var gyreLateEnds int

// gyreEndLate is called by the goroutine of a test after it has told its parent that the test is over. It is a
// scheduling point for delays only: a test that sees this goroutine assumes that it ends at once, which is a matter of
// timing.
//
//go:linkname gyreEndLate
func gyreEndLate() {
	gp := getg()
	if !gyreVariesInternals() || !gyreCanPreempt(gp) || gyreExhaustive() {
		return
	}
	gp.gyreOps++
	gyre.shared.points++
	if gyreTracing() {
		gyreTraceSelf("does", 0, 0)
	}
	if gyre.shared.replay == 0 && gyreOutsideWindow() {
		return
	}
	gp.gyreIsLate = true
	gyreLateEnds++
	gyreMaybeDelay(gp)
	gyreLateEnds--
	gp.gyreIsLate = false
}

// gyreNoteGoroutineCount is called where the program learns which goroutines exist.
func gyreNoteGoroutineCount() { gyreNoteChoice(gyreChoseInternals) }

//go:linkname gyreLinkedNanotime runtime.nanotime
func gyreLinkedNanotime() int64 {
	if gyreStandalone() && gyreWholeProgram() {
		gyreNoteChoice(gyreChoseClock | gyreChoseInternals)
		gyreCountSpin() // It may wait for the clock in a loop.
	}
	if gyreVariesInternals() {
		gyreTick()
	}
	return nanotime()
}

//go:linkname gyreLinkedNow time.now
func gyreLinkedNow() (sec int64, nsec int32, mono int64) {
	if !gyreWholeProgram() {
		return time_now()
	}
	mono = gyreLinkedNanotime()
	wall := mono + gyreHost.wire.skew
	return wall / 1e9, int32(wall % 1e9), mono
}

//go:linkname gyreLinkedTicks runtime.cputicks
func gyreLinkedTicks() int64 {
	if !gyreWholeProgram() {
		return cputicks()
	}
	return gyreLinkedNanotime()
}

// gyreNoteLinkedDraw is called when code outside the standard library takes a random number from the runtime.
func gyreNoteLinkedDraw() { gyreNoteChoice(gyreChoseRandom | gyreChoseInternals) }

//go:linkname gyreLinkedCheaprand runtime.cheaprand
func gyreLinkedCheaprand() uint32 {
	gyreNoteLinkedDraw()
	if gyreVariesInternals() {
		return uint32(rand() >> 32)
	}
	return cheaprand()
}

//go:linkname gyreLinkedCheaprand64 runtime.cheaprand64
func gyreLinkedCheaprand64() int64 {
	gyreNoteLinkedDraw()
	if gyreVariesInternals() {
		return int64(rand() >> 1)
	}
	return cheaprand64()
}

//go:linkname gyreLinkedCheaprandn runtime.cheaprandn
func gyreLinkedCheaprandn(n uint32) uint32 {
	return uint32(uint64(gyreLinkedCheaprand()) * uint64(n) >> 32)
}

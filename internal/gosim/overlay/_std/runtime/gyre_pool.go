package runtime

import _ "unsafe" // for go:linkname

// A sync.Pool may drop an item at any time: the collector clears it, and a goroutine that moves to another processor
// does not find what it put. A simulated process has one processor and does not clear pools, so some seeds drop items
// at random, as the race detector does. The standard library's own pools are left alone.

// gyreMeasuring counts the running measurements of package testing. They expect pools to keep their items, as real Go
// does for such short times.
var gyreMeasuring int

//go:linkname gyreCountMeasurement
func gyreCountMeasurement(delta int) {
	if gyre.shared != nil {
		gyreMeasuring += delta
	}
}

// gyreIsUserPool reports whether a method of sync.Pool, which calls this, is a scheduling point.
//
//go:linkname gyreIsUserPool
func gyreIsUserPool() bool {
	if gyre.shared == nil || gyre.shared.modes&gyreModeAllPoints == 0 || gyreExhaustive() || gyreUserPC() == 0 {
		return false
	}
	gyreNoteOrder() // some seeds drop its items
	return true
}

// gyrePoolDrops reports whether Pool.Put drops its item.
//
//go:linkname gyrePoolDrops
func gyrePoolDrops() bool {
	return gyre.shared.modes&gyreModePoolsDrop != 0 && gyreMeasuring == 0 && gyreRandn(2) == 0
}

// gyreRacePoolDraw replaces the random number with which Pool.Put decides, under the race detector, to drop its item,
// which it does for 0. Drawing one would make a run depend on how many items earlier runs have left in the pools. The
// standard library's pools always drop, because an item that passes between two goroutines would hide their races.
//
//go:linkname gyreRacePoolDraw
func gyreRacePoolDraw(n uint32) uint32 {
	switch {
	case !gyreHasRacePoints():
		return randn(n)
	case gyreMeasuring == 0 && gyreUserPC() == 0:
		return 0
	}
	return 1
}

// gyreHasRacePoints reports whether the calls for the race detector are scheduling points in this run.
//
//go:nosplit
func gyreHasRacePoints() bool {
	return gyre.shared != nil && gyreEnv.wire < 0 && gyre.shared.modes&gyreModeEarlierRuntime == 0
}

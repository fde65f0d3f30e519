package runtime

import _ "unsafe" // for go:linkname

// Some seeds inject the scheduling delays of a busy machine. A schedule stores a delay in gyreSwitch.next, as these
// bits and a duration.
const (
	gyreDelayBit  = 1 << 31   // the goroutine is delayed while the others keep running
	gyrePauseBit  = 1 << 30   // in addition to the previous bit: the whole process is paused
	gyreDelayMask = 1<<30 - 1 // the duration, in microseconds
)

// gyreMaybeDelay delays gp at its current operation if the replayed schedule or the seed calls for it, and reports
// whether it did. Either gp alone sleeps, or virtual time jumps as if the whole process had been paused. Like any other
// scheduling choice, the delay is recorded for replay and added to the hash of the interleaving.
func gyreMaybeDelay(gp *g) bool {
	shared := gyre.shared
	delay := uint32(0)
	if shared.replay != 0 {
		delay = gyreLookupSwitch(shared, gp)
	} else if shared.modes&(gyreModeDelay|gyreModePause) != 0 {
		delay = gyrePickDelay(gp)
	}
	// A delay is encoded as gyreDelayBit, optionally gyrePauseBit, and a number of microseconds.
	if delay&gyreDelayBit == 0 {
		return false
	}

	// Record the delay in the schedule.
	if shared.recordLen < gyreListMax {
		shared.record[shared.recordLen] = gyreSwitch{goroutine: gp.gyreID, operation: gp.gyreOps, next: delay}
	}
	shared.recordLen++ // it also counts the entries that did not fit
	shared.lastSwitchAt = shared.points
	if shared.replay != 0 {
		// For the report of the replay, describe where gp is delayed. No other goroutine is chosen, so it is passed twice.
		systemstack(func() { gyreDescribeSwitch(gp, gp) })
	}
	gyreDelay(gp, delay)
	return true
}

// gyreDelay makes gp sleep, or pauses the whole process, as the encoded delay says.
func gyreDelay(gp *g, delay uint32) {
	gyre.shared.hash = gyreMix(gyre.shared.hash ^ uint64(delay))
	if ns := int64(delay&gyreDelayMask) * 1000; delay&gyrePauseBit == 0 {
		gyreHost.sleep(ns)
	} else {
		gp.bubble.now += ns
		mcall(gosched_m) // let the timers that are now due fire first
	}
}

// gyreClockBit marks a gyreSwitch.operation that counts the clock points of the whole process. They are counted
// separately, so that they renumber no schedule.
const gyreClockBit = 1 << 29

var gyreClockPoints uint32

// gyreClockPoint is called before and after a goroutine reads the clock or sets a timer. A replay can delay it there,
// which shows whether it is that use of the clock that must not be late.
//
//go:linkname gyreClockPoint
func gyreClockPoint(before bool) {
	shared, gp := gyre.shared, getg()
	if shared == nil || shared.replay == 0 || !gyreStandalone() || !gyreCanPreempt(gp) || gp.gyreCritical != 0 {
		return
	}
	gyreClockPoints++
	operation := gyreClockBit | gyreClockPoints%gyreClockBit
	if before && shared.pointLog == gyreLogsClockPoints {
		gyreLogPoint("clock", gp.gyreID, operation, gp, uint64(gp.gyreOps))
	}
	if s := gyreFindSwitch(shared, gp.gyreID, operation); s != nil {
		gyreDelay(gp, s.next)
	}
}

// gyrePickDelay decides whether gp is delayed at its current operation, as it might be on a busy machine. It returns 0
// for no delay, or else gyreDelayBit plus a number of microseconds, with gyrePauseBit if the whole process pauses and
// not just gp. The decision is a hash of the seed, the goroutine and the operation, so it consumes no random numbers.
//
// A run has either a few isolated delays, which are chosen here, or repeated ones, which gyrePickLag chooses.
func gyrePickDelay(gp *g) uint32 {
	const (
		maxDelays     = 3  // per run, because tests have timeouts
		magnitudes    = 14 // a delay is shorter than 1<<14 microseconds, or 16 ms
		mainGoroutine = 1  // it starts the test, and is never delayed
	)
	shared, scheduler := gyre.shared, &gp.bubble.gyre
	mayDelayOne, mayPauseAll := shared.modes&gyreModeDelay != 0, shared.modes&gyreModePause != 0
	hash := gyreMix(shared.seed ^ uint64(gp.gyreID)<<32 ^ uint64(gp.gyreOps))
	if gp.gyreIsLate { // A pause would change nothing there, since the parent would wait as well.
		if !mayDelayOne || hash%2 != 0 {
			return 0
		}
		return gyreDelayBit | 1<<(hash>>32%magnitudes)
	}
	if seedWantsRepeatedDelays := shared.seed%3 != 2; seedWantsRepeatedDelays && mayDelayOne {
		return gyrePickLag(gp, hash)
	}

	// The seed also selects how rare delays are. The division by 5 keeps this choice apart from the one above.
	oneIn := [...]uint64{4, 32, 512}[shared.seed/5%3]
	if gp.gyreOps == 1 { // often delay a first operation: many tests assume that a new goroutine has already started
		oneIn = 4
	}
	if hash%oneIn != 0 || scheduler.delays == maxDelays || gp.gyreID == mainGoroutine {
		return 0
	}
	scheduler.delays++

	// The length in microseconds is random on a logarithmic scale: some bits of the hash choose a power of two, and
	// others a length between that and the next.
	lowest := uint32(1) << (hash >> 32 % magnitudes)
	micros := lowest + uint32(hash>>48)%lowest
	delay := gyreDelayBit | micros
	prefersPause := hash>>16&1 == 0 // decides if both kinds are allowed
	if !mayDelayOne || mayPauseAll && prefersPause {
		delay |= gyrePauseBit
	}
	return delay
}

// gyrePickLag starves some goroutines of CPU time by delaying them again and again. It returns 0 if gp is not delayed
// at its current operation, or else gyreDelayBit plus a number of microseconds. hash supplies the randomness.
//
// Many tests are flaky because either the checking goroutine or a worker is late. So even seeds starve the goroutines
// that package testing started, and odd seeds about half of the others, the workers.
func gyrePickLag(gp *g, hash uint64) uint32 {
	const (
		budget        = 32_000_000 // the delays may add up to this many nanoseconds,
		share         = 4          // plus the test's virtual time divided by this
		minExponent   = 4          // a delay lasts at least 1<<4 microseconds,
		magnitudes    = 9          // and less than 1<<(4+9), or 8 ms
		mainGoroutine = 1          // it starts the test, and is never delayed
	)
	seed, b := gyre.shared.seed, gp.bubble
	scheduler := &b.gyre
	oneIn := [...]uint64{2, 8, 32}[seed/5%3] // the seed selects how rare delays are
	overBudget := scheduler.totalLag > budget+(b.now-scheduler.testStart)/share
	if gp.gyreID == mainGoroutine || hash%oneIn != 0 || overBudget {
		return 0
	}

	isTest := gyreClassifyPC(gp.startpc) == gyreCodeTesting
	isChosenWorker := !isTest && gyreMix(seed^uint64(gp.gyreID))&1 == 0
	starvesTests := seed%2 == 0
	isStarved := starvesTests && isTest || !starvesTests && isChosenWorker
	if !isStarved {
		return 0
	}
	// The length is random on a logarithmic scale: some bits of the hash choose a power of two, and others a length
	// between that and the next.
	lowest := uint32(1) << (minExponent + hash>>32%magnitudes)
	micros := lowest + uint32(hash>>48)%lowest
	scheduler.totalLag += int64(micros) * 1000
	return gyreDelayBit | micros
}

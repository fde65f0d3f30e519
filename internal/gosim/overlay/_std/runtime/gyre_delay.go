package runtime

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
	if shared.replay != 0 {
		// For the report of the replay, describe where gp is delayed. No other goroutine is chosen, so it is passed twice.
		systemstack(func() { gyreDescribeSwitch(gp, gp) })
	}
	shared.hash = gyreMix(shared.hash ^ uint64(delay))

	if ns := int64(delay&gyreDelayMask) * 1000; delay&gyrePauseBit == 0 {
		gyreHost.sleep(ns)
	} else {
		gp.bubble.now += ns
		mcall(gosched_m) // let the timers that are now due fire first
	}
	return true
}

// gyrePickDelay decides whether gp is delayed at its current operation, as it might be on a busy machine. It returns 0
// for no delay, or else gyreDelayBit plus a number of microseconds, with gyrePauseBit if the whole process pauses and
// not just gp. The decision is a hash of the seed, the goroutine and the operation, so it consumes no random numbers.
// Goroutine 1, which starts the test, is never delayed.
func gyrePickDelay(gp *g) uint32 {
	const (
		maxDelays  = 3  // per run, because tests have timeouts
		magnitudes = 14 // a delay is shorter than 1<<14 microseconds, or 16 ms
	)
	shared, scheduler := gyre.shared, &gp.bubble.gyre
	// The seed selects how rare delays are: one in 4, 32 or 512 operations. The division by 5 keeps this choice apart from
	// the one by seed%3 below.
	oneIn := [...]uint64{4, 32, 512}[shared.seed/5%3]
	if gp.gyreOps == 1 { // often delay a first operation: many tests assume that a new goroutine has already started
		oneIn = 4
	}
	hash := gyreMix(shared.seed ^ uint64(gp.gyreID)<<32 ^ uint64(gp.gyreOps))
	// Two seeds in three use another strategy, which slows some goroutines down throughout the run.
	if shared.modes&gyreModeDelay != 0 && shared.seed%3 != 2 {
		return gyrePickLag(gp, hash)
	}
	if hash%oneIn != 0 || scheduler.delays == maxDelays || gp.gyreID == 1 {
		return 0
	}
	scheduler.delays++
	// The length in microseconds is random on a logarithmic scale: some bits of the hash choose a power of two, and
	// others a length between that and the next.
	lowest := uint32(1) << (hash >> 32 % magnitudes)
	micros := lowest + uint32(hash>>48)%lowest
	delay := gyreDelayBit | micros
	// gyreModeDelay allows delays of one goroutine, and gyreModePause pauses of the whole process. If both are set, a bit
	// of the hash chooses.
	if shared.modes&gyreModeDelay == 0 || shared.modes&gyreModePause != 0 && hash>>16&1 == 0 {
		delay |= gyrePauseBit
	}
	return delay
}

// gyrePickLag returns an encoded delay, or 0, for seeds that starve some goroutines of CPU time by delaying them
// repeatedly. Even seeds starve the goroutines that package testing started, odd seeds about half of the others:
// many tests are flaky because either the checking goroutine or a worker is late.
func gyrePickLag(gp *g, hash uint64) uint32 {
	const (
		budget      = 32_000_000 // the total lag may reach this many nanoseconds
		share       = 4          // plus this fraction of the test's virtual time
		minExponent = 4          // from 16 microseconds
		magnitudes  = 9          // up to 8 ms
	)
	seed, b := gyre.shared.seed, gp.bubble
	// The seed selects how rare delays are. Goroutine 1 starts the test and is never delayed.
	scheduler, oneIn := &b.gyre, [...]uint64{2, 8, 32}[seed/5%3]
	if gp.gyreID == 1 || hash%oneIn != 0 || scheduler.totalLag > budget+(b.now-scheduler.testStart)/share {
		return 0
	}
	const prefix = "testing."
	entry := funcname(findfunc(gp.startpc))
	isTest := len(entry) > len(prefix) && entry[:len(prefix)] == prefix
	starvesTests := seed%2 == 0
	isSparedWorker := !isTest && gyreMix(seed^uint64(gp.gyreID))&1 != 0
	if isTest != starvesTests || isSparedWorker {
		return 0
	}
	// The length is random on a logarithmic scale: some bits of the hash choose a power of two, and others a length
	// between that and the next.
	lowest := uint32(1) << (minExponent + hash>>32%magnitudes)
	micros := lowest + uint32(hash>>48)%lowest
	scheduler.totalLag += int64(micros) * 1000
	return gyreDelayBit | micros
}

package runtime

// gyreTicks replaces cputicks for the block and mutex profiles, which in a whole program use virtual time.
func gyreTicks() int64 {
	if gyreWholeProgram() {
		return nanotime()
	}
	return cputicks()
}

// gyreNow replaces time_now for the collector's statistics, which in a whole program use virtual time.
func gyreNow() (sec int64, nsec int32, mono int64) {
	if gyreWholeProgram() {
		now := gyreClockNow()
		return now / 1e9, int32(now % 1e9), nanotime()
	}
	return time_now()
}

// gyreResetMetrics discards what the runtime measured in real time before virtual time began.
func gyreResetMetrics() {
	runtimeInitTime, sched.procresizetime, sched.totaltime = nanotime(), nanotime(), 0
	scavenge.assistTime.Store(0)
	for i := range sched.timeToRun.counts {
		sched.timeToRun.counts[i].Store(0)
	}
}

// gyreRand63 replaces cheaprand64 for the sampling of profiles, which in a whole program follows the seed.
func gyreRand63() int64 {
	if gyreWholeProgram() {
		return int64(getg().gyreRandom.next() >> 1)
	}
	return cheaprand64()
}

package runtime

// gyreTicks returns the time for profiles of what blocks: in a played program, that of its clock.
func gyreTicks() int64 {
	if gyreHosted() {
		return nanotime()
	}
	return cputicks()
}

// gyreNow returns the time at which the collector has run.
func gyreNow() (sec int64, nsec int32, mono int64) {
	if gyreHosted() {
		now := gyreClockNow()
		return now / 1e9, int32(now % 1e9), nanotime()
	}
	return time_now()
}

// gyreMeasured forgets what the runtime has measured in real time, before the program's own time began.
func gyreMeasured() {
	runtimeInitTime, sched.procresizetime, sched.totaltime = nanotime(), nanotime(), 0
	scavenge.assistTime.Store(0)
	for i := range sched.timeToRun.counts {
		sched.timeToRun.counts[i].Store(0)
	}
}

// gyreRand63 returns a random number for the choice of what is in a profile.
func gyreRand63() int64 {
	if gyreHosted() {
		return int64(getg().gyreRandom.draw() >> 1)
	}
	return cheaprand64()
}

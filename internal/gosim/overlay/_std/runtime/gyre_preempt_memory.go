package runtime

import _ "unsafe" // for go:linkname

// This file implements preemption between plain memory accesses. It exposes race conditions that have no lock, channel
// or atomic operation near them. The compiler's -msan instrumentation supplies the calls.

// gyreYieldAccesses is the number of plain accesses after which a goroutine yields. They take about as many
// nanoseconds.
const gyreYieldAccesses = 1 << 22

// gyreCountAccess counts a plain access to memory that may be shared and reports whether it is a scheduling point.
// It is called so often that it must stay inlinable.
func gyreCountAccess(gp *g) bool {
	gp.gyreAccesses++
	return gp.gyreAccesses == gp.gyreNextPoint
}

// gyrePlainBit marks a gyreSwitch.operation that counts plain accesses. They are counted separately, so that
// instrumentation does not renumber the other operations.
const gyrePlainBit = 1 << 31

// gyreMemoryPoint preempts gp at an unsynchronised memory access, if another goroutine is runnable. It is called only
// at the accesses that gyrePickMemoryPoint has selected, and selects the next one. Every gyreYieldAccesses accesses gp
// pauses instead, because it may be busy-waiting for another goroutine to set a variable.
func gyreMemoryPoint(gp *g) {
	const (
		keepRunning = -1                // in the place of an index in the run queue
		backOff     = gyreYieldAccesses // nanoseconds of virtual time, one for each access
	)
	if gyre.shared == nil {
		return
	}
	gyrePickMemoryPoint(gp) // the next one
	if !gyreCanPreempt(gp) || gp.gyreCritical > 0 {
		return
	}
	if gp.gyreAccesses%gyreYieldAccesses == 0 {
		// A search of all interleavings would mistake the pause for an order that the program enforces, so mark its log as
		// incomplete.
		gyreDPOR.overflow = true
		gyreBackOff(backOff)
		return
	}
	scheduler, savedOp := &gp.bubble.gyre, gp.gyreOps
	if scheduler.n == 0 { // no other goroutine is runnable
		gyreLogStop(gp) // the access is logged even though there is nothing to choose
		return
	}
	// A schedule identifies a preemption by gp.gyreOps. While this one is chosen and recorded, that field holds the count
	// of memory accesses instead, marked with gyrePlainBit.
	gp.gyreOps = gyrePlainBit | gp.gyreAccesses
	if i := scheduler.pickNext(gp, keepRunning); i >= 0 {
		scheduler.preemptTo = i + 1 // the target's index in the run queue, counted from 1
		mcall(gosched_m)
	}
	gp.gyreOps = savedOp
}

// gyrePickMemoryPoint chooses the next unsynchronised memory access at which gp calls the scheduler, and stores its
// number in gp.gyreNextPoint. Each goroutine numbers its own accesses.
//
// A replay takes the number from the schedule. With a seed the distance is random on a logarithmic scale, because some
// bugs need two preemptions close together and others one late in a long loop.
func gyrePickMemoryPoint(gp *g) {
	shared, accesses := gyre.shared, gp.gyreAccesses
	nextPoint := uint32(0)                    // none
	if shared.pointLog == gyreLogsAllPoints { // each access is to be logged
		nextPoint = accesses + 1
	} else if shared.replay != 0 {
		nextPoint = gyreListedMemoryPoint(shared, gp)
	} else if shared.modes&gyreModeMemory != 0 { // this run preempts at memory accesses
		hash := gyreMix(shared.seed ^ uint64(gp.gyreID)<<32 ^ uint64(accesses))
		magnitudes := [...]uint64{3, 6, 12}[shared.seed/4%3] // up to 8, 64 or 4096 accesses
		// Some bits of the hash choose a power of two, and others a distance between that and the next.
		lowest := uint32(1) << (hash >> 32 % magnitudes)
		nextPoint = accesses + lowest + uint32(hash>>48)%lowest
	}
	// In any case gp yields at each multiple of gyreYieldAccesses, since it may be busy-waiting.
	nextYield := (accesses/gyreYieldAccesses + 1) * gyreYieldAccesses
	if nextPoint == 0 || nextPoint > nextYield {
		nextPoint = nextYield
	}
	gp.gyreNextPoint = nextPoint
}

// gyreListedMemoryPoint returns the number of gp's next plain access at which the replayed schedule lists a
// switch, or 0 if there is none.
//
// A plain access is a read or write of memory without synchronisation. A switch is a scheduling choice other than the
// default.
func gyreListedMemoryPoint(shared *gyreSharedMem, gp *g) uint32 {
	// Binary search: the list is sorted by goroutine and operation, and gyrePlainBit sorts plain accesses last.
	from, to := uint64(0), shared.listLen
	for from < to {
		i := (from + to) / 2
		s := &shared.list[i]
		if s.goroutine < gp.gyreID || s.goroutine == gp.gyreID && s.operation <= gyrePlainBit|gp.gyreAccesses {
			from = i + 1
		} else {
			to = i
		}
	}
	if from == shared.listLen || shared.list[from].goroutine != gp.gyreID {
		return 0
	}
	return shared.list[from].operation &^ gyrePlainBit
}

// gyreResetCounters restarts gp's counts of plain accesses and scheduling points, so that a run does not depend on
// what ran earlier in this process.
func gyreResetCounters(gp *g) {
	gp.gyreAccesses, gp.gyrePoints = 0, 0
	gyrePickMemoryPoint(gp)
}

// gyreMapWritePoint is a scheduling point in the middle of a map write, where Go detects concurrent use of the
// map. Such points are rare, so a preemption at each is made likely.
//
//go:linkname gyreMapWritePoint
func gyreMapWritePoint() {
	if gyre.shared != nil && gyre.shared.modes&gyreModeMemory != 0 {
		gyreMaybePreempt([...]uint64{1 << 31, 1 << 29, 1 << 26}[gyre.shared.seed/4%3])
	}
}

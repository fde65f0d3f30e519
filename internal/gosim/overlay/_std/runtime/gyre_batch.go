package runtime

import "unsafe"

// One process may run a test many times, each time with another seed. Before each run the random streams and counters
// are reset to the values that they would have in a new process, so that any run can be reproduced on its own.

// gyreRun is one run of a batch. The first four words are input, the others output. The layout must match batch.go
// of package overlay.
type gyreRun struct {
	seed, preemptProb, modes uint64
	startTime                int64 // as in gyreSharedMem
	hash                     uint64
	failed                   uint64
	interleaving             uint64
}

// gyreBaseline is the state of the process when its first run began, and the number of failures so far.
var gyreBaseline struct {
	goroutineRandom, schedulerRandom gyreStream // how far the streams had advanced from their seeds
	beforeScheduler                  gyreStream // and how far the former had when it seeded the latter
	lastID, operations               uint32
	hash, bubbles                    uint64
	elapsed                          int64 // the virtual time since the start
	failed                           uint32
}

// gyreInBatch reports whether the process runs a batch of seeds.
//
//go:linkname gyreInBatch
func gyreInBatch() bool {
	return gyre.shared != nil && gyre.shared.driverFD == 0 && gyre.shared.runs > 0
}

// gyreRunStart returns the virtual wall-clock time at which the current run began.
//
//go:linkname gyreRunStart
func gyreRunStart() int64 {
	if shared := gyre.shared; shared.driverFD == 0 && shared.runs > 0 && shared.runsDone < shared.runs {
		return shared.run(shared.runsDone).startTime
	}
	return gyre.shared.startTime
}

func (b *gyreSharedMem) run(i uint64) *gyreRun {
	return &(*[1 << 14]gyreRun)(unsafe.Pointer(&b.list))[i]
}

// gyreBeginRun makes each run of a test start as it would in a new process, so that it can be reproduced on its own.
// Package testing calls it before each iteration of -test.count. Before the first run it saves a baseline: the random
// streams, the last goroutine ID, the hash of the interleaving and the clock. Before every run it loads that run's
// configuration and restores the baseline.
//
// A process makes several runs either for a batch of seeds or for an exhaustive search of all interleavings.
//
//go:linkname gyreBeginRun
func gyreBeginRun() {
	shared, gp := gyre.shared, getg()
	if shared == nil {
		return
	}
	gyreBeginChoices()
	gyreAdviseShadow()
	shared.idles, shared.lateIdles, gyreDisturbances = 0, 0, 0
	defer gyreResetCounters(gp) // last, because it depends on the new seed
	if b := gyreHost.bubble; b != nil {
		// The budget for injected delays starts afresh.
		b.gyre.totalLag, b.gyre.testStart = 0, b.now
	}
	isOnlyRun, allRunsDone := shared.runs == 0, shared.runsDone == shared.runs
	if isOnlyRun || allRunsDone { // there is no further run to set up
		return
	}
	if isSearch := shared.driverFD != 0; isSearch {
		gyreAwaitSchedule() // the parent process sends one for each run
	}
	base, b := &gyreBaseline, gyreHost.bubble
	// Save the baseline. Random streams and the clock are saved as offsets from their initial values, so that they
	// can be applied to another seed.
	if isFirstRun := shared.runsDone == 0; isFirstRun {
		base.goroutineRandom = gp.gyreRandom - gyreStream(gyreMix(shared.seed))
		if b != nil {
			base.schedulerRandom = b.gyre.random - gyreSchedStream(shared.seed)
			base.elapsed = b.now - shared.startTime
		}
		base.lastID, base.operations = gyre.lastID, gp.gyreOps
		base.hash, base.bubbles = shared.hash, shared.bubbles
	}

	// Load the configuration of this run. A batch has one for each run, whereas all runs of a search have the same.
	run := &gyreRun{seed: shared.seed, preemptProb: shared.preemptProb, modes: shared.modes, startTime: shared.startTime}
	if isBatch := shared.driverFD == 0; isBatch {
		run = shared.run(shared.runsDone)
	}
	shared.seed, shared.preemptProb, shared.modes, shared.recordLen = run.seed, run.preemptProb, run.modes, 0

	// Restore the baseline, with the new seed and start time.
	gyre.lastID, gp.gyreOps = base.lastID, base.operations
	shared.hash, shared.bubbles = base.hash, base.bubbles
	gp.gyreRandom = gyreStream(gyreMix(shared.seed)) + base.goroutineRandom
	if b != nil {
		b.gyre.random = gyreSchedStream(shared.seed) + base.schedulerRandom
		b.gyre.delays, b.gyre.preempted = 0, gyrePreempted{}
		// The virtual clock keeps running, so the wall clock is set through its offset from that.
		gyreHost.wire.skew = run.startTime + base.elapsed - b.now
		// Undo what the previous run has left: a search ends each run by letting all goroutines go (enableAll), and the
		// goroutine that fires timers (root) has counted operations too.
		b.gyre.enableAll, b.root.gyreOps = false, 0
	}
}

// gyreSchedStream returns the initial state of the scheduler's random stream in a whole program with the given
// seed.
func gyreSchedStream(seed uint64) gyreStream {
	first := gyreStream(gyreMix(seed)) + gyreBaseline.beforeScheduler
	return gyreStream(first.next())
}

// gyreEndRun finishes one run of a test. Package testing calls it after each iteration of -test.count, with the number
// of tests that have failed in this process so far. It lets the remaining goroutines finish, checks for goroutine
// leaks, and stores the run's hash and verdict in the memory shared with the parent process. It reports whether the
// test must fail because of a leak.
//
//go:linkname gyreEndRun
func gyreEndRun(failures uint32) bool {
	const timeToFinish = 1_000_000 // nanoseconds of virtual time
	shared := gyre.shared
	if shared == nil {
		return false
	}
	hash := shared.hash // of the interleaving
	shared.finalHash, gyreChoices.phase = hash, gyreInLeakCheck
	// Goroutines that are still runnable must not go on in a later run, so let them finish. A search of all interleavings
	// always sleeps here, so that its runs end alike.
	b := gyreHost.bubble
	wouldOutliveRun := b != nil && shared.runs > 0 && b.gyre.n > 0
	if wouldOutliveRun || b != nil && gyreExhaustive() {
		timeSleep(timeToFinish)
	}
	for gyreLateEnds > 0 && shared.runs > 0 {
		timeSleep(timeToFinish)
	}
	if gyreExhaustive() {
		gyreStopLog()
	}

	// Find the verdict. gyreBaseline.failed is the number of failures before this run.
	testPassed, testFailed := failures == gyreBaseline.failed, failures > gyreBaseline.failed
	wantsLeakCheck := gyreStandalone() && shared.modes&gyreModeLeaks != 0
	leaks := wantsLeakCheck && testPassed && gyreCheckLeaks()

	gyreChoices.phase = gyreAfterTests

	// Tell the parent process.
	const runFailed, processUnusable = 1, 2
	if testFailed {
		shared.failed = runFailed
	}
	if leaks {
		shared.failed = processUnusable // the leaked goroutines would disturb later runs
	}
	isSearch := shared.driverFD != 0
	isBatch := !isSearch && shared.runs > 0
	if isBatch && shared.runsDone < shared.runs { // a batch of seeds has a result for each run
		run := shared.run(shared.runsDone)
		run.hash, run.interleaving = hash, shared.interleaving
		if leaks || testFailed {
			run.failed = runFailed
		}
		shared.runsDone++
	} else if isSearch {
		shared.runsDone++
	}
	// Remember the failures so far, including the one that the caller will add for a leak.
	gyreBaseline.failed = failures
	if leaks {
		gyreBaseline.failed++
	}
	return leaks
}

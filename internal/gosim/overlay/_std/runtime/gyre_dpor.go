package runtime

import "unsafe"

// This file is the scheduler of an exhaustive search. Package dpor explores all interleavings of a test with dynamic
// partial-order reduction. For that, each run logs its steps and their accesses to shared objects (gyre_dpor_log.go).
//
// There is a scheduling point before each access and nowhere else. A goroutine does not attempt to take a lock or to
// wait for a WaitGroup if that would block: it stays in the run queue, disabled, until the operation can succeed. So
// the order in which goroutines arrive at a held lock does not multiply the interleavings.
//
// The driver prescribes steps that no run has taken in that order yet. So a goroutine must have the same steps however
// they are interleaved with independent ones, and a step ends at each scheduling point even if there is no choice.

// gyreAccessesMax is the most scheduling points that a run may have. Beyond it, all that matters is that the run
// terminates.
const gyreAccessesMax = 50_000

// gyreDPOR is the state of the current run of an exhaustive search.
var gyreDPOR gyreDPORState

type gyreDPORState struct {
	epoch         uint64   // grows with each event other than a plain access
	steps         uint32   // the number of steps that have begun
	accesses      uint64   // the number of scheduling points so far
	sinceProgress uint64   // accesses since the last plain write by user code, start, wake-up or idle moment
	hadChoice     bool     // some choice point had more than one alternative
	overflow      bool     // events were dropped, which matters only if there was a choice
	skipNext      guintptr // see gyreSkipAccess
	timerBeingSet uintptr  // see gyreBeginSet
}

// gyreExhaustive reports whether this run is part of an exhaustive search.
//
//go:linkname gyreExhaustive
//go:nosplit
func gyreExhaustive() bool { return gyre.shared != nil && gyre.shared.modes&gyreModeExhaustive != 0 }

// gyreUniformSteps reports whether this is a run of an exhaustive search with today's scheduling points. It is false
// when a schedule of an earlier release is replayed, whose points must keep their numbers.
//
//go:linkname gyreUniformSteps
func gyreUniformSteps() bool { return gyreExhaustive() && gyre.shared.modes&gyreModeUniformSteps != 0 }

// gyreStackBounds returns the bounds of the running goroutine's stack.
//
//go:linkname gyreStackBounds
//go:nosplit
func gyreStackBounds() (low, high uintptr) { gp := getg(); return gp.stack.lo, gp.stack.hi }

// gyreAccess is the scheduling point of an exhaustive search, and does nothing in other runs. It is called before
// the running goroutine performs op on a shared object: it lets the schedule preempt the goroutine, waits until op
// would not block, and logs the access. n is the object's class or, for a WaitGroup, the delta.
//
//go:linkname gyreAccess
func gyreAccess(object unsafe.Pointer, op uint32, n int) {
	const lockOps = 1<<gyreOpLock | 1<<gyreOpUnlock | 1<<gyreOpReadLock | 1<<gyreOpReadUnlock | 1<<gyreOpExclude |
		1<<gyreOpAwaitReaders
	if gyreExhaustive() {
		gyreAnnounce(uintptr(object), op, uint32(n), lockOps>>op&1 != 0)
	}
}

// gyreAnnounce is the scheduling point of a search of all interleavings. The running goroutine calls it before it
// performs op on a shared object. It lets the schedule preempt the goroutine, waits until op would not block, logs the
// access for the search, and returns true. For an access whose order the search does not vary, it returns false without
// preempting or waiting.
//
// detail is the kind of object, such as gyreAtomic, or the delta for a WaitGroup. With ignoreTesting set, calls by
// package testing are ignored. That package is never preempted while it holds a lock, and the order of its bookkeeping
// makes no difference to a test.
func gyreAnnounce(object uintptr, op, detail uint32, ignoreTesting bool) bool {
	gp := getg()
	if gyreDPOR.skipNext.ptr() == gp { // gyreSkipAccess has excluded this access
		gyreDPOR.skipNext = 0
		return false
	}
	outsideBubble := gyreIsUnscheduled(gp)
	if !outsideBubble && !gyreIsScheduled(gp) {
		return false // runtime code, or a critical section
	}

	// Each case of the switch below is an access that is no scheduling point, because of who makes it.
	caller := gyreFindCaller()
	isReadOrWrite := op <= gyreOpWrite
	isAtomic := isReadOrWrite && detail == gyreAtomic
	onOwnStack := object >= gp.stack.lo && object < gp.stack.hi
	if isAtomic && onOwnStack {
		object = 0 // the variable is not shared, and its address will be reused
	}
	isLibraryAtomic := isAtomic && caller.callsAtomic && caller.class == gyreCodeLibrary
	switch {
	case isAtomic && caller.class == gyreCodeMapOrPool: // a whole sync.Map or sync.Pool call is one access
		return false
	case ignoreTesting && caller.class == gyreCodeTesting && gyreUniformSteps(): // older schedules count these calls
		return false
	case isLibraryAtomic && gyreLogsLibraries():
		// Only a build that instruments the standard library gets here. It must have the same scheduling points as any other
		// build, so log the operation as an ordinary read or write of memory.
		const oneByte = 1
		plainOp := op + gyreOpReadPlain // gyreOpReadPlain for a read, gyreOpWritePlain for a write
		gyreLogPlainAs(object, oneByte, plainOp|gyreLibraryAtomic)
		return false
	case outsideBubble:
		// The test runs this part outside its bubbles. The access is logged only to find state that survives the run.
		gyreLogAccess(op|gyreUnscheduled, detail, object, caller.pc)
		return false
	}

	if gyreExternal.children > 0 { // the search cannot control a child process
		systemstack(func() { gyreNoteIncomplete(gyreExternalReason) })
	}
	flags := uint32(0)
	// Wait to be scheduled. That begins a new step, the stretch that a goroutine runs without interruption. If no other
	// goroutine could have run, gyreAwaitEnabled does not log the step, so a flag on the access marks it.
	if gyreCanPreempt(gp) && !gp.gyreAwaitEnabled(object, op) {
		gyreDPOR.steps++
		flags = gyreBeginsStep
	}
	op, detail = gyreRefine(object, op, detail) // an attempt that will change nothing counts as a read
	gyreLogAccess(op|flags, detail, object, caller.pc)
	return true
}

// gyreIsScheduled reports whether gp holds the run token of a bubble, and runs code whose accesses are announced.
func gyreIsScheduled(gp *g) bool {
	b := gp.bubble
	return b != nil && b.gyre.on && gp != gp.m.g0 && gp != b.root && b.gyre.running.ptr() == gp && gp.gyreCritical == 0
}

// gyreIsUnscheduled reports whether gp runs a part of the test that lies outside its bubbles. Its accesses are logged
// only to find state that survives the run.
func gyreIsUnscheduled(gp *g) bool { return gyreLogging && gp.bubble == nil && gp == gp.m.curg }

// gyreRefine returns the kind and class of an access that is about to be made. An attempt that will leave its object
// as it is only reads it. For a TryLock, n is the class that it has if it fails.
func gyreRefine(object uintptr, op, n uint32) (uint32, uint32) {
	switch {
	case op == gyreOpTryLock && n == gyreFailedTryLock && gyreIsLocked(object):
		return gyreOpRead, gyreFailedTryLock
	case op == gyreOpWrite && object != 0 && (*hchan)(unsafe.Pointer(object)).gyreStaysUnchanged(n):
		return gyreOpRead, n
	case op == gyreOpWrite && n == gyreBlockingSend:
		return op, gyreChanSend
	}
	return op, n
}

// gyreAwaitEnabled lets a search of all interleavings run other goroutines before gp performs op on object. It returns
// once it is gp's turn and gp is enabled, which means that op would not block. It reports whether there was a
// scheduling choice, which is then in the log.
//
// Since it sees each such operation, it also watches for runs that do not end.
func (gp *g) gyreAwaitEnabled(object uintptr, op uint32) (logged bool) {
	const (
		spinLimit   = 4_999     // a prime, so that a loop yields at each of its operations in turn
		nap         = 1_000_000 // nanoseconds of virtual time
		keepRunning = -1        // in the place of an index in the run queue
		canContinue = true      // for logStep: gp itself is among the choices
	)
	scheduler, run := &gp.bubble.gyre, &gyreDPOR

	// A spin loop has infinitely many interleavings, so it makes the search incomplete.
	run.sinceProgress++
	seemsToSpin := run.sinceProgress == spinLimit && !run.overflow
	if seemsToSpin && scheduler.anyOtherEnabled(gp) {
		gyreNoteSpin()
	}
	// A run that is too long is not logged any further, and only has to terminate.
	run.accesses++
	isTooLong := run.accesses > gyreAccessesMax
	run.overflow = run.overflow || isTooLong
	if isTooLong && run.accesses%spinLimit == 0 {
		gyreBackOff(nap) // it may be spinning until a timer fires
	}

	// Publish the operation, so that the scheduler can tell whether gp is enabled.
	gp.gyrePendingObj, gp.gyrePendingOp = object, op
	switch {
	case !scheduler.enabled(gp):
		// op would block. Yield, and the scheduler passes gp over until that changes.
		gyreLogAccess(op|gyrePending, 0, object, 0)
		mcall(gosched_m)
		logged = true
	case scheduler.anyOtherEnabled(gp):
		// The schedule decides whether gp is preempted. It identifies the choice by gp and its count of operations.
		gp.gyreOps++
		if i := scheduler.pickEnabled(gp, keepRunning); i != keepRunning {
			gyreLogAccess(op|gyrePending, 0, object, 0) // log the attempt, in case gp never resumes
			scheduler.logStep(gp, scheduler.at(i), canContinue)
			scheduler.preemptTo = i + 1 // tells takeNextEnabled whom to run, counted from 1
			mcall(gosched_m)
		} else {
			scheduler.logStep(gp, gp, canContinue)
		}
		logged = true
	}
	gp.gyrePendingObj = 0
	return logged
}

// enabled reports whether gp can perform its pending operation without blocking. It reads the state of the types of
// package sync directly, so it depends on their layout.
func (d *gyreSched) enabled(gp *g) bool {
	const writerOnly = -1 << 30 // the readerCount of an RWMutex with a writer and no readers
	object := unsafe.Pointer(gp.gyrePendingObj)
	switch op := gp.gyrePendingOp; {
	case object == nil || d.enableAll: // no operation is pending, or all are allowed to block
	case op == gyreOpLock:
		return !gyreIsLocked(gp.gyrePendingObj)
	case op == gyreOpWait:
		waitGroupCounter := *(*uint64)(object) >> 32
		return waitGroupCounter == 0
	case op == gyreOpReadLock: // object is the readerCount of an RWMutex, which a writer makes negative
		hasWriter := *(*int32)(object) < 0
		return !hasWriter || !gyreUniformSteps() // in schedules of earlier releases, a writer disables no reader
	case op == gyreOpAwaitReaders:
		readerCount := *(*int32)(object)
		return readerCount == writerOnly
	case op == gyreOpAwait && gp.gyrePendingObj&gyrePartBit == 0: // a receive; with that bit it is a wait on a sync.Cond
		channel := (*hchan)(object)
		return channel.qcount > 0 || channel.closed != 0
	}
	return true
}

// gyreIsLocked reports whether a sync.Mutex is locked, which is the lowest bit of its first word.
func gyreIsLocked(mutex uintptr) bool { return *(*uint32)(unsafe.Pointer(mutex))&1 != 0 }

// anyOtherEnabled reports whether a goroutine other than gp could run.
func (d *gyreSched) anyOtherEnabled(gp *g) bool { return d.firstEnabled(gp) >= 0 }

// firstEnabled returns the queue index of the first enabled goroutine other than gp, or -1.
func (d *gyreSched) firstEnabled(gp *g) int {
	for i := range d.n {
		if o := d.at(i); o != gp && d.enabled(o) {
			return i
		}
	}
	return -1
}

// The values of gyreSwitch.operation in a schedule of the driver, where gyreSwitch.goroutine is the index of a step.
const (
	gyrePlansGoroutine = iota
	gyrePlansCase
)

// gyrePlanned returns the goroutine or the case that the driver prescribes for a step, or 0 if it leaves the default.
func gyrePlanned(step, what uint32) uint32 {
	if s := gyreFindSwitch(gyre.shared, step, what); s != nil && gyreLogging {
		return s.next
	}
	return 0
}

// pickEnabled returns the index in the run queue of the goroutine that the schedule prescribes after gp, or fallback if
// it prescribes none or that one would block. While a search is driving the process, through driverFD, the schedule
// names a goroutine for each step. A saved schedule that is replayed has ordinary switches, which pickNext looks up.
func (d *gyreSched) pickEnabled(gp *g, fallback int) int {
	if gyre.shared.driverFD == 0 {
		return d.pickNext(gp, fallback)
	}
	plannedID := gyrePlanned(gyreDPOR.steps, gyrePlansGoroutine)
	for i := 0; plannedID != 0 && i < d.n; i++ {
		if candidate := d.at(i); candidate.gyreID == plannedID && d.enabled(candidate) {
			return i
		}
	}
	return fallback
}

// takeNextEnabled dequeues the goroutine that runs after gp in a search of all interleavings. It considers only enabled
// goroutines, whose next operation would not block, and returns nil if there is none. Unless a preemption has already
// chosen the goroutine, it asks the schedule and logs the choice. A goroutine that yields is waiting for something, so
// by default it continues only if no other can.
func (d *gyreSched) takeNextEnabled(gp *g) (next *g) {
	const cannotContinue = false // for logStep: gp itself is not among the choices
	// chosen is an index in the run queue. A preemption has left it in preemptTo, counted from 1, and the default would
	// have been for gp to continue. Otherwise gp has blocked, yielded or exited, and both are determined below.
	chosen, byDefault := d.preemptTo-1, gp
	if isPreempted := d.preemptTo > 0; !isPreempted {
		gp.gyreOps++ // schedules identify this choice by gp and its count of operations
		// If gp has yielded rather than blocked, it is the last of the d.n goroutines in the run queue.
		tail := d.n - 1
		yields := d.n > 0 && d.at(tail) == gp && d.enabled(gp)
		firstOther := d.firstEnabled(gp)
		noOtherCanRun := firstOther < 0
		switch {
		case noOtherCanRun && yields:
			gyreLogForcedStep(gp.gyreID)
			return d.take(tail)
		case noOtherCanRun:
			return nil
		case yields:
			const noDetail, noObject, noPC = 0, 0, 0
			gyreLogAccess(gyreOpYield, noDetail, noObject, noPC)
		}
		byDefault = d.at(firstOther)
		chosen = d.pickEnabled(gp, firstOther)
		d.logStep(gp, d.at(chosen), cannotContinue)
	}
	next = d.take(chosen)
	// Add the choice to the hash of the interleaving. A replay needs only the choices that differ from the default.
	gyre.shared.hash = gyreMix(gyre.shared.hash ^ uint64(next.gyreID))
	if next != byDefault {
		gyreRecordSwitch(gp, next, byDefault)
	}
	return next
}

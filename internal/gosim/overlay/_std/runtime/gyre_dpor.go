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

// gyreAnnounce is the scheduling point before the running goroutine performs op on a shared object, in a search of all
// interleavings. It lets the schedule preempt the goroutine, waits until op would not block, and logs the access. n is
// the object's class or, for a WaitGroup, the delta. It reports whether it has logged the access for a goroutine of a
// bubble.
//
// With ignoreTesting set it ignores calls by package testing. That package has no scheduling point while it holds a
// lock, and the order of its bookkeeping makes no difference to a test.
func gyreAnnounce(object uintptr, op, n uint32, ignoreTesting bool) bool {
	gp := getg()
	if gyreDPOR.skipNext.ptr() == gp { // gyreSkipAccess has excluded this access
		gyreDPOR.skipNext = 0
		return false
	}
	outsideBubble := gyreIsUnscheduled(gp)
	if !outsideBubble && !gyreIsScheduled(gp) {
		return false
	}

	// Some accesses are no scheduling points, depending on who makes them.
	caller := gyreFindCaller()
	isAtomic := op <= gyreOpWrite && n == gyreAtomic
	if isAtomic && object >= gp.stack.lo && object < gp.stack.hi { // it is not shared, and the address will be reused
		object = 0
	}
	switch {
	case isAtomic && caller.class == gyreCodeMapOrPool: // an operation of these types counts as a single access
		return false
	case ignoreTesting && caller.class == gyreCodeTesting && gyreUniformSteps():
		return false
	case isAtomic && caller.callsAtomic && caller.class == gyreCodeLibrary && gyreLogsLibraries():
		// The normal build has an instruction here, and so no scheduling point. Log it among the plain accesses.
		gyreLogPlainAs(object, 1, op+gyreOpReadPlain|gyreLibraryAtomic)
		return false
	case outsideBubble:
		gyreLogAccess(op|gyreUnscheduled, n, object, caller.pc)
		return false
	}

	if gyreExternal.children > 0 {
		systemstack(func() { gyreNoteIncomplete(gyreExternalReason) })
	}
	flags := uint32(0)
	// If no other goroutine could have run, gyreAwaitEnabled logs no step, so a flag on the access marks its beginning.
	if gyreCanPreempt(gp) && !gp.gyreAwaitEnabled(object, op) {
		gyreDPOR.steps++
		flags = gyreBeginsStep
	}
	op, n = gyreRefine(object, op, n)
	gyreLogAccess(op|flags, n, object, caller.pc)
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

// gyreAwaitEnabled returns when gp is scheduled to perform op on object, and reports whether it has logged the step. A
// goroutine is enabled if its next operation would not block. If gp is not, it yields until it is. Otherwise, if
// another goroutine is enabled, this is a choice point at which gp may be preempted.
func (gp *g) gyreAwaitEnabled(object uintptr, op uint32) (logged bool) {
	const spinLimit, nap = 4_999, 1_000_000 // a prime, so that a loop yields at each of its operations in turn
	scheduler, run := &gp.bubble.gyre, &gyreDPOR

	// Detect spin loops, which have infinitely many interleavings.
	run.sinceProgress++
	if run.sinceProgress == spinLimit && !run.overflow && scheduler.anyOtherEnabled(gp) {
		gyreNoteSpin()
	}
	run.accesses++
	run.overflow = run.overflow || run.accesses > gyreAccessesMax
	if run.accesses > gyreAccessesMax && run.accesses%spinLimit == 0 {
		gyreBackOff(nap) // it may be spinning until a timer fires
	}

	gp.gyrePendingObj, gp.gyrePendingOp = object, op
	switch {
	case !scheduler.enabled(gp):
		gyreLogAccess(op|gyrePending, 0, object, 0)
		mcall(gosched_m)
		logged = true
	case scheduler.anyOtherEnabled(gp):
		gp.gyreOps++
		if i := scheduler.pickEnabled(gp, -1); i >= 0 {
			gyreLogAccess(op|gyrePending, 0, object, 0) // it may become disabled and never resume
			scheduler.logStep(gp, scheduler.at(i), true)
			scheduler.preemptTo = i + 1 // 0 would mean no preemption
			mcall(gosched_m)
		} else {
			scheduler.logStep(gp, gp, true)
		}
		logged = true
	}
	gp.gyrePendingObj = 0
	return logged
}

// enabled reports whether gp can perform its pending operation without blocking. It reads the state of the types of
// package sync directly, so it depends on their layout. The object of an RWMutex is its field readerCount.
func (d *gyreSched) enabled(gp *g) bool {
	const excluded = -1 << 30 // what a writer adds to readerCount
	object := unsafe.Pointer(gp.gyrePendingObj)
	switch op := gp.gyrePendingOp; {
	case object == nil || d.enableAll: // no operation is pending, or all are allowed to block
	case op == gyreOpLock:
		return !gyreIsLocked(gp.gyrePendingObj)
	case op == gyreOpWait: // the counter is the upper half of the first word
		return *(*uint64)(object)>>32 == 0
	case op == gyreOpReadLock: // a negative count means that there is a writer; old schedules did not wait for it here
		return *(*int32)(object) >= 0 || !gyreUniformSteps()
	case op == gyreOpAwaitReaders: // a writer waits until no reader is left
		return *(*int32)(object) == excluded
	case op == gyreOpAwait && gp.gyrePendingObj&gyrePartBit == 0: // a receive from a channel
		return (*hchan)(object).qcount > 0 || (*hchan)(object).closed != 0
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
// chosen the goroutine, this is a choice point. A goroutine that yields is waiting for something, so by default it
// continues only if no other can.
func (d *gyreSched) takeNextEnabled(gp *g) (next *g) {
	// i is the queue index that a preemption has chosen, or -1.
	i, byDefault := d.preemptTo-1, gp
	if i < 0 {
		gp.gyreOps++
		// If gp has yielded rather than blocked, it is the last of the d.n goroutines in the run queue.
		yields := d.n > 0 && d.at(d.n-1) == gp && d.enabled(gp)
		i = d.firstEnabled(gp)
		switch {
		case i < 0 && yields:
			gyreLogForcedStep(gp.gyreID)
			return d.take(d.n - 1)
		case i < 0:
			return nil
		case yields:
			gyreLogAccess(gyreOpYield, 0, 0, 0)
		}
		byDefault = d.at(i)
		i = d.pickEnabled(gp, i)
		d.logStep(gp, d.at(i), false)
	}
	next = d.take(i)
	gyre.shared.hash = gyreMix(gyre.shared.hash ^ uint64(next.gyreID))
	if next != byDefault {
		gyreRecordSwitch(gp, next, byDefault)
	}
	return next
}

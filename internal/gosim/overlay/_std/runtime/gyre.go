package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// This file implements a deterministic scheduler for the goroutines of a synctest bubble. docs/design/runtime.md in
// Gyre's repository gives an overview.
//
// At most one goroutine of a bubble runs at a time: the one that holds the run token, gyreSched.running. The other
// runnable goroutines wait in the bubble's own run queue, where Go's scheduler cannot see them. When the holder blocks,
// yields, exits or is preempted, the token passes to one of them. Which one is next, and at which scheduling points the
// holder is preempted, is either derived from a seed or read from a recorded schedule (replay).
//
// The garbage collector and other runtime work may stop the holder. It keeps the token meanwhile, so such stops do not
// affect the interleaving.

// gyreSharedMem is the memory that a simulated process shares with the driver that started it. It configures the
// run and records the schedule, which therefore survives a crash or a kill.
//
// The layout must match the offsets in sharedmem.go of package overlay.
type gyreSharedMem struct {
	_           sys.NotInHeap
	seed        uint64
	preemptProb uint64 // in: the probability of a preemption at a scheduling point, scaled to 1<<32
	replay      uint64 // in: 1 to make the switches in list and no others
	listLen     uint64 // in: the number of switches in list
	bubbles     uint64 // out: the number of bubbles opened
	hash        uint64 // out: a running hash of the interleaving
	recordLen   uint64 // out: the number of switches made, which may exceed len(record)
	logLen      uint64 // out: the number of bytes used at the start of log
	startTime   int64  // in: the virtual start time of a standalone program, or 0 if the process is none
	progress    uint64 // out: a counter that grows while the program makes progress
	notesLen    uint64 // out: the length of the notes at the end of log, see gyreNote
	modes       uint64 // in: the mode bits, gyreModeAllSync and following
	runs        uint64 // in: how often to run the test in this process; 0 means once
	runsDone    uint64 // out: how many of these runs have finished
	finalHash   uint64 // out: the hash when the test ended; the process runs a little longer
	traceLen    uint64 // in: 1 to enable the trace; out: 1 plus its length
	driverFD    uint64 // in: where to wait for each schedule of an exhaustive search, see gyreAwaitSchedule, or 0
	failed      uint64 // out, with that socket: 1 if the run failed, 2 if the process cannot be reused either
	logState    uint64 // out: the state of the event log: 1 recording, 2 overflowed, 3 finished
	uses        uint64 // out: the real resources that were used, see gyreUsedChild
	pointLog    uint64 // in: which points a replay logs in the place of the trace, see gyreLogsNoPoints
	countDraws  uint64 // in: 1 to count each goroutine's random numbers, see gyreCountDraw
	points      uint64 // out: the number of scheduling points passed

	choices, setupChoices uint64   // out: what a seed could decide in the tests and before them, see gyreChoseGoroutine
	interleaving          uint64   // out: see gyreNoteStop
	idleLimit, idles      uint64   // in, out: see gyreCountIdle
	lateIdles             uint64   // out: like idles, after the test has ended
	windowFrom, windowTo  uint64   // in: see gyreOutsideWindow
	lastSwitchAt          uint64   // out: the value of points at the last switch
	work, setupWork       gyreWork // out: that of the whole process, and the part before the first test

	list   [gyreListMax]gyreSwitch // in: sorted by goroutine and operation; a batch has gyreRun values here
	record [gyreListMax]gyreSwitch // out: the switches made, in chronological order
	log    [1 << 20]byte           // out: a line per replayed switch (gyreDescribeSwitch), or the event log of DPOR
	trace  [gyreTraceMax]byte      // out: see gyreTraceStep
}

// gyreSwitch is a deviation from the default schedule, in which a goroutine runs until it blocks and the run queue
// is FIFO. A schedule is stored as the list of its switches.
type gyreSwitch struct {
	goroutine uint32 // the ID of the goroutine that stopped
	operation uint32 // its operation count at that point
	next      uint32 // the goroutine that ran next, or a delay, a hold or a select case
	instead   uint32 // the goroutine that would have run by default
}

const gyreListMax = 1 << 16

// Bits of gyreSharedMem.modes.
const (
	gyreModeAllSync      = 1 << iota // preempt at the secondary scheduling points too, see gyreFinePoint
	gyreModeDelay                    // delay single goroutines
	gyreModePause                    // pause the whole process briefly, so that timers fire while goroutines are runnable
	gyreModeLeaks                    // fail a test that leaves behind a goroutine that nothing can wake
	gyreModeClock                    // use the current clock model, see gyreLegacy
	gyreModeMemory                   // preempt between plain memory accesses too
	gyreModeLockLeaks                // in the leak check, count only goroutines that wait for a lock
	gyreModeActiveLeaks              // in the leak check, also count goroutines that are still active
	gyreModeFIFO                     // schedule in FIFO order, except with the probability of a preemption
	gyreModeExhaustive               // the run is part of an exhaustive search, see gyre_dpor.go
	gyreModeUniformSteps             // see gyreUniformSteps
	gyreModeLogLibraries             // see gyreLogsLibraries

	gyreModeEarlierRuntime // no scheduling points from gyre_race.go, and no gyreSettleStep
	gyreModeInternals      // see gyre_internals.go

	gyreModePoolsDrop = 1 << 14 // sync.Pool drops items, see gyre_pool.go
	gyreModeAllPoints = 1 << 15 // the scheduling points of gyreExtraPoint are active

	gyreModeFixedMachine = 1 << 48 // see gyre_machine.go
	gyreModeLogCases     = 1 << 49 // see gyreLogCase
)

// gyre is the global state of a simulated process.
var gyre struct {
	shared *gyreSharedMem           // nil if this process is not simulated
	ready  bool                     // package initialisation has finished
	active int                      // the number of open bubbles
	lastID uint32                   // the number of goroutines created in bubbles, and so the last ID assigned
	frames [gyreFramesMax]gyreFrame // the result of gyreUserFrames

	tracing bool // gyreWrite appends to the trace and not to the log

	processors int // the GOMAXPROCS that a standalone program has set, or 0
}

// gyreSched is the scheduler of one bubble.
type gyreSched struct {
	on            bool // the bubble is scheduled deterministically
	mu            mutex
	running       guintptr // the holder of the run token; 0 if the bubble is idle
	gyreQueue              // the runnable goroutines without the token, oldest first
	preempted     gyrePreempted
	holds         gyreHolds
	preemptTo     int        // 1 plus the queue index of the target of a pending preemption, or 0
	random        gyreStream // decides which goroutine runs next and when it is preempted
	blocked       [3]int     // the number of blocked goroutines, indexed by gyreWaitBubble, gyreWaitIO and gyreWaitLock
	externalWake  bool       // an external event woke the head of the queue
	idleCount     uint64     // how often no goroutine was runnable
	delays        int        // the number of delays that gyrePickDelay injected in this run
	totalLag      int64      // the total delay that gyrePickLag injected in this run
	testStart     int64      // the virtual time at which the test began
	lastLockCheck int64      // the virtual time at which gyreCheckStuck last looked for a deadlock
	enableAll     bool       // treat all pending operations as enabled, so that they block, see gyreExhaustiveIdle
}

// gyreInit maps the shared memory that the environment names and seeds the main goroutine's random stream. It runs
// before any package is initialised. Without shared memory the process is not simulated, although it may still get
// real-time delays.
func gyreInit() {
	// GYRE_JOIN is the socket through which a child process joins a simulation. The next three are descriptors, or
	// negative if unset: the scheduler's shared memory (BOARD), the messages to and from the simulator (WIRE), and
	// the socket for passing control (TURNS).
	gyreEnv.join = gyreTakeEnv("GYRE_JOIN") // child processes must not inherit these variables
	sharedFD := gyreAtoi(gyreTakeEnv("GYRE_BOARD"))
	gyreEnv.wire, gyreEnv.handoff = gyreAtoi(gyreTakeEnv("GYRE_WIRE")), gyreAtoi(gyreTakeEnv("GYRE_TURNS"))
	if sharedFD < 0 && gyreEnv.join != "" {
		sharedFD = gyreJoin()
	}
	if sharedFD < 0 { // GYRE_JOSTLE is the seed of the real-time delays, if there are to be any
		gyreInitRealDelays(gyreAtoi(gyreTakeEnv("GYRE_JOSTLE")))
		return
	}
	mem := gyreMapShared(sharedFD, unsafe.Sizeof(gyreSharedMem{}))
	if mem == nil {
		throw("gyre: cannot map the shared memory")
	}
	gyreUseSharedMem((*gyreSharedMem)(mem))
}

// gyreUseSharedMem makes the process a simulated one, with the configuration in shared.
func gyreUseSharedMem(shared *gyreSharedMem) {
	gyre.shared = shared
	gyreHost.sleep = timeSleep
	// Without mixing, related seeds could yield the same stream, shifted by one position.
	getg().gyreRandom = gyreStream(gyreMix(gyre.shared.seed))
}

// gyreOpenBubble turns on the deterministic scheduler for a new bubble and gives the run token to the caller.
// While any bubble is open the collector stops the world, because concurrent marking and sweeping depend on
// timing.
//
// A bubble is a group of goroutines with a virtual clock, as in testing/synctest. Only the goroutine that holds the
// run token may run.
func gyreOpenBubble(b *synctestBubble) {
	if gyre.shared == nil {
		return
	}
	if gyre.shared.bubbles == 0 { // With the race detector, the runtime has already drawn some numbers.
		gyreBaseline.beforeScheduler = getg().gyreRandom - gyreStream(gyreMix(gyre.shared.seed))
	}
	gyre.shared.bubbles++
	gyre.active++
	scheduler := &b.gyre
	scheduler.random = gyreStream(getg().gyreRandom.next())
	scheduler.running.set(getg())
	scheduler.testStart = b.now
	debug.gcstoptheworld = 2 // both mark and sweep with the world stopped
	scheduler.on = true
}

// gyreCloseBubble turns off the scheduler of a bubble in which only the root still runs. After the last bubble the
// collector is concurrent again.
func gyreCloseBubble(b *synctestBubble) {
	if b.gyre.on {
		b.gyre.on = false
		gyre.active--
		if gyre.active == 0 {
			debug.gcstoptheworld = 0
		}
	}
}

// gyreInitGoroutine prepares the new goroutine gp for the deterministic scheduler. Its random stream is seeded from its
// creator's, so it does not depend on the interleaving. If gp is in a bubble that this scheduler runs, it also gets the
// ID by which schedules refer to it.
func gyreInitGoroutine(gp, creator *g) {
	b := gp.bubble
	if b != nil && creator == creator.m.g0 { // started by a timer, on an arbitrary thread
		creator = b.root
	}
	gp.gyreRandom = gyreStream(creator.gyreRandom.next())
	// The runtime recycles a g, so clear what an earlier goroutine has left in it.
	gp.gyreID, gp.gyreOps, gp.gyreAccesses = 0, 0, 0
	gp.gyrePoints, gp.gyreCritical, gp.gyreDraws = 0, 0, 0
	gp.gyreAccount = creator.gyreAccount
	if b != nil && b.gyre.on {
		gyre.lastID++
		gp.gyreID = gyre.lastID
		gyrePickMemoryPoint(gp) // choose the first memory access at which gp is preempted or yields
		gyreRecordCreation(gp, creator)
	}
}

// gyreRecordCreation writes the creation of gp to each of the logs that this run keeps.
func gyreRecordCreation(gp, creator *g) {
	// An exhaustive search must know that all steps of gp come after this step of its creator.
	if gyreExhaustive() {
		gyreLogWake(gyreOpStart, gp)
	}
	// The report of a replay shows the position of the go statement.
	if isReplay := gyre.shared.replay != 0; isReplay {
		gp.gyreCreatedAt = gyreFrame{}
		found := gyreUserFrames(creator, 1) // it fills gyre.frames
		if found > 0 {
			gp.gyreCreatedAt = gyre.frames[0]
		}
	}
	// People read the trace. Saved schedules need the other log, to identify gp by its go statement.
	gyreTraceStep("starts", creator, uint64(gp.gyreID), 0, "")
	gyreLogStart(gp, creator)
}

// gyreEnqueue intercepts runqput for gp, which has just become runnable. If another goroutine holds the run token,
// it appends gp to the bubble's run queue and returns true. Otherwise gp takes the token, and the caller must put
// it on Go's own run queue. It returns false for goroutines outside simulated bubbles.
//
// A bubble is a group of goroutines with a virtual clock, as in testing/synctest. Only the goroutine that holds the
// run token may run.
func gyreEnqueue(gp *g) bool {
	b := gp.bubble
	if b == nil || !b.gyre.on {
		return false
	}
	gyreNoteRunnable(gp)
	scheduler := &b.gyre
	lock(&scheduler.mu)
	// gp no longer counts as blocked. Reset its kind of wait to the default.
	scheduler.blocked[gp.gyreWaitKind]--
	gp.gyreWaitKind = gyreWaitBubble
	if gyreExhaustive() && gp != b.root && scheduler.running.ptr() != gp {
		gyreLogWake(gyreOpWake, gp)
	}
	getsToken := scheduler.running == 0 || scheduler.running.ptr() == gp
	if getsToken {
		scheduler.running.set(gp)
	} else {
		scheduler.push(gp)
	}
	unlock(&scheduler.mu)
	return !getsToken
}

// gyreYield moves gp, which stays runnable, to the end of its bubble's run queue and passes the run token on. It
// serves both Gosched and preemption. It returns false, and does nothing, if gp is not in a simulated bubble.
//
// A bubble is a group of goroutines with a virtual clock, as in testing/synctest. Only the goroutine that holds the
// run token may run.
func gyreYield(gp *g) bool {
	b := gp.bubble
	if b == nil || !b.gyre.on {
		return false
	}
	scheduler := &b.gyre
	lock(&scheduler.mu)
	if scheduler.running.ptr() != gp {
		throw("gyre: a goroutine without the turn yields")
	}
	scheduler.push(gp)
	// Note for likelyLockHolder whether gp yields of its own accord, as it would while it waits for a spin lock. preemptTo
	// is 0 unless gp is being preempted.
	scheduler.preempted.voluntary = scheduler.preemptTo == 0
	unlock(&scheduler.mu)
	b.gyrePassToken(gp)
	return true
}

// gyreReleaseToken passes the run token on after its holder gp has blocked, or has exited (waitReasonZero). A
// goroutine that waits for the runtime itself, such as for the collector, keeps the token: those waits depend on
// timing and must not affect the interleaving.
//
// Only the goroutine that holds the run token may run.
func gyreReleaseToken(b *synctestBubble, gp *g, why waitReason) {
	if b == nil || !b.gyre.on || b.gyre.running.ptr() != gp {
		return
	}
	waitKind := gyreWaitBubble
	switch {
	case why == waitReasonIOWait:
		waitKind = gyreWaitIO
	case why.isMutexWait():
		waitKind = gyreWaitLock
	case why == waitReasonZero, why.isIdleInSynctest(), why.isChanWait(), why.isSyncWait(), why == waitReasonSemacquire:
		// gp has exited, or waits for another goroutine or a timer.
	default:
		// gp waits for the runtime and keeps the token.
		return
	}
	if gyreTracing() {
		gyreTraceStep("waits", gp, 0, 0, why.String())
	}
	gyreObserveStop(gp, why)
	if why == waitReasonZero {
		gyre.shared.work.accesses += uint64(gp.gyreAccesses)
	}
	gp.gyrePolls, gp.gyreWaitKind, gp.gyreBlockedAt = 0, waitKind, b.now
	b.gyre.blocked[waitKind]++
	b.gyrePassToken(gp)
}

// gyrePassToken performs a context switch: gp has blocked, yielded or exited, and the next goroutine gets the run
// token, which is the exclusive right to run. The choice is added to the hash of the interleaving and, unless it is the
// default, recorded for replay.
//
// If no goroutine is runnable, it wakes the caller of synctest.Wait or else the root, the goroutine that advances the
// bubble's virtual clock and fires its timers.
func (b *synctestBubble) gyrePassToken(gp *g) {
	const queueHead = 0 // the index in the run queue of the goroutine that runs next by default
	scheduler := &b.gyre
	gyre.shared.progress++ // the process is not stuck
	gyreNoteStop(b, gp)
	gyreChargeTest(gp)
	if scheduler.n == 0 { // the run queue is empty
		gyreLogStop(gp) // a log of the places at which goroutines stop must have this one too, although no choice follows
	}
	// The switch may take virtual time. If a timer becomes due by that, the root runs next, to fire it.
	if wokeRoot := b.gyreChargeSwitch(gp); wokeRoot {
		return
	}

	// Choose the next goroutine.
	lock(&scheduler.mu)
	var next *g
	if scheduler.externalWake {
		// An event outside the bubble has woken this goroutine. That is not recorded, because it is not deterministic: how
		// often a pipe wakes its reader depends on the kernel.
		next = scheduler.take(queueHead)
	} else if gyreExhaustive() {
		next = scheduler.takeNextEnabled(gp)
	} else if scheduler.n > 0 {
		// By default gp continues until it stops by itself, and then the head of the queue runs. A preemption deviates from
		// that, and has already chosen the index i in the queue.
		isPreempted := scheduler.preemptTo > 0
		i, byDefault := scheduler.preemptTo-1, gp
		if !isPreempted {
			gp.gyreOps++ // schedules identify this choice by gp and its count of operations
			first := scheduler.defaultNext()
			i, byDefault = scheduler.pickNext(gp, first), scheduler.at(first)
		}
		next = scheduler.take(i)
		gyre.shared.hash = gyreMix(gyre.shared.hash ^ uint64(next.gyreID))
		if isPreempted || next != byDefault {
			gyreRecordSwitch(gp, next, byDefault)
		}
	}
	if next != nil {
		scheduler.holds.release(next)
	}
	scheduler.preemptTo, scheduler.externalWake, scheduler.preempted.voluntary = 0, false, false
	scheduler.running.set(next)
	unlock(&scheduler.mu)
	if next != nil {
		runqput(getg().m.p.ptr(), next, false)
		return
	}

	// The bubble is idle.
	lock(&b.mu)
	b.active++ // as in maybeWakeLocked, the goroutine that is woken decrements this
	// Timers that are already due must fire before synctest.Wait returns.
	wake := b.root
	due := b.timers.wakeTime()
	timerIsDue := due > 0 && due <= b.now
	if b.waiter != nil && !timerIsDue {
		wake = b.waiter
	}
	unlock(&b.mu)
	goready(wake, 0)
}

// pickNext chooses the goroutine that runs after gp, and returns its index in the run queue, which has d.n entries.
// fallback is the default choice: an index, usually that of the head of the queue, or -1 if gp could continue.
//
// With a seed the choice is random. A replay takes the goroutine that the schedule lists for gp's current operation, or
// fallback if none is listed or that one is not runnable.
func (d *gyreSched) pickNext(gp *g, fallback int) int {
	const queueHead = 0
	shared := gyre.shared
	if isSeeded := shared.replay == 0; isSeeded {
		if gyreOutsideWindow() {
			return fallback
		}
		// If gp seems to wait for a spin lock, favour the goroutine that can release it.
		if i := d.likelyLockHolder(); i >= 0 {
			return i
		}
		// In FIFO mode the choice is random only with the probability of a preemption, which is scaled to 1<<32.
		prefersHead := fallback == queueHead && shared.modes&gyreModeFIFO != 0
		if prefersHead && d.random.next()>>32 >= shared.preemptProb {
			return queueHead
		}
		return d.random.below(d.n)
	}
	listedID := gyreLookupSwitch(shared, gp) // 0 if none is listed
	if listedID == gyreHold && fallback < 0 && gp.gyreCritical == 0 {
		d.holds.begin(gp)
		return d.defaultNext()
	}
	for i := 0; listedID > 0 && i < d.n; i++ {
		if d.at(i).gyreID == listedID {
			return i
		}
	}
	return fallback
}

// gyreOutsideWindow reports whether the run has a window, which is a range of its scheduling points, and is not in it.
// There a seed follows the default schedule, and a replay logs and traces nothing. That lets the driver search and
// explain one part of a long run.
//
//go:nosplit
func gyreOutsideWindow() bool {
	shared := gyre.shared
	isOutside := shared.windowTo != 0 && (shared.points < shared.windowFrom || shared.points >= shared.windowTo)
	return isOutside || gyreUndisturbed
}

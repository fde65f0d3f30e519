package runtime

import "unsafe"

// This file is the runtime's part of exhaustive search. Package dpor explores all interleavings of a test with dynamic
// partial-order reduction. For that, each run logs its choice points and its accesses to shared objects, from which
// package dpor computes happens-before. This event log takes the place of the switch descriptions in the shared memory.
//
// There is a scheduling point before each access and nowhere else. A goroutine does not attempt a Mutex.Lock or
// WaitGroup.Wait that would block: it stays in the run queue, disabled, until the operation can succeed. So the order
// in which goroutines arrive at a held lock does not multiply the interleavings.

// The event log consists of 32-bit words, which package overlay parses. The low byte of an event's first word is its
// type, and the higher bits are the kind of choice or access.
const (
	// A choice point continues with the goroutine, its operation count, and the alternatives, terminated by 0.
	gyreEventChoice = 1 + iota
	// An access continues with a number, two words for the object and two for the program counter.
	gyreEventAccess
)

// The kinds of choice points. They must match package dpor.
const (
	gyreChoicePreempt = iota
	gyreChoiceNext
	gyreChoiceSelect
)

// The kinds of accesses. They must match package dpor and the numbers in package sync's gyre.go.
const (
	gyreOpRead = iota
	gyreOpWrite
	gyreOpLock
	gyreOpUnlock
	gyreOpAdd
	gyreOpDone
	gyreOpWait
	gyreOpReadPlain
	gyreOpWritePlain
	gyreOpStart
	gyreOpWake
	gyreOpIdle

	gyreOpDisabled = 1 << 7 // flags an operation that would block
)

// gyreCaseBit marks a gyreSwitch.next that is the number of a select case, counted from 1.
const gyreCaseBit = 1 << 29

// The classes of objects that are read or written. They must match package dpor.
const (
	gyreAtomic = 1 + iota
	_          // files, see package syscall
	gyreSockets
	gyreOtherCase
)

// gyreAccessesMax is more accesses than fit into the log. Beyond it, all that matters is that the run terminates.
const gyreAccessesMax = 50_000

// gyreDPOR is the state of the current run of an exhaustive search.
var gyreDPOR gyreDPORState

type gyreDPORState struct {
	epoch         uint64   // grows with each event other than a plain access
	accesses      uint64   // the number of scheduling points so far
	sinceProgress uint64   // accesses since the last plain write, start, wake-up or idle moment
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

// gyreStackBounds returns the bounds of the running goroutine's stack.
//
//go:linkname gyreStackBounds
//go:nosplit
func gyreStackBounds() (low, high uintptr) { gp := getg(); return gp.stack.lo, gp.stack.hi }

// gyreLogWord appends a word to the event log while recording is on. If the log is full and the run has had a
// choice, it marks the log as overflowed, so that the driver does not claim to have covered all interleavings.
//
// The driver is the process that started this one and reads its results.
func gyreLogWord(w uint32) {
	b := gyre.shared
	// logState is 1 while recording, and 2 after an overflow.
	if b.logState != 1 {
		return
	}
	if e := &gyreDPOR; e.overflow || b.logLen+4 > uint64(len(b.log)-gyreNotesMax) {
		e.overflow = true
		if e.hadChoice {
			b.logState = 2
		}
		return
	}
	(*[len(b.log) / 4]uint32)(unsafe.Pointer(&b.log))[b.logLen/4] = w
	b.logLen += 4
}

// gyreLogAccess appends an access event to the log. Unlike gyreAccess it is not a scheduling point.
//
// An access is an operation op on a shared object, which the search for interleavings analyses later. n is a detail
// that depends on op, such as a size.
func gyreLogAccess(op, n uint32, object, pc uintptr) {
	// After synchronisation, plain accesses that were already logged must be logged again.
	if op != gyreOpReadPlain && op != gyreOpWritePlain {
		gyreDPOR.epoch++
	}
	// A plain write, a start, a wake-up or an idle moment shows that the test is not in a spin loop.
	if op >= gyreOpWritePlain && op <= gyreOpIdle {
		gyreDPOR.sinceProgress = 0
	}
	for _, w := range [...]uint32{gyreEventAccess | op<<8, n, uint32(object), uint32(uint64(object) >> 32), uint32(pc),
		uint32(uint64(pc) >> 32)} {
		gyreLogWord(w)
	}
}

// gyreCountAccess is the scheduling point of an exhaustive search, and does nothing in other runs. It is called before
// the running goroutine performs op on a shared object: it lets the schedule preempt the goroutine, waits until op
// would not block, and logs the access. n is the object's class or, for a WaitGroup, the delta.
//
//go:linkname gyreAccess
func gyreAccess(object unsafe.Pointer, op uint32, n int) {
	if !gyreExhaustive() {
		return
	}
	gp := getg()
	// gyreSkipAccess has asked to ignore this one access.
	if gyreDPOR.skipNext.ptr() == gp {
		gyreDPOR.skipNext = 0
		return
	}
	b := gp.bubble
	if b == nil || !b.gyre.on || gp == gp.m.g0 || gp == b.root || b.gyre.running.ptr() != gp || gp.gyreCritical > 0 {
		return
	}
	if op <= gyreOpWrite && n == gyreAtomic && gyreInsideMapOrPool() {
		return
	}
	if gyreExternal.children > 0 {
		systemstack(func() { gyreNoteIncomplete(gyreExternalReason) })
	}
	if gyreCanPreempt(gp) {
		gp.gyreAwaitEnabled(uintptr(object), op)
	}
	// For WaitGroup.Done, log the counter before the call.
	if op == gyreOpDone {
		n = int(gyreWaitGroupCount(uintptr(object)))
	}
	gyreLogAccess(op, uint32(n), uintptr(object), 0)
}

// gyreAwaitEnabled returns when gp is scheduled to perform op on object. If op would block, gp yields until it is
// enabled. Otherwise, if another goroutine is enabled, this is a choice point at which gp may be preempted. It
// also detects spin loops, which have infinitely many interleavings.
//
// An operation is enabled if it would not block.
func (gp *g) gyreAwaitEnabled(object uintptr, op uint32) {
	const spinLimit, nap = 4_999, 1_000_000 // a prime, so that a loop yields at each of its operations in turn
	d, e := &gp.bubble.gyre, &gyreDPOR
	e.sinceProgress++
	if e.sinceProgress == spinLimit && !e.overflow && d.anyOtherEnabled(gp) {
		gyreNoteSpin()
	}
	e.accesses++
	if e.accesses > gyreAccessesMax && e.accesses%spinLimit == 0 {
		gyreBackOff(nap) // it may be spinning until a timer fires
	}
	gp.gyrePendingObj, gp.gyrePendingOp = object, op
	switch {
	case !d.enabled(gp):
		gyreLogAccess(op|gyreOpDisabled, 0, object, 0)
		mcall(gosched_m)
	case d.anyOtherEnabled(gp):
		gp.gyreOps++
		d.logChoice(gyreChoicePreempt, gp)
		// -1 means that gp continues. preemptTo is 1 plus the queue index of the goroutine to run instead.
		if i := d.pickNext(gp, -1); i >= 0 {
			d.preemptTo = i + 1
			mcall(gosched_m)
		}
	}
	gp.gyrePendingObj = 0
}

// enabled reports whether gp can perform its pending operation without blocking. It reads the state of the Mutex
// or WaitGroup directly, so it depends on their layout.
func (d *gyreSched) enabled(gp *g) bool {
	switch {
	case gp.gyrePendingObj == 0 || d.enableAll:
	case gp.gyrePendingOp == gyreOpLock:
		const locked = 1 // in the first word of a sync.Mutex
		return *(*uint32)(unsafe.Pointer(gp.gyrePendingObj))&locked == 0
	case gp.gyrePendingOp == gyreOpWait:
		return gyreWaitGroupCount(gp.gyrePendingObj) == 0
	}
	return true
}

// gyreWaitGroupCount returns the counter of a sync.WaitGroup, which is the upper half of its first word.
func gyreWaitGroupCount(group uintptr) int32 { return int32(*(*uint64)(unsafe.Pointer(group)) >> 32) }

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

// logChoice logs a choice point of gp with all goroutines that could run next, the default first. At a possible
// preemption these include gp itself.
func (d *gyreSched) logChoice(kind uint32, gp *g) {
	gyreDPOR.epoch++
	choices := 0
	gyreLogWord(gyreEventChoice | kind<<8)
	gyreLogWord(gp.gyreID)
	gyreLogWord(gp.gyreOps)
	if kind == gyreChoicePreempt {
		gyreLogWord(gp.gyreID)
		choices++
	}
	for i := range d.n {
		if o := d.at(i); o != gp && d.enabled(o) {
			gyreLogWord(o.gyreID)
			choices++
		}
	}
	gyreDPOR.hadChoice = gyreDPOR.hadChoice || choices > 1
	// 0 ends the list of goroutines.
	gyreLogWord(0)
}

// takeNextEnabled dequeues the goroutine that runs after gp in an exhaustive search, or returns nil if none is
// enabled. Unless a preemption has already chosen it, this is a choice point. A goroutine that yields is waiting
// for something, so it continues only if no other can.
//
// An exhaustive search runs a test under all its interleavings. A goroutine is enabled if its next operation would
// not block.
func (d *gyreSched) takeNextEnabled(gp *g) (next *g) {
	// i is the queue index that a preemption has chosen, or -1.
	i, byDefault := d.preemptTo-1, gp
	if i < 0 {
		gp.gyreOps++
		i = d.firstEnabled(gp)
		if i < 0 {
			// No other goroutine is enabled. gp itself continues if it is in the queue and enabled.
			i = d.n - 1
			for i >= 0 && (d.at(i) != gp || !d.enabled(gp)) {
				i--
			}
			if i < 0 {
				return nil
			}
			return d.take(i)
		}
		d.logChoice(gyreChoiceNext, gp)
		byDefault = d.at(i)
		i = d.pickNext(gp, i)
	}
	next = d.take(i)
	gyre.shared.hash = gyreMix(gyre.shared.hash ^ uint64(next.gyreID))
	if next != byDefault {
		gyreRecordSwitch(gp, next, byDefault)
	}
	return next
}

// gyreChooseCase makes a select a choice point of an exhaustive search. It logs an access to each channel and, if
// several cases are ready, the alternatives. It then moves the case that the schedule lists, by default the first
// ready one, to the front of selectgo's poll order.
func gyreChooseCase(scases []scase, order []uint16, nsends int) {
	gp := getg()
	if !gyreExhaustive() || gp.bubble == nil || gp.bubble.gyre.running.ptr() != gp || gp.gyreCritical > 0 {
		return
	}
	var ready [64]uint32 // case numbers, from 1; any more make the log incomplete
	n := 0
	for i := range scases {
		c := scases[i].c
		if c == nil {
			continue
		}
		gyreLogAccess(gyreOpWrite, 0, uintptr(unsafe.Pointer(c)), 0)
		// The first nsends cases are sends, and the rest are receives.
		isReady := c.closed != 0 || c.recvq.gyreHasWaiter() || c.qcount < c.dataqsiz
		if i >= nsends {
			isReady = c.closed != 0 || c.sendq.gyreHasWaiter() || c.qcount > 0
		}
		if isReady && n < len(ready) {
			ready[n] = uint32(i + 1)
			n++
		} else if isReady {
			gyreDPOR.overflow = true
		}
	}
	if n == 0 {
		return
	}
	chosen := ready[0]
	if n > 1 {
		gyreDPOR.hadChoice = true
		gp.gyreOps++
		gyreLogWord(gyreEventChoice | gyreChoiceSelect<<8)
		gyreLogWord(gp.gyreID)
		gyreLogWord(gp.gyreOps)
		for _, r := range ready[:n] {
			gyreLogWord(r)
		}
		gyreLogWord(0)
		if listed := gyreLookupSwitch(gyre.shared, gp); listed&gyreCaseBit != 0 {
			chosen = listed &^ gyreCaseBit
			gyreRecordCase(gp, listed)
		}
	}
	for i, o := range order {
		if uint32(o)+1 == chosen {
			order[0], order[i] = order[i], order[0]
		}
	}
}

// gyreHasWaiter reports whether a goroutine waits in q. It skips selects that were woken but are not yet dequeued.
func (q *waitq) gyreHasWaiter() bool {
	s := q.first
	for s != nil && s.isSelect && s.g.selectDone.Load() != 0 {
		s = s.next
	}
	return s != nil
}

// gyreRecordCase records as a switch that gp's select took the case that the schedule listed.
func gyreRecordCase(gp *g, which uint32) {
	shared := gyre.shared
	if shared.recordLen < gyreListMax {
		shared.record[shared.recordLen] = gyreSwitch{gp.gyreID, gp.gyreOps, which, 0}
	}
	shared.recordLen++
	if shared.replay != 0 && shared.driverFD == 0 {
		systemstack(func() { gyreDescribeSwitch(gp, gp) })
	}
}

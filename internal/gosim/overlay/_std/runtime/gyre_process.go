package runtime

import (
	"internal/byteorder"
	"internal/runtime/sys"
	_ "unsafe" // for go:linkname
)

// This file runs a whole program as one synctest bubble.
//
// The bubble opens before the first package is initialised. The program and the simulator run in lockstep: when no
// goroutine is runnable, the process hands over its outgoing messages and its next timer's deadline, and blocks until
// the simulator resumes it with the new virtual time and the messages that have arrived.

// gyreWire is the memory that a simulated host's program shares with the simulator. Outgoing messages are written
// here immediately, so they count even if the program is killed before its next handoff.
//
// The layout must match the offsets in wire.go of package overlay.
type gyreWire struct {
	_            sys.NotInHeap
	now          int64  // in: the virtual time, in nanoseconds since 1970
	skew         int64  // in: the offset of the host's wall clock from it
	signal       uint64 // in: a signal to deliver, or 0
	inLen        uint64 // in: the number of bytes in the array in
	journal      uint64 // in: 1 if the simulator keeps a journal of the disk
	due          int64  // out: when the next timer is due, or 0
	outLen       uint64 // out: the number of bytes in the array out
	full         uint64 // out: 1 if the program only waits for out to be drained, 2 if the power has failed
	faults       uint64 // in: the injected disk faults, see gyreDiskFaults
	syncLatency  int64  // in: how long it takes to sync a file, in nanoseconds
	horizon      int64  // in: the program may run ahead until this time, see gyreRunAhead
	minRoundTrip int64  // in: the minimum time until a message can be answered
	soonLen      uint64 // in: the number of bytes in the array soon
	powerLossIn  uint64 // in: the number of disk operations until the power fails, or 0 for never
	hasSiblings  uint64 // in: 1 if the host runs several processes
	piped        uint64 // out: 1 if the program may have unblocked another process of its host
	index        uint64 // in: the index of this process on its host, from 0
	reply        uint64 // in: the reply to gyreQuery
	parent       uint64 // in: 1 plus the index of the parent process, or 0
	portOffset   uint64 // in: the offset of the first ephemeral port
	silent       uint64 // out: 1 if the program cannot have printed anything since it was resumed
	hasNative    uint64 // in: 1 if the host has processes that are not simulated
	observe      uint64 // in: the kinds of observations that are wanted, see gyreObserved
	_            uint64
	in           [gyreWireIn]byte
	out          [gyreWireOut]byte
	soon         [gyreWireSoon]byte // in: future messages, each wrapped in a record with its arrival time
	unread       [1 << 16]uint64    // out: the connections that have unread data, terminated by 0
	observations gyreObservations
}

const (
	gyreWireIn   = 1 << 20
	gyreWireOut  = 1 << 22
	gyreWireSoon = 1 << 12

	gyreHeaderSize = 16 // length of a record without its body
)

// gyreHost is the state of a process that runs as one bubble.
var gyreHost struct {
	wire       *gyreWire // nil unless the process is a whole program
	bubble     *synctestBubble
	sentBefore uint64         // how much of wire.out was sent before the current virtual time
	soonRead   uint64         // how much of wire.soon has been delivered
	lead       int64          // how far the program's clock is ahead of the simulator's, see gyreTick
	owed       int64          // time charged by gyreChargeTime that has not been slept yet
	handoff    int32          // the socket on which one byte lets the other side run
	signals    guintptr       // the goroutine that waits for signals
	sleep      func(ns int64) // timeSleep, which may allocate, so the compiler does not let Gosched call it directly
}

// gyreReceive delivers the records that have arrived from the simulator. Package net sets it.
//
//go:linkname gyreReceive
var gyreReceive func(records []byte)

// gyreIdleHook is called before virtual time jumps. Package syscall sets it.
//
//go:linkname gyreIdleHook
var gyreIdleHook func()

// gyreWholeProgram reports whether the whole process is one bubble: a simulated host's program, or a standalone
// one.
//
//go:linkname gyreWholeProgram
func gyreWholeProgram() bool { return gyreHost.wire != nil }

// gyreSimulated reports whether the running goroutine is in a deterministically scheduled bubble, where sockets
// are simulated.
//
//go:linkname gyreSimulated
func gyreSimulated() bool {
	b := getg().bubble
	return b != nil && b.gyre.on
}

// gyreOpenProgramBubble puts the main goroutine into a new bubble and starts that bubble's root, if the process is
// a simulated host's program or a standalone one. It runs before user packages are initialised, so all their
// goroutines are in the bubble.
//
// A bubble is a group of goroutines with a virtual clock, as in testing/synctest. The root is the goroutine that
// advances the bubble's virtual clock and fires its timers. A standalone program runs in virtual time on its own,
// without a simulator.
func gyreOpenProgramBubble() {
	// The wire is the memory shared with the simulator. A standalone program gets a private one.
	var wire *gyreWire
	if fd := gyreEnv.wire; fd >= 0 {
		wire = gyreMapWire(fd)
	} else if gyreStandalone() {
		wire = gyrePrivateWire()
	} else {
		return
	}
	// The two goroutines are the main one and the root.
	b := &synctestBubble{id: bubbleGen.Add(1), total: 2, running: 2, main: getg()}
	lockInit(&b.mu, lockRankSynctest)
	lockInit(&b.timers.mu, lockRankTimers)
	b.now = wire.now
	go gyreRoot(b)
	// Wait until the new goroutine has registered itself as the root.
	for b.root == nil {
		Gosched()
	}
	getg().bubble = b
	gyreOpenBubble(b)
	if gyreStandalone() { // so that a schedule can name the main goroutine
		gyre.lastID++
		getg().gyreID = gyre.lastID
	}
	gyreHost.wire, gyreHost.bubble, gyreObserved = wire, b, wire.observe
	gyreResetMetrics()    // discard what the runtime has measured in real time so far
	gyreMaybeActAsSleep() // does not return if this process stands in for sleep(1)
}

// gyreHandOffThread wakes next, the thread of a locked goroutine, and parks the current one. Unlike startlockedm
// it marks the current thread idle first. Otherwise the two would race, and which thread is reused or created next
// would differ between runs.
func gyreHandOffThread(next *m) {
	mp := getg().m
	lock(&sched.lock)
	mput(mp)
	unlock(&sched.lock)
	notewakeup(&next.park)
	mPark()
	acquirep(mp.nextp.ptr())
	mp.nextp = 0
}

// gyreAwaitExitingThreads waits until all exiting threads have left their stacks. The caller, allocm, then always
// reuses that memory, so addresses do not depend on a race between threads.
func gyreAwaitExitingThreads() {
	for busy := gyre.shared != nil; busy; osyield() {
		busy = false
		lock(&sched.lock)
		for mp := sched.freem; mp != nil; mp = mp.freelink {
			busy = busy || mp != getg().m && mp.freeWait.Load() == freeMWait
		}
		unlock(&sched.lock)
	}
}

// gyreInitialEnv returns a variable of the environment with which the process was started.
//
//go:linkname gyreInitialEnv
func gyreInitialEnv(name string) string { return gogetenv(name) }

// gyreEnvNumber reads a number from the environment; -1 if it is not set.
func gyreEnvNumber(name string) int32 { return gyreAtoi(gogetenv(name)) }

// gyreAtoi parses a decimal number without checking it. It returns -1 for the empty string.
func gyreAtoi(text string) int32 {
	if text == "" {
		return -1
	}
	n := int32(0)
	for _, digit := range []byte(text) {
		n = 10*n + int32(digit-'0')
	}
	return n
}

// gyreRoot is the root goroutine of a whole program's bubble, and is woken whenever no other goroutine is
// runnable. It delivers real I/O if any is ready. Otherwise it advances virtual time, by itself or through the
// simulator, and fires the timers that are due.
//
// A bubble is a group of goroutines with a virtual clock, as in testing/synctest. A whole program is a process that
// runs entirely in virtual time.
func gyreRoot(b *synctestBubble) {
	gp := getg()
	gp.bubble = b
	b.root = gp
	for {
		gopark(nil, nil, waitReasonSynctestRun, traceBlockSynctest, 0)
		lock(&b.mu)
		b.active--
		unlock(&b.mu)
		if gyreWakeOneIO() {
			continue
		}
		if gyreIdleHook != nil {
			gyreIdleHook()
		}
		// A standalone program has no simulator. Any other needs it only if no timer is due yet and gyreRunAhead cannot
		// advance the clock by itself. due is 0 if there is no timer.
		if gyreStandalone() {
			gyreAdvanceTime(b)
		} else if due := b.timers.wakeTime(); (due == 0 || due > b.now) && !gyreRunAhead(due) {
			gyreSyncWithSimulator(b, due)
		}
		// As in synctestRun, timers run on the system stack without a current goroutine.
		systemstack(func() {
			curg := gp.m.curg
			gp.m.curg = nil
			b.timers.check(b.now, b)
			gp.m.curg = curg
		})
	}
}

// gyreSyncWithSimulator tells the simulator when the next timer is due and blocks until it is resumed. It then
// adopts the new virtual time and delivers the signal and messages that have arrived.
func gyreSyncWithSimulator(b *synctestBubble, due int64) {
	w := gyreHost.wire        // the memory shared with the simulator
	w.due = gyreWakeTime(due) // on the simulator's clock; 0 if there is no timer
	// Without a system call the program cannot have printed anything, so the simulator need not look for output.
	if !gyreMadeSyscall && gyreSeesAllSyscalls() {
		w.silent = 1
	}
	gyreHandOff() // blocks while the simulator runs

	// Begin a new turn: nothing has been sent, none of the messages announced in advance (w.soon) has been delivered, and
	// no system call has been made.
	w.outLen, gyreHost.soonRead, gyreMadeSyscall = 0, 0, false
	b.now = max(b.now, w.now+gyreHost.lead) // the program's clock stays ahead of the simulator's by lead
	if w.signal != 0 {
		gyreDeliverSignal(uint32(w.signal))
	}
	gyreWakeForRealSignal() // a process that is not simulated, such as a shell, may have sent one too
	if w.inLen > 0 && gyreReceive != nil {
		gyreReceive(w.in[:w.inLen])
	}
}

// gyreRunAhead is an optimisation: it advances the virtual time of an idle program without the cost of handing control
// to the simulator, and reports whether it could. It jumps to the next timer, whose deadline is due (0 for none), or to
// the arrival of the next message that the simulator has announced in advance, in wire.soon.
//
// The jump is safe only before wire.horizon, up to which the simulator guarantees that nothing else wakes the program.
// Each jump is reported to the simulator, so that it can later tell when each message was sent.
//
// b.now and due are on the program's clock, which is ahead of the simulator's by gyreHost.lead. All other times are on
// the simulator's.
func gyreRunAhead(due int64) bool {
	const (
		ranAhead    = 19      // the kind of record that reports a jump, overlay.RanAhead
		maxSent     = 1 << 11 // bytes sent; if the program ran ahead for longer, it would seem stuck
		microsecond = 1000    // the resolution of the simulator's clock
		none        = 0       // in the place of a time
	)
	wire, b := gyreHost.wire, gyreHost.bubble
	// A message that the program has sent since its last jump may provoke an answer, which the horizon does not cover.
	if sentSinceLastJump := wire.outLen > gyreHost.sentBefore; sentSinceLastJump {
		earliestAnswer := b.now - gyreHost.lead + wire.minRoundTrip
		wire.horizon = min(wire.horizon, earliestAnswer)
	}

	// Find the time to jump to: that of the timer or of the next announced message, whichever is first.
	timerAt := gyreWakeTime(due)
	jumpTo := (timerAt + microsecond - 1) / microsecond * microsecond // rounded up
	var message []byte
	if anyAnnounced := gyreHost.soonRead < wire.soonLen; anyAnnounced {
		const lengthOffset, arrivalOffset = 4, 8 // in the header of a record
		record := wire.soon[gyreHost.soonRead:wire.soonLen]
		switch messageAt := int64(byteorder.LEUint64(record[arrivalOffset:])); {
		case timerAt == none || messageAt < jumpTo:
			jumpTo, message = messageAt, record[gyreHeaderSize:][:byteorder.LEUint32(record[lengthOffset:])]
		case messageAt == jumpTo: // only the simulator can decide which is first
			jumpTo = none
		}
	}
	canJump := jumpTo != none && jumpTo < wire.horizon && wire.outLen <= maxSent
	if !canJump {
		gyreHost.sentBefore = 0 // the caller hands control to the simulator, which empties wire.out
		return false
	}

	// Tell the simulator of the jump, make it, and deliver the message.
	var scheduleHash [8]byte
	byteorder.LEPutUint64(scheduleHash[:], gyre.shared.hash)
	gyreSend(ranAhead, uint64(timerAt), scheduleHash[:])
	gyreHost.sentBefore = wire.outLen
	b.now = max(b.now, jumpTo+gyreHost.lead)
	if message != nil {
		gyreHost.soonRead += gyreHeaderSize + uint64(len(message))
		gyreReceive(message)
	}
	return true
}

// gyreNoteOutput is called when the program prints. The simulator timestamps output at the next handoff, so the
// program must not run ahead before then.
//
//go:linkname gyreNoteOutput
//go:nosplit
func gyreNoteOutput() {
	if gyreHost.wire != nil {
		gyreHost.wire.horizon, gyreMadeSyscall = 0, true
	}
}

// gyreSysmonDelay returns how many microseconds sysmon sleeps. Sysmon takes the P from goroutines that compute or
// block for long, which on a busy machine happens at random. A whole program does not need it, so there this
// function never returns. In other simulated tests it runs rarely, for goroutines outside the bubble.
func gyreSysmonDelay(delay uint32) uint32 {
	for gyreEnv.wire >= 0 && gyre.shared != nil || gyreStandalone() {
		usleep(1_000_000_000)
	}
	if gyre.shared != nil {
		return 100_000
	}
	return delay
}

// gyreSend appends a record about connection conn to the messages for the simulator. A standalone program has no
// simulator, and only notes for the driver that it listened on a port or needed something that is not simulated.
//
// A standalone program runs in virtual time on its own, without a simulator. The driver is the process that started
// this one and reads its results.
//
//go:linkname gyreSend
func gyreSend(kind uint32, conn uint64, body []byte) {
	const hangUp, unsupported, listens = 2, 3, 17 // overlay.HangUp, overlay.Unsupported, overlay.Listens
	if gyreStandalone() {
		if kind == unsupported || kind == listens {
			gyre.shared.uses |= gyreUsedPort
		}
		if kind == unsupported {
			gyreNote(body)
			gyreReportObstacle()
		}
		return
	}
	w := gyreHost.wire // the memory shared with the simulator
	// Up to the time w.horizon, the program may advance its clock by itself and take messages that the simulator has
	// announced in advance. After a hang-up those may never arrive, so withdraw that permission.
	if kind == hangUp {
		w.horizon = 0
	}
	copy(gyreReserveRecord(kind, conn, uint64(len(body))), body)
	w.outLen += uint64(gyreHeaderSize + len(body)) // last, so that a kill cannot leave a partial record
}

// gyreReserveRecord writes the header of the next outgoing record, flushing first if it would not fit, and returns
// the space for its body. The caller fills that and then adds the record's length to wire.outLen.
func gyreReserveRecord(kind uint32, conn, size uint64) []byte {
	w := gyreHost.wire
	if w.outLen+gyreHeaderSize+size > gyreWireOut {
		gyreFlush()
	}
	gyreObserve(gyreSawRecordOut, uint64(kind), conn, w.outLen, 0)
	b := w.out[w.outLen:][:gyreHeaderSize+size]
	byteorder.LEPutUint32(b, kind)
	byteorder.LEPutUint32(b[4:], uint32(size))
	byteorder.LEPutUint64(b[8:], conn)
	return b[gyreHeaderSize:]
}

// gyreFlush lets the simulator process the outgoing records without advancing virtual time.
func gyreFlush() {
	w := gyreHost.wire
	w.full = 1
	gyreHandOff()
	w.full, w.outLen, w.horizon = 0, 0, 0
}

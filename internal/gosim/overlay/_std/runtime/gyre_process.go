package runtime

import (
	"internal/byteorder"
	"internal/runtime/sys"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// A whole program as one synctest bubble.
//
// The bubble opens before the first package is initialised. When none of its goroutines can run, the process tells the
// simulator what it sends and when its next timer is due, and waits for the answer: what time it is, and what arrived.

// gyreWire is the memory that a played program shares with the simulator. What it sends is written here at once, so it
// counts even if the program is killed before it waits again.
//
// Package overlay reads and writes the same words.
type gyreWire struct {
	_      sys.NotInHeap
	now    int64  // input: the time, in nanoseconds since 1970
	ahead  int64  // input: how much later it is on the host's clock
	signal uint64 // input: a signal, or 0
	got    uint64 // input: the length of in
	syncs  uint64 // input: 1 if the simulator keeps a journal of the disk
	due    int64  // output: when the next timer is due, or 0
	sent   uint64 // output: the length of out
	full   uint64 // output: 1 if the program only waits for room in out, 2 if the power has failed
	faults uint64 // input: what is wrong with the disk, see gyreFaults
	slow   int64  // input: how long it takes to sync a file, in nanoseconds
	until  int64  // input: only its own timers and what is in soon wake the program before then, unless it sends something
	answer int64  // input: how long an answer takes, at least
	coming uint64 // input: the length of soon
	fuse   uint64 // input: the power fails in the middle of this operation on the disk from now on; 0 is none
	family uint64 // input: 1 if the host runs several programs
	piped  uint64 // output: 1 if the program may have done something that another one of its host waits for
	number uint64 // input: of this program on its host, from 0
	child  uint64 // input: the number of the program that it has just started, or 1 if a signal has found its program
	parent uint64 // input: the number of the program that has started it, from 1; 0 is none
	port   uint64 // input: the system begins so far behind its first port when it chooses one
	silent uint64 // output: 1 if the program cannot have printed anything since it went on
	_      [3]uint64
	in     [gyreWireIn]byte
	out    [gyreWireOut]byte
	soon   [gyreWireSoon]byte // records of the kind Alone: what arrives at a later time is the body
	unread [1 << 16]uint64    // output: connections with data that nobody has read, up to the first 0
}

const (
	gyreWireIn   = 1 << 20
	gyreWireOut  = 1 << 22
	gyreWireSoon = 1 << 12

	gyreHeader = 16 // length of a record without its body
)

// gyreHost is the state of a played program.
var gyreHost struct {
	wire    *gyreWire // nil: the program is not played
	bubble  *synctestBubble
	told    uint64         // how much of out was sent before the present time
	heard   uint64         // how much of soon has arrived
	lead    int64          // how far the program is ahead of the simulator, see gyreTick
	owes    int64          // the time that its system calls took, and that has not passed yet
	turns   int32          // a socket: one byte says that the other side may go on
	signals guintptr       // the goroutine that waits for signals
	sleep   func(ns int64) // timeSleep, which the compiler does not let Gosched call: it may allocate memory
}

// gyreReceive takes what arrived. Package net sets it.
//
//go:linkname gyreReceive
var gyreReceive func(records []byte)

// gyreYields is called before time passes. Package syscall sets it.
//
//go:linkname gyreYields
var gyreYields func()

// gyreHosted reports whether the process is a played program.
//
//go:linkname gyreHosted
func gyreHosted() bool { return gyreHost.wire != nil }

// gyreSimulated reports whether the sockets of the running goroutine are simulated: in a played program, and in the
// bubbles of a played test.
//
//go:linkname gyreSimulated
func gyreSimulated() bool {
	b := getg().bubble
	return b != nil && b.gyre.on
}

// gyreProcess makes a played program one bubble. The caller is the main goroutine.
func gyreProcess() {
	var w *gyreWire
	if fd := gyreWires.wire; fd >= 0 {
		w = gyreShared(fd)
	} else if gyreAlone() {
		w = gyrePrivate()
	} else {
		return
	}
	b := &synctestBubble{id: bubbleGen.Add(1), total: 2, running: 2, main: getg()}
	lockInit(&b.mu, lockRankSynctest)
	lockInit(&b.timers.mu, lockRankTimers)
	b.now = w.now
	go gyreRoot(b)
	for b.root == nil {
		Gosched()
	}
	getg().bubble = b
	gyreOpen(b)
	if gyreAlone() { // so that a schedule can name the main goroutine
		gyre.born++
		getg().gyreID = gyre.born
	}
	gyreHost.wire, gyreHost.bubble = w, b
	gyreMeasured()
	gyreTool()
}

// gyreShared maps the memory that the program shares with its simulator.
func gyreShared(fd int32) *gyreWire {
	const mapShared = 1
	p, err := mmap(nil, unsafe.Sizeof(gyreWire{}), _PROT_READ|_PROT_WRITE, mapShared, fd, 0)
	if err != 0 {
		throw("gyre: cannot map the wire of version GYRE-VERSION") // package overlay puts it there
	}
	closefd(fd)
	gyreHost.turns = gyreWires.turns
	linux.Syscall6(gyreCallFcntl, uintptr(gyreHost.turns), gyreSetFlags, gyreCloseOnExec, 0, 0, 0)
	return (*gyreWire)(p)
}

// gyreThread lets the thread of a locked goroutine go on instead of this one. This one is idle before that, not soon
// after: otherwise the next thread that is needed would be this one in some runs, and another or a new one in others.
func gyreThread(next *m) {
	mp := getg().m
	lock(&sched.lock)
	mput(mp)
	unlock(&sched.lock)
	notewakeup(&next.park)
	mPark()
	acquirep(mp.nextp.ptr())
	mp.nextp = 0
}

// gyreEnded waits for threads that are about to end. The caller takes their memory for a new one.
func gyreEnded() {
	for busy := gyre.board != nil; busy; osyield() {
		busy = false
		lock(&sched.lock)
		for mp := sched.freem; mp != nil; mp = mp.freelink {
			busy = busy || mp != getg().m && mp.freeWait.Load() == freeMWait
		}
		unlock(&sched.lock)
	}
}

// gyreEnvNumber reads a number from the environment; -1 if it is not set.
func gyreEnvNumber(name string) int32 { return gyreToNumber(gogetenv(name)) }

func gyreToNumber(text string) int32 {
	if text == "" {
		return -1
	}
	n := int32(0)
	for _, digit := range []byte(text) {
		n = 10*n + int32(digit-'0')
	}
	return n
}

// gyreRoot is the goroutine that runs when no other can.
func gyreRoot(b *synctestBubble) {
	gp := getg()
	gp.bubble = b
	b.root = gp
	for {
		gopark(nil, nil, waitReasonSynctestRun, traceBlockSynctest, 0)
		lock(&b.mu)
		b.active--
		unlock(&b.mu)
		if gyrePoll() {
			continue
		}
		if gyreYields != nil {
			gyreYields()
		}
		if gyreAlone() {
			gyreIdle(b)
		} else if due := b.timers.wakeTime(); (due == 0 || due > b.now) && !gyreAhead(due) {
			gyreTurn(b, due)
		}
		systemstack(func() {
			curg := gp.m.curg
			gp.m.curg = nil
			b.timers.check(b.now, b)
			gp.m.curg = curg
		})
	}
}

// gyreTurn tells the simulator when the next timer is due, and takes what it answers.
func gyreTurn(b *synctestBubble, due int64) {
	w := gyreHost.wire
	w.due = gyreDue(due)
	if !gyreCalls && gyreSeesAll() {
		w.silent = 1
	}
	gyreWait()
	w.sent, b.now, gyreHost.heard, gyreCalls = 0, max(b.now, w.now+gyreHost.lead), 0, false
	if w.signal != 0 {
		gyreSignalled(uint32(w.signal))
	}
	gyreShelled()
	if w.got > 0 && gyreReceive != nil {
		gyreReceive(w.in[:w.got])
	}
}

// gyreAhead lets time pass until the next timer is due or the next message arrives, if it is known that nothing else
// wakes the program before. Otherwise it returns false. The simulator hears of it later: a record separates what is
// sent before from what is sent after.
func gyreAhead(due int64) bool {
	const alone = 19     // overlay.Alone
	const room = 1 << 11 // of out; if a program stayed away for longer, the simulator would take it for stuck
	w, b := gyreHost.wire, gyreHost.bubble
	if w.sent > gyreHost.told {
		w.until = min(w.until, b.now-gyreHost.lead+w.answer)
	}
	due = gyreDue(due)
	at := (due + 999) / 1000 * 1000 // the simulator counts microseconds
	var message []byte
	if gyreHost.heard < w.coming {
		next := w.soon[gyreHost.heard:w.coming]
		switch arrives := int64(byteorder.LEUint64(next[8:])); {
		case due == 0 || arrives < at:
			at, message = arrives, next[gyreHeader:][:byteorder.LEUint32(next[4:])]
		case arrives == at: // the simulator decides which is first
			at = 0
		}
	}
	if at == 0 || at >= w.until || w.sent > room {
		gyreHost.told = 0
		return false
	}
	var schedule [8]byte
	byteorder.LEPutUint64(schedule[:], gyre.board.schedule)
	gyreSend(alone, uint64(due), schedule[:])
	gyreHost.told, b.now = w.sent, max(b.now, at+gyreHost.lead)
	if message != nil {
		gyreHost.heard += gyreHeader + uint64(len(message))
		gyreReceive(message)
	}
	return true
}

// gyreShow is called when the program prints something. For the simulator, a line is printed when it gets the turn. So
// the program gives it the turn before time passes.
//
//go:linkname gyreShow
//go:nosplit
func gyreShow() {
	if gyreHost.wire != nil {
		gyreHost.wire.until, gyreCalls = 0, true
	}
}

// gyreWait lets the simulator go on, until it is the program's turn again. The scheduler does not hear of it, since
// nothing else could run meanwhile.
func gyreWait() {
	var turn byte
	p := noescape(unsafe.Pointer(&turn))
	write1(uintptr(gyreHost.turns), p, 1)
	n := read(gyreHost.turns, p, 1)
	for n == -_EINTR {
		n = read(gyreHost.turns, p, 1)
	}
	if n != 1 {
		exit(3) // the simulator is gone
	}
}

// gyreMonitor returns how long the monitor of the runtime sleeps. The monitor takes the processor from goroutines that
// compute or wait for long, and on a busy machine that would happen at random. A played program needs no monitor, since
// no other goroutine could run anyway. In a test, goroutines outside the bubble may have to.
func gyreMonitor(delay uint32) uint32 {
	for gyreWires.wire >= 0 && gyre.board != nil || gyreAlone() {
		usleep(1_000_000_000)
	}
	if gyre.board != nil {
		return 100_000
	}
	return delay
}

// gyreSend sends a record: its kind, the length of its body, and the connection it belongs to.
//
//go:linkname gyreSend
func gyreSend(kind uint32, conn uint64, body []byte) {
	const hangUp, unknown, listens = 2, 3, 17 // overlay.HangUp, overlay.Unknown, overlay.Listens
	if gyreAlone() {
		if kind == unknown || kind == listens {
			gyre.board.uses |= gyreUsedPort
		}
		if kind == unknown {
			gyreNote(body)
		}
		return
	}
	w := gyreHost.wire
	if kind == hangUp { // what is in soon may not arrive
		w.until = 0
	}
	copy(gyreRoom(kind, conn, uint64(len(body))), body)
	w.sent += uint64(gyreHeader + len(body)) // last, so that a killed program has sent it whole or not at all
}

// gyreRoom returns the room for the body of the next record. The caller fills it, and adds the record to what was sent.
func gyreRoom(kind uint32, conn, size uint64) []byte {
	w := gyreHost.wire
	if w.sent+gyreHeader+size > gyreWireOut {
		gyreFlush()
	}
	b := w.out[w.sent:][:gyreHeader+size]
	byteorder.LEPutUint32(b, kind)
	byteorder.LEPutUint32(b[4:], uint32(size))
	byteorder.LEPutUint64(b[8:], conn)
	return b[gyreHeader:]
}

// gyreFlush lets the simulator read what was sent, in the middle of a step.
func gyreFlush() {
	w := gyreHost.wire
	w.full = 1
	gyreWait()
	w.full, w.sent, w.until = 0, 0, 0
}

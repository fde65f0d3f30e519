package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// A seeded scheduler for the goroutines of a synctest bubble.
//
// One goroutine of the bubble holds the turn. The others that could run wait in the bubble's own queue instead of the
// scheduler's. When the holder blocks, yields or ends, the turn goes on to one of them. Which one, and where the holder
// is interrupted, are choices: drawn from a seed, or listed by whoever repeats a run.
//
// The collector and other work of the runtime may stop the holder. It keeps the turn meanwhile, so that this shows
// nowhere.

// gyreBoard is the memory that a played process shares with the program that started it. The words before "bubbles" are
// input, the others are output. What is written here survives the end of the process, however it ends.
//
// Package overlay reads and writes the same words.
type gyreBoard struct {
	_        sys.NotInHeap
	seed     uint64
	chance   uint64 // of an interruption at an operation that synchronises, of 1<<32
	given    uint64 // 1: make the listed switches and no other
	listed   uint64 // how many switches are listed
	bubbles  uint64 // how many were opened
	schedule uint64 // hash of everything that ran, in its order
	made     uint64 // how many switches there were
	text     uint64 // length of the descriptions
	alone    int64  // input: the time on the clock when the program begins, if it is played without a simulator; else 0
	turns    uint64 // grows while the program gets on
	missing  uint64 // length of what it asked for that is not simulated, which is at the end of words
	modes    uint64 // input: what else the seed decides, see gyreFinely and those after it
	runs     uint64 // input: how often the test is run in this process, each time with another seed; 0 is once
	over     uint64 // how many of these runs are over
	ended    uint64 // the schedule when the test ended; the process goes on a little
	told     uint64 // length of the story; input: 0 if nobody wants it, else 1
	asks     uint64 // input: a socket over which the process asks for the order of each run; 0 is none
	failed   uint64 // output, with asks: 1 if the run has failed, 2 if the process cannot be used again
	logs     uint64 // output: 1 while records are kept, 2 if there was no room for all, 3 if the run is over
	uses     uint64 // output: see gyreUsedChild

	list   [gyreListMax]gyreSwitch // input, in the order of its numbers; or the runs
	record [gyreListMax]gyreSwitch // output, in the order of time
	words  [1 << 20]byte           // a line for each listed switch: who stopped where, and who ran instead
	story  [gyreStoryMax]byte      // see gyreStep
}

// gyreSwitch says that a goroutine ran next that would not have run by itself. By itself, a goroutine runs until it
// blocks, and the one that has waited longest is next.
type gyreSwitch struct {
	goroutine uint32 // that stopped
	operation uint32 // at which of its operations it did
	next      uint32 // the goroutine that ran
	instead   uint32 // of this one
}

const gyreListMax = 1 << 16

// Bits of gyreBoard.modes.
const (
	gyreFinely  = 1 << iota // goroutines are interrupted at more operations: gyreFine is called there
	gyreHeld                // some are held up
	gyreSlow                // the machine stands still for a moment, and timers fire while goroutines can run
	gyreLeaks               // a test fails if it leaves a goroutine behind that nobody can wake
	gyreClock               // the clock is as in this release, see gyreFormer
	gyrePlainly             // goroutines are also interrupted between plain reads and writes
	gyreWorkers             // with gyreLeaks: only who waits for a lock counts
	gyreActive              // with gyreLeaks: who still works counts, too
	gyreRarely              // who has waited longest is next, but for a chance
	gyreOrders              // the run is one of all orders, see gyre_orders.go
)

// gyre is the state of a played process.
var gyre struct {
	board  *gyreBoard               // nil: this process is not played
	ready  bool                     // package initialisation is over
	active int                      // bubbles that are open
	born   uint32                   // goroutines of bubbles so far
	frames [gyreFramesMax]gyreFrame // what gyreWhere returns

	telling bool // gyreWrite writes into the story

	processors int // that a program which is alone believes it uses; 0 if it has not said
}

// gyreSched is the scheduler of one bubble.
type gyreSched struct {
	on        bool
	mu        mutex
	turn      guintptr
	gyreQueue // runnable goroutines without the turn, oldest first
	stops     gyreStops
	next      int        // place in the queue of the goroutine that interrupts the running one, counted from 1
	random    gyreStream // decides which goroutine runs, and when it is interrupted
	outside   [3]int     // goroutines that wait, by what for: gyreInside, gyreReal, gyreLock
	woken     bool       // something outside has woken the first in the queue
	idle      uint64     // how often no goroutine could run
	delays    int        // that the seed has drawn
	lost      int64      // the time that gyreLag has taken since the test began,
	begun     int64      // which was then
	looked    int64      // when gyreStuck last looked for locks that nobody releases
	shut      bool       // whoever stands before a lock tries to take it, see gyre_orders.go
}

// gyreStart maps the board. It runs before any package is initialised.
func gyreStart() {
	gyreWires.join = gyreTakeEnv("GYRE_JOIN") // none of these is for programs that this one starts
	fd := gyreToNumber(gyreTakeEnv("GYRE_BOARD"))
	gyreWires.wire, gyreWires.turns = gyreToNumber(gyreTakeEnv("GYRE_WIRE")), gyreToNumber(gyreTakeEnv("GYRE_TURNS"))
	if fd < 0 && gyreWires.join != "" {
		fd = gyreJoin()
	}
	if fd < 0 {
		gyreJostleFrom(gyreToNumber(gyreTakeEnv("GYRE_JOSTLE")))
		return
	}
	const mapShared = 1
	p, err := mmap(nil, unsafe.Sizeof(gyreBoard{}), _PROT_READ|_PROT_WRITE, mapShared, fd, 0)
	if err != 0 {
		throw("gyre: cannot map the board")
	}
	closefd(fd)
	gyre.board = (*gyreBoard)(p)
	gyreHost.sleep = timeSleep
	// Mixed: otherwise the next seed would draw the same numbers, one earlier.
	getg().gyreRandom = gyreStream(gyreMix(gyre.board.seed))
}

// gyreOpen gives a new bubble its scheduler. The caller, who becomes the bubble's root, holds the turn.
func gyreOpen(b *synctestBubble) {
	if gyre.board == nil {
		return
	}
	gyre.board.bubbles++
	gyre.active++
	d := &b.gyre
	d.random = gyreStream(getg().gyreRandom.draw())
	d.turn.set(getg())
	d.begun = b.now
	debug.gcstoptheworld = 2
	d.on = true
}

// gyreClose ends the scheduler of a bubble in which nothing runs any more but its root.
func gyreClose(b *synctestBubble) {
	if b.gyre.on {
		b.gyre.on = false
		gyre.active--
		if gyre.active == 0 {
			debug.gcstoptheworld = 0
		}
	}
}

// gyreBorn gives a new goroutine its random numbers and, in a bubble, its number.
func gyreBorn(gp, creator *g) {
	b := gp.bubble
	if b != nil && creator == creator.m.g0 { // a timer starts it, on whatever thread is there
		creator = b.root
	}
	gp.gyreRandom = gyreStream(creator.gyreRandom.draw())
	gp.gyreID, gp.gyreOperation, gp.gyreAccesses = 0, 0, 0 // of an earlier goroutine, perhaps
	gp.gyreAsked, gp.gyreOurs = 0, 0
	if b != nil && b.gyre.on {
		gyre.born++
		gp.gyreID = gyre.born
		gyreNextStop(gp)
		if gyreEach() {
			gyreCalled(gyreToStart, gp)
		}
		if gyre.board.given != 0 {
			gp.gyreFrom = gyreFrame{}
			if gyreWhere(creator, 1) > 0 {
				gp.gyreFrom = gyre.frames[0]
			}
		}
		gyreStep("starts", creator, uint64(gp.gyreID), 0, "")
	}
}

// gyreQueued reports whether gp, which has just become runnable, has to wait for the turn. If not, it has it now.
func gyreQueued(gp *g) bool {
	b := gp.bubble
	if b == nil || !b.gyre.on {
		return false
	}
	d := &b.gyre
	lock(&d.mu)
	d.outside[gp.gyreWaits]--
	gp.gyreWaits = gyreInside
	if gyreEach() && gp != b.root && d.turn.ptr() != gp {
		gyreCalled(gyreToWake, gp)
	}
	free := d.turn == 0 || d.turn.ptr() == gp
	if free {
		d.turn.set(gp)
	} else {
		d.push(gp)
	}
	unlock(&d.mu)
	return !free
}

// gyreYield lets another goroutine run, if gp is scheduled by a seed. gp stays runnable.
func gyreYield(gp *g) bool {
	b := gp.bubble
	if b == nil || !b.gyre.on {
		return false
	}
	d := &b.gyre
	lock(&d.mu)
	if d.turn.ptr() != gp {
		throw("gyre: a goroutine without the turn yields")
	}
	d.push(gp)
	d.stops.yields = d.next == 0
	unlock(&d.mu)
	b.gyrePass(gp)
	return true
}

// gyreGone takes the turn from gp, which has blocked or ended. What it waits for matters: while it waits for the
// runtime, it keeps the turn.
func gyreGone(b *synctestBubble, gp *g, why waitReason) {
	if b == nil || !b.gyre.on || b.gyre.turn.ptr() != gp {
		return
	}
	waits := gyreInside
	switch {
	case why == waitReasonIOWait:
		waits = gyreReal
	case why.isMutexWait():
		waits = gyreLock
	case why == waitReasonZero, why.isIdleInSynctest(), why.isChanWait(), why.isSyncWait(), why == waitReasonSemacquire:
	default:
		return
	}
	if gyreTells() {
		gyreStep("waits", gp, 0, 0, why.String())
	}
	gp.gyrePolls, gp.gyreWaits, gp.gyreSince = 0, waits, b.now
	b.gyre.outside[waits]++
	b.gyrePass(gp)
}

// gyrePass hands the turn on. If no goroutine can run, the bubble is idle: then whoever waits for that is woken, or its
// root, which lets time pass.
func (b *synctestBubble) gyrePass(gp *g) {
	d := &b.gyre
	gyre.board.turns++
	if b.gyreWorked(gp) {
		return
	}
	lock(&d.mu)
	var next *g
	if d.woken { // no decision of the schedule: how often a pipe wakes its reader depends on the real system
		next = d.take(0)
	} else if gyreEach() {
		next = d.pass(gp)
	} else if d.n > 0 {
		i := d.next - 1
		if i < 0 {
			gp.gyreOperation++
			i = d.choose(gp, 0)
		}
		instead := gp // it would have gone on
		if d.next == 0 {
			instead = d.at(0)
		}
		next = d.take(i)
		gyre.board.schedule = gyreMix(gyre.board.schedule ^ uint64(next.gyreID))
		if i > 0 || d.next > 0 {
			gyreRecord(gp, next, instead)
		}
	}
	d.next, d.woken, d.stops.yields = 0, false, false
	d.turn.set(next)
	unlock(&d.mu)
	if next != nil {
		runqput(getg().m.p.ptr(), next, false)
		return
	}
	lock(&b.mu)
	b.active++
	wake := b.root
	if w := b.timers.wakeTime(); b.waiter != nil && !(w > 0 && w <= b.now) {
		wake = b.waiter
	}
	unlock(&b.mu)
	goready(wake, 0)
}

// choose returns the place in the queue of the goroutine that runs after gp. If none is listed, it returns otherwise.
func (d *gyreSched) choose(gp *g, otherwise int) int {
	board := gyre.board
	if board.given == 0 {
		if i := d.owner(); i >= 0 {
			return i
		}
		if otherwise == 0 && board.modes&gyreRarely != 0 && d.random.draw()>>32 >= board.chance {
			return 0
		}
		return d.random.below(d.n)
	}
	next := gyreListed(board, gp)
	for i := 0; next > 0 && i < d.n; i++ {
		if d.at(i).gyreID == next {
			return i
		}
	}
	return otherwise
}

// gyreListed returns the goroutine that is listed to run after the present operation of gp, or 0.
func gyreListed(board *gyreBoard, gp *g) uint32 {
	from, to := uint64(0), board.listed
	for from < to {
		i := (from + to) / 2
		s := &board.list[i]
		switch {
		case s.goroutine == gp.gyreID && s.operation == gp.gyreOperation:
			return s.next
		case s.goroutine < gp.gyreID || s.goroutine == gp.gyreID && s.operation < gp.gyreOperation:
			from = i + 1
		default:
			to = i
		}
	}
	return 0
}

// gyreRecord records a switch.
func gyreRecord(gp, next, instead *g) {
	board := gyre.board
	if board.made < gyreListMax {
		board.record[board.made] = gyreSwitch{gp.gyreID, gp.gyreOperation, next.gyreID, instead.gyreID}
	}
	board.made++
	if board.given != 0 && board.asks == 0 {
		gyreDescribe(gp, next)
	}
}

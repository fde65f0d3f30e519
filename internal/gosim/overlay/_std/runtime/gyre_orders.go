package runtime

import "unsafe"

// Package orders plays every order of a test. For that, a run tells where something else could have happened, and what
// its goroutines touch. These records take the place of the descriptions. After each run, the process asks for the next
// order.
//
// Another goroutine may run before each touch, and nowhere else. Whoever would have to wait for a mutex or a WaitGroup
// does not try: it stands before it until that is possible. So it does not matter who tried first.

// Records are words. Package overlay reads them.
const (
	// A choice: this and the kind of the point in the bits from 8 on, the goroutine there, its operation, and all that
	// could go on, up to a 0.
	gyreChoice = 1 + iota
	// A touch: this and the way in the bits from 8 on, a number, and two words each for the object and the place.
	gyreTouches
)

// Kinds of points, as in package orders.
const (
	gyreInterrupts = iota
	gyrePasses
	gyreSelects
)

// Ways of touching an object, as in package orders.
const (
	gyreToRead = iota
	gyreToWrite
	gyreToLock
	gyreToUnlock
	gyreToAdd
	gyreToTake
	gyreToWait
	gyreToReadPlain
	gyreToWritePlain
	gyreToStart
	gyreToWake
	gyreToPass

	gyreNotYet = 1 << 7 // it is not possible yet
)

const gyreCase = 1 << 29 // in a list of switches, in the place of the next goroutine: the case of a select, from 1

// What is read or written, as in package orders.
const (
	gyreAtom = 1 + iota
	_        // files, see package syscall
	gyreSockets
	gyreDeserted
)

// gyreTouchesMax is more than the records have room for. Beyond it, all that matters is that the run ends.
const gyreTouchesMax = 50_000

// gyreEvery is the state of a run that is one of all orders.
var gyreEvery gyreRound

type gyreRound struct {
	epoch   uint64   // grows with each record but those of plain touches
	touches uint64   // so far
	vain    uint64   // since a variable was written last, or a goroutine was started or woken
	chose   bool     // there was a choice
	full    bool     // records were dropped; without a choice that does not matter
	unseen  guintptr // see gyreUnseen
	wound   uintptr  // see gyreWound
}

// gyreEach reports whether the run is one of all orders.
//
//go:linkname gyreEach
//go:nosplit
func gyreEach() bool { return gyre.board != nil && gyre.board.modes&gyreOrders != 0 }

// gyreStack returns where the stack of the running goroutine is.
//
//go:linkname gyreStack
//go:nosplit
func gyreStack() (low, high uintptr) { gp := getg(); return gp.stack.lo, gp.stack.hi }

// gyreWord adds a word to the records, if they are kept.
func gyreWord(w uint32) {
	b := gyre.board
	if b.logs != 1 {
		return
	}
	if e := &gyreEvery; e.full || b.text+4 > uint64(len(b.words)-gyreNotes) {
		e.full = true
		if e.chose {
			b.logs = 2
		}
		return
	}
	(*[len(b.words) / 4]uint32)(unsafe.Pointer(&b.words))[b.text/4] = w
	b.text += 4
}

func gyreTouched(how, n uint32, object, place uintptr) {
	if how != gyreToReadPlain && how != gyreToWritePlain {
		gyreEvery.epoch++
	}
	if how >= gyreToWritePlain && how <= gyreToPass {
		gyreEvery.vain = 0
	}
	for _, w := range [...]uint32{gyreTouches | how<<8, n, uint32(object), uint32(uint64(object) >> 32), uint32(place),
		uint32(uint64(place) >> 32)} {
		gyreWord(w)
	}
}

// gyreTouch is called before the running goroutine touches an object that others may use. Another one may go first.
//
//go:linkname gyreTouch
func gyreTouch(object unsafe.Pointer, how uint32, n int) {
	if !gyreEach() {
		return
	}
	gp := getg()
	if gyreEvery.unseen.ptr() == gp {
		gyreEvery.unseen = 0
		return
	}
	b := gp.bubble
	if b == nil || !b.gyre.on || gp == gp.m.g0 || gp == b.root || b.gyre.turn.ptr() != gp || gp.gyreOurs > 0 {
		return
	}
	if how <= gyreToWrite && n == gyreAtom && gyreInSync() {
		return
	}
	if gyreOutside.children > 0 {
		systemstack(func() { gyreBeyond(gyreWorld) })
	}
	if gyreHolds(gp) {
		gp.gyreStand(uintptr(object), how)
	}
	if how == gyreToTake {
		n = int(gyreCounter(uintptr(object)))
	}
	gyreTouched(how, uint32(n), uintptr(object), 0)
}

// gyreStand lets another goroutine go first, and returns when the operation is possible.
func (gp *g) gyreStand(object uintptr, how uint32) {
	const patience, nap = 4_999, 1_000_000 // a prime, so that a loop rests at each of its operations in turn
	d, e := &gp.bubble.gyre, &gyreEvery
	e.vain++
	if e.vain == patience && !e.full && d.others(gp) {
		gyreLoops()
	}
	e.touches++
	if e.touches > gyreTouchesMax && e.touches%patience == 0 {
		gyreRest(nap) // it may go on for ever
	}
	gp.gyreBefore, gp.gyreHow = object, how
	switch {
	case !d.open(gp):
		gyreTouched(how|gyreNotYet, 0, object, 0)
		mcall(gosched_m)
	case d.others(gp):
		gp.gyreOperation++
		d.tell(gyreInterrupts, gp)
		if i := d.choose(gp, -1); i >= 0 {
			d.next = i + 1
			mcall(gosched_m)
		}
	}
	gp.gyreBefore = 0
}

// open reports whether a goroutine that stands before an operation can do it.
func (d *gyreSched) open(gp *g) bool {
	switch {
	case gp.gyreBefore == 0 || d.shut:
	case gp.gyreHow == gyreToLock:
		const locked = 1 // in the first word of a sync.Mutex
		return *(*uint32)(unsafe.Pointer(gp.gyreBefore))&locked == 0
	case gp.gyreHow == gyreToWait:
		return gyreCounter(gp.gyreBefore) == 0
	}
	return true
}

// gyreCounter returns the counter of a sync.WaitGroup, which is the upper half of its first word.
func gyreCounter(group uintptr) int32 { return int32(*(*uint64)(unsafe.Pointer(group)) >> 32) }

// others reports whether a goroutine could run instead of gp.
func (d *gyreSched) others(gp *g) bool { return d.first(gp) >= 0 }

// first returns the place in the queue of the first goroutine that could run instead of gp, or -1.
func (d *gyreSched) first(gp *g) int {
	for i := range d.n {
		if o := d.at(i); o != gp && d.open(o) {
			return i
		}
	}
	return -1
}

// tell records who could go on.
func (d *gyreSched) tell(kind uint32, gp *g) {
	gyreEvery.epoch++
	choices := 0
	gyreWord(gyreChoice | kind<<8)
	gyreWord(gp.gyreID)
	gyreWord(gp.gyreOperation)
	if kind == gyreInterrupts {
		gyreWord(gp.gyreID)
		choices++
	}
	for i := range d.n {
		if o := d.at(i); o != gp && d.open(o) {
			gyreWord(o.gyreID)
			choices++
		}
	}
	gyreEvery.chose = gyreEvery.chose || choices > 1
	gyreWord(0)
}

// pass returns who goes on after a goroutine that was interrupted, has blocked, ended or yielded, or nil if nobody can.
// Whoever yields waits for something, so it goes on by itself only if no other can.
func (d *gyreSched) pass(gp *g) (next *g) {
	i, usual := d.next-1, gp
	if i < 0 {
		gp.gyreOperation++
		i = d.first(gp)
		if i < 0 {
			for i = d.n - 1; i >= 0 && (d.at(i) != gp || !d.open(gp)); i-- {
			}
			if i < 0 {
				return nil
			}
			return d.take(i)
		}
		d.tell(gyrePasses, gp)
		usual = d.at(i)
		i = d.choose(gp, i)
	}
	next = d.take(i)
	gyre.board.schedule = gyreMix(gyre.board.schedule ^ uint64(next.gyreID))
	if next != usual {
		gyreRecord(gp, next, usual)
	}
	return next
}

// gyreSelect lets a select take one of its cases that are ready, and by itself the first one.
func gyreSelect(scases []scase, order []uint16, nsends int) {
	gp := getg()
	if !gyreEach() || gp.bubble == nil || gp.bubble.gyre.turn.ptr() != gp || gp.gyreOurs > 0 {
		return
	}
	var ready [64]uint32 // counted from 1; more are left to themselves
	n := 0
	for i := range scases {
		c := scases[i].c
		if c == nil {
			continue
		}
		gyreTouched(gyreToWrite, 0, uintptr(unsafe.Pointer(c)), 0)
		can := c.closed != 0 || c.recvq.gyreWaits() || c.qcount < c.dataqsiz
		if i >= nsends {
			can = c.closed != 0 || c.sendq.gyreWaits() || c.qcount > 0
		}
		if can && n < len(ready) {
			ready[n] = uint32(i + 1)
			n++
		} else if can {
			gyreEvery.full = true
		}
	}
	if n == 0 {
		return
	}
	take := ready[0]
	if n > 1 {
		gyreEvery.chose = true
		gp.gyreOperation++
		gyreWord(gyreChoice | gyreSelects<<8)
		gyreWord(gp.gyreID)
		gyreWord(gp.gyreOperation)
		for _, r := range ready[:n] {
			gyreWord(r)
		}
		gyreWord(0)
		if listed := gyreListed(gyre.board, gp); listed&gyreCase != 0 {
			take = listed &^ gyreCase
			gyreRecordCase(gp, listed)
		}
	}
	for i, o := range order {
		if uint32(o)+1 == take {
			order[0], order[i] = order[i], order[0]
		}
	}
}

// gyreWaits reports whether somebody waits in the queue of a channel. A select stays there a while after it is woken.
func (q *waitq) gyreWaits() bool {
	s := q.first
	for s != nil && s.isSelect && s.g.selectDone.Load() != 0 {
		s = s.next
	}
	return s != nil
}

func gyreRecordCase(gp *g, which uint32) {
	board := gyre.board
	if board.made < gyreListMax {
		board.record[board.made] = gyreSwitch{gp.gyreID, gp.gyreOperation, which, 0}
	}
	board.made++
	if board.given != 0 && board.asks == 0 {
		systemstack(func() { gyreDescribe(gp, gp) })
	}
}

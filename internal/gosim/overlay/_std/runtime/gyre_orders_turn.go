package runtime

import "unsafe"

// What goroutines do to each other where every order is played, besides touching the same things.

// gyreCalled records that a goroutine has started or woken another one, or that a timer has.
func gyreCalled(how uint32, gp *g) {
	switch by := gp.bubble.gyre.turn.ptr(); by {
	case nil: // synctest.Wait returns
		gyreTouched(gyreToPass, 0, 0, 0)
		gyreHanded(gp, 1)
	case gp.bubble.root:
		gyreTouched(how, 1, uintptr(gp.gyreID), 0)
	default:
		for s := gp.waiting; s != nil && s.isSelect; s = s.waitlink { // it waits at none of its channels any more
			gyreTouched(gyreToWrite, gyreDeserted, uintptr(unsafe.Pointer(s.c.get())), 0)
		}
		gyreTouched(how, 0, uintptr(gp.gyreID), 0)
	}
}

// gyreHanded records that a goroutine gets the turn without a choice. idle is 1 if nobody had it.
func gyreHanded(gp *g, idle uint32) {
	if gp.gyreID != 0 {
		gyreTouched(gyreToWake, idle, uintptr(gp.gyreID), 0)
		gyreOnly(gp.gyreID)
	}
}

// gyreOnly records a point at which only one goroutine can go on.
func gyreOnly(who uint32) {
	for _, w := range [...]uint32{gyreChoice | gyrePasses<<8, 0, 0, who, 0} {
		gyreWord(w)
	}
}

// gyreStarted is called after a go statement. The new goroutine may go first.
func gyreStarted() {
	switch {
	case gyreCaller() == 0:
	case getg().bubble == nil:
		gyreBeyond("it starts a goroutine outside its bubble")
	default:
		gyreTouch(nil, gyreToRead, 0)
	}
}

// gyreStays reports whether a call of Gosched does nothing but let others go first in some orders. Go promises no more.
func gyreStays(caller uintptr) bool {
	if gyre.board.modes&gyreRarely != 0 || !gyreHolds(getg()) || gyreWhose(caller) != gyreOfProgram {
		return false
	}
	gyreTouch(nil, gyreToRead, 0)
	return true
}

// gyreUnseen says that the next touch of the running goroutine makes no difference.
//
//go:linkname gyreUnseen
func gyreUnseen() {
	if gyreEach() {
		gyreEvery.unseen.set(getg())
	}
}

// gyreLoops notes that the running goroutine asks for something again and again.
func gyreLoops() { gyreBeyond("it waits in a loop") }

// gyreBeyond notes why not all orders can be played, and where the running goroutine is.
func gyreBeyond(why string) {
	if !gyreWatches || gyre.board.missing > 0 {
		return
	}
	gp := getg()
	systemstack(func() {
		var note [512]byte
		var digits [20]byte
		n := copy(note[:], why)
		if gp != gp.m.g0 && gyreWhere(gp, 1) > 0 {
			f := gyre.frames[0]
			n += copy(note[n:], " at ")
			n += copy(note[n:], f.file.text())
			n += copy(note[n:], ":")
			n += copy(note[n:], itoa(digits[:], uint64(f.line)))
		}
		gyreNote(note[:n])
	})
}

// gyreStands is called when nobody can run. Time passes until the next timer is due. But if goroutines stand before a
// lock that nobody will release, as far as that can be seen, they try to take it, and block as they would by
// themselves. It reports whether it has seen to either.
func (b *synctestBubble) gyreStands(due int64) bool {
	d := &b.gyre
	if d.outside[gyreReal] > 0 {
		gyreBeyond(gyreWorld)
	}
	gyreEvery.touches++
	if d.n > 0 && !d.shut && (due == 0 || b.done || gyreEvery.touches > gyreTouchesMax) {
		d.shut = true
		return true
	}
	gyreTouched(gyreToPass, 0, 0, 0)
	switch {
	case due == 0 || b.done || gyreOutside.children > 0:
		return false
	case b != gyreHost.bubble:
		unlock(&b.mu)
		defer lock(&b.mu)
	case due > b.now:
		due += gyreLate()
	}
	return b.gyreTies(max(due, b.now))
}

const gyreWorld = "it has a child process, or waits for a pipe"

package runtime

import "unsafe"

// In an exhaustive search, a timer that is due while goroutines are runnable is fired by a goroutine of its own. So the
// search covers the interleavings in which another goroutine first stops the timer, or completes the select that waits
// for it. Until it fires, such a detached timer is in no heap and keeps its deadline.

// gyreGo calls f in a new goroutine. Package testing sets it, because a goroutine that the runtime starts belongs
// to no bubble.
//
//go:linkname gyreGo
var gyreGo func(f func(unsafe.Pointer), with unsafe.Pointer)

// gyreAccess is the scheduling point before a timer is stopped, reset or fired. A timer with a channel is
// identified with that channel, so that these operations conflict with receives.
func (t *timer) gyreAccess() {
	object := unsafe.Pointer(t)
	if t.isChan {
		object = efaceOf(&t.arg).data
	}
	gyreAccess(object, gyreOpWrite, 0)
}

// gyreFiringRaces reports whether t is due and the moment of its firing can be observed. That is not so for a
// sleep, whose end only makes a goroutine runnable, nor for a channel that nobody waits on, which checks the clock
// when it is read.
func (t *timer) gyreFiringRaces(now int64) bool {
	_, starts := t.arg.(func())
	sends := t.blocked > 0
	return t.isFake && t.when > 0 && t.when <= now && (starts || sends) && gyreGo != nil
}

// gyreBeginSet is called before the program sets a timer, and gyreEndSet afterwards.
func (t *timer) gyreBeginSet() *timer {
	gyreDPOR.timerBeingSet = uintptr(unsafe.Pointer(t))
	return t
}

// gyreSkipsHeap reports whether t is being set and is already due, so that gyreEndSet will detach it.
func (t *timer) gyreSkipsHeap() bool {
	return gyreDPOR.timerBeingSet == uintptr(unsafe.Pointer(t)) && t.isFake && t.gyreFiringRaces(getg().bubble.now)
}

// gyreEndSet is called after the program has set a timer. It detaches the timer if that is already due.
func (t *timer) gyreEndSet() {
	if t.gyreSkipsHeap() {
		t.gyreDetach()
	}
	gyreDPOR.timerBeingSet = 0
	if gyreWholeProgram() {
		gyreNoteShortWait(t.when - gyreHost.bubble.now)
	}
}

// gyreNoteShortWait marks the search as incomplete if the program waits so briefly that on a real machine the wait
// could end while other goroutines are still running.
func gyreNoteShortWait(ns int64) {
	if ns > 0 && ns < gyreWakeLatency() && gyreWholeProgram() {
		gyreNoteIncomplete("it waits for less than 20 microseconds")
	}
}

// gyreDetachTied reports whether several timers are due by now. If so, it advances virtual time to now and
// detaches those whose firing can be observed, so that the search covers every order in which they fire.
//
// A detached timer is fired by a goroutine of its own, which the search for interleavings schedules like any other.
func (b *synctestBubble) gyreDetachTied(now int64) bool {
	var tied []*timer
	for _, w := range b.timers.heap {
		if t := w.timer; t.state&timerZombie == 0 && t.when <= now {
			tied = append(tied, t)
		}
	}
	if len(tied) < 2 {
		return false
	}
	b.now = now
	for _, t := range tied {
		if t.gyreFiringRaces(now) {
			t.gyreDetach()
		}
	}
	return true
}

// gyreDetach removes t from the bubble's timer heap, keeping its deadline, and starts a goroutine that fires it.
// The firing can then be scheduled like any other operation.
func (t *timer) gyreDetach() {
	b := getg().bubble
	t.lock()
	// Mark t as a zombie, so that adjust removes it from the heap.
	if t.state&(timerHeaped|timerZombie) == timerHeaped {
		t.state |= timerZombie
		t.ts.zombies.Add(1)
	}
	t.unlock()
	b.timers.lock()
	b.timers.adjust(b.now, true)
	b.timers.unlock()
	gyreGo(gyreFireDetached, unsafe.Pointer(t))
}

// gyreFireDetached is the goroutine of a detached timer. After a scheduling point it fires the timer, unless that
// has been stopped or reset meanwhile.
//
// A detached timer has been taken out of the timer heap, so that its firing can be interleaved with other goroutines.
func gyreFireDetached(detachedTimer unsafe.Pointer) {
	t, b := (*timer)(detachedTimer), getg().bubble
	t.gyreAccess() // the scheduling point
	t.lock()
	// Fire t only if it is still outside the heap and due. Stop sets t.when to 0, and Reset sets it to another time.
	if t.state&timerHeaped == 0 && t.when > 0 && t.when <= b.now {
		gp := getg()
		systemstack(func() {
			gp.m.curg = nil // as in synctestRun: the race detector must see the timer start the goroutine
			t.unlockAndRun(b.now, b)
			gp.m.curg = gp
		})
	} else {
		t.unlock()
	}
	t.maybeAdd() // put t back into the heap if it is to fire again, as a ticker does
}

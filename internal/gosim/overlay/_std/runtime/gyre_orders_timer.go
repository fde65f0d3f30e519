package runtime

import (
	"internal/abi"
	"unsafe"
)

// Where every order is played, a timer that is due while goroutines can run is fired by a goroutine of its own. So
// others may stop it first, or answer the select that waits for it. Until then it is in no heap, and keeps its time.

// gyreGo starts a goroutine. One that the runtime starts itself would belong to no bubble.
//
//go:linkname gyreGo
var gyreGo func(f func(unsafe.Pointer), with unsafe.Pointer)

// gyreTouch is called before a timer is stopped, set again or fired.
func (t *timer) gyreTouch() {
	object := unsafe.Pointer(t)
	if t.gyreSends() {
		object = efaceOf(&t.arg).data
	}
	gyreTouch(object, gyreToWrite, 0)
}

// gyreSends reports whether a timer has a channel. In a module for Go before 1.23, isChan does not say so.
func (t *timer) gyreSends() bool { return t.arg != nil && efaceOf(&t.arg)._type.Kind() == abi.Chan }

// gyreRaces reports whether it matters when a timer fires. The end of a sleep only makes a goroutine runnable, and a
// channel that nobody waits for looks at the clock when it is asked.
func (t *timer) gyreRaces(now int64) bool {
	_, starts := t.arg.(func())
	sends := t.blocked > 0 || t.gyreSends() && !t.isChan
	return t.isFake && t.when > 0 && t.when <= now && (starts || sends) && gyreGo != nil
}

// gyreWound is called before a program sets a timer, and gyreAtOnce afterwards.
func (t *timer) gyreWound() *timer {
	gyreEvery.wound = uintptr(unsafe.Pointer(t))
	return t
}

// gyreLeft reports whether the timer that is being set is left to gyreAtOnce.
func (t *timer) gyreLeft() bool {
	return gyreEvery.wound == uintptr(unsafe.Pointer(t)) && t.isFake && t.gyreRaces(getg().bubble.now)
}

func (t *timer) gyreAtOnce() {
	if t.gyreLeft() {
		t.gyreLoosen()
	}
	gyreEvery.wound = 0
	if gyreHosted() {
		gyreBrief(t.when - gyreHost.bubble.now)
	}
}

// gyreBrief notes a wait that is over while goroutines work, even on a machine that is never late.
func gyreBrief(ns int64) {
	if ns > 0 && ns < gyreLate() && gyreHosted() {
		gyreBeyond("it waits for less than 20 microseconds")
	}
}

// gyreTies gives each timer that is due at a time its goroutine, if there are several. It reports whether there are.
func (b *synctestBubble) gyreTies(now int64) bool {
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
		if t.gyreRaces(now) {
			t.gyreLoosen()
		}
	}
	return true
}

// gyreLoosen takes a timer out of the heap, and starts its goroutine.
func (t *timer) gyreLoosen() {
	b := getg().bubble
	t.lock()
	if t.state&(timerHeaped|timerZombie) == timerHeaped {
		t.state |= timerZombie
		t.ts.zombies.Add(1)
	}
	t.unlock()
	b.timers.lock()
	b.timers.adjust(b.now, true)
	b.timers.unlock()
	gyreGo(gyreFire, unsafe.Pointer(t))
}

// gyreFire fires a timer, unless it has been stopped or set again meanwhile.
func gyreFire(p unsafe.Pointer) {
	t, b := (*timer)(p), getg().bubble
	t.gyreTouch()
	t.lock()
	if t.state&timerHeaped == 0 && t.when > 0 && t.when <= b.now {
		gp := getg()
		systemstack(func() {
			gp.m.curg = nil // as in synctestRun: to the race detector, it is the timer that starts a goroutine
			t.unlockAndRun(b.now, b)
			gp.m.curg = gp
		})
	} else {
		t.unlock()
	}
	t.maybeAdd() // others may still wait for a ticker
}

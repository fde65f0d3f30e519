package runtime

import "unsafe"

// A test that opens no bubble is played as a whole program that is alone: its process is one bubble, and nothing comes
// from other hosts. So no simulator is needed. When no goroutine can run, time passes until the next timer is due.

// gyreAlone reports whether this process is such a program.
//
//go:linkname gyreAlone
func gyreAlone() bool { return gyre.board != nil && gyre.board.alone != 0 }

// gyrePrivate returns the memory that a played program shares with its simulator, for one that has none.
func gyrePrivate() *gyreWire {
	p, err := mmap(nil, unsafe.Sizeof(gyreWire{}), _PROT_READ|_PROT_WRITE, _MAP_ANON|_MAP_PRIVATE, -1, 0)
	if err != 0 {
		throw("gyre: no memory")
	}
	w := (*gyreWire)(p)
	w.now = gyre.board.alone
	return w
}

// gyreIdle lets time pass until a timer is due. No goroutine can run.
func gyreIdle(b *synctestBubble) {
	const pause = 50_000 // nanoseconds
	gyre.board.turns++
	gyreStuck(b)
	switch due := b.timers.wakeTime(); {
	case gyreEach() && b.gyreStands(due):
	case due > b.now:
		if !gyreChildEnds(b, due-b.now) {
			b.now = due + gyreLate()
		}
	case due > 0:
	case b.gyre.outside[gyreReal] > 0:
		notetsleepg(&gyreOutside.rest, pause)
	default:
		fatal("all goroutines are asleep - deadlock!")
	}
}

// gyreOffspring counts the child processes that nobody has waited for.
//
//go:linkname gyreOffspring
func gyreOffspring(more int) {
	gyre.board.uses |= gyreUsedChild | gyreUsesChild
	gyreOutside.children += more
	if gyreOutside.children <= 0 {
		gyre.board.uses &^= gyreUsesChild
	}
}

// gyreChildEnds lets real time pass while there are child processes, until one has ended or said something, or the
// program goes on by itself: it may look now and then whether a child is ready. It reports whether a goroutine can run.
func gyreChildEnds(b *synctestBubble, patience int64) bool {
	const pause, step = 50_000, 50_000_000 // nanoseconds
	if gyreOutside.children <= 0 || gyreFormer() && b.gyre.outside[gyreReal] == 0 {
		return false
	}
	began := nanotime1()
	for took := int64(0); took < patience; took = nanotime1() - began {
		if gyrePoll() {
			if !gyreFormer() { // in whole steps, so that most runs are the same
				b.now += min(patience, (took+step/2)/step*step)
			}
			return true
		}
		notetsleepg(&gyreOutside.rest, pause)
		gyre.board.turns++
	}
	return false
}

// gyreProcessors is GOMAXPROCS. Tests expect that there are some processors, and that a change is there to see.
func gyreProcessors(n int) int {
	if !gyreAlone() {
		return 1
	}
	before := gyre.processors
	if before == 0 {
		before = gyreCPUs
	}
	if n > 0 {
		gyre.processors = n
	}
	return before
}

const gyreCPUs = 4 // of the machine of such a program

const gyreNotes = 1 << 12 // room for what gyreNote tells

// gyreNote tells Gyre that the program asked for something that is not simulated.
func gyreNote(what []byte) {
	board := gyre.board
	if n := uint64(len(what) + 1); board.missing+n <= gyreNotes {
		end := board.words[len(board.words)-gyreNotes:]
		copy(end[board.missing:], what)
		end[board.missing+n-1] = '\n'
		board.missing += n
	}
}

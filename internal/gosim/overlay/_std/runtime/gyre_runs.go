package runtime

import "unsafe"

// One process may run a test many times, each time with another seed. The streams of random numbers and the counters
// begin each time as they would in a process of its own.

// gyreRun is a run of the test. The first four words are input, the others are output.
type gyreRun struct {
	seed, chance, modes uint64
	alone               int64 // as in gyreBoard
	schedule            uint64
	failed              uint64
}

// gyreBegan is the state of the process when the first run began.
var gyreBegan struct {
	random, scheduler gyreStream // how far the streams had got
	born, operation   uint32
	schedule, bubbles uint64
	passed            int64
	failed            uint32
}

// gyreDate returns what was on the clock when the present run began.
//
//go:linkname gyreDate
func gyreDate() int64 {
	if board := gyre.board; board.asks == 0 && board.runs > 0 && board.over < board.runs {
		return board.run(board.over).alone
	}
	return gyre.board.alone
}

func (b *gyreBoard) run(i uint64) *gyreRun { return &(*[1 << 14]gyreRun)(unsafe.Pointer(&b.list))[i] }

// gyreNext begins the next run. Package testing calls it.
//
//go:linkname gyreNext
func gyreNext() {
	board, gp := gyre.board, getg()
	if board == nil {
		return
	}
	defer gyreAnew(gp)
	if b := gyreHost.bubble; b != nil {
		b.gyre.lost, b.gyre.begun = 0, b.now
	}
	if board.runs == 0 || board.over == board.runs {
		return
	}
	if board.asks != 0 {
		gyreAskOrder()
	}
	o, b := &gyreBegan, gyreHost.bubble
	if board.over == 0 {
		o.random = gp.gyreRandom - gyreStream(gyreMix(board.seed))
		if b != nil {
			o.scheduler = b.gyre.random - gyreScheduler(board.seed)
			o.passed = b.now - board.alone
		}
		o.born, o.operation, o.schedule, o.bubbles = gyre.born, gp.gyreOperation, board.schedule, board.bubbles
	}
	r := &gyreRun{seed: board.seed, chance: board.chance, modes: board.modes, alone: board.alone}
	if board.asks == 0 { // else the list has switches
		r = board.run(board.over)
	}
	board.seed, board.chance, board.modes, board.made = r.seed, r.chance, r.modes, 0
	gyre.born, gp.gyreOperation, board.schedule, board.bubbles = o.born, o.operation, o.schedule, o.bubbles
	gp.gyreRandom = gyreStream(gyreMix(board.seed)) + o.random
	if b != nil {
		b.gyre.random, b.gyre.delays, b.gyre.stops = gyreScheduler(board.seed)+o.scheduler, 0, gyreStops{}
		gyreHost.wire.ahead = r.alone + o.passed - b.now
		b.gyre.shut, b.root.gyreOperation = false, 0
	}
}

// gyreScheduler returns the first state of the stream that decides for the bubble of a whole program.
func gyreScheduler(seed uint64) gyreStream {
	first := gyreStream(gyreMix(seed))
	return gyreStream(first.draw())
}

// gyreOver ends a run. It gets how many tests have failed in this process, and reports whether the test has to fail
// because it leaves a goroutine behind that nobody can wake.
//
//go:linkname gyreOver
func gyreOver(failed uint32) bool {
	board := gyre.board
	if board == nil {
		return false
	}
	schedule := board.schedule
	board.ended = schedule
	// In a process of its own the other goroutines would end now. Of all orders, each ends in the same way.
	if b := gyreHost.bubble; b != nil && (board.runs > 0 && b.gyre.n > 0 || gyreEach()) {
		timeSleep(1_000_000)
	}
	if gyreEach() {
		gyreRecorded()
	}
	leaks := gyreAlone() && board.modes&gyreLeaks != 0 && failed == gyreBegan.failed && gyreLeaked()
	if failed > gyreBegan.failed {
		board.failed = 1
	}
	if leaks {
		board.failed = 2
	}
	if board.asks == 0 && board.runs > 0 && board.over < board.runs {
		r := board.run(board.over)
		r.schedule = schedule
		if leaks || failed > gyreBegan.failed {
			r.failed = 1
		}
		board.over++
	} else if board.asks != 0 {
		board.over++
	}
	gyreBegan.failed = failed
	if leaks {
		gyreBegan.failed++
	}
	return leaks
}

package runtime

import _ "unsafe" // for go:linkname

// A goroutine that is interrupted may hold a spin lock. All others ask for it in vain then, and yield. If there are
// many, it would take long until the seed chooses the one that holds it. So a goroutine that yields often passes the
// turn to the one that was interrupted last.

// gyreStops are the goroutines that were interrupted last.
type gyreStops struct {
	g      [16]guintptr
	n      int
	yields bool     // the running goroutine yields by itself
	spared guintptr // this one is not interrupted at its next operation
}

func (s *gyreStops) stopped(gp *g) {
	if s.n == len(s.g) {
		copy(s.g[:], s.g[1:])
		s.n--
	}
	s.g[s.n].set(gp)
	s.n++
}

// owner returns the place in the queue of a goroutine that may hold what the running one asks for, or -1.
func (d *gyreSched) owner() int {
	const near = 64 // it is among the last in the queue, or has run already
	s := &d.stops
	if !s.yields || s.n == 0 || d.random.below(2) == 0 {
		return -1
	}
	s.n--
	for i := d.n - 1; i >= max(0, d.n-near); i-- {
		if d.at(i) == s.g[s.n].ptr() {
			s.spared = s.g[s.n]
			return i
		}
	}
	return -1
}

// gyreSpun counts the calls of gyreSpins within one turn.
var gyreSpun struct{ turn, calls uint64 }

// gyreSpins is called at operations at which no seed interrupts, but which a test may repeat until another goroutine
// has done something. After many of them, the others run.
//
//go:linkname gyreSpins
func gyreSpins() {
	const patience, nap = 1 << 16, 1_000_000
	gp, s := getg(), &gyreSpun
	if !gyreHolds(gp) || gp.gyreOurs > 0 || gyreHosted() && !gyreAlone() {
		return
	}
	if s.turn != gyre.board.turns {
		s.turn, s.calls = gyre.board.turns, 0
	}
	s.calls++
	if s.calls == patience {
		gyreRest(nap)
	}
}

package runtime

import _ "unsafe" // for go:linkname

// Another goroutine may run between a plain read and a plain write, as on a real machine. That shows mistakes with no
// lock, channel or atomic operation near them.

const gyrePatience = 1 << 22 // accesses, which take about as many nanoseconds

// gyreAccess counts an access to memory that other goroutines may reach, and reports whether one may run before it. It
// is called so often that it has to be inlined.
func gyreAccess(gp *g) bool {
	gp.gyreAccesses++
	return gp.gyreAccesses == gp.gyreStop
}

// Operations of this kind are counted apart, so that there are as few others as without them.
const gyrePlain = 1 << 31

// gyreBetween lets another goroutine run. One that only reads and writes for long may wait for a plain variable to
// change. So now and then it rests.
func gyreBetween(gp *g) {
	if gyre.board == nil {
		return
	}
	gyreNextStop(gp)
	if !gyreHolds(gp) || gp.gyreOurs > 0 {
		return
	}
	if gp.gyreAccesses%gyrePatience == 0 {
		gyreRest(gyrePatience)
		return
	}
	d, others := &gp.bubble.gyre, gp.gyreOperation
	if d.n == 0 {
		return
	}
	gp.gyreOperation = gyrePlain | gp.gyreAccesses
	if i := d.choose(gp, -1); i >= 0 {
		d.next = i + 1
		mcall(gosched_m)
	}
	gp.gyreOperation = others
}

// gyreNextStop chooses the next access before which another goroutine runs. Some mistakes need two switches close to
// each other, others one late in a long loop.
func gyreNextStop(gp *g) {
	board, n := gyre.board, gp.gyreAccesses
	stop := uint32(0)
	if board.given != 0 {
		stop = gyreListedStop(board, gp)
	} else if board.modes&gyrePlainly != 0 {
		z := gyreMix(board.seed ^ uint64(gp.gyreID)<<32 ^ uint64(n))
		longest := [...]uint64{3, 6, 12}[board.seed/4%3] // up to 8, 64 or 4096 accesses
		span := uint32(1) << (z >> 32 % longest)
		stop = n + span + uint32(z>>48)%span
	}
	rest := (n/gyrePatience + 1) * gyrePatience
	if stop == 0 || stop > rest {
		stop = rest
	}
	gp.gyreStop = stop
}

// gyreListedStop returns the next access of a goroutine at which a switch is listed, or 0.
func gyreListedStop(board *gyreBoard, gp *g) uint32 {
	from, to := uint64(0), board.listed
	for from < to {
		i := (from + to) / 2
		s := &board.list[i]
		if s.goroutine < gp.gyreID || s.goroutine == gp.gyreID && s.operation <= gyrePlain|gp.gyreAccesses {
			from = i + 1
		} else {
			to = i
		}
	}
	if from == board.listed || board.list[from].goroutine != gp.gyreID {
		return 0
	}
	return board.list[from].operation &^ gyrePlain
}

// gyreAnew counts the accesses and questions of the goroutine that runs the tests from here, so that it does not matter
// what ran before in this process.
func gyreAnew(gp *g) {
	gp.gyreAccesses, gp.gyreAsked = 0, 0
	gyreNextStop(gp)
}

// gyreChanging is called while a map is being changed. There are few such places, so an interruption is likely.
//
//go:linkname gyreChanging
func gyreChanging() {
	if gyre.board != nil && gyre.board.modes&gyrePlainly != 0 {
		gyreInterrupt([...]uint64{1 << 31, 1 << 29, 1 << 26}[gyre.board.seed/4%3])
	}
}

package runtime

// A busy machine holds goroutines up, and may stand still for a moment. Some seeds play that. In a list of switches,
// such a delay has the place of the goroutine that runs next: one of these bits, and how long it takes.
const (
	gyreHold  = 1 << 31 // the goroutine is held up, while others go on
	gyreStall = 1 << 30 // with gyreHold: all are
	gyreDelay = 1<<30 - 1
)

// gyreDelayed delays a goroutine if the list or the seed says so.
func gyreDelayed(gp *g) bool {
	board := gyre.board
	what := uint32(0)
	if board.given != 0 {
		what = gyreListed(board, gp)
	} else if board.modes&(gyreHeld|gyreSlow) != 0 {
		what = gyreMishap(gp)
	}
	if what&gyreHold == 0 {
		return false
	}
	if board.made < gyreListMax {
		board.record[board.made] = gyreSwitch{gp.gyreID, gp.gyreOperation, what, 0}
	}
	board.made++
	if board.given != 0 {
		systemstack(func() { gyreDescribe(gp, gp) })
	}
	board.schedule = gyreMix(board.schedule ^ uint64(what))
	if took := int64(what&gyreDelay) * 1000; what&gyreStall == 0 {
		gyreHost.sleep(took)
	} else {
		gp.bubble.now += took
		mcall(gosched_m) // timers that are due come first
	}
	return true
}

// gyreMishap draws a delay, or 0. It depends on the operation, not on the order. Whoever starts the test is not
// delayed.
func gyreMishap(gp *g) uint32 {
	const (
		most    = 3  // in a run: tests have timeouts
		longest = 14 // up to 16 ms
	)
	board, d := gyre.board, &gp.bubble.gyre
	rare := [...]uint64{4, 32, 512}[board.seed/5%3]
	if gp.gyreOperation == 1 { // many tests expect that a new goroutine has begun
		rare = 4
	}
	z := gyreMix(board.seed ^ uint64(gp.gyreID)<<32 ^ uint64(gp.gyreOperation))
	if board.modes&gyreHeld != 0 && board.seed%3 != 2 {
		return gyreLag(gp, z)
	}
	if z%rare != 0 || d.delays == most || gp.gyreID == 1 {
		return 0
	}
	d.delays++
	span := uint32(1) << (z >> 32 % longest)
	what := gyreHold | span + uint32(z>>48)%span
	if board.modes&gyreHeld == 0 || board.modes&gyreSlow != 0 && z>>16&1 == 0 {
		what |= gyreStall
	}
	return what
}

// gyreLag draws a delay for a goroutine that gets little of the processor: it is held up again and again. Many tests
// are flaky because the goroutine that checks comes too late, or because another one does.
func gyreLag(gp *g, z uint64) uint32 {
	const (
		free  = 32_000_000 // nanoseconds that all of them may lose,
		share = 4          // and a part of the time of the test
		least = 4          // from 16 microseconds
		spans = 9          // up to 8 ms
	)
	seed, b := gyre.board.seed, gp.bubble
	d, rare := &b.gyre, [...]uint64{2, 8, 32}[seed/5%3]
	if gp.gyreID == 1 || z%rare != 0 || d.lost > free+(b.now-d.begun)/share {
		return 0
	}
	const by = "testing."
	test := funcname(findfunc(gp.startpc))
	if tests := len(test) > len(by) && test[:len(by)] == by; tests != (seed%2 == 0) ||
		!tests && gyreMix(seed^uint64(gp.gyreID))&1 != 0 {
		return 0
	}
	span := uint32(1) << (least + z>>32%spans)
	took := span + uint32(z>>48)%span
	d.lost += int64(took) * 1000
	return gyreHold | took
}

package runtime

import "internal/runtime/atomic"

// Some tests need the real machine: its clock, its sockets and its scheduler. Their process has no board, so nothing is
// simulated. A seed only holds goroutines up at operations that synchronise them, as a busy machine does.

// gyreJostled is the state of such a process.
var gyreJostled struct {
	rare  uint64 // one of so many operations is held up; 0 is none
	began int64
	lost  atomic.Int64 // nanoseconds, by all goroutines
}

// gyreJostleFrom begins to hold goroutines up, if there is a seed.
func gyreJostleFrom(seed int32) {
	if seed > 0 {
		getg().gyreRandom = gyreStream(gyreMix(uint64(seed)))
		gyreJostled.rare, gyreJostled.began = [...]uint64{2, 8, 64}[seed%3], nanotime()
	}
}

// gyreJostle may hold the running goroutine up.
func gyreJostle() {
	const (
		free  = 32_000_000 // nanoseconds that all goroutines may lose,
		share = 4          // and a part of the time of the test
		spans = 11         // up to a millisecond
	)
	j, gp := &gyreJostled, getg()
	if j.rare == 0 || gp.goid == 1 || gp != gp.m.curg || gp.m.p == 0 || !canPreemptM(gp.m) {
		return
	}
	z := gp.gyreRandom.draw()
	if z%j.rare != 0 {
		return
	}
	if now := nanotime(); j.lost.Load() < free+(now-j.began)/share && !isSystemGoroutine(gp, false) {
		usleep(1 << (z >> 32 % spans))
		mcall(gosched_m)
		j.lost.Add(nanotime() - now)
	}
}

// Bits of gyreBoard.uses. They tell whether a test may need the real machine.
const (
	gyreUsedChild = 1 << iota
	gyreUsesChild
	gyreUsedPort
)

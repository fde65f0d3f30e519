package runtime

import _ "unsafe" // for go:linkname

// gyreStartup takes the place of the kernel's random bytes. Hash functions depend on it, so it never changes.
var gyreStartup = [16]byte{0: 1, 8: 1}

// gyreStream is a stream of random numbers. Each goroutine has its own, which begins with a number of the goroutine
// that started it. So no goroutine's numbers depend on when the others run.
type gyreStream uint64

//go:nosplit
func (s *gyreStream) draw() uint64 {
	*s += 0x9e3779b97f4a7c15
	return gyreMix(uint64(*s))
}

// below returns a number less than n, which has at most 32 bits.
//
//go:nosplit
func (s *gyreStream) below(n int) int {
	return int(s.draw() >> 32 * uint64(n) >> 32)
}

// gyreMix is the mixing function of the splitmix64 generator.
//
//go:nosplit
func gyreMix(z uint64) uint64 {
	z += 0x9e3779b97f4a7c15
	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9
	z = (z ^ (z >> 27)) * 0x94d049bb133111eb
	return z ^ (z >> 31)
}

// gyreRandn serves the choices of the runtime that a program can see.
func gyreRandn(n uint32) uint32 {
	if gyre.board == nil {
		return cheaprandn(n)
	}
	return uint32(getg().gyreRandom.below(int(n)))
}

// gyreEntropy serves crypto/rand.
//
//go:linkname gyreEntropy
func gyreEntropy(b []byte) bool {
	if gyre.board == nil {
		return false
	}
	for i := range b {
		b[i] = byte(rand() >> 32)
	}
	return true
}

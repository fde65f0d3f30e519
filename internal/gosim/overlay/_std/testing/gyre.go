package testing

import _ "unsafe" // for go:linkname

//go:linkname gyreTook runtime.gyreTook
func gyreTook(ns int64)

// gyreRounds lets the time pass that a benchmark has worked: computing takes none here.
func gyreRounds(b *B) {
	const round = 100 // nanoseconds
	gyreTook(round * int64(max(b.N, int(b.loop.n))))
}

//go:linkname gyreFinalizes runtime.gyreFinalizes
var gyreFinalizes func(func())

func init() {
	gyreFinalizes = func(all func()) { go func() { all() }() }
}

// gyreNext begins a run of the tests, and gyreOver ends it.
//
//go:linkname gyreNext runtime.gyreNext
func gyreNext()

//go:linkname gyreOver runtime.gyreOver
func gyreOver(failed uint32) (leaks bool)

// gyreBegins begins a test.
//
//go:linkname gyreBegins runtime.gyreBegins
func gyreBegins()

//go:linkname gyreEnds runtime.gyreEnds
func gyreEnds() int64

//go:linkname gyreRecords runtime.gyreRecords
func gyreRecords()

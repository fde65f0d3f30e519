package testing

import (
	"sync"
	_ "unsafe" // for go:linkname
)

//go:linkname gyreChargeTime runtime.gyreChargeTime
func gyreChargeTime(ns int64)

// gyreChargeBenchmark charges virtual time for a benchmark's iterations, because computing takes none.
func gyreChargeBenchmark(b *B) {
	const perIteration = 100 // nanoseconds
	gyreChargeTime(perIteration * int64(max(b.N, int(b.loop.n))))
}

//go:linkname gyreGoFinalizers runtime.gyreGoFinalizers
var gyreGoFinalizers func(func())

func init() {
	gyreGoFinalizers = func(all func()) { go func() { all() }() }
}

// gyreBeginRun begins a run of the tests, and gyreEndRun ends it.
//
//go:linkname gyreBeginRun runtime.gyreBeginRun
func gyreBeginRun()

//go:linkname gyreEndRun runtime.gyreEndRun
func gyreEndRun(failed uint32) (leaks bool)

//go:linkname gyreInBatch runtime.gyreInBatch
func gyreInBatch() bool

// gyreResetRunning gives each run of a batch a new map of the running tests. Its hash function is drawn on first use,
// and decides how many scheduling points a subtest passes. With that of the first run, the others would differ from
// the runs that their seeds have in new processes.
//
//go:norace
func gyreResetRunning() {
	if gyreInBatch() {
		running = sync.Map{}
	}
}

//go:linkname gyreEndLate runtime.gyreEndLate
func gyreEndLate()

// gyreBeginTest resets the random streams and the clock for a top-level test.
//
//go:linkname gyreBeginTest runtime.gyreBeginTest
func gyreBeginTest()

//go:linkname gyreStartLog runtime.gyreStartLog
func gyreStartLog()

// gyreCountMeasurement is called with 1 before allocations or time are measured, and with -1 afterwards.
//
//go:linkname gyreCountMeasurement runtime.gyreCountMeasurement
func gyreCountMeasurement(delta int)

package runtime

import _ "unsafe" // for go:linkname

// gyreNoFinalizers reports whether finalizers and cleanups that the running goroutine sets are ignored. They would
// run at a different moment in each run.
func gyreNoFinalizers() bool { return gyreSimulated() && (!gyreStandalone() || gyreLegacy()) }

// gyreGoFinalizers calls its argument in a new goroutine. Package testing sets it, because a goroutine that the
// runtime starts belongs to no bubble.
//
//go:linkname gyreGoFinalizers
var gyreGoFinalizers func(all func())

// gyreRunFinalizers runs the queued finalizers and cleanups in a goroutine of the bubble. Only runtime.GC calls
// it, so they run at a deterministic moment.
func gyreRunFinalizers() {
	if gyreWholeProgram() && gyreSimulated() && gyreGoFinalizers != nil &&
		(finq != nil || gcCleanups.workUnits.Load() > 0) {
		gyreGoFinalizers(func() {
			runFinalizers()
			runCleanups()
		})
	}
}

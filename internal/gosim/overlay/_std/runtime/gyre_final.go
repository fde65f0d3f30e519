package runtime

import _ "unsafe" // for go:linkname

// gyreEternal reports whether the objects that the running goroutine makes are never finalized.
func gyreEternal() bool { return gyreSimulated() && (!gyreAlone() || gyreFormer()) }

// gyreFinalizes starts the function that it gets. Package testing sets it: what runtime starts is in no bubble.
//
//go:linkname gyreFinalizes
var gyreFinalizes func(all func())

// gyreFinalize finalizes what the collector has found, in a goroutine of the program.
func gyreFinalize() {
	if gyreHosted() && gyreSimulated() && gyreFinalizes != nil && (finq != nil || gcCleanups.workUnits.Load() > 0) {
		gyreFinalizes(func() {
			runFinalizers()
			runCleanups()
		})
	}
}

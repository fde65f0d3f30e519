package runtime

import _ "unsafe" // for go:linkname

// What other packages need to repeat a failure that an earlier release has stored.

// gyreStored reports whether a simulated host repeats such a failure.
//
//go:linkname gyreStored
func gyreStored() bool { return gyreHosted() && gyreFrozen() }

var gyreSawFile bool

// gyreLooksAtFile is called when the program asks for the time of a file. Earlier releases drew a random number the
// first time, and all later numbers depend on that.
//
//go:linkname gyreLooksAtFile
func gyreLooksAtFile() {
	if !gyreSawFile && gyreFormer() {
		gyreSawFile = true
		rand()
	}
}

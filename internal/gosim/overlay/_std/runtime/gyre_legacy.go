package runtime

import _ "unsafe" // for go:linkname

// This file has what other packages need to replay a failure that an earlier release of Gyre saved.

// gyreLegacyHost reports whether this is a simulated host's program in such a legacy replay.
//
//go:linkname gyreLegacyHost
func gyreLegacyHost() bool { return gyreWholeProgram() && gyreClockFrozen() }

var gyreSawFile bool

// gyreLegacyStat is called when the program asks for a file's modification time. Earlier releases consumed a
// random number the first time, so a legacy replay must do so too.
//
//go:linkname gyreLegacyStat
func gyreLegacyStat() {
	if !gyreSawFile && gyreLegacy() {
		gyreSawFile = true
		rand()
	}
}

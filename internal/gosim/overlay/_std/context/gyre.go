package context

import _ "unsafe" // for go:linkname

//go:linkname gyreCountSpin runtime.gyreCountSpin
func gyreCountSpin()

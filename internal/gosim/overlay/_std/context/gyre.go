package context

import _ "unsafe" // for go:linkname

//go:linkname gyreSpins runtime.gyreSpins
func gyreSpins()

package maps

import _ "unsafe" // for go:linkname

//go:linkname gyreWatches runtime.gyreWatches
var gyreWatches bool

//go:linkname gyreUsesMap runtime.gyreUsesMap
//go:noescape
func gyreUsesMap(m *Map, changes bool)

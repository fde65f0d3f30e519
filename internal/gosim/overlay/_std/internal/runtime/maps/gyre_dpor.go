package maps

import _ "unsafe" // for go:linkname

//go:linkname gyreLogging runtime.gyreLogging
var gyreLogging bool

//go:linkname gyreLogMap runtime.gyreLogMap
//go:noescape
func gyreLogMap(m *Map, changes bool)

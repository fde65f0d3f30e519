package maps

import _ "unsafe" // for go:linkname

// gyreChanging is called in the middle of a change.
//
//go:linkname gyreChanging runtime.gyreChanging
func gyreChanging()

package pprof

import _ "unsafe" // for go:linkname

//go:linkname gyreHosted runtime.gyreHosted
func gyreHosted() bool

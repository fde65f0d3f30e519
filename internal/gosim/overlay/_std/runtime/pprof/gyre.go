package pprof

import _ "unsafe" // for go:linkname

//go:linkname gyreWholeProgram runtime.gyreWholeProgram
func gyreWholeProgram() bool

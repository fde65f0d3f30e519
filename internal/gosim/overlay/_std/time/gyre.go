package time

import _ "unsafe" // for go:linkname

// gyrePolled notes that a goroutine asks for something without blocking.
//
//go:linkname gyrePolled runtime.gyrePolled
func gyrePolled()

//go:linkname gyreFine runtime.gyreFine
func gyreFine()

//go:linkname gyreSpan runtime.gyreSpan
func gyreSpan(ns int64)

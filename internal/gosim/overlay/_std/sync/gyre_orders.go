package sync

import "unsafe"

//go:linkname gyreEach runtime.gyreEach
func gyreEach() bool

//go:linkname gyreUnseen runtime.gyreUnseen
func gyreUnseen()

//go:linkname gyrePools runtime.gyrePools
//go:noescape
func gyrePools(pool unsafe.Pointer)

package sync

import "unsafe"

//go:linkname gyreExhaustive runtime.gyreExhaustive
func gyreExhaustive() bool

//go:linkname gyreSkipAccess runtime.gyreSkipAccess
func gyreSkipAccess()

//go:linkname gyreAccessPool runtime.gyreAccessPool
//go:noescape
func gyreAccessPool(pool unsafe.Pointer)

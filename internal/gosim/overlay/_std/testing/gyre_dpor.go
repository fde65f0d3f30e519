package testing

import (
	"time"
	"unsafe"
)

//go:linkname gyreExhaustive runtime.gyreExhaustive
func gyreExhaustive() bool

//go:linkname gyreSkipAccess runtime.gyreSkipAccess
func gyreSkipAccess()

//go:linkname gyreGo runtime.gyreGo
var gyreGo func(f func(unsafe.Pointer), with unsafe.Pointer)

func init() {
	gyreGo = func(f func(unsafe.Pointer), with unsafe.Pointer) { go func() { f(with) }() }
	if gyreExhaustive() { // a process's first timer reads a setting, which would make the first run differ
		time.NewTimer(time.Hour).Stop()
	}
}

package testing

import (
	"time"
	"unsafe"
)

//go:linkname gyreEach runtime.gyreEach
func gyreEach() bool

//go:linkname gyreUnseen runtime.gyreUnseen
func gyreUnseen()

//go:linkname gyreGo runtime.gyreGo
var gyreGo func(f func(unsafe.Pointer), with unsafe.Pointer)

func init() {
	gyreGo = func(f func(unsafe.Pointer), with unsafe.Pointer) { go func() { f(with) }() }
	if gyreEach() { // the first timer of a process reads a setting, and the first run shall be like the others
		time.NewTimer(time.Hour).Stop()
	}
}

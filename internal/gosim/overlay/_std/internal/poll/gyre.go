package poll

import (
	"syscall"
	"unsafe"
)

//go:linkname gyreHosted runtime.gyreHosted
func gyreHosted() bool

//go:linkname gyreAlone runtime.gyreAlone
func gyreAlone() bool

//go:linkname gyrePause runtime.gyrePause
func gyrePause(ns int64)

// gyreReady waits until a read or write would not stop the whole program: a pipe waits for real once the program has
// asked for its descriptor.
func (fd *FD) gyreReady(events int16) {
	question := struct {
		fd            int32
		events, found int16
	}{fd: int32(fd.Sysfd), events: events}
	for fd.isBlocking != 0 && fd.pd.pollable() && gyreHosted() && !gyreAlone() {
		var now syscall.Timespec
		n, _, err := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&question)), 1,
			uintptr(unsafe.Pointer(&now)), 0, 0, 0)
		if n != 0 || err != 0 {
			return
		}
		gyrePause(1_000_000)
	}
}

const (
	gyreReadable = 1
	gyreWritable = 4
)

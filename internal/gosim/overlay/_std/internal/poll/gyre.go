//go:build linux

package poll

import (
	"syscall"
	"unsafe"
)

//go:linkname gyreWholeProgram runtime.gyreWholeProgram
func gyreWholeProgram() bool

//go:linkname gyreStandalone runtime.gyreStandalone
func gyreStandalone() bool

//go:linkname gyreSleep runtime.gyreSleep
func gyreSleep(ns int64)

// gyreAwaitReady sleeps in virtual time until fd is ready for the given poll events. A pipe becomes blocking once the
// program has asked for its descriptor, and a blocking read or write would stop a simulated host's whole program.
func (fd *FD) gyreAwaitReady(events int16) {
	const pollInterval = 1_000_000 // nanoseconds of virtual time
	pollfd := struct {
		fd            int32
		events, found int16
	}{fd: int32(fd.Sysfd), events: events}
	// A whole program that is not standalone is that of a simulated host. A timeout of zero keeps ppoll from blocking.
	for fd.isBlocking != 0 && fd.pd.pollable() && gyreWholeProgram() && !gyreStandalone() {
		var timeout syscall.Timespec
		ready, _, err := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&pollfd)), 1,
			uintptr(unsafe.Pointer(&timeout)), 0, 0, 0)
		if ready != 0 || err != 0 {
			return
		}
		gyreSleep(pollInterval)
	}
}

const (
	gyreReadable = 1
	gyreWritable = 4
)

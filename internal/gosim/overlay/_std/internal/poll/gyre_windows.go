package poll

import (
	"syscall"
	"unsafe"
)

//go:linkname gyreSimulated runtime.gyreSimulated
func gyreSimulated() bool

//go:linkname gyreSleep runtime.gyreSleep
func gyreSleep(ns int64)

var gyrePeekNamedPipe = syscall.NewLazyDLL("kernel32.dll").NewProc("PeekNamedPipe")

// gyreAwaitPipe sleeps in virtual time until a read of fd would not block, if fd is a pipe in a bubble. Windows cannot
// poll an anonymous pipe, and a blocking read would keep the run token from the goroutine that is to write.
func (fd *FD) gyreAwaitPipe() error {
	const shortest, longest = 1000, 100_000_000 // nanoseconds
	if fd.kind != kindPipe || !fd.isBlocking || !gyreSimulated() {
		return nil
	}
	for pause := int64(shortest); !fd.closing(); pause = min(2*pause, longest) {
		var available uint32
		ok, _, _ := gyrePeekNamedPipe.Call(uintptr(fd.Sysfd), 0, 0, 0, uintptr(unsafe.Pointer(&available)), 0)
		if ok == 0 || available > 0 { // the read will report the error, usually the end of the input
			return nil
		}
		gyreSleep(pause)
	}
	return errClosing(fd.isFile)
}

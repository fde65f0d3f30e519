//go:build linux

package syscall

import (
	"internal/runtime/syscall/linux"
	"unsafe"
)

// Package net gives a real socket pair to a program that makes raw reads on a connection. Most programs then only call
// read(2). As an optimisation the received data stays in memory, and is written to the pair only before any other
// system call.

// gyreRawBuf holds the data that the socket pair would contain.
var gyreRawBuf struct {
	held      bool    // the data is here and the pair is empty
	near, far uintptr // the program reads at the near end
	from, to  int
	data      [16 << 10]byte // any pair has room for so much
}

//go:linkname gyreSeesAllSyscalls runtime.gyreSeesAllSyscalls
func gyreSeesAllSyscalls() bool

//go:linkname gyreMadeSyscall runtime.gyreMadeSyscall
var gyreMadeSyscall bool

// gyreBufferRaw keeps b in memory instead of writing it to the empty socket pair, and reports whether it could. It
// charges the same virtual time as the write, so the optimisation does not change a run.
//
//go:linkname gyreBufferRaw
func gyreBufferRaw(pair [2]int, b []byte) bool {
	l := &gyreRawBuf
	if len(b) > len(l.data) || l.from < l.to || gyreUsesInotify || !gyreSeesAllSyscalls() {
		return false
	}
	l.held, l.near, l.far, l.from, l.to = true, uintptr(pair[0]), uintptr(pair[1]), 0, copy(l.data[:], b)
	if len(b) > 0 { // after a real write, gyreAfterSyscall would also call fcntl
		gyreChargeSyscall(gyreSyscallCost(SYS_WRITE, uintptr(len(b))) + gyreSyscallCost(SYS_FCNTL, 0))
	}
	return true
}

// gyreReadRaw emulates read(2) on the near end of the pair from gyreRawBuf. The stack must not grow before the bytes
// are copied to p.
//
//go:nosplit
//go:norace
//go:nocheckptr
func gyreReadRaw(p, size uintptr) (n, _ uintptr, err Errno) {
	l := &gyreRawBuf
	if l.from == l.to {
		n, err = ^uintptr(0), EAGAIN
	} else {
		n = uintptr(copy((*[len(l.data)]byte)(unsafe.Pointer(p))[:min(size, uintptr(len(l.data)))], l.data[l.from:l.to]))
		l.from += int(n)
	}
	gyreChargeSyscall(gyreSyscallCost(SYS_READ, n))
	return n, 0, err
}

// gyreBeforeKernel runs before each system call that reaches the kernel. It notes that a call was made, and writes
// what is left in gyreRawBuf to the real socket pair, where the call might look for it.
//
//go:nosplit
//go:norace
func gyreBeforeKernel() {
	l := &gyreRawBuf
	gyreMadeSyscall = true
	if !l.held {
		return
	}
	if l.from < l.to {
		linux.Syscall6(SYS_WRITE, l.far, uintptr(unsafe.Pointer(&l.data))+uintptr(l.from), uintptr(l.to-l.from), 0, 0, 0)
	}
	l.held, l.from, l.to = false, 0, 0
}

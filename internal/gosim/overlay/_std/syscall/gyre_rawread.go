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
	held                 bool           // the data is here and the pair is empty
	near, far            uintptr        // the descriptors of the pair; the program reads at the near end
	unreadFrom, unreadTo int            // the part of data that the program has not read
	data                 [16 << 10]byte // any pair has room for so much
}

//go:linkname gyreSeesAllSyscalls runtime.gyreSeesAllSyscalls
func gyreSeesAllSyscalls() bool

//go:linkname gyreMadeSyscall runtime.gyreMadeSyscall
var gyreMadeSyscall bool

// gyreBufferRaw is an optimisation for programs that read a simulated connection with their own system calls, for which
// package net gives them one end of a real, empty socket pair. Instead of writing the received data b to the pair, it
// keeps b in gyreRawBuf, from which gyreReadRaw serves the reads. It reports whether it could. It charges the same
// virtual time as the write, so the optimisation does not change a run.
//
//go:linkname gyreBufferRaw
func gyreBufferRaw(pair [2]int, b []byte) bool {
	buf := &gyreRawBuf
	// The data must fit, and earlier data must have been read. The program must not use inotify(7), and all its system
	// calls must go through this package, which moves the data to the pair before the kernel could look.
	if len(b) > len(buf.data) || buf.unreadFrom < buf.unreadTo || gyreUsesInotify || !gyreSeesAllSyscalls() {
		return false
	}
	buf.held, buf.near, buf.far = true, uintptr(pair[0]), uintptr(pair[1]) // the program reads at the near end
	buf.unreadFrom, buf.unreadTo = 0, copy(buf.data[:], b)
	if len(b) > 0 { // charge for the write, and for the fcntl that gyreAfterSyscall would make after it
		gyreChargeSyscall(gyreSyscallCost(SYS_WRITE, uintptr(len(b))) + gyreSyscallCost(SYS_FCNTL, 0))
	}
	return true
}

// gyreReadRaw emulates a non-blocking read(2) of up to size bytes to the address p, from the data that gyreBufferRaw
// holds in memory in place of a socket pair. Its results are those of Syscall. p may point into the stack, so that must
// not grow before the bytes are copied.
//
//go:nosplit
//go:norace
//go:nocheckptr
func gyreReadRaw(p, size uintptr) (n, _ uintptr, err Errno) {
	buf := &gyreRawBuf
	if buf.unreadFrom == buf.unreadTo { // nothing is left to read
		n, err = ^uintptr(0), EAGAIN
	} else {
		// View p as a slice of at most size bytes, and copy the unread data there.
		n = uintptr(copy((*[len(buf.data)]byte)(unsafe.Pointer(p))[:min(size, uintptr(len(buf.data)))],
			buf.data[buf.unreadFrom:buf.unreadTo]))
		buf.unreadFrom += int(n)
	}
	gyreChargeSyscall(gyreSyscallCost(SYS_READ, n))
	return n, 0, err
}

// gyreBeforeKernel runs before each system call that reaches the kernel, and notes that a call was made. As an
// optimisation, data for a program's raw reads is held in gyreRawBuf instead of a real socket pair. The call might look
// for it in the pair, so what is left of it is written there first.
//
//go:nosplit
//go:norace
func gyreBeforeKernel() {
	buf := &gyreRawBuf
	gyreMadeSyscall = true
	if !buf.held {
		return
	}
	if buf.unreadFrom < buf.unreadTo {
		linux.Syscall6(SYS_WRITE, buf.far, uintptr(unsafe.Pointer(&buf.data))+uintptr(buf.unreadFrom),
			uintptr(buf.unreadTo-buf.unreadFrom), 0, 0, 0)
	}
	buf.held, buf.unreadFrom, buf.unreadTo = false, 0, 0
}

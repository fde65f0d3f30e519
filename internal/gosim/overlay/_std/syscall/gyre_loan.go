package syscall

import (
	"internal/runtime/syscall/linux"
	"unsafe"
)

// Package net lends a socket pair to a program that reads the descriptor of a connection itself. Most programs only
// call read(2) then. So what has arrived stays in memory, and goes into the pair only before another system call.

// gyreLoan has what the pair would hold.
var gyreLoan struct {
	held      bool    // the pair itself is empty
	near, far uintptr // the program reads at the near end
	from, to  int
	data      [16 << 10]byte // any pair has room for so much
}

//go:linkname gyreSeesAll runtime.gyreSeesAll
func gyreSeesAll() bool

//go:linkname gyreCalls runtime.gyreCalls
var gyreCalls bool

// gyreLends takes the place of a write to an empty pair, and takes as long. It reports whether it has.
//
//go:linkname gyreLends
func gyreLends(pair [2]int, b []byte) bool {
	l := &gyreLoan
	if len(b) > len(l.data) || l.from < l.to || gyreWatches || !gyreSeesAll() {
		return false
	}
	l.held, l.near, l.far, l.from, l.to = true, uintptr(pair[0]), uintptr(pair[1]), 0, copy(l.data[:], b)
	if len(b) > 0 {
		gyreServed(gyreTakes(SYS_WRITE, uintptr(len(b))) + gyreTakes(SYS_FCNTL, 0)) // gyreCalled asks for the flags
	}
	return true
}

// gyreBorrows takes the place of a read at the near end. The stack must not grow before the bytes are at p.
//
//go:nosplit
//go:norace
//go:nocheckptr
func gyreBorrows(p, size uintptr) (n, _ uintptr, err Errno) {
	l := &gyreLoan
	if l.from == l.to {
		n, err = ^uintptr(0), EAGAIN
	} else {
		n = uintptr(copy((*[len(l.data)]byte)(unsafe.Pointer(p))[:min(size, uintptr(len(l.data)))], l.data[l.from:l.to]))
		l.from += int(n)
	}
	gyreServed(gyreTakes(SYS_READ, n))
	return n, 0, err
}

// gyreEnters is called before each system call that reaches the system.
//
//go:nosplit
//go:norace
func gyreEnters() {
	l := &gyreLoan
	gyreCalls = true
	if !l.held {
		return
	}
	if l.from < l.to {
		linux.Syscall6(SYS_WRITE, l.far, uintptr(unsafe.Pointer(&l.data))+uintptr(l.from), uintptr(l.to-l.from), 0, 0, 0)
	}
	l.held, l.from, l.to = false, 0, 0
}

package syscall

import "unsafe"

//go:linkname gyreShares runtime.gyreTouch
func gyreShares(object unsafe.Pointer, how uint32, n int)

// gyreFiles stands for all files: where every order is played, it matters who is first to change one.
var gyreFiles byte

//go:linkname gyreEach runtime.gyreEach
func gyreEach() bool

//go:linkname gyreStack runtime.gyreStack
func gyreStack() (low, high uintptr)

// gyreShared is called before a system call if every order is played. Others may run here. Arguments may point to the
// stack: if that has moved since, so have they.
//
//go:nosplit
//go:norace
func gyreShared(trap uintptr, a1, a2, a3, a4, a5, a6 *uintptr) {
	low, high := gyreStack()
	gyreUses(trap, *a1)
	_, now := gyreStack()
	for _, arg := range [...]*uintptr{a1, a2, a3, a4, a5, a6} {
		if arg != nil && *arg >= low && *arg < high {
			*arg = now - (high - *arg)
		}
	}
}

// gyreUses tells that a system call uses the files, or what else is outside.
func gyreUses(trap, a1 uintptr) {
	const stderr, reads, writes, files = 2, 0, 1, 2
	switch trap {
	case SYS_PREAD64, SYS_FSTAT, gyreStat:
		gyreShares(unsafe.Pointer(&gyreFiles), reads, files)
	case SYS_WRITE:
		if a1 <= stderr {
			return
		}
		fallthrough
	default:
		gyreShares(unsafe.Pointer(&gyreFiles), writes, files)
	}
}

//go:build linux

package syscall

import "unsafe"

//go:linkname gyreAccess runtime.gyreAccess
func gyreAccess(object unsafe.Pointer, how uint32, n int)

// gyreFiles is the one object that stands for all files in an exhaustive search, so any two calls conflict unless
// both only read.
var gyreFiles byte

//go:linkname gyreExhaustive runtime.gyreExhaustive
func gyreExhaustive() bool

//go:linkname gyreStackBounds runtime.gyreStackBounds
func gyreStackBounds() (low, high uintptr)

// gyreSyscallPoint is the scheduling point before a system call in an exhaustive search. The stack may move
// meanwhile, so it adjusts the arguments that look like pointers into it.
//
//go:nosplit
//go:norace
func gyreSyscallPoint(trap uintptr, a1, a2, a3, a4, a5, a6 *uintptr) {
	low, high := gyreStackBounds()
	gyreAccessFiles(trap, *a1)
	_, newHigh := gyreStackBounds()
	for _, arg := range [...]*uintptr{a1, a2, a3, a4, a5, a6} {
		if arg != nil && *arg >= low && *arg < high {
			*arg = newHigh - (high - *arg)
		}
	}
}

// gyreAccessFiles announces a system call to the exhaustive search as a read or a write of gyreFiles. Writes to
// the standard streams are ignored.
//
// An exhaustive search runs a test under all its interleavings. It treats the whole file system as one shared object,
// gyreFiles. a1 is the call's first argument.
func gyreAccessFiles(trap, a1 uintptr) {
	const opRead, opWrite, classFiles = 0, 1, 2 // as in package runtime
	switch trap {
	case SYS_PREAD64, SYS_FSTAT, gyreFstatat:
		gyreAccess(unsafe.Pointer(&gyreFiles), opRead, classFiles)
	case SYS_WRITE:
		if a1 <= gyreStderr {
			return
		}
		fallthrough
	default:
		gyreAccess(unsafe.Pointer(&gyreFiles), opWrite, classFiles)
	}
}

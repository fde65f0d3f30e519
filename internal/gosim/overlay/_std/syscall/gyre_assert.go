package syscall

// The assertions that a program has of its own go to a file of the simulator, and not to its disk.

const (
	gyreAssertsAt   = "/proc/gyre/assertions" // in package program, too
	gyreAssertsFrom = 99                      // the descriptor with which a program starts
)

// gyreAsserts is the descriptor to which the program writes its assertions, or 0.
var gyreAsserts uintptr

// gyreOpensAsserts returns a descriptor for the path above, or -1.
func gyreOpensAsserts() int {
	const duplicate = 1030 // F_DUPFD_CLOEXEC
	fd, _, err := RawSyscall(SYS_FCNTL, gyreAssertsFrom, duplicate, gyreOutput+1)
	if err != 0 {
		return -1
	}
	gyreAsserts = fd
	return int(fd)
}

// gyreSays reports whether a descriptor leads to the simulator. It is no file of the program then.
//
//go:nosplit
//go:norace
func gyreSays(fd uintptr) bool { return fd <= gyreOutput || fd == gyreAsserts && gyreAsserts != 0 }

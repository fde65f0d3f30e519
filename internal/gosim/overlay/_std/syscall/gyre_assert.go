//go:build linux

package syscall

// A program's own assertions are written to a file of the simulator, not to the simulated disk.

const (
	gyreAssertsAt   = "/proc/gyre/assertions" // in package program, too
	gyreAssertsFrom = 99                      // the inherited descriptor of that file
)

// gyreAsserts is the descriptor to which the program writes its assertions, or 0.
var gyreAsserts uintptr

// gyreOpenAsserts opens gyreAssertsAt by duplicating the inherited descriptor. It returns -1 on failure.
func gyreOpenAsserts() int {
	const duplicate = 1030 // F_DUPFD_CLOEXEC
	fd, _, err := RawSyscall(SYS_FCNTL, gyreAssertsFrom, duplicate, gyreStderr+1)
	if err != 0 {
		return -1
	}
	gyreAsserts = fd
	return int(fd)
}

// gyreIsOutput reports whether fd is a standard stream or the assertion file. These lead to the simulator and are
// not on the simulated disk.
//
//go:nosplit
//go:norace
func gyreIsOutput(fd uintptr) bool { return fd <= gyreStderr || fd == gyreAsserts && gyreAsserts != 0 }

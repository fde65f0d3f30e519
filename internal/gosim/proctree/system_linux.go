package proctree

import (
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Pause lets other processes run for about d. time.Sleep would take at least a millisecond.
func Pause(d time.Duration) {
	span := syscall.NsecToTimespec(int64(d))
	_ = syscall.Nanosleep(&span, nil) // a signal only shortens the pause
}

// readFile returns the contents of a file in /proc, or nothing if it cannot be read. It makes half the system calls of
// os.ReadFile, which would take most of the time of a run with a real server.
func readFile(path string) string {
	fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return ""
	}
	defer func() { _ = syscall.Close(fd) }()
	var text string
	var chunk [1024]byte
	for {
		n, _ := syscall.Read(fd, chunk[:])
		if n <= 0 {
			return text
		}
		text += string(chunk[:n])
		if chunk[n-1] == '\n' { // these files have one line
			return text
		}
	}
}

// isSleep reports whether a system call, as /proc/PID/syscall shows it, waits for nothing but the clock.
func isSleep(call string) bool {
	const number, descriptors, timeout = 0, 1, 5 // the fields, of which the last two are arguments of pselect6
	fields := strings.Fields(call)
	if len(fields) <= timeout {
		return false
	}
	switch trap, _ := strconv.Atoi(fields[number]); trap {
	case syscall.SYS_NANOSLEEP, syscall.SYS_CLOCK_NANOSLEEP:
		return true
	case syscall.SYS_PSELECT6:
		return fields[descriptors] == "0x0" && fields[timeout] != "0x0"
	}
	return false
}

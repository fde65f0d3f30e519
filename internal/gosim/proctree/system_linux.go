package proctree

import (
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

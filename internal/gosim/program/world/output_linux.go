package world

import (
	"os"
	"syscall"
)

// freePrefix gives back the memory of the first n bytes of a file. Its size and its offsets do not change.
func freePrefix(f *os.File, n int64) {
	const keepSize, punchHole = 1, 2
	_ = syscall.Fallocate(int(f.Fd()), keepSize|punchHole, 0, n) // if it fails, the memory is freed with the file
}

// writeWithoutBlocking writes as much of text to a non-blocking pipe as fits. To wait for room would be pointless,
// since the reader does not run meanwhile.
func writeWithoutBlocking(pipe *os.File, text string) {
	if raw, err := pipe.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _, _ = syscall.Write(int(fd), []byte(text)) })
	}
}

//go:build unix

package safefile

import (
	"errors"
	"os"
	"syscall"
)

// TryLock takes an exclusive, advisory lock on f. It fails if another open file has that lock. The lock ends when the
// file is closed or the process ends.
func TryLock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

// Lock is like TryLock, but waits until the lock is free.
func Lock(f *os.File) error {
	for {
		if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}

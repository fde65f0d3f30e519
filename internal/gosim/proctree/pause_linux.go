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

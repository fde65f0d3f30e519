//go:build !linux

package overlay

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// Real programs and tests can be simulated only on Linux. These stubs let the rest of Gyre compile elsewhere.

var errSystem = errors.New("real programs are simulated on Linux only")

// StackDumpSignal makes a simulated program print the stacks of its goroutines. Off Linux it is only a
// placeholder.
const StackDumpSignal = syscall.SIGABRT

func mapShared(*os.File, int) ([]byte, error) { return nil, errSystem }

func unmap([]byte) {}

// dieWithParent returns the attributes with which Linux kills a process when the thread that started it ends.
func dieWithParent() *syscall.SysProcAttr { return nil }

// A handoffSocket is one end of a socket on which two processes hand control back and forth, one byte at a time.
type handoffSocket int

// newHandoffPair returns this process's end of a new handoff socket, and the other end as a file for a child to
// inherit.
func newHandoffPair() (handoffSocket, *os.File, error) { return 0, nil, errSystem }

// CPUTime returns the CPU time that all threads of a process have used, or 0 if that is unknown.
func CPUTime(int) time.Duration { return 0 }

// StdinPipe returns a pipe for the standard input of a simulated program. It is non-blocking, so a read parks only
// one goroutine. It needs Linux.
func StdinPipe() (input, keyboard *os.File, err error) { return nil, nil, errSystem }

// setTimeout makes wait return after d at the latest.
func (g handoffSocket) setTimeout(time.Duration) error { return errSystem }

// wait blocks until the other process hands over control, and then returns true for ours. again is true after a
// timeout or an interruption. If both are false, the other process is gone.
func (g handoffSocket) wait() (ours, again bool) { return false, false }

// handOff hands control to the other process.
func (g handoffSocket) handOff() {}

func (g handoffSocket) close() {}

// AwaitExit blocks until a process can be reaped or the timeout has passed. It polls a pidfd, because the state in
// /proc shows the exit slightly before wait4 does. Off Linux it does nothing.
func AwaitExit(int, time.Duration) {}

// listen creates a non-blocking Unix socket at path, on which other processes establish handoff sockets.
func listen(string) (handoffSocket, error) { return 0, errSystem }

// accept returns the next pending connection and the PID of the process that made it. It does not block.
func (g handoffSocket) accept() (handoffSocket, int, error) { return 0, 0, errSystem }

// send writes a message and reports whether that succeeded.
func (g handoffSocket) send([]byte) bool { return false }

// Inode returns 0.
func Inode(fs.FileInfo) uint64 { return 0 }

// Pin binds the calling goroutine's thread, and the processes that it starts, to one CPU until unpin is called.
// Processes that run in lockstep are twice as fast on one CPU. Successive callers get different CPUs. Off Linux it
// does nothing.
func Pin() (unpin func()) { return func() {} }

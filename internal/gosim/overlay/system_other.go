//go:build !linux

package overlay

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// Only Linux plays real programs and tests. These let Gyre compile elsewhere, for its model.

var errSystem = errors.New("real programs are played on Linux only")

// Stacks is a signal that every system has.
const Stacks = syscall.SIGABRT

func mapShared(*os.File, int) ([]byte, error) { return nil, errSystem }

func unmap([]byte) {}

func mortal() *syscall.SysProcAttr { return nil }

type gate int

func newGate() (gate, *os.File, error) { return 0, nil, errSystem }

// ProcessorTime returns how long the threads of a process have run.
func ProcessorTime(int) time.Duration { return 0 }

// Typed returns an error.
func Typed() (input, keyboard *os.File, err error) { return nil, nil, errSystem }

func (g gate) limit(time.Duration) error { return errSystem }

func (g gate) wait() (ours, again bool) { return false, false }

func (g gate) pass() {}

func (g gate) close() {}

// AwaitEnd does nothing.
func AwaitEnd(int, time.Duration) {}

func listen(string) (gate, error) { return 0, errSystem }

func (g gate) accept() (gate, int, error) { return 0, 0, errSystem }

func (g gate) send([]byte) bool { return false }

// Inode returns 0.
func Inode(fs.FileInfo) uint64 { return 0 }

// Pin does nothing.
func Pin() (unpin func()) { return func() {} }

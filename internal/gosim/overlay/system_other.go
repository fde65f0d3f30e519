//go:build !linux

package overlay

import (
	"errors"
	"io/fs"
	"os"
	"time"
)

// Only Linux simulates hosts and their programs. These stubs let the packages for that compile elsewhere.

var errNoHosts = errors.New("real programs are simulated on Linux only")

// StdinPipe returns an error.
func StdinPipe() (input, keyboard *os.File, err error) { return nil, nil, errNoHosts }

// AwaitExit does nothing.
func AwaitExit(int, time.Duration) {}

// Inode returns 0.
func Inode(fs.FileInfo) uint64 { return 0 }

// Pin does nothing.
func Pin() (unpin func()) { return func() {} }

func newHandoffPair() (handoffSocket, *os.File, error)    { return handoffSocket{}, nil, errNoHosts }
func listen(string) (handoffSocket, error)                { return handoffSocket{}, errNoHosts }
func (handoffSocket) accept() (handoffSocket, int, error) { return handoffSocket{}, 0, errNoHosts }
func (handoffSocket) send([]byte) bool                    { return false }

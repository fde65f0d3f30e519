//go:build !linux

package sandbox

import (
	"os"
	"os/exec"
	"runtime"
)

// Command returns an ordinary command. Enter will refuse it.
func Command(name string, args ...string) *exec.Cmd { return exec.Command(name, args...) }

// Refused returns the error that Enter returns.
func Refused(error) error { return Enter() }

// Enter returns an error: only Linux has the namespaces that keep packets on the machine.
func Enter() error { return Supported() }

// Supported returns an error that says what to do instead.
func Supported() error { return elsewhere(runtime.GOOS, os.Args[1:]) }

// Inside reports false: there is no sandbox.
func Inside() bool { return false }

// Temporary returns the folder for temporary files.
func Temporary() string { return os.TempDir() }

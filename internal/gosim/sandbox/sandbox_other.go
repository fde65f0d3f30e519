//go:build !linux

package sandbox

import (
	"errors"
	"os"
	"os/exec"
	"runtime"
)

// Command returns a command that starts in new namespaces and must call Enter. It is killed when the thread that
// starts it ends. For users other than root it adds a user namespace that keeps their IDs and grants the
// capabilities that Enter needs. Off Linux it returns an ordinary command, in which Enter fails.
func Command(name string, args ...string) *exec.Cmd { return exec.Command(name, args...) }

// Advice returns "", since no setting gives this system namespaces.
func Advice() string { return "" }

// Refused returns the error that Enter returns.
func Refused(error) error { return Enter() }

// Enter makes sure that the caller runs in the sandbox. Outside, it re-executes the command inside, forwards
// signals to it and exits with its exit code. Inside, it sets up the namespaces and returns nil. An error says why
// there is no sandbox, as on systems other than Linux; nothing may be simulated then.
//
// In the sandbox the only network is loopback and /dev/shm starts empty. When the command ends, even by a kill,
// all its processes end and its temporary files are removed. The user, other files and terminal output are
// unchanged, but the terminal gives no input.
func Enter() error { return Supported() }

// Supported returns nil on Linux. Elsewhere it returns an error that says what to do instead.
func Supported() error { return unsupportedOSError(runtime.GOOS, os.Args[1:]) }

// Available returns an error that says in a few words why there is no sandbox.
func Available() error { return errors.New("only Linux has one") }

// Inside reports false: there is no sandbox.
func Inside() bool { return false }

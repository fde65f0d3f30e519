package sandbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// scratchEnv is the environment variable that names the command's own directory for temporary files.
const scratchEnv = "GYRE_SCRATCH"

// offlineEnv is the environment variable that makes the patched standard library refuse real sockets, the system's
// resolver and child processes.
const offlineEnv = "GYRE_OFFLINE"

// A Network says what the tests of a command without a sandbox may reach.
type Network int

// The choices for Forgo.
const (
	NoNetwork   Network = iota // only the simulated network
	RealNetwork                // whatever they reach under go test
)

// Forgo prepares the command to run tests without a sandbox, in the place of Enter. It gives them a private directory
// for temporary files, which cleanup removes. With NoNetwork, it also makes the patched standard library refuse real
// sockets and child processes. The tests inherit these settings through the environment.
func Forgo(network Network) (cleanup func(), err error) {
	dir, err := makeScratchDir()
	if err != nil {
		return nil, fmt.Errorf("cannot create a directory for temporary files: %w", err)
	}
	endChildrenWithProcess()
	offline := ""
	if network == NoNetwork {
		offline = "1"
	}
	err = errors.Join(os.Setenv(offlineEnv, offline), os.Setenv(scratchEnv, dir), os.Setenv(TempEnv, dir))
	return func() { _ = os.RemoveAll(dir) }, err
}

// Offline reports whether the command has called Forgo with NoNetwork. It may then run only those tests that have the
// patched standard library, because nothing else keeps them from the network.
func Offline() bool { return os.Getenv(offlineEnv) != "" }

// HasNetwork reports whether a test that runs in real time can reach other hosts.
func HasNetwork() bool { return !Inside() && !Offline() }

// Temporary returns the user's directory for temporary files, which Enter and Forgo replace.
func Temporary() string {
	if dir := os.Getenv(scratchEnv); dir != "" {
		return filepath.Dir(dir)
	}
	return os.TempDir()
}

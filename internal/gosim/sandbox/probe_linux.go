package sandbox

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
)

// probing is the value of marker in a process that only tries to set up a sandbox.
const probing = "probe"

// init turns a process that Available has started into a probe: it tries to set up the sandbox, prints the error if
// that fails, and exits. In any other process it does nothing.
func init() {
	if os.Getenv(marker) != probing {
		return
	}
	err := errors.New("the probe is not the first process of a sandbox") // somebody has set the marker by hand
	if os.Getpid() == 1 {                                                // it is the first process of a new PID namespace
		err = setUp()
	}
	if err != nil {
		fmt.Print(err)
	}
	syscall.Exit(0) // this copy must not run the command
}

// Available returns nil if Enter can be expected to succeed, and otherwise says in a few words why not. It sets up a
// sandbox in another process, because some systems create the namespaces and only refuse what is done in them.
func Available() error {
	if Inside() {
		return nil
	}
	probe := Command("/proc/self/exe")
	probe.Env = append(probe.Env, marker+"="+probing, mounterEnv+"=")
	// The probe prints why it has failed, and nothing if it has succeeded.
	problem, err := probe.Output()
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		err = errno // it did not start; leave out the program's name, which says nothing
	} else if len(problem) > 0 {
		first, _, _ := strings.Cut(string(problem), "\n")
		err = errors.New(first)
	}
	if err != nil {
		return fmt.Errorf("this system refuses Linux namespaces: %w", err)
	}
	return nil
}

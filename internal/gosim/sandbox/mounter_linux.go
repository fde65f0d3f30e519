package sandbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// An overlay file system does its work with the credentials of the process that mounted it, and these must include
// CAP_DAC_OVERRIDE. With that capability Gyre would write into the user's read-only directories, and tests that expect
// "permission denied" would fail. A Go process cannot drop a capability from all its threads. So in the sandbox of a
// user other than root, the first process starts a copy of itself that keeps the capability and only mounts overlays,
// and then executes itself again without it.

// mounterEnv tells a process its part in this: one of the two words below, or the descriptor of the socket that leads
// to the mounter.
const (
	mounterEnv   = "GYRE_MOUNTER"
	startMounter = "start"
	beMounter    = "serve"
)

var mounter struct {
	sync.Mutex
	socket *os.File // nil if this process mounts overlays itself
}

// init plays the part that mounterEnv gives this process, if any. Only the mounter, a helper process that is a copy of
// this program, keeps the capability that mounting an overlay needs. This process starts the mounter, is the mounter,
// or has inherited the socket to it. In the first two cases init does not return.
func init() {
	role := os.Getenv(mounterEnv)
	_ = os.Unsetenv(mounterEnv)
	switch fd, err := strconv.Atoi(role); {
	case role == startMounter:
		err := splitOffMounter() // it returns only on an error
		panic(fmt.Errorf("setting up the sandbox: %w", err))
	case role == beMounter:
		serveMounts(os.Stdin)
		syscall.Exit(0) // the sandbox has ended, and this copy must not run the command
	case err == nil: // role is the descriptor of the socket
		syscall.CloseOnExec(fd)
		mounter.socket = os.NewFile(uintptr(fd), "mounter")
	}
}

// splitOffMounter starts the mounter, a copy of this program that keeps CAP_DAC_OVERRIDE and only mounts overlays on
// request. It then executes this program again without that capability, and with a socket to the mounter. It returns
// only on an error.
func splitOffMounter() error {
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	cmd := exec.Command("/proc/self/exe")
	cmd.Env, cmd.Stdin = []string{mounterEnv + "=" + beMounter}, os.NewFile(uintptr(ends[0]), "requests")
	if err := cmd.Start(); err != nil {
		return err
	}
	inherited, err := syscall.Dup(ends[1]) // unlike the original, the copy stays open across exec
	if err != nil {
		return err
	}
	runtime.LockOSThread() // Capabilities belong to a thread.
	if err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_LOWER, unix.CAP_DAC_OVERRIDE, 0, 0); err != nil {
		return err
	}
	return syscall.Exec("/proc/self/exe", os.Args, append(os.Environ(), mounterEnv+"="+strconv.Itoa(inherited)))
}

// A mountRequest has the arguments of MountOverlay, as bytes because a path need not be UTF-8. The answer is an errno.
type mountRequest struct{ Target, Options []byte }

func (r mountRequest) do() error {
	return syscall.Mount("gyre", string(r.Target), "overlay", 0, string(r.Options))
}

// serveMounts is the main loop of the helper process that mounts overlays. It performs each request that arrives on the
// socket and answers with an errno, which is 0 for success. It returns when the socket is closed.
func serveMounts(socket *os.File) {
	requests, answers := json.NewDecoder(socket), json.NewEncoder(socket)
	for {
		var r mountRequest
		if requests.Decode(&r) != nil {
			return
		}
		var errno syscall.Errno
		errors.As(r.do(), &errno) // mount(2) fails only with an Errno
		if answers.Encode(errno) != nil {
			return
		}
	}
}

// MountOverlay mounts an overlay file system at target in the sandbox, with the given mount options. If this process
// has given up the capability for that, it asks the helper process that has kept it.
func MountOverlay(target, options string) error {
	if mounter.socket == nil {
		return mountRequest{[]byte(target), []byte(options)}.do()
	}
	mounter.Lock()
	defer mounter.Unlock()
	// In a user namespace, only extended attributes of the class "user" can mark a directory as replaced.
	request := mountRequest{[]byte(target), []byte(options + ",userxattr")}
	if err := json.NewEncoder(mounter.socket).Encode(request); err != nil {
		return err
	}
	var errno syscall.Errno
	if err := json.NewDecoder(mounter.socket).Decode(&errno); err != nil || errno == 0 {
		return err
	}
	return errno
}

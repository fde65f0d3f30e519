package sandbox

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
)

// StartConfined starts a command that sees, of all files, only the sandbox's temporary directory and what any program
// needs to start. The caller must be in the sandbox.
func StartConfined(c *exec.Cmd) error {
	requests, err := confinedThread()
	if err != nil {
		return err
	}
	started := make(chan error)
	requests <- func() { started <- c.Start() }
	return <-started
}

// CanConfine returns why StartConfined cannot work, or nil.
func CanConfine() error {
	_, err := confinedThread()
	return err
}

// confinedThread returns a channel whose functions run on a thread with a root directory of its own, which its child
// processes inherit. No other thread sees its mounts, so nothing can delete the user's files through them.
var confinedThread = sync.OnceValues(func() (chan<- func(), error) {
	if !Inside() {
		return nil, errors.New("there is no sandbox")
	}
	requests, ready := make(chan func()), make(chan error)
	go func() {
		runtime.LockOSThread() // for good: the thread ends with the goroutine
		err := changeRoot()
		ready <- err
		for err == nil {
			(<-requests)()
		}
	}()
	return requests, <-ready
})

var (
	systemFiles = []string{
		"/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/share/zoneinfo", "/etc/ld.so.cache", "/nix/store",
	}
	devices = []string{"/dev/null", "/dev/zero", "/dev/random", "/dev/urandom"}
)

// changeRoot gives the calling thread a mount namespace and an almost empty root directory.
func changeRoot() error {
	if err := syscall.Unshare(syscall.CLONE_NEWNS | syscall.CLONE_FS); err != nil {
		return os.NewSyscallError("unshare", err)
	}
	temp := os.TempDir()
	root, err := os.MkdirTemp(temp, "root")
	if err != nil {
		return err
	}
	if err := syscall.Mount("gyre", root, "tmpfs", 0, "size=16m"); err != nil {
		return os.NewSyscallError("mount", err)
	}
	for _, path := range systemFiles {
		err = errors.Join(err, expose(root, path, BindReadOnly))
	}
	for _, path := range append(devices, "/proc", temp) { // The race detector reads its options from /proc.
		err = errors.Join(err, expose(root, path, bindTree))
	}
	if err != nil {
		return err
	}
	return errors.Join(os.NewSyscallError("chroot", syscall.Chroot(root)), syscall.Chdir("/"))
}

// expose makes a file or directory, if it exists, appear at the same path below root.
func expose(root, path string, bind func(from, to string) error) error {
	info, err := os.Stat(path)
	if err != nil {
		return nil //nolint:nilerr // Each system has only some of the paths.
	}
	target := filepath.Join(root, path)
	if info.IsDir() {
		err = os.MkdirAll(target, 0o777)
	} else {
		err = errors.Join(os.MkdirAll(filepath.Dir(target), 0o777), os.WriteFile(target, nil, 0o666))
	}
	if err == nil {
		err = bind(path, target)
	}
	if err != nil {
		return fmt.Errorf("cannot mount %s: %w", path, err)
	}
	return nil
}

// Package sandbox runs the current command again in Linux namespaces of its own. Their network has loopback only, so no
// packet leaves the machine, and all processes in them end with the command.
package sandbox

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"unsafe"
)

// marker is the environment variable that tells a process that it was started inside.
const marker = "GYRE_SANDBOX"

const advice = `Gyre plays real programs in Linux namespaces, and this system refuses them.
In a container of Docker, add --cap-add SYS_ADMIN --security-opt apparmor=unconfined.
For ordinary users, the system needs the settings
user.max_user_namespaces above 0, kernel.unprivileged_userns_clone=1 and kernel.apparmor_restrict_unprivileged_userns=0,
as far as it has them`

// Refused explains why a Command did not start.
func Refused(err error) error { return fmt.Errorf("%s: %w", advice, err) }

// Enter returns nil inside the sandbox: the only network is loopback, and all processes end when this one ends, even
// if it is killed. So do the files in /dev/shm, which is empty at first, and all temporary files. Outside, Enter runs
// the same command again inside, passes signals on to it, and exits with its exit code. An error says why there is no
// sandbox; then nothing may be played.
//
// User, files and terminal output stay the same. The terminal gives no input.
func Enter() error {
	if os.Getenv(marker) == "" {
		return rerun()
	}
	if os.Getenv(marker) == "1" { // and not in a sandbox in which somebody is already
		if err := check(); err != nil { // before anything is mounted: somebody may have set the marker by hand
			return err
		}
		if err := errors.Join(raiseLoopback(), ownProcesses(), ownFiles()); err != nil {
			return Refused(err)
		}
		if err := os.Setenv(marker, "entered"); err != nil {
			return err
		}
	}
	return check()
}

// Supported returns nil: Linux can play real programs.
func Supported() error { return nil }

// Inside reports whether the command runs in the sandbox already.
func Inside() bool { return os.Getenv(marker) != "" }

// Command returns a command that runs inside, if it calls Enter. It ends with the thread that starts it.
func Command(name string, args ...string) *exec.Cmd {
	attr := &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWPID | syscall.CLONE_NEWNS,
		Pdeathsig:  syscall.SIGKILL, // sent when the thread ends that started the command
		Setpgid:    true,            // otherwise Ctrl-C would reach the command twice
	}
	if uid, gid := os.Geteuid(), os.Getegid(); uid != 0 {
		attr.Cloneflags |= syscall.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: uid, Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: gid, Size: 1}}
		attr.AmbientCaps = []uintptr{capNetAdmin, capSysAdmin}
	}
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), marker+"=1")
	cmd.SysProcAttr = attr
	return cmd
}

// rerun runs the present command inside. It returns only if that cannot start.
func rerun() error {
	cmd := Command("/proc/self/exe", os.Args[1:]...)
	cmd.Args[0] = os.Args[0]
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	dir, err := scratchFolder()
	if err != nil {
		return fmt.Errorf("cannot create a folder for temporary files: %w", err)
	}
	cmd.Env = append(cmd.Env, scratch+"="+dir)

	signals := make(chan os.Signal, 16)
	signal.Reset()
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGUSR1,
		syscall.SIGUSR2)
	runtime.LockOSThread()
	if err := cmd.Start(); err != nil { // the folder goes when this process ends
		return Refused(err)
	}
	go func() {
		for s := range signals {
			_ = cmd.Process.Signal(s) // it may have ended
		}
	}()
	err = cmd.Wait()
	_ = os.RemoveAll(dir) // os.Exit does not run what is deferred
	if exit := (*exec.ExitError)(nil); err != nil && !errors.As(err, &exit) {
		return err
	}
	status := cmd.ProcessState.Sys().(syscall.WaitStatus)
	if status.Signaled() {
		os.Exit(128 + int(status.Signal()))
	}
	os.Exit(status.ExitStatus())
	return nil
}

// scratch is the environment variable that names a folder for temporary files.
const scratch = "GYRE_SCRATCH"

// Temporary returns the folder for temporary files that the user has outside.
func Temporary() string {
	if dir := os.Getenv(scratch); dir != "" {
		return filepath.Dir(dir)
	}
	return os.TempDir()
}

// scratchFolder makes a folder that is removed even if this process is killed: a shell waits for that.
func scratchFolder() (string, error) {
	var pipe [2]int // its second end closes when this process ends, and not before
	if err := syscall.Pipe2(pipe[:], syscall.O_CLOEXEC); err != nil {
		return "", os.NewSyscallError("pipe", err)
	}
	ends := os.NewFile(uintptr(pipe[0]), "end")
	defer ends.Close()
	dir, err := os.MkdirTemp("", "gyre")
	if err != nil {
		return "", err
	}
	const remove = `read -r end; for again in 1 2 3 4 5; do rm -rf "$0" && break; sleep 0.1; done`
	cmd := exec.Command("/bin/sh", "-c", remove, dir)
	cmd.Stdin, cmd.SysProcAttr = ends, &syscall.SysProcAttr{Setsid: true} // Ctrl-C does not reach it
	return dir, cmd.Start()
}

// Capabilities, see capabilities(7).
const (
	capNetAdmin = 12
	capSysAdmin = 21
)

// ownFiles mounts an empty file system in memory over /dev/shm, unless this command works there. In it, it mounts a
// folder of the disk for temporary files, so that their path is the same in each run.
func ownFiles() error {
	const memory, temporary = "/dev/shm", "/dev/shm/tmp"
	dir := cmp.Or(os.Getenv(scratch), os.TempDir())
	here, _ := os.Getwd()
	_, err := os.Stat(memory)
	if err != nil || strings.HasPrefix(here, memory) || strings.HasPrefix(dir, memory) {
		return os.Setenv("TMPDIR", dir)
	}
	if err := syscall.Mount("gyre", memory, "tmpfs", 0, "mode=1777"); err != nil {
		return os.NewSyscallError("mount", err)
	}
	if err := errors.Join(os.Mkdir(temporary, 0o700), os.Setenv("TMPDIR", temporary)); err != nil {
		return err
	}
	return os.NewSyscallError("mount", syscall.Mount(dir, temporary, "", syscall.MS_BIND, ""))
}

// ownProcesses keeps what is mounted from now on inside, and lets /proc show the processes inside, as far as the system
// allows it: some containers do not. Then programs can start no others.
func ownProcesses() error {
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return os.NewSyscallError("mount", err)
	}
	_ = syscall.Mount("proc", "/proc", "proc", 0, "")
	return nil
}

// raiseLoopback switches the loopback interface on, which is off in a new namespace.
func raiseLoopback() error {
	lo, err := net.InterfaceByName("lo")
	if err != nil || lo.Flags&net.FlagUp != 0 {
		return err
	}
	s, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = syscall.Close(s) }()
	request := struct { // struct ifreq
		name  [syscall.IFNAMSIZ]byte
		flags uint16
		_     [22]byte
	}{name: [syscall.IFNAMSIZ]byte{'l', 'o'}, flags: syscall.IFF_UP}
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(s), syscall.SIOCSIFFLAGS, uintptr(unsafe.Pointer(&request)))
	if errno != 0 {
		return os.NewSyscallError("switch loopback on", errno)
	}
	return nil
}

// check returns an error if a packet could leave.
func check() error {
	all, err := net.Interfaces()
	if err != nil {
		return err
	}
	for _, i := range all {
		if i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0 {
			return fmt.Errorf("%s is set, but this is no sandbox: it has the network interface %s", marker, i.Name)
		}
	}
	return nil
}

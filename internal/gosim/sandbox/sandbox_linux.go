// Package sandbox re-executes the current command in its own Linux network, PID and mount namespaces. The network
// has only loopback, so no packet leaves the machine, and all processes in the sandbox end with the command.
//
// Real programs need the sandbox. Tests can do without it: see [Forgo].
package sandbox

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// marker is the environment variable that tells a process that it was started in the sandbox.
const marker = "GYRE_SANDBOX"

// Enter makes sure that the caller runs in the sandbox. Outside, it re-executes the command inside, forwards
// signals to it and exits with its exit code. Inside, it sets up the namespaces and returns nil. An error says why
// there is no sandbox, as on systems other than Linux; nothing may be simulated then.
//
// In the sandbox the only network is loopback and /dev/shm starts empty. When the command ends, even by a kill,
// all its processes end and its temporary files are removed. The user, other files and terminal output are
// unchanged, but the terminal gives no input.
func Enter() error {
	// The variable is unset outside the sandbox, "1" in a new sandbox, and "entered" once that is set up.
	if os.Getenv(marker) == "" {
		return reexecInside()
	}
	if os.Getenv(marker) == "1" { // the first process in the sandbox sets it up
		if err := checkIsolated(); err != nil { // before anything is mounted: somebody may have set the marker by hand
			return err
		}
		if err := setUp(); err != nil {
			return Refused(err)
		}
		if err := os.Setenv(marker, "entered"); err != nil {
			return err
		}
	}
	return checkIsolated()
}

// setUp prepares the new namespaces of this process. It mounts nothing once a step has failed, because the mounts might
// propagate out of the sandbox.
func setUp() error {
	for _, step := range []func() error{raiseLoopback, mountPrivateProc, mountPrivateTemp} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// Supported returns nil on Linux. Elsewhere it returns an error that says what to do instead.
func Supported() error { return nil }

// Inside reports whether the command runs in the sandbox already.
func Inside() bool { return os.Getenv(marker) != "" }

// Command returns a command that starts in new namespaces and must call Enter. It is killed when the thread that
// starts it ends. For users other than root it adds a user namespace that keeps their IDs and grants the
// capabilities that Enter needs. Off Linux it returns an ordinary command, in which Enter fails.
func Command(name string, args ...string) *exec.Cmd {
	attr := &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWPID | syscall.CLONE_NEWNS,
		Pdeathsig:  syscall.SIGKILL, // sent when the thread ends that started the command
		Setpgid:    true,            // otherwise Ctrl-C would reach the command twice
	}
	cmd := exec.Command(name, args...)
	cmd.Env, cmd.SysProcAttr = append(os.Environ(), marker+"=1"), attr
	if uid, gid := os.Geteuid(), os.Getegid(); uid != 0 {
		attr.Cloneflags |= syscall.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: uid, Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: gid, Size: 1}}
		attr.AmbientCaps = []uintptr{unix.CAP_NET_ADMIN, unix.CAP_SYS_ADMIN, unix.CAP_SYS_CHROOT}
		// Mounting overlays takes one more capability. Only this program gets it, because it passes it to a helper process
		// (the mounter) and then gives it up.
		if name == "/proc/self/exe" {
			attr.AmbientCaps = append(attr.AmbientCaps, unix.CAP_DAC_OVERRIDE)
			cmd.Env = append(cmd.Env, mounterEnv+"="+startMounter)
		}
	}
	return cmd
}

// reexecInside runs the current command again in the sandbox, forwards signals to it, and exits with its exit
// code, or with 128 plus the signal that killed it. It returns only on an error.
func reexecInside() error {
	cmd := Command("/proc/self/exe", os.Args[1:]...)
	cmd.Args[0] = os.Args[0]
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	dir, err := makeScratchDir()
	if err != nil {
		return fmt.Errorf("cannot create a directory for temporary files: %w", err)
	}
	cmd.Env = append(cmd.Env, scratchEnv+"="+dir)

	signals := make(chan os.Signal, 16)
	signal.Reset()
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGUSR1,
		syscall.SIGUSR2)
	// The child is killed when the thread that started it ends, so keep this thread.
	runtime.LockOSThread()
	if err := cmd.Start(); err != nil { // the directory is removed when this process ends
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
		os.Exit(128 + int(status.Signal())) //tidy:ok passes on the status of the sandboxed process
	}
	os.Exit(status.ExitStatus()) //tidy:ok passes on the status of the sandboxed process
	return nil
}

// mountPrivateTemp mounts an empty tmpfs over /dev/shm and binds the scratch directory to /dev/shm/tmp, which
// becomes TMPDIR, so that temporary paths are the same in each run. If /dev/shm is missing, or the mount would
// hide the working or scratch directory, it only sets TMPDIR.
func mountPrivateTemp() error {
	const shm, shmTemp = "/dev/shm", "/dev/shm/tmp"
	scratch := cmp.Or(os.Getenv(scratchEnv), os.TempDir())
	workDir, _ := os.Getwd()
	_, err := os.Stat(shm)
	if err != nil || strings.HasPrefix(workDir, shm) || strings.HasPrefix(scratch, shm) {
		return os.Setenv("TMPDIR", scratch)
	}
	if err := syscall.Mount("gyre", shm, "tmpfs", 0, "mode=1777"); err != nil {
		return os.NewSyscallError("mount", err)
	}
	if err := errors.Join(os.Mkdir(shmTemp, 0o700), os.Setenv("TMPDIR", shmTemp)); err != nil {
		return err
	}
	return bindTree(scratch, shmTemp)
}

// mountPrivateProc keeps later mounts from propagating out of the sandbox and mounts a /proc for the new PID
// namespace. Some containers forbid the latter; simulated programs then cannot start child processes.
func mountPrivateProc() error {
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return os.NewSyscallError("mount", err)
	}
	_ = syscall.Mount("proc", "/proc", "proc", 0, "")
	return nil
}

// raiseLoopback brings up the loopback interface, which is down in a new network namespace.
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
	request, _ := unix.NewIfreq(lo.Name) // The name is short enough.
	request.SetUint16(unix.IFF_UP)
	return os.NewSyscallError("switch loopback on", unix.IoctlIfreq(s, unix.SIOCSIFFLAGS, request))
}

// checkIsolated returns an error if any network interface other than loopback is up, so that a packet could leave.
//
// It guards against a process that has the sandbox's environment variable (marker) but is not in a sandbox.
func checkIsolated() error {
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

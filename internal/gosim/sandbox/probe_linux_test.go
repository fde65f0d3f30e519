package sandbox

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// printAvailability prints the result of Available after imposing a restriction. It runs as root of a user namespace.
func printAvailability(restriction string) {
	runtime.LockOSThread() // capabilities belong to a thread
	switch restriction {
	case "no namespaces":
		if err := os.WriteFile("/proc/sys/user/max_net_namespaces", []byte("0"), 0); err != nil {
			fmt.Print("cannot restrict: ", err)
			return
		}
	case "mount in TMPDIR": // as /tmp/.X11-unix under WSL; a further user namespace may not uncover what it hides
		dir := filepath.Join(os.TempDir(), "mounted")
		err := errors.Join(syscall.Unshare(syscall.CLONE_NEWNS), os.Mkdir(dir, 0o700))
		if err == nil {
			err = syscall.Mount("test", dir, "tmpfs", 0, "")
		}
		out, probeErr := probeAsRoot("none").Output()
		if err := errors.Join(err, probeErr); err != nil {
			out = []byte("cannot restrict: " + err.Error())
		}
		fmt.Print(string(out))
		return
	case "no NET_ADMIN":
		_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_CAPBSET_DROP, unix.CAP_NET_ADMIN, 0)
	}
	fmt.Print(Available())
}

// probeAsRoot returns a command that calls printAvailability as root of a new user namespace.
func probeAsRoot(restriction string) *exec.Cmd {
	cmd := command("available", uint32(os.Getuid()), restriction)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	return cmd
}

// Docker's default refuses the namespaces themselves. Ubuntu, and Docker with SYS_ADMIN alone, only refuse their setup.
func TestAvailableNoticesBothKindsOfRefusal(t *testing.T) {
	for restriction, want := range map[string]string{
		"none":            "<nil>",
		"mount in TMPDIR": "<nil>",
		"no namespaces":   "this system refuses Linux namespaces: no space left on device",
		"no NET_ADMIN":    "this system refuses Linux namespaces: switch loopback on: operation not permitted",
	} {
		cmd := probeAsRoot(restriction)
		cmd.Env = append(cmd.Environ(), "TMPDIR="+t.TempDir())
		out, err := cmd.Output()
		if err != nil || strings.HasPrefix(string(out), "cannot restrict") {
			t.Skipf("this system has no user namespaces to restrict: %v %s", err, out)
		}
		if string(out) != want {
			t.Errorf("%s: have %q, want %q", restriction, out, want)
		}
	}
}

func TestForgoGivesPrivateTemporaryDirectory(t *testing.T) {
	users := t.TempDir()
	for _, network := range []Network{NoNetwork, RealNetwork} {
		t.Setenv(TempEnv, users)
		t.Setenv(scratchEnv, "")
		t.Setenv(offlineEnv, "inherited")
		cleanup, err := Forgo(network)
		if err != nil {
			t.Fatal(err)
		}
		private := os.TempDir()
		if filepath.Dir(private) != users || Temporary() != users || Offline() != (network == NoNetwork) {
			t.Errorf("network %d: temporary files go to %s, the user's to %s; offline: %v",
				network, private, Temporary(), Offline())
		}
		cleanup()
		if _, err := os.Stat(private); err == nil {
			t.Errorf("%s is still there", private)
		}
	}
}

package sandbox

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
)

// Refused explains why a Command, or another process in namespaces of its own, did not start.
func Refused(err error) error {
	if errno, ok := errors.AsType[syscall.Errno](err); ok && errors.As(err, new(*fs.PathError)) {
		err = errno // The name of the program says nothing.
	}
	return fmt.Errorf("Gyre runs real programs in Linux namespaces, and this system refuses them:\n%w\n%s", err, Advice())
}

// Advice says how to allow namespaces on this machine.
func Advice() string { return advice(os.DirFS("/proc/sys")) }

// advice names the settings of the kernel that forbid namespaces, and the flags that a container needs.
func advice(settings fs.FS) string {
	var text strings.Builder
	for _, s := range []struct{ name, forbids, allows string }{
		{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu
		{"kernel.unprivileged_userns_clone", "0", "1"},             // Debian
		{"user.max_user_namespaces", "0", "15000"},
		{"user.max_net_namespaces", "0", "15000"},
		{"user.max_pid_namespaces", "0", "15000"},
		{"user.max_mnt_namespaces", "0", "15000"},
		{"user.max_ipc_namespaces", "0", "15000"},
	} {
		value, _ := fs.ReadFile(settings, strings.ReplaceAll(s.name, ".", "/")) // Not every kernel has each setting.
		if strings.TrimSpace(string(value)) == s.forbids {
			fmt.Fprintf(&text, "sudo sysctl %s=%s\n", s.name, s.allows)
		}
	}
	const container = "In a container, start Docker or Podman with these flags:\n" +
		"--cap-add SYS_ADMIN --cap-add NET_ADMIN\n" +
		"--security-opt apparmor=unconfined --security-opt seccomp=unconfined"
	if text.Len() == 0 {
		return container
	}
	return "To allow them until the next boot (/etc/sysctl.conf makes it last), run:\n" + text.String() + container
}

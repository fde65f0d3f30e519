package sandbox

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// bindTree makes a path appear at another, with the mounts below it. In a user namespace, Linux refuses to omit those.
func bindTree(from, to string) error {
	return os.NewSyscallError("mount", unix.Mount(from, to, "", unix.MS_BIND|unix.MS_REC, ""))
}

// BindReadOnly makes a path, with all mounts below it, appear at another for reading only. If it cannot be made
// read-only, nothing is mounted.
func BindReadOnly(from, to string) error {
	if err := bindTree(from, to); err != nil {
		return err
	}
	if unix.MountSetattr(unix.AT_FDCWD, to, unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}) == nil {
		return nil
	}
	// Before Linux 5.12 only the topmost mount can be changed, and it must keep its other restrictions.
	const restrictions = unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC // statfs(2) has the same bits
	var status unix.Statfs_t
	err := unix.Statfs(from, &status)
	if err == nil {
		err = unix.Mount("", to, "", unix.MS_BIND|unix.MS_REMOUNT|unix.MS_RDONLY|uintptr(status.Flags)&restrictions, "")
	}
	if err != nil {
		return errors.Join(os.NewSyscallError("mount", err), unix.Unmount(to, unix.MNT_DETACH))
	}
	return nil
}

//go:build unix

package gitbase

import (
	"os"
	"syscall"
)

// haveSameOtherOwner reports whether a directory and a file belong to one user, who is not that of this process.
func haveSameOtherOwner(dir, file string) bool {
	var a, b syscall.Stat_t
	return syscall.Stat(dir, &a) == nil && syscall.Lstat(file, &b) == nil && a.Uid == b.Uid && int(a.Uid) != os.Geteuid()
}
